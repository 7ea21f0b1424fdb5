package io.sampo.cluster.api.collections;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.transfer.model.TransferMethod;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A client's request to transfer or drop a shard replica. */
public sealed interface ReplicaChangeRequest extends ClusterOperation {
  /**
   * Returns this request with {@code method} as its transfer method, if it is a transfer request
   * without one. Other requests are returned unchanged.
   */
  default ReplicaChangeRequest withDefaultMethod(@Nullable TransferMethod method) {
    return this instanceof Transfer(var route, var keepsSource, var named) && named == null
        ? new Transfer(route, keepsSource, method)
        : this;
  }

  /** A transfer's source and target. A null {@code toShard} means the source shard. */
  record TransferRoute(ShardId shard, @Nullable ShardId toShard, PeerId from, PeerId to) {
    /**
     * Returns a validation message if source and target are equal. The caller prefixes the message
     * with the name of the request field.
     */
    public Optional<String> validationError() {
      boolean sameShard = toShard == null || toShard.equals(shard);
      return sameShard && from.equals(to)
          ? Optional.of(
              "cannot transfer shard to itself, \"to_peer_id\" must be different than %s in \"from_peer_id\""
                  .formatted(from))
          : Optional.empty();
    }
  }

  /**
   * Replicates or moves a shard to another peer.
   *
   * @param keepsSource true to replicate; false to drop the source once the target is in sync
   * @param method the transfer method; {@code null} selects one automatically
   */
  record Transfer(TransferRoute route, boolean keepsSource, @Nullable TransferMethod method)
      implements ReplicaChangeRequest {}

  /** Copies the points that match a filter from one shard key to another. */
  record CopyPoints(ShardKey from, ShardKey to, Filter filter) implements ReplicaChangeRequest {
    /**
     * Returns a validation message if the two shard keys are equal. The caller prefixes the message
     * with the name of the request field.
     */
    public Optional<String> fault() {
      return from.equals(to)
          ? Optional.of("Validation error: must be different from from_shard_key [{}]")
          : Optional.empty();
    }
  }

  /** Aborts a transfer. The target replica becomes Dead, or is removed in the case of a move. */
  record Abort(TransferRoute route) implements ReplicaChangeRequest {}

  /** Restarts a transfer with a different method. */
  record Restart(TransferRoute route, TransferMethod method) implements ReplicaChangeRequest {}

  /** Drops a replica and its data. The last Active replica cannot be dropped. */
  record Drop(ShardId shard, PeerId peer) implements ReplicaChangeRequest {}
}
