package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.SegmentedShardTest;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.RandomSampleOrder;
import io.sampo.storage.shard.ShardReadRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RandomPointSamplerTest {
  private static final int POINTS = 400;

  @TempDir Path folder;

  private EngineHarness filled() {
    var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT));
    var points = new ArrayList<Point>();
    for (int id = 0; id < POINTS; id++) {
      points.add(SegmentedShardTest.point(id, 1, 2));
    }
    rig.apply(new UpdateOperation.Upsert(points));
    return rig;
  }

  private static List<PointId> sample(EngineHarness rig, long seed, Filter filter, int limit) {
    return rig
        .engine()
        .view()
        .readSync(new ShardReadRequest.Sample(seed, filter, limit), EngineHarness.LATE)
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
}
