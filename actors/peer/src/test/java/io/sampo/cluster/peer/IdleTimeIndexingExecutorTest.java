package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdleTimeIndexingExecutorTest {
  private final List<String> ran = new ArrayList<>();
  private long nanos;
  private final IdleTimeIndexingExecutor processors =
      new IdleTimeIndexingExecutor(_ -> ran.add("budget"), _ -> ran.add("spare"), () -> nanos);

  private void buildAfter(Duration pause) {
    nanos += pause.toNanos();
    processors.execute(() -> {});
  }

  @Test
  void indexBuildsUseIdleProcessorsOnlyWhileNoClientIsActive() {
    buildAfter(IdleTimeIndexingExecutor.QUIET);
    processors.watching(Runnable::run).execute(() -> {});
    buildAfter(IdleTimeIndexingExecutor.QUIET.minusNanos(1));
    buildAfter(Duration.ofNanos(1));
    assertThat(ran).containsExactly("spare", "budget", "spare");
  }

  @Test
  void aLongSearchKeepsProcessorsFromIndexBuilds() {
    processors.watching(Runnable::run).execute(() -> buildAfter(Duration.ofMinutes(1)));
    assertThat(ran).containsExactly("budget");
  }
}
