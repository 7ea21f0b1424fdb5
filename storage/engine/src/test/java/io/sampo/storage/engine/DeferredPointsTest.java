package io.sampo.storage.engine;

import static io.sampo.storage.engine.SegmentedShardTest.ids;
import static io.sampo.storage.engine.SegmentedShardTest.idsOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests deferred points: with {@code prevent_unoptimized}, points beyond the indexing threshold
 * stay invisible until they are indexed.
 */
class DeferredPointsTest {
  /** Number of 64-byte vectors that fit in the 4 KB indexing threshold. */
  private static final int SEEN = 64;

  @TempDir Path folder;

  private final ScriptedDisk disk = new ScriptedDisk();

  private static CollectionConfig config(boolean prevent) {
    return config(prevent, new OptimizationThreads.Fixed(1));
  }

  private static CollectionConfig config(boolean prevent, OptimizationThreads threads) {
    var optimizers = new OptimizersConfig(null, 100L, null, null, null, 4L, null, threads, prevent);
    return EngineHarness.config(
        VectorsConfig.unnamed(VectorParams.of(16, Distance.DOT)), optimizers);
  }

  private EngineHarness rig(boolean prevent) {
    return rig(config(prevent));
  }

  private EngineHarness rig(CollectionConfig config) {
    return new EngineHarness(folder, config, disk, 1 << 20);
  }

  /**
   * Returns an upsert of points tagged with a version. A larger id scores higher in {@link #found}.
   */
  private static UpdateOperation upsert(long from, long to, String version) {
    var points = new ArrayList<Point>();
    for (long id = from; id < to; id++) {
      var vector = new float[16];
      vector[0] = id;
      points.add(
          new Point(
              PointId.num(id),
              Map.of("", new VectorValue.Dense(vector)),
              Payloads.encode(Map.of("version", version))));
    }
    return new UpdateOperation.Upsert(points);
  }

  private static long[] range(long from, long to) {
    return LongStream.range(from, to).toArray();
  }

  private static List<PointId> found(EngineHarness rig, int limit) {
    var query = new float[16];
    query[0] = 1;
    return rig.search("", query, limit).stream().map(ScoredPoint::id).toList();
  }

  /** Returns a point's payload as clients see it, or an empty map if it is not visible. */
  private static Map<String, @Nullable Object> payload(ShardSearcher view, long id) {
    return view
        .retrieve(ids(id), PayloadSelector.ALL, VectorSelector.NONE, EngineHarness.LATE)
        .stream()
        .map(found -> Payloads.decode(requireNonNull(found.payload())))
        .findFirst()
        .orElse(Map.of());
  }

  private static String version(EngineHarness rig, long id) {
    return String.valueOf(payload(rig.engine().view(), id).getOrDefault("version", "none"));
  }

  private static long stored(EngineHarness rig) {
    return rig.engine().view().resolve(Filter.ALL, EngineHarness.LATE).size();
  }

  @Test
  void pointsBeyondTheThresholdAreSeenOnceTheyAreIndexed() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 100, "a"));
      var view = rig.engine().view();
      assertThat(idsOf(rig.all())).isEqualTo(ids(range(0, SEEN)));
      assertThat(found(rig, 3)).isEqualTo(ids(63, 62, 61));
      assertThat(view.count(Filter.ALL, true, EngineHarness.LATE)).isEqualTo(SEEN);
      assertThat(version(rig, 63)).isEqualTo("a");
      assertThat(version(rig, 64)).isEqualTo("none");
      assertThat(rig.engine().info().deferred()).isEqualTo(100 - SEEN);
      assertThat(rig.engine().info().points()).isEqualTo(SEEN);
      assertThat(stored(rig)).as("for updates by filter").isEqualTo(100);
      assertThat(view.states(null, 1000, EngineHarness.LATE)).as("for replicas").hasSize(100);

      rig.runBackground();

      assertThat(rig.all()).hasSize(100);
      assertThat(found(rig, 1)).isEqualTo(ids(99));
      assertThat(rig.engine().info().deferred()).isZero();
    }
  }

  @Test
  void reportsDeferredPointsPerSegment() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 100, "a"));
      rig.runBackground();
      rig.apply(upsert(100, 100 + SEEN + 10, "a"));
      rig.apply(upsert(0, 1, "b"));
      rig.apply(new UpdateOperation.DeletePoints(ids(100, 100 + SEEN, 101 + SEEN)));

      assertThat(rig.engine().stats().segments())
          .extracting(segment -> List.of(segment.deferredPoints(), segment.deletedDeferredPoints()))
          .containsExactly(List.of(0L, 0L), List.of(9L, 2L));
      rig.runBackground();
      assertThat(rig.engine().stats().segments())
          .allMatch(segment -> segment.deferredPoints() == 0);
    }
  }

  @Test
  void visibilityStopsBeforeTheFirstDeferredOperation() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 10, "a"));
      assertThat(rig.engine().view().visibility()).isEqualTo(new WriteVisibilityWatermark(1, 1));
      rig.apply(upsert(10, 100, "a"));
      rig.apply(upsert(100, 110, "a"));
      assertThat(rig.engine().view().visibility()).isEqualTo(new WriteVisibilityWatermark(3, 1));

      rig.runBackground();

      assertThat(rig.engine().view().visibility()).isEqualTo(new WriteVisibilityWatermark(3, 3));
    }
  }

  @Test
  void changesOfSeenPointsAreSeenWithTheirNewRows() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 80, "a"));
      rig.apply(upsert(10, 12, "b"));
      rig.apply(upsert(70, 72, "b"));
      rig.apply(upsert(11, 12, "c"));
      assertThat(rig.all()).hasSize(SEEN);
      assertThat(version(rig, 10)).isEqualTo("a");
      assertThat(version(rig, 11)).isEqualTo("a");
      assertThat(found(rig, SEEN + 1)).hasSize(SEEN).contains(PointId.num(11));

      rig.apply(new UpdateOperation.DeletePoints(ids(10, 20, 70)));
      assertThat(version(rig, 10)).as("deletions are seen at once").isEqualTo("none");
      assertThat(rig.all()).hasSize(SEEN - 2);

      rig.runBackground();
      assertThat(rig.all()).hasSize(77);
      assertThat(version(rig, 11)).isEqualTo("c");
      assertThat(version(rig, 71)).isEqualTo("b");
      assertThat(version(rig, 10)).isEqualTo("none");
    }
  }

  @Test
  void whatChangesDuringARewriteIsSeenAsItWasRewritten() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 100, "a"));
      disk.beforeForce(_ -> {
        disk.beforeForce(_ -> {});
        rig.apply(upsert(200, 200 + SEEN, "b"));
        rig.apply(upsert(50, 53, "b"));
        rig.apply(upsert(90, 93, "b"));
        rig.apply(upsert(51, 52, "c"));
        rig.apply(new UpdateOperation.DeletePoints(ids(1, 52, 92)));
        rig.apply(upsert(92, 93, "d"));
      });
      rig.background().remove().run();

      assertThat(version(rig, 50)).isEqualTo("a");
      assertThat(version(rig, 51)).isEqualTo("a");
      assertThat(version(rig, 90)).as("deferred before the rewrite").isEqualTo("a");
      assertThat(version(rig, 92)).as("deleted, then deferred").isEqualTo("none");
      assertThat(rig.all()).hasSize(100 - 3 + SEEN);
      assertThat(found(rig, 1000)).hasSize(100 - 3 + SEEN).doesNotHaveDuplicates();

      rig.runBackground();
      assertThat(rig.all()).hasSize(100 - 2 + SEEN);
      assertThat(List.of(version(rig, 50), version(rig, 51), version(rig, 90), version(rig, 92)))
          .containsExactly("b", "c", "b", "d");
      assertThat(rig.engine().info().deferred()).isZero();
    }
  }

  @Test
  void onlyNewSegmentsDeferAndNoneOnceItIsTurnedOff() {
    try (var rig = rig(false)) {
      rig.engine().configure(config(true));
      rig.apply(upsert(0, 100, "a"));
      assertThat(rig.all()).as("the segment was there before").hasSize(100);
      rig.runBackground();

      rig.apply(upsert(100, 200, "a"));
      assertThat(rig.all()).hasSize(100 + SEEN);
      rig.engine().configure(config(false));
      assertThat(rig.all()).hasSize(200);
    }
  }

  @Test
  void whatNoOptimizerMayIndexIsDeferredUntilOneMay() {
    try (var rig = rig(config(true, new OptimizationThreads.Fixed(0)))) {
      rig.apply(upsert(0, 100, "a"));
      rig.runBackground();
      assertThat(rig.all()).hasSize(SEEN);
      rig.engine().configure(config(true));
      assertThat(rig.all()).hasSize(SEEN);
      rig.runBackground();
      assertThat(rig.all()).hasSize(100);
    }
  }

  @Test
  void allThatWasStoredIsSeenAfterAStart() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 100, "a"));
      rig.flush();
      rig.reopen();
      assertThat(rig.all()).hasSize(100);
    }
  }

  @Test
  void whatIsSeenOutlivesARewriteOfItsSegmentAlone() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 200, "a"));
      rig.runBackground();
      // More updates than the threshold allows, and enough deletions for the old segment to be
      // merged before the new one.
      rig.apply(upsert(0, 120, "b"));
      rig.apply(new UpdateOperation.DeletePoints(ids(range(130, 200))));
      rig.apply(upsert(300, 301, "b"));
      rig.apply(upsert(70, 71, "c"));
      rig.background().remove().run();
      assertThat(rig.engine().info().deferred()).isEqualTo(57);
      assertThat(idsOf(rig.all())).isEqualTo(ids(range(0, 130)));
      assertThat(version(rig, 63)).isEqualTo("b");
      assertThat(version(rig, 64)).isEqualTo("a");
      assertThat(version(rig, 70)).isEqualTo("a");

      rig.runBackground();
      assertThat(rig.all()).hasSize(131);
      assertThat(version(rig, 70)).isEqualTo("c");
    }
  }

  @Test
  void pointsThatAllChangeWhileTheyAreCopiedAreSeen() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 100, "a"));
      rig.duringRewrites(() -> {
        rig.duringRewrites(() -> {});
        rig.apply(upsert(200, 300, "b"));
        rig.apply(upsert(0, 100, "b"));
      });
      rig.background().remove().run();
      assertThat(rig.all()).hasSize(100 + SEEN);
      assertThat(version(rig, 99)).isEqualTo("a");
      rig.runBackground();
      assertThat(rig.all()).hasSize(200);
      assertThat(version(rig, 99)).isEqualTo("b");
    }
  }

  @Test
  void aPayloadChangeNeitherHidesNorRevealsAPoint() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 100, "a"));

      rig.apply(
          new UpdateOperation.SetPayload(ids(5, 99), Payloads.encode(Map.of("x", "c")), null));

      assertThat(payload(rig.engine().view(), 5)).containsKey("x");
      assertThat(version(rig, 99)).isEqualTo("none");
      rig.runBackground();
      assertThat(payload(rig.engine().view(), 99)).containsKey("x");
    }
  }

  @Test
  void anIdThatComesSeveralTimesAtOnceIsDeferredOnce() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 100, "a"));
      disk.beforeForce(_ -> {
        disk.beforeForce(_ -> {});
        rig.apply(upsert(200, 300, "b"));
        rig.apply(new UpdateOperation.DeletePoints(ids(6)));
        rig.apply(upsert(6, 7, "b"));
        var thrice = new ArrayList<ReplicatedPoint>();
        for (var key : List.of("x", "y", "z")) {
          var set = Payloads.encode(Map.of(key, "c"));
          var stamp = EngineHarness.stamp(100L + thrice.size());
          var stamps =
              PointWriteTimestamps.keys(List.of(key), stamp)
                  .joined(PointWriteTimestamps.vectors(List.of(""), stamp));
          ids(5, 6).forEach(id -> thrice.add(new ReplicatedPoint(id, stamps, set, Map.of())));
        }
        rig.apply(new UpdateOperation.MergePoints(thrice));
      });
      rig.background().remove().run();
      assertThat(version(rig, 5)).isEqualTo("a");
      assertThat(version(rig, 6)).isEqualTo("none");
      assertThat(rig.engine().info().deferred()).isEqualTo(100 - SEEN + 2);
      rig.runBackground();
      assertThat(payload(rig.engine().view(), 5)).containsKeys("x", "y", "z");
      assertThat(payload(rig.engine().view(), 6)).containsKeys("x", "y", "z");
    }
  }

  @Test
  void changesInsidePayloadsStartFromWhatIsStored() {
    try (var rig = rig(true)) {
      rig.apply(upsert(0, 100, "a"));
      var stored = rig.engine().view().stored();
      rig.apply(
          NestedPayloadEditResolver.set(
              stored,
              ids(99),
              Payloads.encode(Map.of("b", 1L)),
              JsonPath.of("nested"),
              Reservation.UNLIMITED));
      rig.runBackground();
      assertThat(version(rig, 99)).isEqualTo("a");
      var payload = payload(rig.engine().view(), 99);
      assertThat(payload).containsEntry("nested", Map.of("b", 1L));
    }
  }
}
