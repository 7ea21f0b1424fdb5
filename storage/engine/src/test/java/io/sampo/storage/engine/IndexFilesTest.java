package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.field.IndexSample;
import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentIndexFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle of the id and payload index files of sealed segments. */
class IndexFilesTest {
  private static final int POINTS = 300;
  private static final List<Payload> PAYLOADS = IndexSample.payloads(POINTS);
  private static final JsonPath KEYWORD = JsonPath.of("KEYWORD");
  private static final CollectionConfig CONFIG = EngineHarness.config(VectorsConfig.NONE);

  /** A seal threshold that one upsert of all points exceeds. */
  private static final long SEAL_BYTES = 16 << 10;

  @TempDir Path folder;
  private final MemoryBudget budget = new MemoryBudget(64 << 20, Duration.ZERO);
  private final ScriptedDisk disk = new ScriptedDisk();

  @Test
  void aSealedSegmentMovesItsIndexesToFilesAndOpensWithoutBuildingThem() {
    try (var rig = open(SEAL_BYTES)) {
      createIndexes(rig);
      upsert(rig);
      rig.flush();
      long heapBytes = sealed(rig).indexes().neededHeapBytes();
      long before = budget.usedBytes(MemoryBudget.Use.INDEX);

      maintain(rig);

      assertThat(before - budget.usedBytes(MemoryBudget.Use.INDEX))
          .isPositive()
          .isGreaterThanOrEqualTo(heapBytes);
      assertMapped(rig);
      rig.reopen();
      assertMapped(rig);
    }
  }

  @Test
  void indexesOfSealedSegmentsNeedNoRoomInTheBudget() {
    try (var rig = open(SEAL_BYTES);
        var others = budget.open(MemoryBudget.Use.INDEX)) {
      upsert(rig);
      maintain(rig);
      others.force(budget.limitBytes());

      createIndexes(rig);

      assertMapped(rig);
      assertThat(budget.usedBytes(MemoryBudget.Use.BUILD)).isZero();
    }
  }

  @Test
  void theWriterWritesTheFilesWhenTheHeapIsScarce() {
    try (var rig = open(SEAL_BYTES);
        var others = budget.open(MemoryBudget.Use.INDEX)) {
      others.force(budget.limitBytes() / 2);
      createIndexes(rig);
      upsert(rig);
      assertMapped(rig);
    }
  }

  /** The archive holds a shard that the classes of that release wrote, with one merged segment. */
  @Test
  void indexesOfEfaf6caAreRebuiltAndGetFilesInTheBackground() throws IOException {
    var archive = Objects.requireNonNull(getClass().getResourceAsStream("efaf6ca-indexes.zip"));
    try (var zip = new ZipInputStream(archive)) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        var file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    try (var rig = open(SEAL_BYTES)) {
      assertThat(filesOnDisk(rig)).containsExactly("indexes");
      IndexSample.schemas()
          .forEach((field, schema) ->
              assertThat(sealed(rig).indexes().fileContent(field, schema))
                  .as("rebuilt")
                  .isNotNull());
      assertResults(rig);

      rig.runBackground();

      assertThat(filesOnDisk(rig)).doesNotContain("indexes");
      rig.reopen();
      assertMapped(rig);
    }
  }

  @Test
  void aFileIsDeletedOnlyWhenNoDurableManifestListsIt() {
    try (var rig = open(SEAL_BYTES)) {
      upsert(rig);
      maintain(rig);
      createIndex(rig, FieldSchema.of(FieldType.KEYWORD));
      rig.flush();
      createIndex(rig, FieldSchema.of(FieldType.TEXT));
      assertThat(filesOnDisk(rig)).containsExactly("ids", "index-0", "index-1");

      rig.reopen();
      assertThat(filesOnDisk(rig)).containsExactly("ids", "index-0");

      rig.apply(new UpdateOperation.DeleteFieldIndex(KEYWORD));
      rig.flush();
      assertThat(filesOnDisk(rig)).containsExactly("ids");
    }
  }

  @Test
  void indexesStayOnTheHeapWhileTheDiskIsFull() {
    try (var rig = open(SEAL_BYTES)) {
      upsert(rig);
      disk.room(100);
      createIndexes(rig);
      maintain(rig);
      assertThat(filesOnDisk(rig)).isEmpty();
      assertResults(rig);

      disk.room(Long.MAX_VALUE);
      maintain(rig);
      assertMapped(rig);
    }
  }

  @Test
  void droppingAnIndexCancelsItsBackgroundBuild() throws InterruptedException {
    try (var rig = open(SEAL_BYTES)) {
      createIndex(rig, FieldSchema.of(FieldType.KEYWORD));
      upsert(rig);
      var dropping = new Thread(() -> rig.apply(new UpdateOperation.DeleteFieldIndex(KEYWORD)));
      disk.onCreate(file -> {
        if (file.endsWith("index-0")) {
          dropping.start();
          while (dropping.isAlive() && dropping.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
          }
        }
      });

      maintain(rig);
      dropping.join();

      assertThat(sealed(rig).indexes().schemas()).isEmpty();
      assertThat(filesOnDisk(rig)).containsExactly("ids");
    }
  }

  @Test
  void anIdleSegmentWithLargeIndexesIsSealed() {
    try (var rig = open(Long.MAX_VALUE)) {
      createIndex(rig, FieldSchema.of(FieldType.KEYWORD));
      for (int id = 0; id < 3; id++) {
        var payload = Payloads.encode(Map.of("KEYWORD", id + "x".repeat(2 << 20)));
        rig.apply(
            new UpdateOperation.Upsert(List.of(new Point(PointId.num(id), Map.of(), payload))));
        maintain(rig);
        rig.pass(Duration.ofMinutes(1));
      }
      assertThat(rig.engine().view().segments()).hasSize(1);

      maintain(rig);

      assertThat(budget.usedBytes(MemoryBudget.Use.INDEX)).isLessThan(100_000);
      assertThat(rig.engine().info().indexedPoints()).containsEntry(KEYWORD, 3L);
    }
  }

  @Test
  void aQueryOnADamagedIndexIsAnsweredFromTheRebuiltOne() throws IOException {
    try (var rig = open(SEAL_BYTES)) {
      upsert(rig);
      createIndex(rig, FieldSchema.of(FieldType.KEYWORD));
      maintain(rig);
      rig.flush();
      var expected = IndexSample.results(sealed(rig).indexes(), KEYWORD, POINTS);
      for (var name : List.of("ids", "index-0")) {
        var file = sealed(rig).place().folder().resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(
            bytes, 0, name.equals("ids") ? 12 * POINTS + 8 : bytes.length / 2, Byte.MAX_VALUE);
        disk.replace(file, bytes);
      }
      rig.reopen();

      assertThat(IndexSample.results(sealed(rig).indexes(), KEYWORD, POINTS)).isEqualTo(expected);
      assertThat(sealed(rig).ids().newest(PointId.num(1)))
          .as("from the rebuilt index")
          .isEqualTo(1);
    }
  }

  private EngineHarness open(long sealBytes) {
    return new EngineHarness(folder, CONFIG, disk, sealBytes, budget);
  }

  private static void createIndexes(EngineHarness rig) {
    IndexSample.schemas()
        .forEach((field, schema) -> rig.apply(new UpdateOperation.CreateFieldIndex(field, schema)));
  }

  private static void createIndex(EngineHarness rig, FieldSchema schema) {
    rig.apply(new UpdateOperation.CreateFieldIndex(KEYWORD, schema));
  }

  private static void upsert(EngineHarness rig) {
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(0, POINTS)
                .mapToObj(id -> new Point(PointId.num(id), Map.of(), PAYLOADS.get(id)))
                .toList()));
  }

  private static void maintain(EngineHarness rig) {
    rig.engine().retryIndexes();
    rig.runBackground();
  }

  private static Segment sealed(EngineHarness rig) {
    return rig.engine().view().segments().getFirst().segment();
  }

  private List<String> filesOnDisk(EngineHarness rig) {
    return disk.list(sealed(rig).place().folder()).stream()
        .filter(SegmentIndexFiles::isIndexFile)
        .toList();
  }

  private static void assertMapped(EngineHarness rig) {
    assertThat(sealed(rig).indexFiles().isComplete()).isTrue();
    assertThat(sealed(rig).indexes().neededHeapBytes()).isZero();
    assertResults(rig);
  }

  private static void assertResults(EngineHarness rig) {
    var actual = sealed(rig).indexes();
    assertThat(actual.schemas()).containsExactlyEntriesOf(IndexSample.schemas());
    var expected = SegmentPayloadIndexes.empty();
    IndexSample.schemas()
        .forEach((field, schema) -> {
          expected.create(field, schema, POINTS, PAYLOADS::get);
          assertThat(IndexSample.results(actual, field, POINTS))
              .as("%s", field)
              .isEqualTo(IndexSample.results(expected, field, POINTS));
        });
    assertThat(IntStream.range(0, POINTS))
        .allMatch(id -> sealed(rig).ids().newest(PointId.num(id)) == id);
  }
}
