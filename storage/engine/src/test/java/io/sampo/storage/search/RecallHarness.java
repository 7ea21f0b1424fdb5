package io.sampo.storage.search;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.MultivectorFieldStorage;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A test shard of seeded vectors that measures search recall against double-precision brute force.
 */
public final class RecallHarness implements AutoCloseable {
  static final int LIMIT = 10;
  private static final int QUERIES = 20;

  /** Relative score difference below which two scores are equal in float32. */
  private static final double PRECISION = 3e-7;

  /** Below this squared length a vector is not normalised, as in Qdrant. */
  private static final double NEAR_ZERO = 1.1920929e-7;

  private final VectorParams params;
  private final EngineHarness rig;
  private final BitSet deleted = new BitSet();

  /** Each point and query has one vector, or several if the field is a multivector. */
  private final List<float[][]> points;

  private final List<float[][]> queries;

  /** Exact scores, indexed by query and point. */
  private final double[][] truth;

  /** Opens the shard in a folder, which may already hold these points. */
  public RecallHarness(
      Path folder, VectorDistribution distribution, VectorParams params, int count) {
    this(folder, distribution, params, count, QUERIES);
  }

  /** More queries tell apart recalls that differ by only a few hundredths. */
  RecallHarness(
      Path folder,
      VectorDistribution distribution,
      VectorParams params,
      int count,
      int queryCount) {
    this(folder, params, draw(distribution, params, count, queryCount), count);
  }

  /** Opens a shard for the first {@code count} of these values. The others are the queries. */
  public RecallHarness(Path folder, VectorParams params, List<float[][]> values, int count) {
    this.params = params;
    points = values.subList(0, count);
    queries = values.subList(count, values.size());
    truth =
        queries.stream()
            .map(query ->
                points.stream()
                    .mapToDouble(point -> maxSim(params.distance(), query, point))
                    .toArray())
            .toArray(double[][]::new);
    rig = new EngineHarness(folder, config(0, null), LocalDisk.INSTANCE, 1 << 24);
  }

  /** Returns the points, followed by the queries. */
  public static List<float[][]> draw(
      VectorDistribution data, VectorParams params, int points, int queries) {
    var random = new Random(7);
    var values = new ArrayList<float[][]>();
    for (int i = 0; i < points + queries; i++) {
      Supplier<float[]> next =
          i < points
              ? () -> data.point(random, params.size())
              : () -> data.query(random, params.size());
      values.add(Stream.generate(next).limit(params.multivector() ? 3 : 1).toArray(float[][]::new));
    }
    return values;
  }

  private boolean isMulti() {
    return params.multivector();
  }

  CollectionConfig config(long indexingKilobytes, @Nullable QuantizationConfig quantization) {
    var optimizers =
        new OptimizersConfig(null, null, 1L, null, null, indexingKilobytes, null, null, null);
    var plain = EngineHarness.config(VectorsConfig.unnamed(params), optimizers);
    var hnsw =
        new HnswConfig(null, 64L, 10L, null, null, null, null, null, null, null).over(plain.hnsw());
    return new CollectionConfig(
        plain.params(), hnsw, plain.optimizers(), plain.wal(), quantization, null, null, null);
  }

  public EngineHarness engine() {
    return rig;
  }

  public void fill() {
    fill(0, points.size());
  }

  public void fill(int from, int to) {
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(from, to)
                .mapToObj(id ->
                    new Point(PointId.num(id), Map.of("", value(points.get(id))), Payload.EMPTY))
                .toList()));
  }

  /** Builds or rebuilds the graph. */
  public void index(@Nullable QuantizationConfig quantization) {
    rig.engine().configure(config(1, quantization));
    rig.runBackground();
  }

  /** Merges all segments, as the searches of a busy shard do. */
  public void consolidate() {
    rig.runBackground();
    var oldest = rig.engine().view().segments().getFirst().segment();
    IntStream.range(0, 2_000_000).forEach(_ -> oldest.cache().countSearch());
    rig.engine().retryIndexes();
    rig.runBackground();
  }

  /** Deletes every {@code step}th point, and the {@code nearest} ones to each query. */
  void delete(int step, int nearest) {
    IntStream.range(0, points.size()).filter(id -> id % step == 0).forEach(deleted::set);
    for (var scores : truth) {
      IntStream.range(0, scores.length)
          .boxed()
          .sorted(Comparator.comparingDouble(id -> -scores[id]))
          .limit(nearest)
          .forEach(deleted::set);
    }
    deleteIds(List.of());
  }

  /** Deletes these points. Their rows stay in the graph until a vacuum. */
  void deleteIds(List<Integer> ids) {
    ids.forEach(deleted::set);
    rig.apply(
        new UpdateOperation.DeletePoints(
            deleted.stream().<PointId>mapToObj(PointId::num).toList()));
  }

  /** Returns the segment that holds the points. */
  public SegmentView segment() {
    return rig.engine().view().seen().stream()
        .filter(view ->
            view.bound() == points.size() || view.live() == points.size() - deleted.cardinality())
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns the recall of the planner's chosen strategy, with a filter that matches every {@code
   * step}th point.
   */
  public double recall(SearchParams search, int step) {
    return recall(search, step, null);
  }

  /** Like {@link #recall(SearchParams, int)}, for one shard of several. */
  double recall(SearchParams search, int step, @Nullable ShardShare share) {
    IntPredicate matches = id -> id % step == 0 && !deleted.get(id);
    var ids =
        IntStream.range(0, points.size())
            .filter(matches)
            .mapToObj(PointId::num)
            .collect(Collectors.toSet());
    var filter = step == 1 ? Filter.ALL : Filter.must(new Condition.HasId(ids));
    return recall(
        matches,
        query ->
            rig
                .searching(
                    new ShardVectorSearchRequest("", query, filter, search, null, LIMIT, share))
                .join()
                .stream()
                .map(ScoredPoint::id)
                .toList());
  }

  /** Returns the recall of a forced graph search; for so few points the planner would scan. */
  public double graphRecall(int ef, int step) {
    var view = segment();
    var field = rig.engine().view().schema().require("");
    var slot = view.segment().vectors(view.slot(field));
    var graph = Objects.requireNonNull(slot.graph());

    var scope =
        step == 1 && view.live() == view.bound()
            ? GraphSearchFilter.ALL
            : GraphSearchFilter.of(row -> view.isAlive(row) && number(view.id(row)) % step == 0);
    return recall(
        id -> id % step == 0 && !deleted.get(id),
        query -> {
          var search =
              new ShardVectorSearchRequest(
                  "", query, Filter.ALL, SearchParams.DEFAULT, null, LIMIT);
          var found = new ArrayList<PointId>();
          var nearest = NearestQuery.of(field, search, EngineHarness.LATE);
          var scoringMode =
              slot instanceof MultivectorFieldStorage multi
                  ? new GraphScoringMode.Multivectors(MaxSimScoring.exact(nearest, multi))
                  : new GraphScoringMode.Vectors();
          var _ =
              scoringMode.walk(
                  nearest, graph, ef, scope, LIMIT, (row, _) -> found.add(view.id(row)));
          return found;
        });
  }

  private double recall(IntPredicate matches, Function<VectorValue, List<PointId>> search) {
    long hits = 0;
    for (int i = 0; i < queries.size(); i++) {
      var scores = truth[i];
      double last = lastOfTop(scores, matches);
      hits +=
          search.apply(value(queries.get(i))).stream()
              .mapToInt(RecallHarness::number)
              .distinct()
              .filter(matches)
              .filter(id -> scores[id] >= last - PRECISION * Math.abs(last))
              .count();
    }
    return hits / (double) (queries.size() * LIMIT);
  }

  /** Returns the worst score of a perfect result. Sorting all would cost more than the search. */
  private static double lastOfTop(double[] scores, IntPredicate matches) {
    var top = new double[LIMIT];
    Arrays.fill(top, Double.NEGATIVE_INFINITY);
    for (int id = 0; id < scores.length; id++) {
      if (scores[id] > top[0] && matches.test(id)) {
        top[0] = scores[id];
        Arrays.sort(top);
      }
    }
    return top[0];
  }

  static int number(PointId id) {
    return Integer.parseInt(id.toString());
  }

  private VectorValue value(float[][] vectors) {
    if (!isMulti()) {
      return new VectorValue.Dense(vectors[0]);
    }
    int size = vectors[0].length;
    var flat = new float[vectors.length * size];
    for (int i = 0; i < vectors.length; i++) {
      System.arraycopy(vectors[i], 0, flat, i * size, size);
    }
    return new VectorValue.Multi(flat, size);
  }

  static double maxSim(Distance distance, float[][] query, float[][] point) {
    double sum = 0;
    for (var part : query) {
      double best = Double.NEGATIVE_INFINITY;
      for (var vector : point) {
        best = Math.max(best, similarity(distance, part, vector));
      }
      sum += best;
    }
    return sum;
  }

  private static double similarity(Distance distance, float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      double gap = (double) a[i] - b[i];
      sum +=
          switch (distance) {
            case COSINE, DOT -> (double) a[i] * b[i];
            case EUCLID -> -gap * gap;
            case MANHATTAN -> -Math.abs(gap);
          };
    }
    return distance == Distance.COSINE ? sum / norm(a) / norm(b) : sum;
  }

  private static double norm(float[] vector) {
    double squares = 0;
    for (double number : vector) {
      squares += number * number;
    }
    return squares < NEAR_ZERO ? 1 : Math.sqrt(squares);
  }

  @Override
  public void close() {
    rig.close();
  }
}
