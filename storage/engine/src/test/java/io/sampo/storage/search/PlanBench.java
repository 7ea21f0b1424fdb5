package io.sampo.storage.search;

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
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@code ./dev bench plan --data DIR}: checks that the query planner picks the cheapest strategy.
 * Times the planned search and every strategy, for three vector dimensions and filters of varying
 * selectivity.
 */
final class PlanBench {
  private static final int POINTS = 50_000;
  private static final int BATCH = 1_000;
  private static final int QUERIES = 50;
  private static final int ROUNDS = 5;
  private static final int LIMIT = 10;
  private static final int EF = 128;
  private static final int CENTRES = 10;

  /** A low indexing threshold, so that graphs are built early. */
  private static final OptimizersConfig INDEXED =
      new OptimizersConfig(null, null, 1L, null, null, 1_000L, null, null, null);

  private static final SearchParams PARAMS =
      new SearchParams((long) EF, false, false, null, null, null);

  /** Filter selectivities: the value 0 of each field matches one point in N. */
  private static final SortedMap<String, Integer> SHARES =
      new TreeMap<>(Map.of("1 in 2", 2, "1 in 10", 10, "1 in 100", 100, "1 in 1000", 1_000));

  private final float[][] vectors;
  private final float[][] queries;
  private final int dimension;

  private PlanBench(float[][] vectors, float[][] queries) {
    this.vectors = vectors;
    this.queries = queries;
    dimension = vectors[0].length;
  }

  public static void main(String[] arguments) throws IOException {
    var data = Path.of(arguments[0]);
    var vectors = read(data.resolve("vectors.f16.npy"), POINTS);
    var queries = read(data.resolve("queries.f16.npy"), 2 * QUERIES);
    System.out.println("ms CPU of a search; recall; the way is the planned one's");
    for (Function<float[][], float[][]> form :
        List.<Function<float[][], float[][]>>of(
            rows -> changed(rows, 128), rows -> rows, rows -> changed(rows, 768))) {
      new PlanBench(form.apply(vectors), form.apply(queries)).run();
    }
  }

  /** Reads the rows of a float16 NumPy file, whose header ends at the first newline. */
  private static float[][] read(Path file, int most) throws IOException {
    var bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.get() != '\n') {
      // Skip the header; the shape is known.
    }
    var rows = new float[Math.min(most, bytes.remaining() / Short.BYTES / 384)][384];
    for (var row : rows) {
      for (int i = 0; i < row.length; i++) {
        row[i] = Float.float16ToFloat(bytes.getShort());
      }
    }
    return rows;
  }

  /** Resizes rows to the dimension, by truncating them or appending components of another row. */
  private static float[][] changed(float[][] rows, int dimension) {
    var changed = new float[rows.length][dimension];
    for (int i = 0; i < rows.length; i++) {
      var other = rows[(int) (7_919L * i % rows.length)];
      for (int j = 0; j < dimension; j++) {
        changed[i][j] = j < 384 ? rows[i][j] : other[j - 384];
      }
    }
    return changed;
  }

  private void run() throws IOException {
    var folder = Files.createTempDirectory("sampo-plan");
    var config =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(dimension, Distance.COSINE)), INDEXED);
    try (var rig =
        new EngineHarness(folder, config, LocalDisk.INSTANCE, EngineHarness.LARGE_SEGMENTS)) {
      for (var field : SHARES.keySet()) {
        index(rig, field);
      }
      index(rig, "near");
      store(rig);
      rig.runBackground();
      var view = rig.engine().view();
      var filters = new LinkedHashMap<String, Function<float[], Filter>>();
      filters.put("all", _ -> Filter.ALL);
      SHARES.keySet().forEach(field -> filters.put(field, _ -> equal(field, 0)));
      filters.put("near the query", query -> equal("near", nearest(query)));
      filters.forEach((name, filter) -> compare(name, filter, view));
    } finally {
      LocalDisk.INSTANCE.delete(folder);
    }
  }

  private static void index(EngineHarness rig, String field) {
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of("\"" + field + "\""), FieldSchema.of(FieldType.INTEGER)));
  }

  private void store(EngineHarness rig) {
    for (int from = 0; from < vectors.length; from += BATCH) {
      var points = new ArrayList<Point>();
      for (int id = from; id < Math.min(vectors.length, from + BATCH); id++) {
        var payload = new LinkedHashMap<String, @Nullable Object>();
        long drawn = Long.reverse(id * 0x9E37_79B9_7F4A_7C15L) >>> 33;
        SHARES.forEach((field, share) -> payload.put(field, drawn % share));
        payload.put("near", (long) nearest(vectors[id]));
        points.add(
            new Point(
                PointId.num(id),
                Map.of("", new VectorValue.Dense(vectors[id])),
                Payloads.encode(payload)));
      }
      rig.apply(new UpdateOperation.Upsert(points));
    }
  }

  /** Returns the index of the cluster center nearest to the vector. */
  private int nearest(float[] vector) {
    int best = 0;
    double most = Double.NEGATIVE_INFINITY;
    for (int centre = 0; centre < CENTRES; centre++) {
      var other = vectors[centre * (vectors.length / CENTRES)];
      double product = 0;
      for (int i = 0; i < dimension; i++) {
        product += vector[i] * other[i];
      }
      if (product > most) {
        most = product;
        best = centre;
      }
    }
    return best;
  }

  private static Filter equal(String field, long value) {
    return Filter.must(Condition.Field.match("\"" + field + "\"", new Condition.Match.Int(value)));
  }

  /** A search strategy: creates the searcher for a segment. */
  private interface SearchStrategy {
    SegmentSearchStrategy of(NearestQuery query, SegmentView view);
  }

  private void compare(String name, Function<float[], Filter> filter, ShardSearcher snapshot) {
    var view =
        snapshot.seen().stream().max(Comparator.comparingInt(SegmentView::bound)).orElseThrow();
    int slot = view.slot(snapshot.schema().require(""));
    var dense = (DenseFieldStorage) view.segment().vectors(slot);
    var graph = Objects.requireNonNull(dense.graph());
    var ways = new LinkedHashMap<String, SearchStrategy>();
    ways.put("planned", (query, of) -> SearchPlan.of(List.of(of), query).getFirst());
    ways.put(
        "rows",
        (query, of) ->
            new ExactDenseScan(
                query, new SearchedSegment(of, 0, slot, plan(query, of)), dense.rows()));
    ways.put(
        "codes",
        (query, of) ->
            new BinaryQuantizedScan(
                new CodedSegment(
                    query,
                    new SearchedSegment(of, 0, slot, plan(query, of)),
                    dense.rows(),
                    graph.table(),
                    1,
                    2.5f)));
    ways.put(
        "graph",
        (query, of) -> {
          var plan = plan(query, of);
          double share = Math.max(1, plan.estimate().expected()) / (double) of.bound();

          var searched = new SearchedSegment(of, 0, slot, plan);
          var rest = new ExactDenseScan(query, searched, dense.rows());
          return new GraphSearch(
              query,
              searched,
              graph,
              new GraphSearch.WalkParams(
                  new HnswSearchBeamWidth(EF, EF, 1),
                  share,
                  LIMIT,
                  new GraphScoringMode.Vectors(),
                  false,
                  null),
              rest);
        });
    var best = new LinkedHashMap<String, Double>();
    var recall = new LinkedHashMap<String, Double>();
    var truth = new ArrayList<Set<Integer>>();
    for (int round = 0; round < ROUNDS; round++) {
      for (var entry : ways.entrySet()) {
        if (isHopeless(entry.getKey(), best)) {
          continue;
        }
        var found = new ArrayList<Set<Integer>>();
        long start = cpuNanos();
        for (int i = 0; i < QUERIES; i++) {
          found.add(find(entry.getValue(), queries[i], filter.apply(queries[i]), snapshot, view));
        }
        best.merge(entry.getKey(), (cpuNanos() - start) / 1e6 / QUERIES, Math::min);
        if (entry.getKey().equals("rows")) {
          truth.clear();
          truth.addAll(found);
        } else if (!truth.isEmpty()) {
          recall.put(entry.getKey(), share(found, truth));
        }
      }
    }
    double least = best.values().stream().min(Double::compare).orElseThrow();
    double taken = Objects.requireNonNull(best.get("planned"));
    var planned = query(snapshot, queries[0], filter.apply(queries[0]));
    System.out.printf(
        "%d dimensions, %-14s  planned %.3f (%.2f of the cheapest, recall %.3f, %s)  rows %.3f"
            + "  codes %.3f  graph %.3f (recall %.3f)%n",
        dimension,
        name,
        taken,
        taken / least,
        recall.get("planned"),
        SearchPlan.of(List.of(view), planned).getFirst().getClass().getSimpleName(),
        best.get("rows"),
        best.get("codes"),
        best.get("graph"),
        recall.getOrDefault("graph", 0.0));
  }

  /** Returns whether a strategy was so slow that it need not be timed again. */
  private static boolean isHopeless(String method, Map<String, Double> best) {
    double least = best.values().stream().min(Double::compare).orElse(Double.MAX_VALUE);
    return best.getOrDefault(method, 0.0) > 10 * least;
  }

  private static FilterPlan plan(NearestQuery query, SegmentView view) {
    return FilterPlan.of(query.search().filter(), view, query.deadline());
  }

  private static NearestQuery query(ShardSearcher snapshot, float[] vector, Filter filter) {
    return NearestQuery.of(
        snapshot.schema().require(""),
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(vector), filter, PARAMS, null, LIMIT),
        EngineHarness.LATE);
  }

  private static Set<Integer> find(
      SearchStrategy strategy,
      float[] vector,
      Filter filter,
      ShardSearcher snapshot,
      SegmentView view) {
    var query = query(snapshot, vector, filter);
    var searcher = strategy.of(query, view);
    var hits = new TopHits(List.of(view), LIMIT, Distance.DOT, Float.NEGATIVE_INFINITY);
    try (var tally = new ShardIoUsageMeter().tally()) {
      searcher.search(0, searcher.size(), hits, tally);
    }
    var rows = new HashSet<Integer>();
    for (int i = 0; i < hits.size(); i++) {
      rows.add(hits.row(i));
    }
    return rows;
  }

  private static double share(List<Set<Integer>> found, List<Set<Integer>> truth) {
    int hits = 0;
    int all = 0;
    for (int i = 0; i < truth.size(); i++) {
      all += truth.get(i).size();
      var both = new HashSet<>(truth.get(i));
      both.retainAll(found.get(i));
      hits += both.size();
    }
    return (double) hits / all;
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
