package io.sampo.cluster.data.routing.write;

import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteId;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What is left to do of an update whose earlier attempts ran before a resharding. Their receipts
 * name the slices of the old hash ring that are done.
 *
 * @param part the update without the points of those slices
 * @param earlier the effects of those attempts that this shard now reports
 */
record RemainingUpdate(UpdateRequest part, List<WriteEffect> earlier) {

  /** Subtracts the receipts of the request's other parts from this one. */
  static RemainingUpdate of(UpdateRequest part, WriteId id, List<Receipt> receipts) {
    var left = part;
    var earlier = new ArrayList<WriteEffect>();
    var scopes = new HashSet<>(Set.of(id.scope()));
    for (var receipt : receipts) {
      if (receipt.id().chunk() != 0 || !scopes.add(receipt.id().scope())) {
        continue;
      }
      if (!receipt.id().request().hasSameUpdate(id.request())) {
        throw new RejectedException(RequestId.KEY_REUSED);
      }
      left = UpdateSelections.outside(left, UpdateSelections.ranges(receipt.id().scope()));
      earlier.add(share(receipt.effect(), UpdateSelections.ranges(id.scope())));
    }
    return new RemainingUpdate(left, earlier);
  }

  /** Several shards have a copy of each receipt, and only one may report its effect. */
  private static WriteEffect share(WriteEffect effect, Condition.HashIn own) {
    if (effect.equals(WriteEffect.UNCERTAIN)) {
      throw new RejectedException(WriteEffect.UNCERTAIN_ERROR);
    }
    var first = effect.firstChanged();
    var missing = effect.missing();
    return new WriteEffect(
        first != null && UpdateSelections.contains(own, first) ? effect.changed() : null,
        null,
        missing != null && UpdateSelections.contains(own, missing) ? missing : null);
  }

  /** Adds the earlier effects to the result of the remaining part. */
  UpdateResult complete(UpdateResult result, boolean reportsMissing) {
    var total = result;
    for (var effect : earlier) {
      if (reportsMissing && effect.missing() != null) {
        throw new RejectedException(Rejection.NotFound.point(effect.missing()));
      }
      if (effect.changed() != null && total.changed() != null) {
        total =
            new UpdateResult(
                total.operationId(), total.status(), total.changed() + effect.changed());
      }
    }
    return total;
  }
}
