package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the validation of shard copies that have valid checksums but invalid content. */
class ShardSnapshotValidatorTest {
  private static final LocalDisk DISK = LocalDisk.INSTANCE;
  private static final int POINTS = 200;
  private static final CollectionConfig CONFIG =
      EngineHarness.config(
          VectorsConfig.unnamed(VectorParams.of(4, Distance.DOT)),
          Map.of("words", new SparseVectorParams(null, null)),
          new OptimizersConfig(null, null, null, null, null, 1L, null, null, null)
              .over(OptimizersConfig.DEFAULTS));

  @TempDir static Path shared;
  @TempDir Path folder;

  private Path copy;

  @BeforeAll
  static void freezeAnIndexedShard() {
    try (var rig = new EngineHarness(shared.resolve("source"), CONFIG)) {
      rig.apply(
          new UpdateOperation.CreateFieldIndex(
              JsonPath.of("city"), FieldSchema.of(FieldSchema.FieldType.KEYWORD)));
      rig.apply(
          new UpdateOperation.Upsert(
              IntStream.range(0, POINTS).mapToObj(ShardSnapshotValidatorTest::point).toList()));
      rig.runBackground();
      rig.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(3), PointId.num(4))));
      rig.engine().freeze(shared.resolve("frozen"), new byte[0]).toCompletableFuture().join();
    }
  }

  private static Point point(int id) {
    var payload = new HashMap<String, @Nullable Object>(Map.of("city", "c" + id));
    return new Point(
        PointId.num(id),
        Map.of(
            "",
            new VectorValue.Dense(new float[] {id, 1, id % 7, id % 3}),
            "words",
            new VectorValue.Sparse(new int[] {id % 5}, new float[] {1})),
        Payloads.encode(payload));
  }

  @BeforeEach
  void copyIt() {
    copy = folder.resolve("copy");
    var manifest = DISK.read(shared.resolve("frozen").resolve(Manifest.NAME));
    for (var file : ShardSnapshotFileEntry.of(manifest)) {
      var to = copy.resolve(file.path());
      DISK.createFolder(to.resolveSibling(""));
      var content = DISK.read(shared.resolve("frozen").resolve(file.path()));
      DISK.replaceWithoutSync(to, Arrays.copyOf(content, (int) file.extent().lengthBytes()));
    }
    DISK.replaceWithoutSync(copy.resolve(Manifest.NAME), manifest);
  }

  @Test
  void aValidCopyPassesAndIsComparedWithTheCollection() {
    var checked = ShardSnapshotValidator.validate(copy);

    assertThat(ShardSnapshotValidator.matches(checked, NewVector.of(CONFIG.params()))).isTrue();
    assertThat(
            ShardSnapshotValidator.matches(
                checked, NewVector.of(EngineHarness.plain(5, Distance.DOT).params())))
        .isFalse();
    assertThat(
            ShardSnapshotValidator.matches(
                checked, Map.of("other", new NewVector.Sparse(null, null))))
        .isFalse();
  }

  static Stream<Arguments> faults() {
    return Stream.of(
        arguments("rows", shortenedBy(1), "ends within a record"),
        arguments("vectors-0", shortenedBy(16), "199 records for 200 rows"),
        arguments("vectors-1", shortenedBy(8), "`ends-1` does not match"),
        arguments("ends-1", with(bytes -> bytes.putLong(8, 1L << 40)), "`ends-1` does not match"),
        arguments("deleted", with(bytes -> bytes.putLong(0, 1 << 30)), "does not exist"),
        arguments("deleted", with(bytes -> bytes.putLong(16, bytes.getLong(0))), "a row twice"),
        arguments("rows", with(bytes -> bytes.putInt(56, Integer.MAX_VALUE)), "beyond the end"),
        arguments("rows", with(bytes -> bytes.putLong(8, POINTS)), "out of order"),
        arguments(
            "payloads",
            with(ShardSnapshotValidatorTest::announceMoreMembers),
            "payload is malformed"),
        arguments("ids", with(bytes -> bytes.put(new byte[80])), "the id index misses a row"),
        arguments("ids", shortenedBy(1), "unknown format"),
        arguments("index-0", with(bytes -> bytes.put((byte) 'z')), "the terms are out of order"),
        arguments("postings-1", with(bytes -> bytes.putInt(0, POINTS)), "does not match the rows"),
        arguments("graph-0-v2", with(bytes -> bytes.putInt(128, POINTS)), "a graph links to rows"),
        arguments("graph-0-v2", shortenedBy(20_000), "segment-"));
  }

  private static UnaryOperator<byte[]> shortenedBy(int bytes) {
    return content -> Arrays.copyOf(content, content.length - bytes);
  }

  private static UnaryOperator<byte[]> with(Consumer<ByteBuffer> change) {
    return content -> {
      change.accept(ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN));
      return content;
    };
  }

  private static void announceMoreMembers(ByteBuffer payloads) {
    payloads.put(8, (byte) 0xA9);
    var first = new byte[payloads.getInt(0)];
    payloads.get(8, first).putInt(4, crc(first));
  }

  @ParameterizedTest(name = "{0}: {2}")
  @MethodSource("faults")
  void invalidContentIsFound(String file, UnaryOperator<byte[]> change, String message) {
    rewrite(file, change);

    assertCorrupt(() -> ShardSnapshotValidator.validate(copy), message);
  }

  @Test
  void everyRequiredFileMustBeListed() {
    var intact = DISK.read(copy.resolve(Manifest.NAME));
    for (var name : List.of("rows", "payloads", "deleted", "vectors-0", "ends-1")) {
      list(files -> files.remove(name));
      assertCorrupt(() -> ShardSnapshotValidator.validate(copy), "does not list `" + name + "`");
      DISK.replaceWithoutSync(copy.resolve(Manifest.NAME), intact);
    }
  }

  @Test
  void aPeerCannotNameAFileOutsideTheShard() {
    list(files -> files.put("../../planted", FileLengthAndChecksums.EMPTY));

    assertCorrupt(this::receive, "is not a valid file name");
    assertThat(folder.resolve("planted")).doesNotExist();
  }

  @Test
  void anInvalidCopyFromAPeerCannotBeAdopted() {
    rewrite("vectors-0", shortenedBy(16));

    assertCorrupt(this::receive, "199 records for 200 rows");
    assertThat(folder.resolve("incoming").resolve(Manifest.NAME)).doesNotExist();
  }

  @Test
  void segmentNumbersDoNotOverflowWhenAShardAdoptsItsOwnCopies() {
    var place = folder.resolve("own");
    try (var rig = new EngineHarness(place, CONFIG)) {
      for (int round = 0; round < 8; round++) {
        var frozen = folder.resolve("round-" + round);
        rig.engine().freeze(frozen, new byte[0]).toCompletableFuture().join();
        rig.engine().close();
        ShardSnapshotInstaller.adopt(place, frozen, (own, _) -> own);
        rig.reopen();
      }
    }
    assertThat(manifest(place).nextSegment()).isEqualTo(9);
  }

  private void receive() {
    var manifest = DISK.read(copy.resolve(Manifest.NAME));
    try (var incoming = ShardImage.open(folder.resolve("incoming"), manifest)) {
      incoming.fetchFrom(
          ImageSource.ofStreams(
              rest -> ImmutableFileOperations.read(copy.resolve(rest.file().path()))));
      incoming.finish();
    }
  }

  private static void assertCorrupt(Runnable action, String message) {
    assertThatThrownBy(action::run)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            StorageException.class,
            e -> assertThat(e.failure()).isInstanceOf(StorageFailure.Corrupt.class));
  }

  private static Manifest manifest(Path shard) {
    var file = shard.resolve(Manifest.NAME);
    return ManifestCodec.decode(file, DISK.read(file));
  }

  /** Modifies a file of the indexed segment and updates its checksum. */
  private void rewrite(String name, UnaryOperator<byte[]> change) {
    int number = manifest(copy).segments().getFirst().number();
    var file = SegmentFiles.folder(copy, number).resolve(name);
    var content = change.apply(DISK.read(file));
    DISK.replaceWithoutSync(file, content);
    list(files ->
        files.put(name, new FileLengthAndChecksums(content.length, List.of(crc(content)))));
  }

  /** Modifies the manifest's file list for the indexed segment, whose ids are sorted. */
  private void list(Consumer<Map<String, FileLengthAndChecksums>> change) {
    var old = manifest(copy);
    var first = old.segments().getFirst();
    var files = new HashMap<>(first.files().extents());
    change.accept(files);
    var changed =
        new SegmentEntry(
            first.number(), first.sealed(), true, first.vectors(), new SegmentFiles(files));
    DISK.replaceWithoutSync(
        copy.resolve(Manifest.NAME),
        ManifestCodec.encode(
            new Manifest(
                old.operation(),
                old.shift(),
                old.replicaState(),
                old.nextSegment(),
                old.schema(),
                old.indexes(),
                Stream.concat(Stream.of(changed), old.segments().stream().skip(1)).toList(),
                old.tombstones())));
  }

  private static int crc(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(bytes, 0, bytes.length);
    return (int) crc.getValue();
  }
}
