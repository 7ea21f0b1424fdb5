package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.model.UnloggedUpdate;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A write addressed to one shard. */
public sealed interface ShardWrite {
  /**
   * The part of a client's update that belongs to the shard.
   *
   * @param ring the hash ring version used to split the update, see {@link
   *     io.sampo.cluster.control.catalog.CollectionEntry#ring}; {@code null} means 0
   */
  record Points(UpdateRequest part, @Nullable Long ring) implements ShardWrite {
    public Points(UpdateRequest part) {
      this(part, null);
    }

    public static Points of(UpdateRequest part, long ring) {
      return new Points(part, ring == 0 ? null : ring);
    }
  }

  /** A schema change, which every shard receives. */
  record Schema(UpdateOperation operation) implements ShardWrite {}

  /** Versioned points that resharding migrates to the shard; {@code resharding} is its id. */
  record Moved(long resharding, List<ReplicatedPoint> points) implements ShardWrite {}

  /** Converts the write to the input that a replica resolves, logs and applies. */
  default UnloggedUpdate draft() {
    return switch (this) {
      case Points(var part, _) -> UpdateInputFactory.of(part);
      case Schema(var operation) -> new UnloggedUpdate.Resolved(operation);
      case Moved(_, var points) ->
          new UnloggedUpdate.Resolved(new UpdateOperation.MergePoints(points));
    };
  }
}
