package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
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
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An indexed shard of seeded passages, which form one cluster per document. Each payload field
 * exists twice: with an index, and without one under the prefix {@code raw_}.
 */
final class PassageShard implements AutoCloseable {
  static final int DOCUMENT_SIZE = 200;
  private static final int DIMENSION = 64;
  private static final int QUERIES = 20;

  /** The payload fields. */
  enum Field {
    /** The passage's document. */
    DOCUMENT,
    /** A permutation of the ids that is independent of the vectors. */
    RANDOM,
    /** The rank of the passage's first coordinate. */
    AXIS;

    String key(boolean isIndexed) {
      return (isIndexed ? "" : "raw_") + name().toLowerCase(Locale.ROOT);
    }
  }

  /** Selects the passages whose field is in {@code [from, to)}, or those whose field is not. */
  record Selection(Field field, int from, int to, boolean isInside) {
    Filter toFilter(boolean isIndexed) {
      var range =
          Condition.Field.range(
              field.key(isIndexed), new Condition.Range((double) to, null, (double) from, null));
      return isInside ? Filter.must(range) : Filter.mustNot(range);
    }
  }

  /** A search for the vector of a passage, and all ids from nearest to farthest. */
  record Probe(int passage, int[] ranking) {}

  private final EngineHarness rig;
  private final float[][] vectors;
  private final int[] axisRanks;
  private final boolean[] isDeleted;
  private final List<Probe> probes;

  PassageShard(Path folder, int size, HnswConfig hnsw, @Nullable QuantizationConfig quantization) {
    var random = new Random(11);
    vectors = new float[size][];
    var center = new float[0];
    for (int id = 0; id < size; id++) {
      center =
          id % DOCUMENT_SIZE == 0 ? VectorDistribution.ORDINARY.point(random, DIMENSION) : center;
      vectors[id] = VectorDistribution.ORDINARY.point(random, DIMENSION);
      for (int i = 0; i < DIMENSION; i++) {
        vectors[id][i] = center[i] + 0.4f * vectors[id][i];
      }
    }
    isDeleted = new boolean[size];
    axisRanks = new int[size];
    int[] byAxis = sortIds(Stream.of(vectors).mapToDouble(vector -> vector[0]).toArray());
    IntStream.range(0, size).forEach(rank -> axisRanks[byAxis[rank]] = rank);
    probes = random.ints(QUERIES, 0, size).mapToObj(this::createProbe).toList();

    var optimizers = new OptimizersConfig(null, null, 1L, null, null, 1L, null, null, null);
    var plain =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(DIMENSION, Distance.EUCLID)), optimizers);
    var config =
        new CollectionConfig(
            plain.params(),
            hnsw.over(plain.hnsw()),
            optimizers,
            plain.wal(),
            quantization,
            null,
            null,
            null);
    rig = new EngineHarness(folder, config, LocalDisk.INSTANCE, EngineHarness.LARGE_SEGMENTS);
    for (var field : Field.values()) {
      rig.apply(
          new UpdateOperation.CreateFieldIndex(
              JsonPath.of(field.key(true)), FieldSchema.of(FieldSchema.FieldType.INTEGER)));
    }
    rig.apply(
        new UpdateOperation.Upsert(IntStream.range(0, size).mapToObj(this::createPoint).toList()));
    rig.runBackground();
  }

  private static int[] sortIds(double[] keys) {
    return IntStream.range(0, keys.length)
        .boxed()
        .sorted(Comparator.comparingDouble(id -> keys[id]))
        .mapToInt(id -> id)
        .toArray();
  }

  private Probe createProbe(int passage) {
    var distances = new double[vectors.length];
    for (int id = 0; id < vectors.length; id++) {
      for (int i = 0; i < DIMENSION; i++) {
        double gap = vectors[id][i] - vectors[passage][i];
        distances[id] += gap * gap;
      }
    }
    return new Probe(passage, sortIds(distances));
  }

  private Point createPoint(int id) {
    var payload = new LinkedHashMap<String, @Nullable Object>();
    for (var field : Field.values()) {
      payload.put(field.key(true), (long) valueOf(field, id));
      payload.put(field.key(false), (long) valueOf(field, id));
    }
    return new Point(
        PointId.num(id), Map.of("", new VectorValue.Dense(vectors[id])), Payloads.encode(payload));
  }

  int size() {
    return vectors.length;
  }

  int valueOf(Field field, int id) {
    return switch (field) {
      case DOCUMENT -> id / DOCUMENT_SIZE;
      case RANDOM -> (int) (id * 7_919L % size());
      case AXIS -> axisRanks[id];
    };
  }

  /** Deletes this many nearest passages of each probe. They stay in the graph. */
  void deleteNearest(int count) {
    var ids =
        probes.stream()
            .flatMapToInt(probe -> Arrays.stream(probe.ranking, 0, count))
            .distinct()
            .toArray();
    Arrays.stream(ids).forEach(id -> isDeleted[id] = true);
    rig.apply(new UpdateOperation.DeletePoints(Arrays.stream(ids).mapToObj(PointId::num).toList()));
  }

  /** Returns the strategy that the planner chooses for a top-10 search. */
  SegmentSearchStrategy plan(Filter filter) {
    var view = rig.engine().view();
    var search = createSearch(probes.getFirst(), filter, SearchParams.DEFAULT, 10);
    return SearchPlan.of(
            view.seen(), NearestQuery.of(view.schema().require(""), search, EngineHarness.LATE))
        .getFirst();
  }

  private ShardVectorSearchRequest createSearch(
      Probe probe, Filter filter, SearchParams params, int limit) {
    return new ShardVectorSearchRequest(
        "", new VectorValue.Dense(vectors[probe.passage]), filter, params, null, limit);
  }

  /** Returns the recall of searches whose filter depends on the passage searched for. */
  double measureRecall(
      IntFunction<Selection> selections, boolean isIndexed, SearchParams params, int limit) {
    long found = 0;
    long expected = 0;
    for (var probe : probes) {
      var selection = selections.apply(probe.passage);
      var nearest =
          Arrays.stream(probe.ranking)
              .filter(id -> matches(selection, id))
              .limit(limit)
              .mapToObj(PointId::num)
              .collect(Collectors.toSet());
      var hits =
          rig.searching(createSearch(probe, selection.toFilter(isIndexed), params, limit)).join();
      assertThat(hits).hasSameSizeAs(nearest);
      found += hits.stream().map(ScoredPoint::id).distinct().filter(nearest::contains).count();
      expected += nearest.size();
    }
    return (double) found / expected;
  }

  long payloadBytesRead() {
    return rig.engine().view().usage().total(Counter.PAYLOAD_IO_READ);
  }

  private boolean matches(Selection selection, int id) {
    int value = valueOf(selection.field, id);
    return !isDeleted[id]
        && (value >= selection.from && value < selection.to) == selection.isInside;
  }

  @Override
  public void close() {
    rig.close();
  }
}
