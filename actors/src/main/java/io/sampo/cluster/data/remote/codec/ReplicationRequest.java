package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.data.collection.routing.ForwardingDeadline;
import io.sampo.cluster.data.collection.routing.ShardWrite;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.transfer.model.StepResult;
import org.jspecify.annotations.Nullable;

/** A request that writes to a shard or brings its replicas in sync. */
public sealed interface ReplicationRequest<R> extends ShardRequest<R> {
  /**
   * A forwarded write, which the receiving peer is to lead.
   *
   * @param timeoutMillis the client's timeout; {@code null} if it set none
   * @param hops how many more times the write may be forwarded
   * @param handover the deadline for starting it; {@code null} if no other peer will be tried
   */
  record Write(
      ShardWrite write,
      boolean await,
      WriteOptions.Ordering ordering,
      @Nullable Long timeoutMillis,
      int hops,
      @Nullable ForwardingDeadline handover)
      implements ReplicationRequest<UpdateResult> {
    @Override
    public ResponseType<UpdateResult> responseType() {
      return ResponseType.UPDATE;
    }
  }

  /** Waits until the peer has applied catalog entry {@code index} and opened the replica. */
  record AwaitCatalog(long index) implements ReplicationRequest<Void> {
    @Override
    public ResponseType<Void> responseType() {
      return ResponseType.ACK;
    }
  }

  /** Requests the replica's version vector. */
  record GetVersions() implements ReplicationRequest<ReplicaClient.ReplicaVersion> {
    @Override
    public ResponseType<ReplicaClient.ReplicaVersion> responseType() {
      return ResponseType.VERSIONS;
    }
  }

  /**
   * Requests the operations in the replica's WAL that the sender's replica lacks.
   *
   * @param asker the sender's peer id
   * @param known the sender's encoded version vector
   * @param mostBytes the size limit of the response
   */
  record ReadWal(long asker, byte[] known, long mostBytes)
      implements ReplicationRequest<ShardResponse.WalDelta> {
    @Override
    public ResponseType<ShardResponse.WalDelta> responseType() {
      return ResponseType.of(ShardResponse.WalDelta.class);
    }
  }

  /**
   * Makes the replica fetch the operations that it lacks from the WAL of peer {@code source}. The
   * result is {@code DONE} or {@code WAL_TRUNCATED}.
   */
  record Pull(long source) implements ReplicationRequest<StepResult> {
    @Override
    public ResponseType<StepResult> responseType() {
      return ResponseType.PULL;
    }
  }

  /**
   * One step of a {@code stream_records} transfer: the replica copies the next points from peer
   * {@code source}. The sender repeats the request until all are copied.
   */
  record PointCopy(long source, long transfer) implements ReplicationRequest<StepResult> {
    @Override
    public ResponseType<StepResult> responseType() {
      return ResponseType.STEP;
    }
  }

  /**
   * Makes an in-sync replica merge the next points from peer {@code source} by last-write-wins. The
   * sender repeats the request until all are merged.
   */
  record PointJoin(long source, long transfer) implements ReplicationRequest<StepResult> {
    @Override
    public ResponseType<StepResult> responseType() {
      return ResponseType.STEP;
    }
  }
}
