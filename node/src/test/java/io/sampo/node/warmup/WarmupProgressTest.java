package io.sampo.node.warmup;

import static io.sampo.node.warmup.WarmupProgress.INDEXED_SEARCHES;
import static io.sampo.node.warmup.WarmupProgress.MAX_CPU;
import static io.sampo.node.warmup.WarmupProgress.MAX_CPU_WITHOUT_INDEX;
import static io.sampo.node.warmup.WarmupProgress.NONE;
import static io.sampo.node.warmup.WarmupProgress.SEARCHES;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class WarmupProgressTest {
  private static final WarmupProgress WRITTEN =
      NONE.plusWrites(WarmupProgress.WRITES, Duration.ZERO);

  @Test
  void searchesAndWritesLeaveEachOtherSomeOfOneBudget() {
    var searched = NONE.plus(1, true, MAX_CPU.minus(WarmupProgress.MIN_WRITE_CPU));
    var written = NONE.plusWrites(1, WarmupProgress.MAX_WRITE_CPU);

    assertThat(searched.needs(true)).isFalse();
    assertThat(searched.needsWrites()).isTrue();
    assertThat(searched.plusWrites(1, WarmupProgress.MIN_WRITE_CPU).isComplete()).isTrue();
    assertThat(written.needsWrites()).isFalse();
    assertThat(written.needs(true)).isTrue();
  }

  @Test
  void endsWhenItsCpuTimeIsSpent() {
    assertThat(NONE.plus(1, true, MAX_CPU.minusMillis(1)).isComplete()).isFalse();
    assertThat(NONE.plus(1, true, MAX_CPU).isComplete()).isTrue();
  }

  @Test
  void keepsCpuTimeForTheIndex() {
    var progress = WRITTEN.plus(1, false, MAX_CPU_WITHOUT_INDEX);

    assertThat(progress.needs(false)).isFalse();
    assertThat(progress.needs(true)).isTrue();
  }

  @Test
  void searchesWithoutAnIndexDoNotCompleteIt() {
    var progress = WRITTEN.plus(SEARCHES, false, Duration.ZERO);

    assertThat(progress.isComplete()).isFalse();
    assertThat(progress.plus(INDEXED_SEARCHES, true, Duration.ZERO).isComplete()).isTrue();
  }
}
