package io.sampo.storage.search;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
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
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter;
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

/** Compares exact search on an indexed segment with a full scan of all rows. */
class PrunedExactScanTest {
  private static final int POINTS = 6_000;
  private static final int DIMENSIONS = 192;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);
  private static final OptimizersConfig SOON =
      new OptimizersConfig(null, null, 1L, null, null, 80L, null, null, null);

  @TempDir Path folder;
  private final Random random = new Random(11);

  /**
   * Returns a vector of random length near one of ten cluster centers. Every fifth duplicates one
   * of a few vectors.
   */
  private float[] vector() {
    var centre = new Random(random.nextInt(10));
    var own = random.nextInt(5) == 0 ? new Random(random.nextInt(20)) : random;
    float length = (float) Math.exp(own.nextGaussian());
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = length * (float) (1 + centre.nextGaussian() + own.nextGaussian());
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
                Payloads.encode(Map.of("kind", (long) id % 3, "odd", (long) id / 3 % 2))));
      }
      rig.apply(new UpdateOperation.Upsert(points));
    }
    rig.runBackground();
    rig.apply(
        new UpdateOperation.DeletePoints(LongStream.range(0, 500).mapToObj(PointId::num).toList()));
  }

  /** Returns the matching rows and their scores, best first. */
  private static List<Map.Entry<Integer, Float>> found(
      SegmentSearchStrategy searcher, SegmentView view, NearestQuery query) {
    var hits =
        new TopHits(List.of(view), query.search().limit(), query.distance(), query.minScore());
    try (var tally = new ShardIoUsageMeter().tally()) {
      for (int from = 0; from < searcher.size(); from += searcher.unitsPerTask()) {
        searcher.search(
            from, Math.min(searcher.size(), from + searcher.unitsPerTask()), hits, tally);
      }
    }
    hits.sort();
    var all = new ArrayList<Map.Entry<Integer, Float>>();
    for (int i = 0; i < hits.size(); i++) {
      all.add(Map.entry(hits.row(i), hits.score(i)));
    }
    return all;
  }

  @ParameterizedTest
  @EnumSource(names = {"DOT", "EUCLID"})
  void findsWhatIsFoundAmongAllRows(Distance distance) {
    var vectors =
        VectorsConfig.unnamed(
            new VectorParams(
                DIMENSIONS, distance, EngineHarness.CHEAP_GRAPH, null, null, null, null, false));
    try (var rig =
        new EngineHarness(
            folder, EngineHarness.config(vectors, SOON), LocalDisk.INSTANCE, 1 << 26)) {
      fill(rig);
      rig.flush();
      rig.reopen();
      var snapshot = rig.engine().view();
      var view =
          snapshot.seen().stream().max(Comparator.comparingInt(SegmentView::bound)).orElseThrow();
      var dense =
          (DenseFieldStorage) view.segment().vectors(view.slot(snapshot.schema().require("")));
      var kind = Condition.Field.match("kind", new Condition.Match.Int(1));
      // field without a payload index
      var odd = Condition.Field.match("odd", new Condition.Match.Int(1));
      var filters =
          List.of(Filter.ALL, Filter.must(kind), Filter.must(odd), Filter.must(kind, odd));
      for (int i = 0; i < 100; i++) {
        var search =
            new ShardVectorSearchRequest(
                "", new VectorValue.Dense(vector()), filters.get(i % 4), EXACT, null, 1 + i % 25);
        var query = NearestQuery.of(snapshot.schema().require(""), search, EngineHarness.LATE);
        var plan = FilterPlan.of(search.filter(), view, EngineHarness.LATE);
        var searched = new SearchedSegment(view, 0, 0, plan);
        var all = new ExactDenseScan(query, searched, dense.rows());
        var planned = SearchPlan.of(List.of(view), query).getFirst();
        var pruningVectors = requireNonNull(dense.graph()).pruningVectors();
        var searcher =
            pruningVectors == null
                ? planned
                : new PrunedExactScan(query, searched, dense, pruningVectors);
        assertThat(found(searcher, view, query)).isEqualTo(found(all, view, query));
        if (i == 0) {
          assertThat(planned instanceof PrunedExactScan).isEqualTo(distance != Distance.MANHATTAN);
        }
      }
    }
  }

  @ParameterizedTest
  @Tag("long")
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"DOT", "EUCLID"})
  void matchesAFullScanWithMoreMetrics(Distance distance) {
    findsWhatIsFoundAmongAllRows(distance);
  }
}
