package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that searches of packed codes see every write. */
class RecurringFilterTest {
  private static final int DIMENSION = 192;
  private static final int POINTS = 8_000;
  private static final int KINDS = 10;
  private static final int WRITES = 8;
  private static final UpdateOperation INDEX =
      new UpdateOperation.CreateFieldIndex(
          JsonPath.of("kind"), FieldSchema.of(FieldSchema.FieldType.INTEGER));
  private static final Filter FILTER =
      Filter.must(Condition.Field.match("kind", new Condition.Match.Int(0)));
  private static final ExpiryCutoff CUTOFF = new ExpiryCutoff(JsonPath.of("until"), 1L << 50);

  @TempDir Path folder;

  private final Random random = new Random(1);
  private final VectorValue.Dense query = vector();

  @Test
  void findsWhatAnExactSearchFindsAfterEachWrite() {
    try (var rig = load()) {
      for (int step = 0; step < 3 * WRITES; step++) {
        var before = rig.engine().view().withoutExpired(CUTOFF);
        assertThat(IntStream.range(0, 200).anyMatch(_ -> isPacked(before))).isTrue();
        var hits = search(before, FILTER, false);
        assertThat(hits).isEqualTo(search(before, FILTER, true));

        var other =
            search(before, Filter.mustNot(FILTER.conditions().findAny().orElseThrow()), true);
        var write = write(step, hits.getFirst().id(), other.getFirst().id());
        assertThat(rig.apply(write)).isEmpty();

        var after = rig.engine().view().withoutExpired(CUTOFF);
        assertThat(search(after, FILTER, false))
            .as("after step %d, %s", step, write)
            .isEqualTo(search(after, FILTER, true))
            .isNotEqualTo(hits);
        assertThat(search(before, FILTER, false)).isEqualTo(hits);
      }
    }
  }

  @Test
  void releasesItsCodesWithAMergedSegmentAndNeedsNoIndex() {
    try (var rig = load()) {
      var packed = rig.engine().view();
      assertThat(IntStream.range(0, 200).anyMatch(_ -> isPacked(packed))).isTrue();
      var hits = search(packed, FILTER, false);

      rig.apply(new UpdateOperation.DeleteFieldIndex(JsonPath.of("kind")));
      assertThat(search(rig.engine().view(), FILTER, true)).isEqualTo(hits);
      assertThat(isPacked(rig.engine().view())).isFalse();

      rig.apply(INDEX);
      rig.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(1)))); // later rows move
      var _ = rig.engine().vacuum();
      rig.runBackground();
      rig.flush();

      var merged = rig.engine().view();
      assertThat(IntStream.range(0, 200).anyMatch(_ -> isPacked(merged))).isTrue();
      assertThat(search(merged, FILTER, false)).isEqualTo(hits);
      assertThat(isPacked(packed)).isFalse();
    }
  }

  private EngineHarness load() {
    var rig = new EngineHarness(folder, config(), LocalDisk.INSTANCE, EngineHarness.LARGE_SEGMENTS);
    rig.apply(INDEX);
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(0, POINTS)
                .mapToObj(id -> point(PointId.num(id), id % KINDS, vector()))
                .toList()));
    rig.runBackground();
    return rig;
  }

  private UpdateOperation write(int step, PointId hit, PointId other) {
    return switch (step % WRITES) {
      case 0 -> new UpdateOperation.DeletePoints(List.of(hit));
      case 1 -> set(hit, "kind", 1L);
      case 2 -> set(other, "kind", 0L);
      case 3 -> set(hit, "until", "1990-01-01T00:00:00Z");
      case 4 -> new UpdateOperation.Upsert(List.of(point(hit, 0, query)));
      case 5 -> new UpdateOperation.Upsert(List.of(point(hit, 0, opposite())));
      case 6 ->
          new UpdateOperation.UpdateVectors(List.of(new PointVectors(hit, Map.of("", opposite()))));
      default -> new UpdateOperation.DeleteVectors(List.of(hit), List.of(""));
    };
  }

  private static UpdateOperation set(PointId id, String key, Object value) {
    return new UpdateOperation.SetPayload(List.of(id), Payloads.encode(Map.of(key, value)), null);
  }

  private boolean isPacked(ShardSearcher view) {
    var nearest =
        NearestQuery.of(view.schema().require(""), request(FILTER, false), EngineHarness.LATE);
    return SearchPlan.of(view.seen(), nearest).getFirst() instanceof BinaryQuantizedScan scan
        && scan.size() < POINTS / 2;
  }

  /** The score tells a point apart from its former self, which may have had the same rank. */
  private record Hit(PointId id, int percent) {}

  private List<Hit> search(ShardSearcher view, Filter filter, boolean isExact) {
    var hits = view.search(request(filter, isExact), EngineHarness.LATE);
    return hits.toCompletableFuture().join().stream()
        .map(hit -> new Hit(hit.id(), Math.round(100 * hit.score())))
        .toList();
  }

  private ShardVectorSearchRequest request(Filter filter, boolean isExact) {
    var params = new SearchParams(null, isExact, false, null, null, null);
    return new ShardVectorSearchRequest("", query, filter, params, null, 10);
  }

  private Point point(PointId id, long kind, VectorValue vector) {
    return new Point(id, Map.of("", vector), Payloads.encode(Map.of("kind", kind)));
  }

  private VectorValue opposite() {
    var values = query.values().clone();
    IntStream.range(0, DIMENSION).forEach(i -> values[i] = -values[i]);
    return new VectorValue.Dense(values);
  }

  private VectorValue.Dense vector() {
    return new VectorValue.Dense(VectorDistribution.ORDINARY.point(random, DIMENSION));
  }

  private static CollectionConfig config() {
    var optimizers = new OptimizersConfig(null, null, 1L, null, null, 1_000L, null, null, null);
    var plain =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(DIMENSION, Distance.COSINE)), optimizers);
    var hnsw =
        new HnswConfig(4L, 8L, null, null, null, null, null, null, null, null).over(plain.hnsw());
    return new CollectionConfig(
        plain.params(), hnsw, optimizers, plain.wal(), null, null, null, null);
  }
}
