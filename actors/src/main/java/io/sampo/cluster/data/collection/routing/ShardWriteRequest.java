package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.model.WriteId;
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
   * @param id the identity that all attempts share; {@code null} if the sender runs 0.2.0
   */
  record Points(UpdateRequest part, @Nullable Long ring, @Nullable WriteId id)
      implements ShardWriteRequest {

    public Points(UpdateRequest part) {
      this(part, null, null);
    }

    public Points(UpdateRequest part, @Nullable Long ring) {
      this(part, ring, null);
    }

    public static Points of(UpdateRequest part, long ring, @Nullable WriteId id) {
      return new Points(part, ring == 0 ? null : ring, id);
    }
  }

  /** A schema change, which every shard receives. */
  record Schema(UpdateOperation operation) implements ShardWriteRequest {}

  /**
   * Points that resharding moves into this shard, with their version stamps. {@code resharding} is
   * the id of the resharding operation.
   */
  record Moved(long resharding, List<ReplicatedPoint> points) implements ShardWriteRequest {}

  /** Receipts that resharding copies into this shard, encoded by {@code ReceiptCodec}. */
  record Receipts(byte[] encoded) implements ShardWriteRequest {}

  /**
   * A no-op. In a linearizable shard, its success shows that all in-sync replicas have all earlier
   * writes.
   *
   * @param index the catalog index that its leader must have applied
   */
  record Barrier(long index) implements ShardWriteRequest {}
}
