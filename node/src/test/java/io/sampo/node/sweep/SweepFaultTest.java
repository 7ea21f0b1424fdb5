package io.sampo.node.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link Sweep}, which needs Linux and {@code cc}. */
class SweepFaultTest {
  @Test
  @Tag("extended")
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aSampleOfTheCombinationsIsClean(@TempDir Path folder) throws IOException {
    assertThat(
            new Sweep(folder.toRealPath(), "--sample", "14", "--seed", "24", "--parallel", "3")
                .run())
        .isEmpty();
  }

  @Test
  @Tag("extended")
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aLackOfDescriptorsLeavesAllAsItWas(@TempDir Path folder) throws IOException {
    assertThat(new Sweep(folder.toRealPath(), "--only", "transient/single/open").run()).isEmpty();
  }

  @Test
  @Tag("long")
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void allCombinationsAreClean(@TempDir Path folder) throws IOException {
    assertThat(new Sweep(folder.toRealPath()).run()).isEmpty();
  }
}
