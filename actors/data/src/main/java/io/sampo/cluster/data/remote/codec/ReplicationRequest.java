package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.UpdateResult;
import io.sampo.transfer.model.StepResult;
import org.jspecify.annotations.Nullable;

/** A request that writes to a shard or brings its replicas in sync. */
public sealed interface ReplicationRequest<R> extends ShardRequest<R> {
  /**
   * A forwarded write. The receiving peer acts as its leader, which applies and replicates it.
   *
   * @param timeoutMillis the client's timeout; {@code null} if it set none
   * @param handover the terms on which the receiver leads it; {@code null} if the receiver must
   *     choose the leader
   */
  record Write(
      ShardWriteRequest write,
      boolean await,
      WriteOptions.Ordering ordering,
      @Nullable Long timeoutMillis,
      @Nullable Handover handover)
      implements ReplicationRequest<UpdateResult> {}

  /** Waits until the peer has applied catalog entry {@code index} and opened the replica. */
  record AwaitCatalog(long index) implements ReplicationRequest<Void> {}

  /** Requests the replica's version vector. */
  record GetVersions() implements ReplicationRequest<ReplicaClient.ReplicaVersion> {}

  /**
   * Requests the replica's version vector once the peer has applied catalog entry {@code index}.
   */
  record Fence(long index) implements ReplicationRequest<ReplicaClient.ReplicaVersion> {}

  /** Makes the replica stop serving reads until it has caught up. It is answered from memory. */
  record Withdraw() implements ReplicationRequest<Void> {}

  /** Requests the replica's receipts of one request, or all if {@code of} is {@code null}. */
  record GetReceipts(@Nullable RequestId of) implements ReplicationRequest<Receipts> {}

  /**
   * Requests the operations in the replica's WAL that the sender's replica lacks.
   *
   * @param asker the sender's peer id
   * @param known the sender's encoded version vector
   * @param mostBytes the size limit of the response
   */
  record ReadWal(long asker, byte[] known, long mostBytes)
      implements ReplicationRequest<ShardResponse.WalDelta> {}

  /**
   * Makes the replica fetch the operations that it lacks from the WAL of peer {@code source}. The
   * result is {@code DONE} or {@code WAL_TRUNCATED}.
   */
  record Pull(long source) implements ReplicationRequest<StepResult> {}

  /**
   * Requests the peer's {@link io.sampo.cluster.data.routing.replica.SchemaProgress} for the
   * replica's whole collection, once its catalog has {@code index}.
   */
  record GetSchemaProgress(long index) implements ReplicationRequest<Long> {}

  /**
   * One step of a {@code stream_records} transfer: the replica copies the next points from peer
   * {@code source}. The sender repeats the request until all are copied.
   */
  record PointCopy(long source, long transfer) implements ReplicationRequest<StepResult> {}

  /**
   * Makes an in-sync replica merge the next points from peer {@code source} by last-write-wins. The
   * sender repeats the request until all are merged.
   */
  record PointJoin(long source, long transfer) implements ReplicationRequest<StepResult> {}
}
