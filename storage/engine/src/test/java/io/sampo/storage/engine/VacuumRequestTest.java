package io.sampo.storage.engine;

import static io.sampo.storage.engine.SegmentedShardTest.ids;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class VacuumRequestTest {
  private static final String IN_PAYLOAD = "a private note";

  /** The bytes of two floats. */
  private static final String IN_VECTOR = "SECRETED";

  private static final VectorParams PARAMS = VectorParams.of(2, Distance.DOT);
  private static final VectorsConfig VECTORS =
      new VectorsConfig(false, Map.of("a", PARAMS, "b", PARAMS));

  @TempDir Path folder;

  private final ScriptedDisk disk = new ScriptedDisk();

  /** Opens a shard with 100 points, of which point 7 has the markers. */
  private EngineHarness open(OptimizersConfig optimizers) {
    var rig = new EngineHarness(folder, EngineHarness.config(VECTORS, optimizers), disk, 1 << 20);
    var marked = new float[2];
    ByteBuffer.wrap(IN_VECTOR.getBytes(ISO_8859_1))
        .order(ByteOrder.LITTLE_ENDIAN)
        .asFloatBuffer()
        .get(marked);
    rig.apply(
        new UpdateOperation.Upsert(
            LongStream.range(0, 100)
                .mapToObj(id ->
                    id == 7 ? point(id, marked, IN_PAYLOAD) : point(id, new float[] {1, id}, ""))
                .toList()));
    return rig;
  }

  private static Point point(long id, float[] b, String note) {
    return new Point(
        PointId.num(id),
        Map.of("a", new VectorValue.Dense(new float[] {1, id}), "b", new VectorValue.Dense(b)),
        note(note));
  }

  private static Payload note(String text) {
    return Payloads.encode(Map.of("note", text));
  }

  static Stream<Arguments> deletions() {
    var upsert = new UpdateOperation.Upsert(List.of(point(7, new float[] {1, 2}, "")));
    return Stream.of(
        Arguments.of(new UpdateOperation.DeletePoints(ids(7)), IN_PAYLOAD),
        Arguments.of(new UpdateOperation.DeletePoints(ids(7)), IN_VECTOR),
        Arguments.of(upsert, IN_PAYLOAD),
        Arguments.of(new UpdateOperation.SetPayload(ids(7), note(""), null), IN_PAYLOAD),
        Arguments.of(new UpdateOperation.ClearPayload(ids(7)), IN_PAYLOAD),
        Arguments.of(new UpdateOperation.DeleteVectors(ids(7), List.of("b")), IN_VECTOR),
        Arguments.of(new UpdateOperation.DeleteVectorName("b"), IN_VECTOR));
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void removesWhatIsBelowEveryThreshold(UpdateOperation deletion, String marker)
      throws IOException {
    try (var rig = open(OptimizersConfig.DEFAULTS)) {
      assertThat(flush(rig).hasDeletedData()).isFalse();
      rig.apply(deletion);
      assertThat(flush(rig).hasDeletedData()).isTrue();
      assertThat(isStored(marker)).isTrue();
      int points = rig.all().size();

      vacuum(rig);

      assertThat(flush(rig).hasDeletedData()).isFalse();
      assertThat(isStored(marker)).isFalse();
      rig.reopen();
      assertThat(rig.all()).hasSize(points);
    }
  }

  @Test
  void removesDeletedVectorsIfACompactionOfPayloadsIsDueToo() throws IOException {
    try (var rig = open(new OptimizersConfig(0.2, 10L, null, null, null, null, null, null, null))) {
      rig.apply(new UpdateOperation.DeletePoints(ids(0)));
      vacuum(rig); // seals the segment
      rig.apply(new UpdateOperation.DeletePoints(ids(7)));
      rig.apply(new UpdateOperation.ClearPayload(ids(LongStream.range(10, 90).toArray())));

      vacuum(rig);

      flush(rig);
      assertThat(isStored(IN_VECTOR)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removesTheNameOfADeletedKeyOnceItIsPurged(boolean deletesAPoint) throws IOException {
    var key = "ann@example";
    try (var rig = open(OptimizersConfig.DEFAULTS)) {
      rig.apply(new UpdateOperation.SetPayload(ids(7), Payloads.encode(Map.of(key, 1L)), null));
      var beforeDeletion = EngineHarness.stamp(rig.operation());
      rig.apply(new UpdateOperation.DeletePayload(ids(7), List.of(JsonPath.of('"' + key + '"'))));
      var deletion = EngineHarness.stamp(rig.operation());
      rig.engine().purgeTombstones(deletion.hlt());
      vacuum(rig);
      var unpurged = flush(rig);
      assertThat(unpurged.hasDeletedData()).isFalse();
      assertThat(hasHiddenData(unpurged)).isTrue();
      assertThat(isStored(key)).isTrue();
      rig.reopen();
      if (deletesAPoint) {
        rig.apply(new UpdateOperation.DeletePoints(ids(8)));
      }

      rig.engine().purgeTombstones(Long.MAX_VALUE);
      vacuum(rig);

      assertThat(hasHiddenData(flush(rig))).isFalse();
      assertThat(isStored(key)).isFalse();
      var late = new UpdateOperation.SetPayload(ids(7), Payloads.encode(Map.of(key, 1L)), null);
      rig.apply(beforeDeletion, late);
      assertThat(Payloads.decode(requireNonNull(rig.all().get(7).payload())))
          .containsOnlyKeys("note");
    }
  }

  private boolean hasHiddenData(Manifest manifest) {
    return manifest.segments().stream()
        .anyMatch(segment -> ShardRedactor.hasHiddenData(folder, manifest, segment));
  }

  @Test
  void endsAlthoughEachMergeMeetsNewDeletions() {
    try (var rig = open(OptimizersConfig.DEFAULTS)) {
      rig.apply(new UpdateOperation.DeletePoints(ids(7)));
      var next = LongStream.range(10, 100).iterator();
      rig.duringRewrites(() -> rig.apply(new UpdateOperation.DeletePoints(ids(next.nextLong()))));

      vacuum(rig);

      assertThat(flush(rig).hasDeletedData()).isTrue();
    }
  }

  @Test
  void failsIfTheOptimizerIsOff() {
    try (var rig = open(OptimizersConfig.OFF)) {
      rig.apply(new UpdateOperation.DeletePoints(ids(7)));

      assertThatThrownBy(() -> vacuum(rig)).hasMessageContaining("turned off");
    }
  }

  @Test
  void aFailureLeavesAnIdleShardHealthyAndIsRetried() {
    try (var rig = open(OptimizersConfig.DEFAULTS)) {
      rig.apply(new UpdateOperation.DeletePoints(ids(7)));
      disk.room(0);
      assertThatThrownBy(() -> vacuum(rig)).hasMessageContaining("no space left");
      disk.room(Long.MAX_VALUE);

      assertThat(rig.engine().summary().status()).isNotEqualTo(CollectionInfo.Status.RED);
      vacuum(rig);

      assertThat(flush(rig).hasDeletedData()).isFalse();
    }
  }

  @Test
  void failsIfTheShardCloses() {
    try (var rig = open(OptimizersConfig.DEFAULTS)) {
      rig.apply(new UpdateOperation.DeletePoints(ids(7)));
      var done = rig.engine().vacuum().toCompletableFuture();

      rig.reopen();

      assertThatThrownBy(done::join).hasMessageContaining("closed");
    }
  }

  private static void vacuum(EngineHarness rig) {
    var done = rig.engine().vacuum().toCompletableFuture();
    while (!done.isDone()) {
      rig.runBackground(); // another thread may ask for further merges
      Thread.onSpinWait();
    }
    done.join();
  }

  private Manifest flush(EngineHarness rig) {
    rig.runBackground();
    rig.flush();
    var file = folder.resolve(Manifest.NAME);
    return ManifestCodec.decode(file, LocalDisk.INSTANCE.read(file));
  }

  private boolean isStored(String marker) throws IOException {
    try (var files = Files.walk(folder)) {
      return files
          .filter(Files::isRegularFile)
          .anyMatch(file -> new String(LocalDisk.INSTANCE.read(file), ISO_8859_1).contains(marker));
    }
  }
}
