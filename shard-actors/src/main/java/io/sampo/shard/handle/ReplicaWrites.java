package io.sampo.shard.handle;

import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WriteTerms;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The writes of a local replica. A write opens a closed replica. Thread-safe. */
public interface ReplicaWrites {
  /**
   * Submits an update. The returned stages report its progress.
   *
   * @param await whether the caller will wait until all replicas have applied it
   */
  ReplicatedWriteFutures submit(ReplicaWriteRequest draft, boolean await, WriteTerms terms);

  /** Submits an update, and completes when it is in this replica's WAL. */
  default CompletionStage<Long> log(ReplicaWriteRequest draft, WriteTerms terms) {
    return submit(draft, false, terms).here().logged();
  }

  /** Submits an update, and completes when this replica's reads see it. */
  default CompletionStage<Long> apply(ReplicaWriteRequest draft, WriteTerms terms) {
    return submit(draft, true, terms).here().applied();
  }

  /** Returns the logged receipts of the request's parts. Call it {@link ReplicaFiles#whileOpen}. */
  default List<Receipt> receipts(RequestId request) {
    return List.of();
  }

  /**
   * Records in the WAL that this replica has merged all points of another replica. This replica's
   * state then includes the other's version vector and latest timestamp.
   */
  CompletionStage<Void> adopt(VersionVector versionVector, long latestHlt);
}
