package io.sampo.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BuildStarvationDetectorTest {
  private static final long HALF_WINDOW = BuildStarvationDetector.WINDOW.toNanos() / 2;

  private final BuildStarvationDetector detector = new BuildStarvationDetector(0, 0);
  private long nanos;
  private long cpuNanos;

  private boolean halfAWindow(boolean isBuilding, double cores) {
    nanos += HALF_WINDOW;
    cpuNanos += (long) (cores * HALF_WINDOW);
    return detector.update(isBuilding, nanos, cpuNanos);
  }

  private boolean window(boolean isBuilding, double cores) {
    halfAWindow(isBuilding, cores);
    return halfAWindow(isBuilding, cores);
  }

  @Test
  void aBuildIsStarvedWhileItsProcessGetsLessThanACore() {
    assertThat(window(true, 1)).isFalse();
    assertThat(window(true, 0.67)).isTrue();
    assertThat(window(true, 1.8)).isFalse();
  }

  @Test
  void aQuietProcessIsNotStarved() {
    assertThat(window(false, 0.1)).isFalse();
  }

  @Test
  void starvationOutlastsAGapBetweenBuildsButNotTheirEnd() {
    assertThat(window(true, 0.5)).isTrue();
    assertThat(halfAWindow(false, 0.5)).isTrue();
    assertThat(halfAWindow(false, 0.5)).isTrue();
    assertThat(window(false, 0)).isFalse();
  }
}
