package io.sampo.storage.vector;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** Thread-local off-heap and heap buffers for decoding one row at a time. */
final class ScratchBuffers {
  private static final int ALIGNMENT = 64;
  private static final ThreadLocal<ScratchBuffers> OWN =
      ThreadLocal.withInitial(ScratchBuffers::new);

  private MemorySegment memory = MemorySegment.NULL;
  private float[] values = {};

  private ScratchBuffers() {}

  static ScratchBuffers own() {
    return OWN.get();
  }

  /** Returns an off-heap buffer of at least this size, with undefined content. */
  MemorySegment memory(long bytes) {
    if (memory.byteSize() < bytes) {
      memory = Arena.ofAuto().allocate(bytes, ALIGNMENT);
    }
    return memory;
  }

  /** Returns an array of exactly this length, with undefined content. */
  float[] values(int count) {
    if (values.length != count) {
      values = new float[count];
    }
    return values;
  }
}
