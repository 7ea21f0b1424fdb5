package io.sampo.cluster.data.routing.replica;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.shard.model.WriteId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.operation.OperationCodec;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

public sealed interface ShardWriteRequest {
  /**
   * The part of a client's update that belongs to the shard.
   *
   * @param ring the hash ring version used to split the update, see {@link
   *     io.sampo.cluster.control.catalog.CollectionEntry#ring}; {@code null} means 0
   * @param id the identity that all attempts share; {@code null} if it has none
   * @param target the shard key that the client named, if this shard belongs to its fallback
   * @param compareAndSet whether the update's condition must have only one winner
   */
  record Points(
      UpdateRequest part,
      @Nullable Long ring,
      @Nullable WriteId id,
      @Nullable ShardKey target,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean compareAndSet)
      implements ShardWriteRequest {

    public Points(UpdateRequest part, @Nullable Long ring, @Nullable WriteId id) {
      this(part, ring, id, null, false);
    }

    public static Points of(UpdateRequest part, long ring, @Nullable WriteId id) {
      return new Points(part, ring == 0 ? null : ring, id);
    }

    public Points withTarget(@Nullable ShardKey key) {
      return new Points(part, ring, id, key, compareAndSet);
    }

    public Points withCompareAndSet(boolean isOne) {
      return new Points(part, ring, id, target, isOne);
    }
  }

  /**
   * Points that resharding moves into this shard, with their version stamps. {@code resharding} is
   * the id of the resharding operation.
   *
   * @param lastDrop the last deletion of a vector that the points reflect; 0 if that preceded the
   *     resharding
   */
  record Moved(
      long resharding,
      List<ReplicatedPoint> points,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long lastDrop)
      implements ShardWriteRequest {
    public Moved(long resharding, List<ReplicatedPoint> points) {
      this(resharding, points, 0);
    }
  }

  /**
   * Points with the stamps of another collection.
   *
   * @param term the term of the standby's follower that sends it; 0 for a writable collection
   * @param ring the hash ring version by which the points were routed
   */
  record Mirrored(long term, long ring, byte[] encoded) implements ShardWriteRequest {
    public static Mirrored of(long term, long ring, UpdateOperation operation) {
      return new Mirrored(term, ring, OperationCodec.toBytes(operation, Stamp.BEGINNING, 0));
    }

    public UpdateOperation decode() {
      return OperationCodec.read(ByteBuffer.wrap(encoded)).operation();
    }
  }

  /** Receipts that are copied into this shard, encoded by {@code ReceiptCodec}. */
  record Receipts(byte[] encoded) implements ShardWriteRequest {}

  /**
   * A no-op. In a linearizable shard, its success shows that all in-sync replicas have all earlier
   * writes.
   *
   * @param index the catalog index that its leader must have applied
   */
  record Barrier(long index) implements ShardWriteRequest {}
}
