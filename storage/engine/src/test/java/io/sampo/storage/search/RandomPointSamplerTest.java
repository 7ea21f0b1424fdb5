package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.SegmentedShardTest;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.RandomSampleOrder;
import io.sampo.storage.shard.ShardReadRequest;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RandomPointSamplerTest {
  private static final int POINTS = 400;

  @TempDir Path folder;

  private EngineHarness filled() {
    return filled(0, POINTS);
  }

  private EngineHarness filled(int from, int to) {
    var rig =
        new EngineHarness(folder.resolve("from-" + from), EngineHarness.plain(2, Distance.DOT));
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(from, to).mapToObj(id -> SegmentedShardTest.point(id, 1, 2)).toList()));
    return rig;
  }

  private static List<ScoredPoint> draw(EngineHarness rig, long seed, Filter filter, int limit) {
    return rig.engine()
        .view()
        .readSync(new ShardReadRequest.Sample(seed, filter, limit, true), EngineHarness.LATE);
  }

  private static List<PointId> sample(EngineHarness rig, long seed, Filter filter, int limit) {
    return rig
        .engine()
        .view()
        .readSync(new ShardReadRequest.Sample(seed, filter, limit, false), EngineHarness.LATE)
        .stream()
        .map(ScoredPoint::id)
        .toList();
  }

  @Test
  void isTheBeginningOfTheOrderOfItsSeed() {
    try (var rig = filled()) {
      var ordered =
          LongStream.range(0, POINTS)
              .mapToObj(PointId::num)
              .sorted(Comparator.comparingLong(id -> RandomSampleOrder.place(5, id)))
              .toList();

      assertThat(sample(rig, 5, Filter.ALL, 10)).isEqualTo(ordered.subList(0, 10));
      assertThat(sample(rig, 5, Filter.ALL, 1000)).isEqualTo(ordered);
      assertThat(sample(rig, 6, Filter.ALL, 10)).isNotEqualTo(ordered.subList(0, 10));
    }
  }

  @Test
  void holdsOnlyWhatMatches() {
    try (var rig = filled()) {
      var some = LongStream.range(0, 30).mapToObj(PointId::num).collect(Collectors.toSet());
      var filter = Filter.must(new Condition.HasId(some));

      assertThat(sample(rig, 1, filter, 20))
          .hasSize(20)
          .doesNotHaveDuplicates()
          .allMatch(some::contains);
      assertThat(sample(rig, 1, filter, 50)).containsExactlyInAnyOrderElementsOf(some);
    }
  }

  /** Each point should appear in about a tenth of the 10 % samples. */
  @Test
  void prefersNoPoint() {
    try (var rig = filled()) {
      var counts = new int[POINTS];
      for (long seed = 0; seed < 1000; seed++) {
        for (var id : sample(rig, seed, Filter.ALL, POINTS / 10)) {
          counts[(int) ((PointId.Num) id).value()]++;
        }
      }

      // Five standard deviations on either side.

      for (int count : counts) {
        assertThat(count).isBetween(50, 150);
      }
    }
  }

  @Test
  void drawsDistinctLivePointsThatMatch() {
    try (var rig = filled(0, 4000)) {
      rig.apply(
          new UpdateOperation.DeletePoints(
              LongStream.range(0, 1000).mapToObj(PointId::num).toList()));
      var even =
          LongStream.range(0, 2000).mapToObj(id -> PointId.num(2 * id)).collect(Collectors.toSet());
      for (long seed = 0; seed < 50; seed++) {
        var hits = draw(rig, seed, Filter.must(new Condition.HasId(even)), 20);
        assertThat(hits).as("keys").allMatch(hit -> hit.score() < 1);
        assertThat(hits)
            .extracting(hit -> ((PointId.Num) hit.id()).value())
            .hasSize(20)
            .doesNotHaveDuplicates()
            .allMatch(id -> id >= 1000 && id % 2 == 0);
      }
    }
  }

  @Test
  void findsAllOfAFewLivePoints() {
    try (var rig = filled(0, 4000)) {
      rig.apply(
          new UpdateOperation.DeletePoints(
              LongStream.range(7, 4000).mapToObj(PointId::num).toList()));
      assertThat(draw(rig, 1, Filter.ALL, 10)).hasSize(7);
    }
  }

  /** The smallest shard hashes its ids, and the others draw. */
  @Test
  void mergesShardsOfDifferentSizesUniformly() {
    try (var small = filled(0, 200);
        var medium = filled(200, 1000);
        var large = filled(1000, 4000)) {
      var counts = new int[20];
      for (long seed = 0; seed < 2000; seed++) {
        long shared = seed;
        Stream.of(small, medium, large)
            .flatMap(rig -> draw(rig, shared, Filter.ALL, 10).stream())
            .sorted(Comparator.comparingDouble(hit -> RandomSampleOrder.key(shared, hit)))
            .limit(10)
            .forEach(hit -> counts[(int) ((PointId.Num) hit.id()).value() / 200]++);
      }
      for (int count : counts) {
        assertThat(count).isBetween(850, 1150);
      }
    }
  }
}
