package io.sampo.cluster.data.admission;

import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.data.upkeep.PeerQuotaChecker;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Rejects an update while this peer, or one that has a replica of the collection, is over a quota.
 */
public record QuotaStep(NodeQuotaEnforcer quotas, PeerQuotaChecker peers) implements AdmissionStep {
  @Override
  public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    return next.updateAfter(update, () -> check(update));
  }

  private CompletionStage<?> check(IncomingUpdate update) {
    // Deletes bypass quotas, so that a client that is over a quota can free space.
    if (update.requests().stream().allMatch(UpdateRequest.Delete.class::isInstance)) {
      return Admission.PASSED;
    }
    quotas.check(update.maxResidentMemoryPercent());
    return peers.admit(update.entry());
  }
}
