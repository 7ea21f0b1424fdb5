package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.vector.ByteVectors;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Prefetches memory into the CPU cache by reading one byte of each cache line. The CPU serves these
 * cache misses in parallel, which it would not do in a loop that also computes.
 */
final class CpuCachePrefetcher {
  private static final int LINE = 64;

  private CpuCachePrefetcher() {}

  /** Touches a memory range. The caller must use the returned sum, or the JIT removes the reads. */
  static int touch(MemorySegment memory, long offset, long bytes) {
    // Read the last byte too, because an unaligned range can extend into one more cache line.
    int sum = memory.get(ValueLayout.JAVA_BYTE, offset + bytes - 1);
    long end = offset + ((bytes + LINE - 2) & -LINE);
    for (long at = offset; at != end; at += LINE) {
      sum += memory.get(ValueLayout.JAVA_BYTE, at);
    }
    return sum;
  }

  /**
   * Prefetches the vectors of the rows {@code chosen[0..count)} into the CPU cache, in a tight loop
   * so that the misses overlap.
   */
  static int touchAll(QuantizedRows rows, int[] chosen, int count) {
    return touchAll(
        rows.memory(), rows.first(), rows.strideBytes(), rows.rowBytes(), chosen, count);
  }

  static int touchAll(ByteVectors rows, int[] chosen, int count) {
    return touchAll(rows.memory(), 0, rows.strideBytes(), rows.strideBytes(), chosen, count);
  }

  private static int touchAll(
      MemorySegment memory, long first, long stride, long bytes, int[] chosen, int count) {
    long last = bytes - 1;
    int sum = 0;
    for (int i = 0; i < count; i++) {
      // The lines of one row are read together, because they share a page and a row of DRAM.
      long start = first + chosen[i] * stride;
      long end = start + ((last + LINE - 1) & -LINE);
      for (long at = start; at != end; at += LINE) {
        sum += memory.get(ValueLayout.JAVA_BYTE, at);
      }
      sum += memory.get(ValueLayout.JAVA_BYTE, start + last);
    }
    return sum;
  }
}
