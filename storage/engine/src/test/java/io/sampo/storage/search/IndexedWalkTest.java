package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.Folders;
import io.sampo.storage.engine.ShardModel;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Model-based random test in which graphs are built, dropped and rebuilt across configuration
 * changes, restarts and kills. A failure prints its seed; {@code -Dseed=N} runs only that seed, and
 * {@code -Dseeds=N} runs more seeds.
 */
class IndexedWalkTest {
  private static final int STEPS = 80;
  private static final int IDS = 1_500;
  private static final int LIMIT = 10;
  private static final double MIN_RECALL = 0.9;

  /** Number of vectors at which a graph is built. */
  private static final int FEW = 300;

  @TempDir Path folder;

  static LongStream seeds() {
    var one = Long.getLong("seed");
    return one == null ? LongStream.range(0, Long.getLong("seeds", 2)) : LongStream.of(one);
  }

  /** One random run: the shard, its model and all applied operations. */
  private final class Walk implements AutoCloseable {
    private final Random random;

    /**
     * Vector dimension. Graphs of the larger dimension store quantized codes next to their links.
     */
    private final int size;

    private final Path home;
    private final ScriptedDisk disk = new ScriptedDisk();
    private final List<UpdateOperation> journal = new ArrayList<>();
    private final ShardModel model = new ShardModel();

    /** The latest version of each point that clients have seen. */
    private final Map<PointId, Long> seen = new HashMap<>();

    private CollectionConfig config;
    private EngineHarness rig;
    private int lives;
    private int queries;
    private double recalled;

    Walk(long seed) {
      random = new Random(seed);
      size = seed % 2 == 0 ? 16 : 64;
      home = folder.resolve("seed-" + seed);
      config = config();
      rig = open(home.resolve("0"));
    }

    private CollectionConfig config() {
      long soon = (long) size * Float.BYTES * FEW / 1024;
      var prevent = random.nextInt(3) == 0;
      var optimizers = new OptimizersConfig(0.2, 100L, 2L, null, null, soon, null, null, prevent);
      var plain =
          EngineHarness.config(
              VectorsConfig.unnamed(VectorParams.of(size, Distance.DOT)), optimizers);
      var m = 8L + random.nextInt(2);
      return new CollectionConfig(
          plain.params(),
          new HnswConfig(m, 60L, 10L, null, null, null, null, null, null, null)
              .over(HnswConfig.DEFAULTS),
          optimizers,
          plain.wal(),
          null,
          null,
          null,
          null);
    }

    private EngineHarness open(Path shard) {
      return new EngineHarness(shard, config, disk, 100_000);
    }

    void step() {
      switch (random.nextInt(24)) {
        case 0 -> rig.flush();
        case 1 -> become(null);
        case 2, 3 -> kill();
        case 4, 5 -> rig.runBackground();
        case 6, 7 -> rewriteWhileOperationsCome();
        case 8 -> {
          config = config();
          rig.engine().configure(config);
        }
        case 9 -> apply(toggleIndex());
        default -> apply(operation());
      }
    }

    private void apply(UpdateOperation operation) {
      assertThat(rig.apply(operation)).isEmpty();
      model.apply(operation);
      journal.add(operation);
      if (operation instanceof UpdateOperation.DeletePoints(var ids)) {
        ids.forEach(seen::remove);
      }
    }

    private void rewriteWhileOperationsCome() {
      Runnable operations =
          () -> {
            if (random.nextInt(3) == 0) {
              apply(operation());
            }
          };
      rig.duringRewrites(operations);
      rig.runBackground();
      rig.duringRewrites(() -> {});
    }

    /** Simulates a kill at a random moment of a flush or merge, then restarts. */
    private void kill() {
      var copy = home.resolve(Integer.toString(++lives));
      int[] left = {random.nextInt(20)};
      disk.beforeForce(_ -> {
        if (left[0]-- == 0) {
          Folders.copy(rig.folder(), copy);
        }
      });
      if (random.nextBoolean()) {
        rig.flush();
      }
      rig.runBackground();
      disk.beforeForce(_ -> {});
      become(left[0] < 0 ? copy : null);
    }

    /**
     * Reopens the shard from a directory ({@code null} for the current one) and replays the WAL.
     */
    private void become(@Nullable Path shard) {
      rig.close();
      rig = open(shard == null ? rig.folder() : shard);
      seen.clear(); // points that were indexed but not flushed may be deferred again
      for (var operation : journal.subList((int) rig.operation(), journal.size())) {
        assertThat(rig.apply(operation)).isEmpty();
      }
    }

    private UpdateOperation operation() {
      return switch (random.nextInt(12)) {
        case 0, 1, 2, 3, 4 -> {
          var points = new ArrayList<Point>();
          for (int i = random.nextInt(250); i >= 0; i--) {
            points.add(new Point(anyId(), Map.of("", vector()), payload()));
          }
          yield new UpdateOperation.Upsert(points);
        }
        case 5 ->
            new UpdateOperation.UpdateVectors(
                some(60).stream().map(id -> new PointVectors(id, Map.of("", vector()))).toList());
        case 6 -> new UpdateOperation.DeleteVectors(some(10), List.of(""));
        case 7 -> new UpdateOperation.SetPayload(some(60), payload(), null);
        case 8 -> new UpdateOperation.OverwritePayload(some(60), payload());
        case 9 -> new UpdateOperation.DeletePayload(some(20), List.of(JsonPath.of("k")));
        case 10 -> new UpdateOperation.DeletePoints(some(60));
        default -> {
          var kind = random.nextInt(8);
          var ids = stored().resolve(ofKind(kind), EngineHarness.LATE);
          assertThat(ids).isEqualTo(expected(kind).stream().map(Point::id).toList());
          yield new UpdateOperation.DeletePoints(ids);
        }
      };
    }

    private UpdateOperation toggleIndex() {
      var field = JsonPath.of("k");
      return rig.engine().info().indexedPoints().containsKey(field)
          ? new UpdateOperation.DeleteFieldIndex(field)
          : new UpdateOperation.CreateFieldIndex(
              field, FieldSchema.of(FieldSchema.FieldType.INTEGER));
    }

    private PointId anyId() {
      return PointId.num(random.nextInt(IDS));
    }

    private List<PointId> some(int most) {
      return random
          .ints(1L + random.nextInt(most), 0, IDS)
          .mapToObj(PointId::num)
          .filter(model.points()::containsKey)
          .distinct()
          .toList();
    }

    /** Returns a vector of integers, so that scores are exact. */
    private VectorValue.Dense vector() {
      var values = new float[size];
      for (int i = 0; i < size; i++) {
        values[i] = random.nextInt(17) - 8;
      }
      return new VectorValue.Dense(values);
    }

    private Payload payload() {
      return Payloads.encode(Map.of("k", random.nextLong(8), "version", (long) journal.size()));
    }

    private static Filter ofKind(int kind) {
      return Filter.must(Condition.Field.match("k", new Condition.Match.Int(kind)));
    }

    private List<Point> expected(int kind) {
      return model.points().values().stream()
          .filter(point -> Long.valueOf(kind).equals(Payloads.decode(point.payload()).get("k")))
          .toList();
    }

    private ShardSearcher stored() {
      return rig.engine().view().stored();
    }

    void check(boolean thoroughly) {
      var stored = stored();
      if (thoroughly) {
        assertThat(contents(stored)).isEqualTo(contents(model));
      }
      assertThat(stored.count(Filter.ALL, true, EngineHarness.LATE))
          .isEqualTo(model.points().size());
      var kind = random.nextInt(8);
      var some = expected(kind);
      assertThat(stored.count(ofKind(kind), true, EngineHarness.LATE)).isEqualTo(some.size());
      checkSearch(stored, Filter.ALL, List.copyOf(model.points().values()));
      checkSearch(stored, ofKind(kind), some);
      checkSeen();
    }

    private static Map<PointId, Object> contents(ShardSearcher view) {
      var contents = new HashMap<PointId, Object>();
      for (var record : scroll(view)) {
        if (record.payload() == null || record.vectors() == null) {
          throw new AssertionError(record);
        }
        contents.put(record.id(), content(record.payload(), record.vectors()));
      }
      return contents;
    }

    private static Map<PointId, Object> contents(ShardModel model) {
      var contents = new HashMap<PointId, Object>();
      model
          .points()
          .forEach((id, point) -> contents.put(id, content(point.payload(), point.vectors())));
      return contents;
    }

    private static Object content(Payload payload, Map<String, VectorValue> vectors) {
      var values = new ArrayList<Float>();
      for (var value : ShardModel.dense(vectors, "")) {
        values.add(value);
      }
      return List.of(Payloads.decode(payload), values);
    }

    private static List<PointRecord> scroll(ShardSearcher view) {
      return view.scroll(
          null, IDS, Filter.ALL, PayloadSelector.ALL, VectorSelector.ALL, EngineHarness.LATE);
    }

    private void checkSearch(ShardSearcher view, Filter filter, List<Point> among) {
      var query = vector();
      var exact = new SearchParams(null, true, false, null, null, null);
      var search = new ShardVectorSearchRequest("", query, filter, exact, null, LIMIT);
      var best =
          among.stream()
              .filter(point -> point.vectors().containsKey(""))
              .map(point -> scored(query, point))
              .sorted(
                  Comparator.comparingDouble((ScoredPoint hit) -> hit.score())
                      .thenComparing(ScoredPoint::id)
                      .reversed())
              .limit(LIMIT)
              .toList();
      var found = view.search(search, EngineHarness.LATE).toCompletableFuture().join();
      assertThat(found.stream().map(hit -> List.of(hit.id(), hit.score())).toList())
          .isEqualTo(best.stream().map(hit -> List.of(hit.id(), hit.score())).toList());
      if (!best.isEmpty()) {
        var worst = best.getLast().score();
        var byGraph = byGraphs(view, search);
        assertThat(byGraph.size()).isEqualTo(best.size());
        int good = 0;
        for (int i = 0; i < byGraph.size(); i++) {
          good += byGraph.score(i) >= worst ? 1 : 0;
        }
        recalled += (double) good / best.size();
        queries++;
      }
    }

    private static ScoredPoint scored(VectorValue.Dense query, Point point) {
      var vector = ShardModel.dense(point.vectors(), "");
      float score = 0;
      for (int i = 0; i < vector.length; i++) {
        score += vector[i] * query.values()[i];
      }
      return new ScoredPoint(point.id(), 0, score, null, null, null, null);
    }

    /** Searches every graph, even though a scan would be cheaper at this size. */
    private static TopHits byGraphs(ShardSearcher view, ShardVectorSearchRequest search) {
      var query = NearestQuery.of(view.schema().require(""), search, EngineHarness.LATE);
      var hits = new TopHits(view.segments(), LIMIT, Distance.DOT, Float.NEGATIVE_INFINITY);
      for (int i = 0; i < view.segments().size(); i++) {
        var segment = view.segments().get(i);
        var plan = FilterPlan.of(search.filter(), segment, EngineHarness.LATE);
        var slot = (DenseFieldStorage) segment.segment().vectors(0);
        var searched = new SearchedSegment(segment, i, 0, plan);
        var scan = new ExactDenseScan(query, searched, slot.rows());
        var graph = slot.graph();
        double accepted = search.filter().equals(Filter.ALL) ? 1 : 0.125;
        SegmentSearchStrategy searcher =
            graph == null
                ? scan
                : new GraphSearch(
                    query,
                    searched,
                    graph,
                    new GraphSearch.WalkParams(
                        new HnswSearchBeamWidth(60, 60, 1),
                        accepted,
                        search.limit(),
                        new GraphScoringMode.Vectors(),
                        false,
                        null),
                    scan);
        try (var tally = view.usage().tally()) {
          searcher.search(0, searcher.size(), hits, tally);
        }
      }
      return hits;
    }

    /** Checks that visible versions, which may lag behind stored ones, never go backwards. */
    private void checkSeen() {
      var view = rig.engine().view();
      var now = new HashMap<PointId, Long>();
      for (var record : scroll(view)) {
        var version =
            record.payload() == null ? null : Payloads.decode(record.payload()).get("version");
        now.put(record.id(), version instanceof Long number ? number : -1L);
      }
      assertThat(now.keySet()).allMatch(model.points()::containsKey, "is in the model");
      assertThat(view.count(Filter.ALL, true, EngineHarness.LATE)).isEqualTo(now.size());
      assertThat(seen.entrySet())
          .allMatch(
              before -> now.getOrDefault(before.getKey(), Long.MIN_VALUE) >= before.getValue(),
              "is still visible, in this version or a later one");
      seen.putAll(now);
    }

    /**
     * Finishes background work, then checks that no point is deferred and that recall was high
     * enough.
     */
    void end() {
      rig.runBackground();
      check(true);
      assertThat(rig.engine().info().deferred()).isZero();
      assertThat(recalled / queries).as("recall").isGreaterThan(MIN_RECALL);
    }

    @Override
    public void close() {
      rig.close();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anIndexedShardIsItsModelAfterEveryStep(long seed) {
    try (var walk = new Walk(seed)) {
      int step = 0;
      try {
        for (; step < STEPS; step++) {
          walk.step();
          walk.check(step % 4 == 0);
        }
        walk.end();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dseed=" + seed + " step " + step, e);
      }
    }
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(longs = {2, 3, 4, 5})
  void anIndexedShardIsItsModelWithMoreSeeds(long seed) {
    anIndexedShardIsItsModelAfterEveryStep(seed);
  }
}
