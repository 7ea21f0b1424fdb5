package io.sampo.cluster.collection.api;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.transfer.model.TransferMethod;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a client wants done with the replicas of one shard. */
public sealed interface ShardChange {
  /** The same, by that method where it is a transfer that names none. */
  default ShardChange orBy(@Nullable TransferMethod method) {
    return this instanceof Transfer(var way, var keepsSource, var named) && named == null
        ? new Transfer(way, keepsSource, method)
        : this;
  }

  /**
   * Where a transfer comes from and goes to.
   *
   * @param toShard another shard that gets the points; {@code null} = the same
   */
  record Way(ShardId shard, @Nullable ShardId toShard, PeerId from, PeerId to) {
    /** Why it leads nowhere, if it does; REST and gRPC name the place differently. */
    public Optional<String> fault() {
      boolean sameShard = toShard == null || toShard.equals(shard);
      return sameShard && from.equals(to)
          ? Optional.of(
              "cannot transfer shard to itself, \"to_peer_id\" must be different than %s in \"from_peer_id\""
                  .formatted(from))
          : Optional.empty();
    }
  }

  /**
   * Build a replica from another one.
   *
   * @param keepsSource whether the source stays; else it is gone when the target is complete
   * @param method {@code null} = whichever is best
   */
  record Transfer(Way way, boolean keepsSource, @Nullable TransferMethod method)
      implements ShardChange {}

  /** Give the shard of a key those points of another key's shard that match. */
  record CopyPoints(ShardKey from, ShardKey to, Filter filter) implements ShardChange {
    /** Why it makes no sense, if so; REST and gRPC name the place differently. */
    public Optional<String> fault() {
      return from.equals(to)
          ? Optional.of("Validation error: must be different from from_shard_key [{}]")
          : Optional.empty();
    }
  }

  /** End a transfer; its target is Dead, or gone if it was to replace the source. */
  record Abort(Way way) implements ShardChange {}

  /** Begin a transfer anew by another method. */
  record Restart(Way way, TransferMethod method) implements ShardChange {}

  /** Remove a replica with its data; never the last complete one. */
  record Drop(ShardId shard, PeerId peer) implements ShardChange {}
}
