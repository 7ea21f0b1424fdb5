package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

public sealed interface ShardWriteRequest {
  /**
   * The part of a client's update that belongs to the shard.
   *
   * @param ring the hash ring version used to split the update, see {@link
   *     io.sampo.cluster.control.catalog.CollectionEntry#ring}; {@code null} means 0
   */
  record Points(UpdateRequest part, @Nullable Long ring) implements ShardWriteRequest {
    public Points(UpdateRequest part) {
      this(part, null);
    }

    public static Points of(UpdateRequest part, long ring) {
      return new Points(part, ring == 0 ? null : ring);
    }
  }

  /** A schema change, which every shard receives. */
  record Schema(UpdateOperation operation) implements ShardWriteRequest {}

  /**
   * Points that resharding moves into this shard, with their version stamps. {@code resharding} is
   * the id of the resharding operation.
   */
  record Moved(long resharding, List<ReplicatedPoint> points) implements ShardWriteRequest {}

  /** Converts this write to the update type that is submitted to a local replica. */
  default ReplicaWriteRequest draft() {
    return switch (this) {
      case Points(var part, _) -> ReplicaWriteRequestFactory.of(part);
      case Schema(var operation) -> new ReplicaWriteRequest.Resolved(operation);
      case Moved(_, var points) ->
          new ReplicaWriteRequest.Resolved(new UpdateOperation.MergePoints(points));
    };
  }
}
