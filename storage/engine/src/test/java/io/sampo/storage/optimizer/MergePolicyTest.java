package io.sampo.storage.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergePolicyTest {
  private static final long MB = 1 << 20;

  private static final long LARGE_HEAP = 8L << 30;

  /** Thresholds with a target of 2 segments and a maximum segment size of 500 MB. */
  private static final MergeThresholds TWO =
      MergeThresholds.of(OptimizersConfig.DEFAULTS, 2, 512_000L * 1024, 1 << 18);

  private static MergeCandidateStats sealed(int number, int rows, int dead, long bytes) {
    return withoutUpdates(number, false, rows, dead, bytes, bytes * dead / rows, 0, false);
  }

  private static MergeCandidateStats appendable(int number, int rows, int dead, long bytes) {
    return withoutUpdates(
        number, true, rows, dead, bytes, bytes * dead / Math.max(1, rows), 0, false);
  }

  private static List<Integer> plan(MergeCandidateStats... segments) {
    return MergePolicy.next(Arrays.asList(segments), TWO)
        .map(MergeTask::segments)
        .orElse(List.of());
  }

  @Test
  void thresholdsFollowTheMachineWhereTheUserSaysNothing() {
    assertThat(TWO)
        .isEqualTo(
            new MergeThresholds(true, 0.2, 1000, 2, 512_000L * 1024, 1 << 18, 10_000L * 1024));
    assertThat(
            MergeThresholds.of(OptimizersConfig.UNSET, 64, LARGE_HEAP, Long.MAX_VALUE)
                .targetSegments())
        .isEqualTo(8);
    assertThat(
            MergeThresholds.of(OptimizersConfig.UNSET, 64, LARGE_HEAP, Long.MAX_VALUE)
                .maxSegmentBytes())
        .isEqualTo(16 * 256_000L * 1024);
  }

  private static List<Integer> consolidate(
      MergeThresholds thresholds, long searches, MergeCandidateStats... segments) {
    return MergePolicy.consolidate(Arrays.asList(segments), thresholds, searches)
        .map(MergeTask::segments)
        .orElse(List.of());
  }

  @ParameterizedTest
  @CsvSource({"3000, 5000", "5000, 6000", "500, 22500", "1, 10501500"})
  void consolidatesOnceSearchesHavePaidForIt(int restRows, long paidSearches) {
    var main = sealed(1, 7_000, 0, 11 * MB);
    var rest = sealed(2, restRows, 0, 1_600L * restRows);
    var empty = appendable(3, 0, 0, 0);

    assertThat(consolidate(TWO, paidSearches, main, rest, empty)).isEmpty();
    assertThat(consolidate(TWO, paidSearches + 1, main, rest, empty)).containsExactly(2, 1);
    assertThat(consolidate(TWO, Integer.MAX_VALUE, main, empty)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "true, 1, 1000, 500, true",
    "false, 1, 1000, 500, false",
    "true, 0, 1000, 500, false",
    "true, 1, 400, 500, false",
    "true, 1, 1000, 600, false"
  })
  void consolidatesOnlyWithinTheSettingsAndItsOwnLimit(
      boolean enabled, long indexingBytes, long maxMegabytes, long megabytes, boolean isDue) {
    var thresholds =
        new MergeThresholds(enabled, 0.2, 1000, 2, maxMegabytes * MB, 1 << 20, indexingBytes);
    var main = sealed(1, 100_000, 0, megabytes * MB);

    assertThat(consolidate(thresholds, Integer.MAX_VALUE, main, appendable(2, 3_000, 0, MB)))
        .hasSize(isDue ? 2 : 0);
  }

  @Test
  void mergesLargerSegmentsWithMoreMemory() {
    assertThat(maxSegmentBytes(192L << 20)).isEqualTo(192L << 20);
    assertThat(maxSegmentBytes(1L << 30)).isEqualTo(1L << 30);
    assertThat(maxSegmentBytes(8L << 30)).isEqualTo(2_048_000L * 1024);
  }

  @Test
  void aSmallNodeMergesOnlyWhatItCanIndexInMemory() {
    var small = MergeThresholds.of(OptimizersConfig.UNSET, 64, 192L << 20, Long.MAX_VALUE);

    assertThat(small.allows(100 * MB, 100_000)).isTrue();
    assertThat(small.allows(400 * MB, 100_000)).as("long vectors").isFalse();
    assertThat(small.allows(100 * MB, 400_000)).as("many short vectors").isFalse();
  }

  private static long maxSegmentBytes(long heapBytes) {
    return MergeThresholds.of(OptimizersConfig.UNSET, 2, heapBytes, Long.MAX_VALUE)
        .maxSegmentBytes();
  }

  @Test
  void noThreadsMeansNothingIsDone() {
    var off =
        new OptimizersConfig(
            null, null, null, null, null, null, null, new OptimizationThreads.Fixed(0), null);
    assertThat(MergeThresholds.of(off, 2, 0, Long.MAX_VALUE).enabled()).isFalse();
    assertThat(TWO.enabled()).isTrue();
  }

  @Test
  void aSegmentWithManyDeadRowsIsRewritten() {
    assertThat(plan(sealed(1, 1000, 201, MB), appendable(2, 5, 0, 100))).containsExactly(1);
    assertThat(plan(sealed(1, 1000, 200, MB), appendable(2, 5, 0, 100))).isEmpty();
    assertThat(plan(sealed(1, 999, 900, MB), appendable(2, 5, 0, 100))).isEmpty();
  }

  @Test
  void theAppendableSegmentIsRewrittenOnlyWhereItSavesSpace() {
    assertThat(plan(appendable(2, 10_000, 9_000, 4 * MB))).isEmpty();
    assertThat(plan(appendable(2, 10_000, 9_000, 5 * MB))).containsExactly(2);
  }

  @Test
  void anAppendableSegmentWithoutLiveRowsIsDroppedOnceItHasEnoughRows() {
    assertThat(plan(appendable(2, 1_000, 1_000, 72_000))).containsExactly(2);
    assertThat(plan(appendable(2, 1_000, 999, 72_000))).as("a live row").isEmpty();
    assertThat(plan(appendable(2, 999, 999, 72_000))).as("too few rows").isEmpty();
  }

  @Test
  void aSegmentWithFewRowsIsVacuumedByItsDeadBytes() {
    assertThat(plan(sealed(1, 10, 5, 8 * MB))).containsExactly(1);
    assertThat(plan(appendable(1, 10, 5, 8 * MB))).containsExactly(1);
    assertThat(plan(sealed(1, 10, 5, 7 * MB))).as("too few bytes").isEmpty();
    assertThat(plan(sealed(1, 10, 1, 100 * MB))).as("too small a share").isEmpty();
  }

  @Test
  void theSmallestSegmentsAreMergedAtLeastThreeAtOnce() {
    assertThat(plan(sealed(1, 10, 0, 300 * MB), sealed(2, 10, 0, 30 * MB), appendable(9, 0, 0, 0)))
        .as("two segments are not enough")
        .isEmpty();
    assertThat(
            plan(
                sealed(1, 10, 0, 300 * MB),
                sealed(2, 10, 0, 60 * MB),
                sealed(3, 10, 0, 60 * MB),
                appendable(9, 0, 0, 0)))
        .containsExactlyInAnyOrder(1, 2, 3);
    assertThat(
            plan(
                sealed(1, 10, 0, 499 * MB),
                sealed(2, 10, 0, 60 * MB),
                sealed(3, 10, 0, 50 * MB),
                sealed(4, 10, 0, 40 * MB),
                appendable(9, 0, 0, 0)))
        .as("what would become too large stays")
        .containsExactlyInAnyOrder(2, 3, 4);
  }

  @Test
  void tinySegmentsDoNotRewriteALargeOne() {
    var large = sealed(1, 10, 0, 300 * MB);
    assertThat(plan(large, sealed(2, 10, 0, MB), sealed(3, 10, 0, MB))).isEmpty();
    assertThat(
            plan(
                large,
                sealed(2, 10, 0, MB),
                sealed(3, 10, 0, MB),
                sealed(4, 10, 0, MB),
                appendable(9, 0, 0, 0)))
        .containsExactly(2, 3, 4);
  }

  @Test
  void aGraphOfOtherSettingsIsBuiltAnewWhateverItsSize() {
    var mergeStats = withoutUpdates(1, false, 10, 0, 100, 0, 0, true);
    assertThat(MergePolicy.next(List.of(mergeStats, appendable(2, 0, 0, 0)), TWO))
        .contains(new MergeTask(MergeTask.Reason.SETTINGS, List.of(1)));
  }

  @Test
  void allThatIsDueIsListedAndNoSegmentTwice() {
    var unindexed = withoutUpdates(1, false, 9000, 0, 20 * MB, 0, 20 * MB, false);
    var outdated = withoutUpdates(2, false, 9000, 0, 90 * MB, 0, 0, true);
    assertThat(
            MergePolicy.all(
                List.of(unindexed, outdated, sealed(3, 1000, 900, MB), appendable(4, 0, 0, 0)),
                TWO))
        .containsExactly(
            new MergeTask(MergeTask.Reason.VACUUM, List.of(3)),
            new MergeTask(MergeTask.Reason.INDEX, List.of(1)),
            new MergeTask(MergeTask.Reason.SETTINGS, List.of(2)));
  }

  @Test
  void noMergeHasMoreRowsThanAGraphBuildCanHold() {
    var small = MergeThresholds.of(OptimizersConfig.DEFAULTS, 2, LARGE_HEAP, 20_000);
    var unindexed =
        IntStream.range(0, 3)
            .mapToObj(n -> withoutUpdates(n, false, 9000, 0, 20 * MB, 0, 20 * MB, false));
    var indexed = IntStream.range(3, 7).mapToObj(n -> sealed(n, 9000, 0, 20 * MB));

    assertThat(MergePolicy.all(Stream.concat(unindexed, indexed).toList(), small))
        .extracting(MergeTask::segments)
        .containsExactly(List.of(2, 1), List.of(0, 3));
  }

  @Test
  void aLargeSegmentWithFewVectorsDoesNotDisplaceOneThatNeedsAGraph() {
    var payloads = withoutUpdates(1, false, 9000, 0, 490 * MB, 0, MB, false);
    var vectors = withoutUpdates(2, false, 9000, 0, 20 * MB, 0, 20 * MB, false);
    assertThat(plan(payloads, vectors)).containsExactly(2);
  }

  @Test
  void everyPlanEndsAndKeepsTheLargestSize() {
    for (long seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      var segments = new ArrayList<MergeCandidateStats>();
      for (int i = 0; i < 40; i++) {
        segments.add(sealed(i, 2000, random.nextInt(1500), random.nextLong(700 * MB)));
      }
      segments.add(appendable(40, 0, 0, 0));
      int next = 41;
      int steps = 0;
      for (var plan = MergePolicy.next(segments, TWO);
          plan.isPresent();
          plan = MergePolicy.next(segments, TWO)) {
        var chosen = plan.get().segments();
        var parts = segments.stream().filter(s -> chosen.contains(s.number())).toList();
        assertThat(parts).as("seed %d", seed).hasSameSizeAs(chosen).noneMatch(s -> s.appendable());
        var bytes = parts.stream().mapToLong(MergeCandidateStats::liveBytes).sum();
        if (plan.get().reason() == MergeTask.Reason.MERGE) {
          assertThat(bytes).as("seed %d", seed).isLessThan(TWO.maxSegmentBytes());
        }
        segments.removeAll(parts);
        var rows = parts.stream().mapToInt(s -> s.rows() - s.deadRows()).sum();
        segments.add(sealed(next++, rows, 0, bytes));
        assertThat(++steps).as("seed %d", seed).isLessThan(100);
      }
    }
  }

  private static MergeCandidateStats withoutUpdates(
      int number,
      boolean appendable,
      int rows,
      int deadRows,
      long bytes,
      long deadBytes,
      long unindexedBytes,
      boolean outdated) {
    var none = new MergeCandidateStats.Updates(0, 0, 0, false);
    return new MergeCandidateStats(
        number, appendable, rows, deadRows, bytes, deadBytes, unindexedBytes, outdated, none);
  }
}
