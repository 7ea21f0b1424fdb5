package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests searching an indexed segment with a filter that matches one row in twenty. */
class PrefilteredVectorScanTest {
  private static final int DIMENSIONS = 384;
  private static final int POINTS = 6_000;
  private static final int KINDS = 20;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);
  private static final OptimizersConfig SOON =
      new OptimizersConfig(null, null, 1L, null, null, 80L, null, null, null);

  @TempDir Path folder;

  private final Random random = new Random(5);

  private float[] vector() {
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return vector;
  }

  private void fill(EngineHarness rig) {
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of("kind"), FieldSchema.of(FieldType.INTEGER)));
    for (int first = 0; first < POINTS; first += 500) {
      var points = new ArrayList<Point>();
      for (int id = first; id < first + 500; id++) {
        points.add(
            new Point(
                PointId.num(id),
                Map.of("", new VectorValue.Dense(vector())),
                Payloads.encode(Map.of("kind", (long) id % KINDS, "odd", (long) id / KINDS % 2))));
      }
      rig.apply(new UpdateOperation.Upsert(points));
    }
    rig.runBackground();
  }

  private static List<PointId> ids(EngineHarness rig, ShardVectorSearchRequest search) {
    return rig.searching(search).join().stream().map(ScoredPoint::id).toList();
  }

  private static boolean isChosen(EngineHarness rig, ShardVectorSearchRequest search) {
    var snapshot = rig.engine().view();
    var largest =
        snapshot.seen().stream().max(Comparator.comparingInt(SegmentView::bound)).orElseThrow();
    var query = NearestQuery.of(snapshot.schema().require(""), search, EngineHarness.LATE);
    return SearchPlan.of(List.of(largest), query).getFirst() instanceof OversampleAndRescoreSearch;
  }

  @ParameterizedTest
  @EnumSource(names = "COSINE")
  void findsWhatAnExactSearchFinds(Distance distance) {
    var vectors = VectorsConfig.unnamed(VectorParams.of(DIMENSIONS, distance));
    try (var rig =
        new EngineHarness(
            folder, EngineHarness.config(vectors, SOON), LocalDisk.INSTANCE, 1 << 26)) {
      fill(rig);
      rig.apply(
          new UpdateOperation.DeletePoints(
              LongStream.range(0, 500).mapToObj(PointId::num).toList()));
      var kind = Condition.Field.match("kind", new Condition.Match.Int(3));
      // field without a payload index
      var odd = Condition.Field.match("odd", new Condition.Match.Int(1));
      long found = 0;
      for (int i = 0; i < 50; i++) {
        var query = new VectorValue.Dense(vector());
        var filter = i % 2 == 0 ? Filter.must(kind) : Filter.must(kind, odd);
        var search =
            new ShardVectorSearchRequest("", query, filter, SearchParams.DEFAULT, null, 10);
        assertThat(isChosen(rig, search)).isTrue();
        var ids = ids(rig, search);
        assertThat(ids).hasSize(10);
        var truth = ids(rig, new ShardVectorSearchRequest("", query, filter, EXACT, null, 10));
        found += ids.stream().filter(truth::contains).count();
      }
      assertThat(found).isGreaterThan(495);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @EnumSource(names = {"DOT", "EUCLID"})
  void findsWhatAnExactSearchFindsWithMoreMetrics(Distance distance) {
    findsWhatAnExactSearchFinds(distance);
  }
}
