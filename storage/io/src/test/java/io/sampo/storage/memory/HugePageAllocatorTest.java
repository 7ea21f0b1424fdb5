package io.sampo.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HugePageAllocatorTest {
  @ParameterizedTest
  @ValueSource(longs = {100, HugePageAllocator.SIZE, 3 * HugePageAllocator.SIZE + 100})
  void memoryIsZeroAndGoneWithItsArena(long bytes) {
    MemorySegment memory;
    try (var arena = Arena.ofShared()) {
      memory = HugePageAllocator.allocate(bytes, arena);

      assertThat(memory.byteSize()).isEqualTo(bytes);
      assertThat(memory.mismatch(arena.allocate(bytes))).as("first non-zero byte").isEqualTo(-1);
      memory.set(ValueLayout.JAVA_BYTE, bytes - 1, (byte) 7);
      assertThat(memory.get(ValueLayout.JAVA_BYTE, bytes - 1)).isEqualTo((byte) 7);
    }
    assertThatThrownBy(() -> memory.get(ValueLayout.JAVA_BYTE, 0))
        .isInstanceOf(IllegalStateException.class);
  }
}
