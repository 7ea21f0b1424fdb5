package io.sampo.storage.engine;

import static io.sampo.storage.engine.EngineHarness.LATE;
import static io.sampo.storage.engine.SegmentedShardTest.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardStats.FieldIndexStats;
import io.sampo.storage.shard.ShardStats.Optimizations;
import io.sampo.storage.shard.ShardStats.SegmentStats;
import io.sampo.storage.shard.ShardStats.Usage;
import io.sampo.storage.shard.ShardStats.VectorStats;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardStatsTest {
  private static final long A_BYTES = 2 * Float.BYTES;
  private static final long B_BYTES = 3 * Float.BYTES;

  /** Size of a row with few vectors; see {@code RowMetadataFile}. */
  private static final long ROW_BYTES = 72;

  /** Size of a deletion record: the row and the operation that deleted it. */
  private static final long DELETED_BYTES = 16;

  /** Size of the length and checksum before each payload. */
  private static final long HEADER_BYTES = 8;

  private static final Payload PAYLOAD = Payloads.encode(Map.of("n", 1L));
  private static final long PAYLOAD_BYTES = HEADER_BYTES + PAYLOAD.cbor().length;
  private static final JsonPath N = JsonPath.of("n");

  @TempDir Path folder;

  private final ScriptedDisk disk = new ScriptedDisk();

  private EngineHarness rig(long sealBytes) {
    var vectors = new LinkedHashMap<String, VectorParams>();
    vectors.put("a", VectorParams.of(2, Distance.DOT));
    vectors.put("b", VectorParams.of(3, Distance.EUCLID));
    var optimizers = new OptimizersConfig(0.2, 100L, 2L, null, null, null, null, null, null);
    return new EngineHarness(
        folder,
        EngineHarness.config(new VectorsConfig(false, vectors), optimizers),
        disk,
        sealBytes);
  }

  /** Creates a shard in which points 1 to 3 have both vectors and point 4 has only the first. */
  private EngineHarness four() {
    var rig = rig(1 << 20);
    rig.apply(new UpdateOperation.Upsert(List.of(both(1), both(2), both(3), onlyA(4))));
    return rig;
  }

  private static Point both(long id) {
    return new Point(
        PointId.num(id),
        Map.of("a", new VectorValue.Dense(new float[2]), "b", new VectorValue.Dense(new float[3])),
        PAYLOAD);
  }

  private static Point onlyA(long id) {
    return new Point(
        PointId.num(id), Map.of("a", new VectorValue.Dense(new float[2])), Payload.EMPTY);
  }

  /** Writes points 0 to 999 into many segments. Every fifth lacks one vector and the payload. */
  private static void fill(EngineHarness rig) {
    for (long from = 0; from < 1000; from += 50) {
      var points = new ArrayList<Point>();
      for (long id = from; id < from + 50; id++) {
        points.add(id % 5 == 0 ? onlyA(id) : both(id));
      }
      rig.apply(new UpdateOperation.Upsert(points));
    }
  }

  private static Usage usage(EngineHarness rig) {
    return rig.engine().stats().usage();
  }

  private static Filter isOne() {
    return Filter.must(Condition.Field.match("n", new Condition.Match.Int(1)));
  }

  @Test
  void deletedPointsLeaveTheCountsOfSealedSegments() {
    try (var rig = rig(4096)) {
      rig.apply(new UpdateOperation.CreateFieldIndex(N, FieldSchema.of(FieldType.INTEGER)));
      fill(rig);
      rig.apply(new UpdateOperation.DeletePoints(ids(0, 1, 2, 505, 506, 999)));

      assertThat(rig.engine().info().indexedPoints()).containsEntry(N, 796L);
      long stored =
          rig.engine().stats().segments().stream()
              .map(segment -> segment.vectors().get("b"))
              .mapToLong(vectors -> Objects.requireNonNull(vectors).stored())
              .sum();
      assertThat(stored).isEqualTo(796);
    }
  }

  @Test
  void aVectorIsCountedWhereAPointHasIt() {
    try (var rig = four()) {
      rig.apply(new UpdateOperation.DeletePoints(ids(1)));

      var stats = rig.engine().stats();
      assertThat(stats.segments())
          .containsExactly(
              new SegmentStats(
                  0,
                  true,
                  3,
                  1,
                  0,
                  0,
                  Map.of(
                      "a", new VectorStats(2, Distance.DOT, 3, 1, 3 * A_BYTES),
                      "b", new VectorStats(3, Distance.EUCLID, 2, 1, 2 * B_BYTES)),
                  3 * PAYLOAD_BYTES,
                  4 * (ROW_BYTES + A_BYTES + B_BYTES) + 3 * PAYLOAD_BYTES + DELETED_BYTES,
                  Map.of()));
      assertThat(stats.points()).isEqualTo(3);
      assertThat(stats.vectors()).isEqualTo(5);
      assertThat(stats.vectorsByName()).isEqualTo(Map.of("a", 3L, "b", 2L));
      assertThat(stats.vectorBytes()).isEqualTo(3 * A_BYTES + 2 * B_BYTES);
      assertThat(stats.payloadBytes()).isEqualTo(3 * PAYLOAD_BYTES);
      assertThat(stats.runningOptimizations()).isZero();
      assertThat(stats.optimizations()).isEqualTo(Optimizations.NONE);
    }
  }

  @Test
  void whereEachPointHasTheVectorTheRowsThatEndedHadItToo() {
    try (var rig = rig(1 << 20)) {
      rig.apply(new UpdateOperation.Upsert(List.of(both(1), both(2))));
      rig.apply(new UpdateOperation.Upsert(List.of(both(2))));

      assertThat(rig.engine().stats().segments().getFirst().vectors().get("b"))
          .isEqualTo(new VectorStats(3, Distance.EUCLID, 2, 1, 24));
    }
  }

  @Test
  void aVectorAddedLaterIsReportedForOldSegmentsToo() {
    try (var rig = four()) {
      rig.apply(
          new UpdateOperation.CreateVectorName(
              "c", new NewVector.Dense(4, Distance.COSINE, false, null)));
      var value = new VectorValue.Dense(new float[] {1, 0, 0, 0});
      rig.apply(
          new UpdateOperation.UpdateVectors(
              List.of(new PointVectors(PointId.num(2), Map.of("c", value)))));

      var segments = rig.engine().stats().segments();
      assertThat(segments).extracting(SegmentStats::appendable).containsExactly(false, true);
      assertThat(segments)
          .extracting(segment -> segment.vectors().get("c"))
          .containsExactly(
              new VectorStats(4, Distance.COSINE, 0, 0, 0),
              new VectorStats(4, Distance.COSINE, 1, 0, 16));
    }
  }

  @Test
  void anIndexCountsPointsWithAValue() {
    try (var rig = four()) {
      rig.apply(new UpdateOperation.CreateFieldIndex(N, FieldSchema.of(FieldType.INTEGER)));
      rig.apply(new UpdateOperation.DeletePoints(ids(1)));

      assertThat(rig.engine().stats().segments().getFirst().fieldIndexes())
          .isEqualTo(Map.of(N, new FieldIndexStats(FieldSchema.of(FieldType.INTEGER), 2)));
    }
  }

  @Test
  void rewritesAreToldWhileTheyRunAndWhenTheyHaveEndedWell() {
    try (var rig = rig(5_000)) {
      fill(rig);
      assertThat(rig.engine().stats().segments().size()).isGreaterThan(5);
      var running = new ArrayList<Integer>();
      disk.beforeForce(_ -> {
        running.add(rig.engine().stats().runningOptimizations());
        rig.pass(Duration.ofSeconds(1));
      });
      rig.runBackground();

      var stats = rig.engine().stats();
      var took = Duration.ofSeconds(running.size());
      assertThat(running).isNotEmpty().containsOnly(1);
      assertThat(stats.runningOptimizations()).isZero();
      assertThat(stats.optimizations().count()).isPositive();
      assertThat(stats.optimizations().total()).isEqualTo(took);
      assertThat(stats.optimizations().last()).isEqualTo(EngineHarness.NOW.plus(took));
      assertThat(stats.points()).isEqualTo(1000);
      assertThat(stats.vectorsByName()).isEqualTo(Map.of("a", 1000L, "b", 800L));
      assertThat(stats.payloadBytes()).isEqualTo(800 * PAYLOAD_BYTES);
      assertThat(stats.optimizations().points())
          .isGreaterThanOrEqualTo(1000 - stats.segments().getLast().points());
    }
  }

  @Test
  void aRewriteThatFailedIsNotCounted() {
    try (var rig = rig(5_000)) {
      fill(rig);
      disk.room(10);
      rig.runBackground();

      assertThat(rig.engine().stats().optimizations()).isEqualTo(Optimizations.NONE);
      assertThat(rig.engine().stats().runningOptimizations()).isZero();
    }
  }

  @Test
  void whatARewriteReadsItWrites() {
    try (var rig = rig(5_000)) {
      rig.apply(new UpdateOperation.CreateFieldIndex(N, FieldSchema.of(FieldType.INTEGER)));
      fill(rig);
      var written = usage(rig);
      assertThat(written.of(Counter.PAYLOAD_IO_WRITE)).isEqualTo(800 * PAYLOAD_BYTES);
      assertThat(written.of(Counter.PAYLOAD_IO_READ)).isZero();
      assertThat(written.of(Counter.VECTOR_IO_READ)).isZero();
      assertThat(written.of(Counter.PAYLOAD_INDEX_IO_WRITE)).isZero();
      rig.runBackground();

      var rewritten = usage(rig);
      // Payloads are read once to copy them and once to index them.
      assertThat(rewritten.of(Counter.PAYLOAD_IO_READ))
          .isEqualTo(
              2 * (rewritten.of(Counter.PAYLOAD_IO_WRITE) - written.of(Counter.PAYLOAD_IO_WRITE)))
          .isPositive();
      assertThat(rewritten.of(Counter.VECTOR_IO_READ)).isPositive();
      // Zeros are written in place of a missing vector, but never read.
      assertThat(rewritten.of(Counter.VECTOR_IO_WRITE) - written.of(Counter.VECTOR_IO_WRITE))
          .isGreaterThan(rewritten.of(Counter.VECTOR_IO_READ));
      assertThat(rewritten.of(Counter.PAYLOAD_INDEX_IO_WRITE)).isPositive();
      assertThat(rewritten.of(Counter.PAYLOAD_INDEX_IO_READ)).isZero();

      rig.flush();
      rig.reopen();
      var reopened = usage(rig);
      assertThat(reopened.of(Counter.PAYLOAD_INDEX_IO_READ)).isZero();
      assertThat(reopened.of(Counter.PAYLOAD_IO_WRITE)).isZero();
      assertThat(reopened.of(Counter.VECTOR_IO_WRITE)).isZero();
      assertThat(rig.engine().stats().optimizations()).isEqualTo(Optimizations.NONE);
    }
  }

  @Test
  void operationsCountWhatTheyReadAndWrite() {
    try (var rig = four()) {
      assertThat(usage(rig))
          .isEqualTo(
              Usage.from(counter ->
                  switch (counter) {
                    case VECTOR_IO_WRITE -> 4 * A_BYTES + 3 * B_BYTES;
                    case PAYLOAD_IO_WRITE -> 3 * PAYLOAD_BYTES;
                    default -> 0;
                  }));

      rig.apply(new UpdateOperation.ClearPayload(ids(1)));
      assertThat(usage(rig).of(Counter.VECTOR_IO_READ)).isZero();
      assertThat(usage(rig).of(Counter.VECTOR_IO_WRITE)).isEqualTo(4 * A_BYTES + 3 * B_BYTES);
      assertThat(usage(rig).of(Counter.PAYLOAD_IO_READ)).isEqualTo(PAYLOAD_BYTES);
    }
  }

  @Test
  void readsCountWhatIsSelected() {
    try (var rig = four()) {
      var view = rig.engine().view();

      view.retrieve(ids(1, 4, 9), PayloadSelector.ALL, VectorSelector.NONE, EngineHarness.LATE);
      assertThat(usage(rig).of(Counter.PAYLOAD_IO_READ)).isEqualTo(PAYLOAD_BYTES);
      assertThat(usage(rig).of(Counter.VECTOR_IO_READ)).isZero();

      view.scroll(null, 10, Filter.ALL, PayloadSelector.NONE, VectorSelector.ALL, LATE);
      assertThat(usage(rig).of(Counter.PAYLOAD_IO_READ)).isEqualTo(PAYLOAD_BYTES);
      assertThat(usage(rig).of(Counter.VECTOR_IO_READ)).isEqualTo(4 * A_BYTES + 3 * B_BYTES);

      view.digest(LATE);
      assertThat(usage(rig).of(Counter.PAYLOAD_IO_READ)).isEqualTo(4 * PAYLOAD_BYTES);
      assertThat(usage(rig).of(Counter.VECTOR_IO_READ)).isEqualTo(8 * A_BYTES + 6 * B_BYTES);
    }
  }

  @Test
  void aFilterCountsThePayloadsThatItLooksAt() {
    try (var rig = four()) {
      assertThat(rig.engine().view().count(isOne(), true, LATE)).isEqualTo(3);
      assertThat(usage(rig).of(Counter.PAYLOAD_IO_READ)).isEqualTo(3 * PAYLOAD_BYTES);

      rig.apply(new UpdateOperation.CreateFieldIndex(N, FieldSchema.of(FieldType.INTEGER)));
      var built = usage(rig).of(Counter.PAYLOAD_IO_READ);
      assertThat(built).isEqualTo(6 * PAYLOAD_BYTES);
      assertThat(rig.engine().view().count(isOne(), true, LATE)).isEqualTo(3);
      assertThat(usage(rig).of(Counter.PAYLOAD_IO_READ)).isEqualTo(built);
    }
  }

  @Test
  void aSearchCountsTheVectorsThatItCompares() {
    try (var rig = four()) {
      rig.search("a", new float[2], 1);
      assertThat(usage(rig).of(Counter.CPU)).isEqualTo(4 * A_BYTES);

      rig.search("b", new float[3], 1);
      assertThat(usage(rig).of(Counter.CPU)).isEqualTo(4 * A_BYTES + 3 * B_BYTES);

      var one = Filter.must(new Condition.HasId(Set.of(PointId.num(2))));
      rig.search("a", new float[2], one, null, 1);
      assertThat(usage(rig).of(Counter.CPU)).isEqualTo(5 * A_BYTES + 3 * B_BYTES);
      assertThat(usage(rig).of(Counter.VECTOR_IO_READ)).isZero();
    }
  }
}
