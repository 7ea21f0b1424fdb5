package io.sampo.storage.segment;

import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.field.VectorField;
import java.util.List;

/** The fixed heap overhead of shards and segments, rounded up from heap histograms. */
public final class ShardHeapOverhead {
  /** Overhead of the engine and of the replica actor with its queues. */
  public static final long SHARD_BYTES = 16 << 10;

  /** What a node keeps for a replica even while it is closed, including its part of the catalog. */
  public static final long REPLICA_BYTES = 4 << 10;

  private static final long SEGMENT_BYTES = 6 << 10;
  private static final long DENSE_VECTOR_BYTES = 2 << 10;
  private static final long SPARSE_VECTOR_BYTES = 7 << 10;

  private ShardHeapOverhead() {}

  /** Returns the heap size of one empty shard in bytes. */
  public static long of(CollectionParams params) {
    return SHARD_BYTES + ofSegment(VectorField.of(params));
  }

  static long ofSegment(List<VectorField> vectors) {
    long bytes = SEGMENT_BYTES;
    for (var vector : vectors) {
      bytes +=
          vector.shape() instanceof VectorShape.Dense ? DENSE_VECTOR_BYTES : SPARSE_VECTOR_BYTES;
    }
    return bytes;
  }
}
