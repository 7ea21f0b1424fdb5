package io.sampo.storage.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BulkUploadDetectorTest {
  private static final long MIB = 1L << 20;
  private static final MergeThresholds THRESHOLDS =
      new MergeThresholds(true, 0.2, 1000, 2, 400 * MIB, Long.MAX_VALUE, 10 * MIB);
  private static final MergeTask INDEX = new MergeTask(MergeTask.Reason.INDEX, List.of(1));

  private final BulkUploadDetector tracker = new BulkUploadDetector();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private long bytes;

  private void write(int seconds, long bytesPerSecond) {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      bytes += bytesPerSecond;
      tracker.written(1, bytes);
      tracker.tick(now);
    }
  }

  private static MergeCandidateStats segment(long bytes, boolean isIndexed) {
    return new MergeCandidateStats(
        isIndexed ? 0 : 1,
        !isIndexed,
        1000,
        0,
        bytes,
        0,
        isIndexed ? 0 : bytes,
        false,
        new MergeCandidateStats.Updates(0, 0, 0, false));
  }

  private boolean delays(MergeTask task) {
    return tracker.delays(
        task, List.of(segment(10 * MIB, true), segment(bytes, false)), THRESHOLDS);
  }

  @Test
  void indexingWaitsUntilTheUploadSlowsDown() {
    write(3, 10 * MIB);
    assertThat(delays(INDEX)).isTrue();
    write(1, MIB / 2);
    assertThat(delays(INDEX)).isFalse();
  }

  @Test
  void theFirstGraphAndVacuumsDoNotWait() {
    write(3, 10 * MIB);
    assertThat(tracker.delays(INDEX, List.of(segment(bytes, false)), THRESHOLDS)).isFalse();
    assertThat(delays(new MergeTask(MergeTask.Reason.VACUUM, List.of(0)))).isFalse();
  }

  @Test
  void aBacklogThatFillsASegmentDoesNotWait() {
    write(4, 100 * MIB);
    assertThat(delays(INDEX)).isFalse();
  }

  @Test
  void waitsForUpToTwoGibibytesIfSegmentsAreLarge() {
    var large = new MergeThresholds(true, 0.2, 1000, 2, 4_000 * MIB, Long.MAX_VALUE, 10 * MIB);
    var indexed = segment(10 * MIB, true);
    write(10, 100 * MIB);
    assertThat(tracker.delays(INDEX, List.of(indexed, segment(bytes, false)), large)).isTrue();
    write(11, 100 * MIB);
    assertThat(tracker.delays(INDEX, List.of(indexed, segment(bytes, false)), large)).isFalse();
  }

  @Test
  void anEndlessUploadIsIndexedEveryTwoMinutes() {
    write(125, 2 * MIB);
    assertThat(delays(INDEX)).isFalse();
    tracker.started(INDEX);
    assertThat(delays(INDEX)).isTrue();
  }

  @Test
  void aClockThatStepsBackEndsTheWait() {
    write(3, 10 * MIB);
    tracker.tick(now.minusNanos(1));
    assertThat(delays(INDEX)).isFalse();
  }
}
