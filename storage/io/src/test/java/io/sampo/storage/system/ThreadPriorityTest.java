package io.sampo.storage.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.ChainedExecutor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(
    value = OS.LINUX,
    architectures = {"amd64", "aarch64"})
class ThreadPriorityTest {
  private static int nice() throws IOException {
    var status = Files.readString(Path.of("/proc/thread-self/stat"));
    return Integer.parseInt(status.substring(status.lastIndexOf(')')).split(" ", -1)[17]);
  }

  @Test
  void onlyTheCallingThreadIsDeprioritizedAndOnlyOnce() throws Exception {
    int usual = nice();
    try (var thread = Executors.newSingleThreadExecutor()) {
      for (int time = 0; time < 2; time++) {
        thread.execute(ThreadPriority.BACKGROUND::adopt);
        assertThat(thread.submit(ThreadPriorityTest::nice).get())
            .isEqualTo(Math.min(19, usual + 10));
      }
    }
    assertThat(nice()).isEqualTo(usual);
  }

  /** A merge that frees memory resumes a waiting write on its own thread. */
  @Test
  void aWriteThatABackgroundThreadSubmitsRunsAtTheUsualPriority() throws Exception {
    try (var steps = new ChainedExecutor("steps", 1);
        var background = Executors.newSingleThreadExecutor()) {
      background.execute(ThreadPriority.BACKGROUND::adopt);

      var step = background.submit(() -> steps.submit(ThreadPriorityTest::nice)).get();

      assertThat(step.get()).isEqualTo(nice());
    }
  }
}
