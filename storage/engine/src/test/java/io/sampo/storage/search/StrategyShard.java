package io.sampo.storage.search;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.index.graph.ColdGraph;
import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.vector.VectorRows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A shard of seeded points with payloads, and queries whose scores are known by brute force. */
final class StrategyShard implements AutoCloseable {
  private static final int TAIL_POINTS = 50;

  /** Relative difference below which two scores are equal in float32. */
  private static final double PRECISION = 1e-6;

  /** A departure from one segment of plain float32 vectors with 64 dimensions. */
  enum Trait {
    FLOAT16,
    UINT8,
    TURBO8,
    SCALAR,
    PRODUCT,
    TURBO,
    BINARY,
    MULTIVECTOR,
    SPARSE,
    /** Has 192 dimensions, from which 4-bit codes prune scans. */
    WIDE,
    INLINE_STORAGE,
    PAYLOAD_M,
    BY_SHARD,
    BY_SEGMENT,
    /** Has only the values 1 and -1, so that many different vectors tie. */
    SIGNS,
    /** Has three indexed segments, a few later points, and deleted points. */
    UPDATED
  }

  /** The filters. Each tests a payload field of its own. */
  enum Selection {
    ALL(1, false),
    INDEXED_HALF(2, true),
    INDEXED_FIFTH(5, true),
    UNINDEXED_HALF(2, false),
    UNINDEXED_TENTH(10, false);

    private final int step;
    final boolean isIndexed;

    Selection(int step, boolean isIndexed) {
      this.step = step;
      this.isIndexed = isIndexed;
    }

    boolean readsPayloads() {
      return this != ALL && !isIndexed;
    }

    Filter filter() {
      return this == ALL
          ? Filter.ALL
          : Filter.must(Condition.Field.match(name(), new Condition.Match.Int(0)));
    }
  }

  /**
   * A query.
   *
   * @param limit includes the request's offset, as it does for every shard
   * @param scores the exact score of each point by id, or negative infinity for a deleted one
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Probe(VectorValue vector, int limit, double[] scores) {
    boolean allows(int id, Selection selection) {
      return id % selection.step == 0 && scores[id] > Double.NEGATIVE_INFINITY;
    }

    double recall(List<Integer> hits, Selection selection) {
      long found = hits.stream().filter(id -> countBetter(id, selection) < limit).count();
      return (double) found / limit;
    }

    private int countBetter(int id, Selection selection) {
      double least = scores[id] + PRECISION * Math.abs(scores[id]);
      int count = 0;
      for (int other = 0; other < scores.length; other += selection.step) {
        count += scores[other] > least ? 1 : 0;
      }
      return count;
    }
  }

  private final Random random = new Random(Long.getLong("seed", 7));
  private final VectorDistribution data;
  private final Distance distance;
  private final Set<Trait> traits;
  private final Predicate<PointId> owned;
  private final int dimension;
  private final EngineHarness rig;

  StrategyShard(
      Path folder, VectorDistribution data, Distance distance, int points, Set<Trait> traits) {
    this(folder, data, distance, points, traits, _ -> true);
  }

  /** Creates a shard that has only some of those points. */
  StrategyShard(
      Path folder,
      VectorDistribution data,
      Distance distance,
      int points,
      Set<Trait> traits,
      Predicate<PointId> owned) {
    this.owned = owned;
    this.data = data;
    this.distance = distance;
    this.traits = traits;
    dimension = has(Trait.WIDE) ? 192 : 64;
    int part = has(Trait.UPDATED) ? points / 3 : points;
    rig = new EngineHarness(folder, config(part), LocalDisk.INSTANCE, EngineHarness.LARGE_SEGMENTS);
    for (var selection : Selection.values()) {
      if (selection.isIndexed) {
        rig.apply(
            new UpdateOperation.CreateFieldIndex(
                JsonPath.of(selection.name()), FieldSchema.of(FieldSchema.FieldType.INTEGER)));
      }
    }
    for (int from = 0; from < points; from += part) {
      upsert(from, Math.min(points, from + part));
      rig.runBackground();
    }
    if (has(Trait.UPDATED)) {
      upsert(points, points + TAIL_POINTS);
      rig.apply(
          new UpdateOperation.DeletePoints(
              random.ints(points / 20, 0, points).distinct().mapToObj(PointId::num).toList()));
    }
  }

  private boolean has(Trait trait) {
    return traits.contains(trait);
  }

  private CollectionConfig config(int segmentPoints) {
    var datatype =
        has(Trait.FLOAT16)
            ? Datatype.FLOAT16
            : has(Trait.UINT8) ? Datatype.UINT8 : has(Trait.TURBO8) ? Datatype.TURBO8 : null;
    var vectors =
        new VectorParams(
            dimension, distance, null, null, null, null, datatype, has(Trait.MULTIVECTOR));
    Long maxKilobytes =
        has(Trait.UPDATED) ? segmentPoints * VectorRows.plainBytes(dimension) * 3 / 2 / 1024 : null;
    var optimizers =
        new OptimizersConfig(null, null, 1L, maxKilobytes, null, 50L, null, null, null);
    var plain =
        EngineHarness.config(
            VectorsConfig.unnamed(vectors),
            has(Trait.SPARSE) ? Map.of(vectorName(), new SparseVectorParams(null, null)) : Map.of(),
            optimizers);
    var hnsw =
        new HnswConfig(
            null,
            null,
            10L,
            null,
            null,
            has(Trait.PAYLOAD_M) ? 16L : null,
            has(Trait.INLINE_STORAGE) ? true : null,
            null,
            null,
            null);
    var rescoring =
        has(Trait.BY_SHARD)
            ? RescoringStrategy.BY_SHARD
            : has(Trait.BY_SEGMENT) ? RescoringStrategy.BY_SEGMENT : null;
    return new CollectionConfig(
        plain.params(),
        hnsw.over(plain.hnsw()),
        optimizers,
        plain.wal(),
        quantization(),
        null,
        null,
        rescoring);
  }

  private @Nullable QuantizationConfig quantization() {
    if (has(Trait.SCALAR)) {
      return new QuantizationConfig.Scalar(null, null, null);
    }
    if (has(Trait.PRODUCT)) {
      return new QuantizationConfig.Product(QuantizationConfig.Compression.X8, null, null);
    }
    if (has(Trait.TURBO)) {
      return new QuantizationConfig.Turbo(QuantizationConfig.Bits.BITS2, null, null);
    }
    return has(Trait.BINARY) ? new QuantizationConfig.Binary(null, null, null, null) : null;
  }

  /** Returns the rescoring that the quantization needs on ordinary data. */
  SearchParams.@Nullable Quantization rescoring() {
    double oversampling = has(Trait.BINARY) ? 12 : has(Trait.TURBO) ? 6 : 3;
    return quantization() == null || has(Trait.SCALAR)
        ? null
        : new SearchParams.Quantization(false, true, oversampling);
  }

  private void upsert(int from, int to) {
    var points = IntStream.range(from, to).mapToObj(this::point);
    rig.apply(new UpdateOperation.Upsert(points.filter(point -> owned.test(point.id())).toList()));
  }

  private Point point(int id) {
    var payload = new TreeMap<String, @Nullable Object>();
    for (var selection : Selection.values()) {
      payload.put(selection.name(), (long) (id % selection.step));
    }
    return new Point(
        PointId.num(id),
        Map.of(vectorName(), value(() -> data.point(random, dimension))),
        Payloads.encode(payload));
  }

  private VectorValue value(Supplier<float[]> vectors) {
    var flat = new float[(has(Trait.MULTIVECTOR) ? 3 : 1) * dimension];
    for (int at = 0; at < flat.length; at += dimension) {
      System.arraycopy(vectors.get(), 0, flat, at, dimension);
    }
    for (int i = 0; has(Trait.UINT8) && i < flat.length; i++) {
      flat[i] = Math.clamp(Math.round(128 + 4 * flat[i]), 0, 255);
    }
    for (int i = 0; has(Trait.SIGNS) && i < flat.length; i++) {
      flat[i] = Math.copySign(1, flat[i]);
    }
    if (has(Trait.SPARSE)) {
      var indices = IntStream.range(0, dimension).filter(i -> flat[i] > 0).toArray();
      var weights = new float[indices.length];
      IntStream.range(0, indices.length).forEach(i -> weights[i] = flat[indices[i]]);
      return new VectorValue.Sparse(indices, weights);
    }
    return has(Trait.MULTIVECTOR)
        ? new VectorValue.Multi(flat, dimension)
        : new VectorValue.Dense(flat);
  }

  /** Returns queries of which a third are stored vectors, and a quarter ask for a third page. */
  List<Probe> probes(int count) {
    var stored = new TreeMap<Integer, VectorValue>();
    for (var point : rig.all()) {
      stored.put(
          RecallHarness.number(point.id()),
          Objects.requireNonNull(Objects.requireNonNull(point.vectors()).get(vectorName())));
    }
    var values = List.copyOf(stored.values());
    var probes = new ArrayList<Probe>();
    for (int i = 0; i < count; i++) {
      var query =
          i % 3 == 2
              ? values.get(random.nextInt(values.size()))
              : value(() -> data.query(random, dimension));
      var parts = rows(query);
      var scores = new double[stored.lastKey() + 1];
      Arrays.fill(scores, Double.NEGATIVE_INFINITY);
      stored.forEach(
          (id, point) -> scores[id] = RecallHarness.maxSim(distance, parts, rows(point)));
      probes.add(new Probe(query, i % 4 == 3 ? 30 : 10, scores));
    }
    return probes;
  }

  private float[][] rows(VectorValue value) {
    if (value instanceof VectorValue.Sparse(var indices, var weights)) {
      var dense = new float[dimension];
      IntStream.range(0, indices.length).forEach(i -> dense[indices[i]] = weights[i]);
      return new float[][] {dense};
    }
    return value instanceof VectorValue.Multi multi
        ? IntStream.range(0, multi.rows())
            .mapToObj(i -> Arrays.copyOfRange(multi.flat(), i * dimension, (i + 1) * dimension))
            .toArray(float[][]::new)
        : new float[][] {VectorField.dense(value)};
  }

  String vectorName() {
    return has(Trait.SPARSE) ? "sparse" : "";
  }

  ShardSearcher view() {
    return rig.engine().view();
  }

  /** Limits the page cache to a level, and returns what it then holds of each graph. */
  List<ColdGraph.Cached> cache(CacheLevel level) {
    rig.limitPageCache(CacheLevel.NONE); // discards the samples of the previous level
    rig.limitPageCache(level);
    var cached = new ArrayList<ColdGraph.Cached>();
    for (var view : view().seen()) {
      var graph = view.segment().vectors(0).graph();
      if (graph != null) {
        // The engine itself copies only far larger graphs.
        if (level == CacheLevel.INLINE
            && graph.fourBitCodes() != null
            && !graph.settings().coded()
            && quantization() == null
            && !has(Trait.MULTIVECTOR)) {
          graph
              .inlineCopy()
              .build(
                  LocalDisk.INSTANCE,
                  new GraphBuildParallelLoop(Runnable::run, 1, () -> false),
                  _ -> {});
        }
        cached.add(graph.cold().cached(view.segment().cache()));
      }
    }
    return cached;
  }

  @Override
  public void close() {
    rig.close();
  }
}
