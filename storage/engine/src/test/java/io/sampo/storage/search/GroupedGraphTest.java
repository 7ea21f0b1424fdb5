package io.sampo.storage.search;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.index.graph.GraphIndex;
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
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests per-tenant HNSW links with tenants of very different sizes. */
class GroupedGraphTest {
  private static final int DIMENSIONS = 64;
  private static final int POINTS = 12_000;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);

  /** A small ef, at which the graph is cheaper than scanning a tenant's rows. */
  private static final SearchParams NARROW = new SearchParams(24L, false, false, null, null, null);

  private static final OptimizersConfig SOON =
      new OptimizersConfig(null, null, 1L, null, null, 80L, null, null, null);

  @TempDir Path folder;
  private final Random random = new Random(3);

  private EngineHarness rig() {
    return rig(0);
  }

  /**
   * @param m links per node in the global graph; 0 disables that graph
   */
  private EngineHarness rig(long m) {
    var config =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(DIMENSIONS, Distance.COSINE)), SOON);
    var hnsw = new HnswConfig(m, 48L, 10L, null, null, 16L, null, null, null, null);
    return new EngineHarness(
        folder,
        new CollectionConfig(
            config.params(), hnsw, config.optimizers(), config.wal(), null, null, null, null),
        LocalDisk.INSTANCE,
        1 << 26);
  }

  private float[] vector() {
    var centre = new Random(random.nextInt(20));
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = (float) (centre.nextGaussian() + 0.6 * random.nextGaussian());
    }
    return vector;
  }

  /**
   * Returns a point's tenant: the first has half of all points, the second a quarter, and so on.
   */
  private static String tenant(long id) {
    return "t" + Math.min(9, Long.numberOfTrailingZeros(id + 1));
  }

  private void fill(EngineHarness rig, int from, int to) {
    for (int first = from; first < to; first += 500) {
      var points = new ArrayList<Point>();
      for (int id = first; id < first + 500; id++) {
        points.add(point(id, tenant(id)));
      }
      rig.apply(new UpdateOperation.Upsert(points));
    }
  }

  private Point point(long id, Object tenant) {
    return new Point(
        PointId.num(id),
        Map.of("", new VectorValue.Dense(vector())),
        Payloads.encode(new HashMap<>(Map.of("tenant", tenant, "colour", id / 1024 % 3))));
  }

  private static void index(
      EngineHarness rig, String field, FieldType type, @Nullable Boolean tenant) {
    var params =
        new FieldSchema.Params(null, null, null, tenant, null, null, null, null, null, null);
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of(field), new FieldSchema(type, true, params)));
  }

  private static Condition of(String tenant) {
    return Condition.Field.match("tenant", new Condition.Match.Keyword(tenant));
  }

  @Test
  void aRebuiltGraphHasNoLinksToPointsThatLeftTheTenant() {
    try (var rig = rig()) {
      index(rig, "tenant", FieldType.KEYWORD, true);
      fill(rig, 0, POINTS);
      rig.runBackground();
      var moved = LongStream.range(0, POINTS / 10).mapToObj(i -> PointId.num(10 * i)).toList();
      rig.apply(new UpdateOperation.DeleteFieldIndex(JsonPath.of("tenant")));
      rig.apply(
          new UpdateOperation.SetPayload(moved, Payloads.encode(Map.of("tenant", "t1")), null));
      index(rig, "tenant", FieldType.KEYWORD, true);

      rig.runBackground();

      for (int i = 0; i < 20; i++) {
        var search =
            new ShardVectorSearchRequest(
                "", new VectorValue.Dense(vector()), Filter.must(of("t0")), NARROW, null, 10);
        assertThat(isOnGraph(rig, search)).isTrue();
        assertThat(rig.searching(search).join())
            .extracting(ScoredPoint::id)
            .doesNotContainAnyElementsOf(moved);
      }
    }
  }

  private static boolean isOnGraph(EngineHarness rig, ShardVectorSearchRequest search) {
    var snapshot = rig.engine().view();
    var largest =
        snapshot.seen().stream().max(Comparator.comparingInt(SegmentView::bound)).orElseThrow();
    var query = NearestQuery.of(snapshot.schema().require(""), search, EngineHarness.LATE);
    return SearchPlan.of(List.of(largest), query).getFirst() instanceof GraphSearch;
  }

  private static List<PointId> ids(EngineHarness rig, ShardVectorSearchRequest search) {
    return rig.searching(search).join().stream().map(ScoredPoint::id).toList();
  }

  private double recall(EngineHarness rig, Filter filter, boolean onGraph) {
    return recall(rig, filter, NARROW, onGraph);
  }

  private double recall(EngineHarness rig, Filter filter, SearchParams params, boolean onGraph) {
    int hits = 0;
    for (int i = 0; i < 50; i++) {
      var query = new VectorValue.Dense(vector());
      var search = new ShardVectorSearchRequest("", query, filter, params, null, 10);
      assertThat(isOnGraph(rig, search)).isEqualTo(onGraph);
      var found = ids(rig, search);
      assertThat(found).hasSize(10).doesNotHaveDuplicates();
      var truth = ids(rig, new ShardVectorSearchRequest("", query, filter, EXACT, null, 10));
      hits += (int) found.stream().filter(truth::contains).count();
    }
    return hits / 500.0;
  }

  private static int linked(EngineHarness rig) {
    return linked(rig, VectorFieldStorage::graph);
  }

  private static int linked(
      EngineHarness rig, Function<VectorFieldStorage, @Nullable GraphIndex> which) {
    return rig.engine().view().seen().stream()
        .map(view -> which.apply(view.segment().vectors(0)))
        .mapToInt(graph -> graph == null ? 0 : graph.linked())
        .sum();
  }

  private static @Nullable GraphIndex beside(VectorFieldStorage slot) {
    return slot instanceof DenseFieldStorage dense ? dense.groups() : null;
  }

  @Test
  void aTenantIsSearchedOnLinksAmongItsPoints() {
    try (var rig = rig()) {
      index(rig, "colour", FieldType.INTEGER, null);
      index(rig, "tenant", FieldType.KEYWORD, true);
      fill(rig, 0, POINTS);
      rig.runBackground();
      assertThat(linked(rig)).as("tenants of a thousand points and more").isEqualTo(10_500);
      assertThat(recall(rig, Filter.must(of("t0")), true)).isGreaterThan(0.93);
      assertThat(recall(rig, Filter.must(of("t2")), true)).isGreaterThan(0.93);
      assertThat(recall(rig, Filter.must(of("t5")), false)).as("a small one").isGreaterThan(0.99);
      var red = Condition.Field.match("colour", new Condition.Match.Int(1));
      assertThat(recall(rig, Filter.must(red), false)).as("of all tenants").isGreaterThan(0.99);
      assertThat(recall(rig, Filter.ALL, false)).isGreaterThan(0.99);

      rig.apply(
          new UpdateOperation.DeletePoints(
              LongStream.range(0, 1000).mapToObj(PointId::num).toList()));
      fill(rig, POINTS, POINTS + 6_000);
      rig.runBackground();
      rig.flush();
      rig.reopen();
      assertThat(linked(rig)).as("with the points that came").isGreaterThan(15_000);
      assertThat(recall(rig, Filter.must(of("t0")), true)).isGreaterThan(0.93);
      assertThat(recall(rig, Filter.must(of("t0"), red), false))
          .as("of so few points codes are cheaper")
          .isGreaterThan(0.99);
    }
  }

  @Test
  void aTenantHasLinksBesideAGraphOfAll() {
    try (var rig = rig(16)) {
      index(rig, "tenant", FieldType.KEYWORD, true);
      fill(rig, 0, POINTS);
      rig.runBackground();
      assertThat(linked(rig)).isEqualTo(POINTS);
      assertThat(linked(rig, GroupedGraphTest::beside)).isEqualTo(10_500);
      assertThat(recall(rig, Filter.ALL, true)).isGreaterThan(0.85);
      assertThat(recall(rig, Filter.must(of("t2")), true)).isGreaterThan(0.85);

      fill(rig, POINTS, POINTS + 6_000);
      rig.runBackground();
      rig.flush();
      rig.reopen();
      assertThat(linked(rig, GroupedGraphTest::beside)).isGreaterThan(15_000);
      assertThat(recall(rig, Filter.must(of("t2")), true)).isGreaterThan(0.85);
    }
  }

  @Test
  void aSearchThatMaySkipPointsFollowsTheGraph() {
    try (var rig = rig(16)) {
      index(rig, "colour", FieldType.INTEGER, null);
      index(rig, "tenant", FieldType.KEYWORD, true);
      fill(rig, 0, POINTS);
      rig.runBackground();
      var red = Filter.must(Condition.Field.match("colour", new Condition.Match.Int(1)));
      assertThat(recall(rig, red, skipping(null), true)).isGreaterThan(0.93);
      assertThat(recall(rig, red, skipping(0.1), false)).as("a third match").isGreaterThan(0.99);
    }
  }

  private static SearchParams skipping(@Nullable Double most) {
    return new SearchParams(24L, false, false, null, new SearchParams.Acorn(true, most), null);
  }

  @Test
  void nothingIsLinkedWherePointsHaveSeveralTenants() {
    try (var rig = rig()) {
      index(rig, "tenant", FieldType.KEYWORD, true);
      fill(rig, 0, 6_000);
      rig.apply(new UpdateOperation.Upsert(List.of(point(7_000, List.of("t0", "t1")))));
      rig.runBackground();
      assertThat(linked(rig)).isZero();
      assertThat(rig.background()).isEmpty();
      assertThat(recall(rig, Filter.must(of("t0")), false)).isGreaterThan(0.99);
    }
  }

  @Test
  void anIndexThatComesLaterBringsLinks() {
    try (var rig = rig()) {
      fill(rig, 0, 6_000);
      rig.runBackground();
      assertThat(requireNonNull(rig.engine().view().seen()).getFirst().segment().vectors(0).graph())
          .isNull();
      index(rig, "tenant", FieldType.KEYWORD, true);
      rig.runBackground();
      assertThat(linked(rig)).isEqualTo(4_500);
      assertThat(recall(rig, Filter.must(of("t0")), true)).isGreaterThan(0.93);
    }
  }
}
