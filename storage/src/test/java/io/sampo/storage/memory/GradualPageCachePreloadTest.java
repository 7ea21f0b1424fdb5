package io.sampo.storage.memory;

import static io.sampo.storage.memory.GradualPageCachePreload.DEMANDS_PER_CHECK;
import static io.sampo.storage.memory.GradualPageCachePreload.STEP_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GradualPageCachePreloadTest {
  private final MemorySegment file = Arena.ofAuto().allocate(2 * STEP_BYTES + 1);

  private static long steps(GradualPageCachePreload preload, int demands) {
    return IntStream.range(0, demands).filter(_ -> preload.demand()).count();
  }

  @Test
  void readsAFileInDemandOnce() {
    var preload = new GradualPageCachePreload(file, () -> Long.MAX_VALUE);

    assertThat(steps(preload, DEMANDS_PER_CHECK - 1)).isZero();
    assertThat(steps(preload, 3 * DEMANDS_PER_CHECK)).isEqualTo(3);
  }

  @Test
  void waitsForFreeMemory() {
    var free = new AtomicLong(file.byteSize());
    var preload = new GradualPageCachePreload(file, free::get);

    assertThat(steps(preload, 2 * DEMANDS_PER_CHECK)).isZero();
    free.set(3 * file.byteSize());
    assertThat(steps(preload, 2 * DEMANDS_PER_CHECK)).isEqualTo(3);
  }
}
