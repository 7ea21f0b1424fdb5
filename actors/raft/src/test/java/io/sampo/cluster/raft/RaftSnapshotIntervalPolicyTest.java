package io.sampo.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RaftSnapshotIntervalPolicyTest {
  @Test
  void aSmallStateKeepsTheConfiguredInterval() {
    assertThat(RaftSnapshotIntervalPolicy.forSize(1 << 20, 3)).isEqualTo(3);
    assertThat(RaftSnapshotIntervalPolicy.isOutgrown(3, 1 << 20)).isFalse();
  }

  @Test
  void aGrowingStateBoundsTheBytesPerEntryWithFewRestarts() {
    int interval = 128;
    int restarts = 0;
    for (long bytes = 1 << 10; bytes < 200L << 20; bytes += bytes / 10) {
      if (RaftSnapshotIntervalPolicy.isOutgrown(interval, bytes)) {
        interval = RaftSnapshotIntervalPolicy.forSize(bytes, 128);
        restarts++;
      }
      assertThat(bytes / interval).isLessThanOrEqualTo(16 << 10);
    }
    assertThat(restarts).isEqualTo(2);
  }
}
