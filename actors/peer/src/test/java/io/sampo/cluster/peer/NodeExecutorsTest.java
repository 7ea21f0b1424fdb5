package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
class NodeExecutorsTest {
  /** Index of the nice value among the fields after the name in {@code /proc/PID/stat}. */
  private static final int NICE_FIELD = 16;

  private final NodeExecutors executors =
      NodeExecutors.start(Runtime.getRuntime().availableProcessors(), 1, 1, 2, _ -> {});

  @AfterEach
  void stop() {
    executors.stop();
  }

  private static int nice() throws IOException {
    var stat = Files.readString(Path.of("/proc/thread-self/stat"));
    return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
  }

  private static int nice(Executor pool) throws Exception {
    var task = new FutureTask<>(() -> nice());
    pool.execute(task);
    return task.get();
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 1", "2, 2, 1", "8, 8, 4", "64, 64, 8"})
  void applyAndFlushPoolsFollowTheProcessors(int processors, int applies, int flushes) {
    var sized = NodeExecutors.start(processors, 1, 1, 1, _ -> {});
    sized.stop();

    assertThat(sized.applies().slots()).isEqualTo(applies);
    assertThat(((ThreadPoolExecutor) sized.flushes()).getCorePoolSize()).isEqualTo(flushes);
  }

  @Test
  void mergesYieldToRequests() throws Exception {
    int usual = nice();
    int lowered = Math.min(usual + 10, 19);

    assertThat(nice(executors.background())).isEqualTo(lowered);
    assertThat(nice(executors.spare())).isEqualTo(lowered);
    assertThat(nice(executors.reads())).isEqualTo(usual);
  }

  @Test
  void aFlushStartedByAMergeHasNormalPriority() throws Exception {
    assertThat(executors.background().submit(() -> nice(executors.flushes())).get())
        .isEqualTo(nice());
  }
}
