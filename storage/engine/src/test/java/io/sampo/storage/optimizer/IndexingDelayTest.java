package io.sampo.storage.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexingDelayTest {
  private static final long MIB = 1L << 20;
  private static final MergeThresholds THRESHOLDS =
      new MergeThresholds(true, 0.2, 1000, 2, 400 * MIB, Long.MAX_VALUE, 10 * MIB);
  private static final MergeTask INDEX = new MergeTask(MergeTask.Reason.INDEX, List.of(1));

  private final IndexingDelay delay = new IndexingDelay();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private long bytes;
  private long scans;

  private void write(int seconds, long bytesPerSecond) {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      bytes += bytesPerSecond;
      delay.written(1, bytes);
      delay.tick(now);
    }
  }

  private static MergeCandidateStats segment(long bytes, boolean isIndexed) {
    return segment(isIndexed ? 0 : 1, bytes, isIndexed);
  }

  private static MergeCandidateStats segment(int number, long bytes, boolean isIndexed) {
    return new MergeCandidateStats(
        number,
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
    return delay.delays(
        task, List.of(segment(10 * MIB, true), segment(bytes, false)), THRESHOLDS, scans);
  }

  @Test
  void indexingWaitsUntilTheUploadSlowsDown() {
    write(3, 10 * MIB);
    assertThat(delays(INDEX)).isTrue();
    write(1, MIB / 2);
    assertThat(delays(INDEX)).isFalse();
  }

  @Test
  void theFirstGraphWaitsForAnUploadUntilASearchArrives() {
    write(3, 10 * MIB);
    assertThat(delay.delays(INDEX, List.of(segment(bytes, false)), THRESHOLDS, 0)).isTrue();
    assertThat(delay.delays(INDEX, List.of(segment(bytes, false)), THRESHOLDS, 1)).isFalse();
  }

  @Test
  void theFirstGraphDoesNotWaitForATrickle() {
    write(20, MIB / 2);
    assertThat(delay.delays(INDEX, List.of(segment(bytes, false)), THRESHOLDS, 0)).isFalse();
  }

  @Test
  void aVacuumDoesNotWait() {
    write(3, 10 * MIB);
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
    assertThat(delay.delays(INDEX, List.of(indexed, segment(bytes, false)), large, 0)).isTrue();
    write(11, 100 * MIB);
    assertThat(delay.delays(INDEX, List.of(indexed, segment(bytes, false)), large, 0)).isFalse();
  }

  @Test
  void anEndlessUploadIsIndexedEveryTwoMinutes() {
    write(5, 2 * MIB);
    assertThat(delays(INDEX)).isTrue();
    write(119, 2 * MIB);
    assertThat(delays(INDEX)).isTrue();
    write(1, 2 * MIB);
    assertThat(delays(INDEX)).isFalse();
    assertThat(delays(INDEX)).as("the next build").isTrue();
  }

  @Test
  void aTrickleWaitsForFourTimesTheThreshold() {
    write(79, MIB / 2);
    assertThat(delays(INDEX)).isTrue();
    write(1, MIB / 2);
    assertThat(delays(INDEX)).isFalse();
  }

  @Test
  void aTrickleOutlastsShortPausesOnly() {
    write(20, MIB / 2);
    write(5, 0);
    assertThat(delays(INDEX)).isTrue();
    write(1, 0);
    assertThat(delays(INDEX)).isFalse();
    write(5, MIB / 2);
    assertThat(delays(INDEX)).as("a few more writes").isFalse();
  }

  @Test
  void aBacklogThatIsSearchedOftenDoesNotWaitForATrickle() {
    write(20, MIB / 2);
    scans = 10_000;
    assertThat(delays(INDEX)).isFalse();
  }

  @Test
  void theEndOfALongUploadIsNotTakenForAPause() {
    write(15, 2 * MIB);
    write(1, 0);
    assertThat(delays(INDEX)).isFalse();
  }

  @Test
  void aTrickleLinksAndCopiesEachRowLessOften() {
    var eager = trickle(false);
    var delayed = trickle(true);

    assertThat((double) delayed.linked / eager.linked).isLessThan(0.8);
    assertThat((double) delayed.copied / eager.copied).isLessThan(0.6);
  }

  /** Bytes of vectors that merges have handled. */
  private record Work(long linked, long copied) {}

  /** Writes 180 MiB slowly. A merge keeps the links of its largest graph. */
  private Work trickle(boolean mayWait) {
    var segments = new ArrayList<>(List.of(segment(0, 0, false)));
    var work = new Work(0, 0);
    for (int second = 1; second <= 360; second++) {
      write(1, MIB / 2);
      segments.addFirst(segment(0, segments.removeFirst().bytes() + MIB / 2, false));
      var due = MergePolicy.next(segments, THRESHOLDS).orElse(null);
      if (due == null || (mayWait && delay.delays(due, segments, THRESHOLDS, 0))) {
        continue;
      }
      var sources = segments.stream().filter(s -> due.segments().contains(s.number())).toList();
      long all = sources.stream().mapToLong(MergeCandidateStats::bytes).sum();
      long kept = sources.stream().mapToLong(s -> s.bytes() - s.unindexedBytes()).max().orElse(0);
      work = new Work(work.linked + all - kept, work.copied + all);
      segments.removeAll(sources);
      segments.add(segment(second, all, true));
      if (!segments.getFirst().appendable()) {
        segments.addFirst(segment(0, 0, false));
      }
    }
    return work;
  }

  @Test
  void aClockThatStepsBackEndsTheWait() {
    write(3, 10 * MIB);
    delay.tick(now.minusNanos(1));
    assertThat(delays(INDEX)).isFalse();
  }
}
