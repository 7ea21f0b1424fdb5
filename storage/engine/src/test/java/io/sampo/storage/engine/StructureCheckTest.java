package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.shard.VectorRepair;
import io.sampo.storage.shard.VectorRepair.Outcome;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where content is noticed that matches its checksums, but that a restore would reject. */
class StructureCheckTest {
  private static final LocalDisk DISK = LocalDisk.INSTANCE;
  private static final int POINTS = 200;
  private static final CollectionConfig CONFIG =
      EngineHarness.config(
          VectorsConfig.unnamed(VectorParams.of(4, Distance.DOT)),
          Map.of("words", new SparseVectorParams(null, null)),
          new OptimizersConfig(null, null, null, null, null, 1L, null, null, null)
              .over(OptimizersConfig.DEFAULTS));

  @TempDir Path folder;

  private final AtomicLong nanos = new AtomicLong();
  private final List<StorageFailure> damage = new ArrayList<>();
  private final List<VectorRepair> repairs = new ArrayList<>();
  private final AtomicInteger openings = new AtomicInteger();
  private EngineHarness rig;
  private int copies;

  @BeforeEach
  void indexOneSegment() {
    rig = new EngineHarness(folder.resolve("shard"), CONFIG);
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(0, POINTS).mapToObj(StructureCheckTest::point).toList()));
    rig.runBackground();
    rig.flush();
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private static Point point(int id) {
    return new Point(
        PointId.num(id),
        Map.of(
            "",
            new VectorValue.Dense(new float[] {id, 1, id % 7, id % 3}),
            "words",
            new VectorValue.Sparse(new int[] {1, 2}, new float[] {1, 2})),
        Payload.EMPTY);
  }

  private ManifestFile manifestFile() {
    return new ManifestFile(DISK, rig.folder());
  }

  private Manifest manifest() {
    return manifestFile().decode(manifestFile().readBytes());
  }

  private Path file(String name) {
    return SegmentFiles.folder(rig.folder(), manifest().segments().getFirst().number())
        .resolve(name);
  }

  /** Changes a file of the indexed segment together with its checksum, as a bug would. */
  private void rewrite(String name, Consumer<ByteBuffer> change) {
    rig.close();
    var content = DISK.read(file(name));
    change.accept(ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN));
    DISK.replace(file(name), content);
    var crc = new CRC32C();
    crc.update(content, 0, content.length);
    var segment = manifest().segments().getFirst();
    var files = new HashMap<>(segment.files().extents());
    var id = segment.files().extent(name).id();
    files.put(name, new FileLengthAndChecksums(content.length, List.of((int) crc.getValue()), id));
    manifestFile().write(manifest().withFiles(segment.number(), new SegmentFiles(files)));
  }

  /** Leaves the shard closed, as an earlier release would have. */
  private void dropIds() {
    rig.close();
    var manifest = manifest();
    for (var segment : manifest.allSegments()) {
      var files = new HashMap<>(segment.files().extents());
      files.replaceAll((_, extent) -> extent.withId(null));
      manifest = manifest.withFiles(segment.number(), new SegmentFiles(files));
    }
    manifestFile().write(manifest);
  }

  private void misplaceAPayload() {
    rewrite("rows", rows -> rows.putInt(56, 1000));
  }

  private void unsortFirstSparseVector() {
    rewrite("vectors-1", vectors -> vectors.putInt(0, 3));
  }

  private void reopen() {
    rig.reopen();
    rig.engine().onDamage(damage::add);
    rig.engine().onRepair(repairs::add);
  }

  private Scrubber newScrubber() {
    return new Scrubber(
        1 << 20, nanos::get, new ScrubStateFile(DISK, folder, InstantSource.system()));
  }

  private void scrubOpen() {
    reopen();
    var scrubber = newScrubber();
    scrubber.add(rig.engine());
    scrubber.scrubDue(_ -> true);
  }

  private void scrubClosed() {
    var scrubber = newScrubber();
    scrubber.add(new ClosedShard(DISK, rig.folder()), openings::incrementAndGet);
    nanos.addAndGet(Scrubber.PASS_INTERVAL.toNanos());
    scrubber.scrubDue(_ -> true);
  }

  private List<String> freezeClosed() {
    var files = new ClosedShard(DISK, rig.folder()).freeze(nextCopy(), UUID::randomUUID);
    return ShardSnapshotFileEntry.of(DISK.read(files.resolve(ShardSnapshotFileEntry.MANIFEST)))
        .stream()
        .map(ShardSnapshotFileEntry::key)
        .toList();
  }

  private Path freeze() {
    return rig.engine().freeze(nextCopy(), new byte[0]).toCompletableFuture().join();
  }

  private Path nextCopy() {
    return folder.resolve("copy-" + copies++);
  }

  @Test
  void aWriteThatARestoreWouldRejectFailsAndLeavesNothing() {
    var malformed = new Payload(new byte[] {(byte) 0xA1, 1, 2}); // its key is a number
    var upsert =
        new UpdateOperation.Upsert(List.of(new Point(PointId.num(POINTS), Map.of(), malformed)));

    assertThatThrownBy(() -> rig.apply(upsert)).hasMessageContaining("a payload is malformed");

    assertThat(rig.all()).hasSize(POINTS);
    assertThatThrownBy(this::freeze).hasMessageContaining("a payload is malformed");
    reopen();
    assertThat(rig.all()).hasSize(POINTS);
    ShardSnapshotValidator.validate(freeze());
  }

  @Test
  void aMergeWithAnInvalidOutputFails() {
    unsortFirstSparseVector();
    reopen();

    rig.apply(
        new UpdateOperation.DeletePoints(
            IntStream.range(1, POINTS).mapToObj(PointId::num).toList()));
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(POINTS, 10 * POINTS).mapToObj(StructureCheckTest::point).toList()));
    rig.runBackground();

    assertThat(damage).singleElement().asString().contains("a sparse vector are out of order");
  }

  @Test
  void theScrubTakesAnInvalidShardOutOfService() {
    misplaceAPayload();

    scrubOpen();

    assertThat(damage).singleElement().asString().contains("beyond the end");
    assertThatThrownBy(this::freeze).hasMessageContaining("beyond the end");
    assertThatThrownBy(rig::reopen).hasMessageContaining("beyond the end");
  }

  @Test
  void theScrubFindsAnInvalidShardThatIsClosed() {
    misplaceAPayload();

    scrubClosed();

    assertThat(openings).hasValue(1);
    assertThatThrownBy(rig::reopen).hasMessageContaining("beyond the end");
  }

  @Test
  void theScrubDropsAnInvalidIndex() {
    rewrite("graph-0-v2", graph -> graph.putInt(128, POINTS));

    scrubOpen();

    assertThat(damage).isEmpty();
    assertThat(file("graph-0-v2")).doesNotExist();
    ShardSnapshotValidator.validate(freeze());
  }

  @Test
  void aClosedShardOfAnEarlierReleaseIsCheckedForItsFirstBackupOnly() {
    dropIds();

    var keys = freezeClosed();

    assertThat(manifest().isChecked()).isTrue();
    assertThat(freezeClosed()).isEqualTo(keys);
    misplaceAPayload();
    assertThat(freezeClosed()).hasSameSizeAs(keys);
  }

  @Test
  void anInvalidShardOfAnEarlierReleaseIsNotBackedUp() {
    misplaceAPayload();
    dropIds();

    assertThatThrownBy(this::freezeClosed).hasMessageContaining("beyond the end");
    assertThatThrownBy(rig::reopen).hasMessageContaining("beyond the end");
  }

  @Test
  void aShardOfAnEarlierReleaseOpensWithoutItsInvalidIndex() {
    rewrite("postings-1", postings -> postings.putInt(0, POINTS));
    dropIds();

    reopen();

    assertThat(rig.all()).hasSize(POINTS);
    assertThat(manifest().isChecked()).isTrue();
    ShardSnapshotValidator.validate(freeze());
  }

  @Test
  void aClosedShardOfAnEarlierReleaseOpensOnlyIfItNeedsARepair() {
    dropIds();
    scrubClosed();
    assertThat(openings).hasValue(0);

    unsortFirstSparseVector();
    scrubClosed();
    assertThat(openings).hasValue(1);
    assertThatThrownBy(this::freezeClosed).hasMessageContaining("need a repair");

    reopen();
    assertThat(repairs)
        .containsExactly(new VectorRepair("words", Outcome.REMOVED, List.of(PointId.num(0))));
    assertThat(rig.all().getFirst().vectors()).containsOnlyKeys("");
    ShardSnapshotValidator.validate(freeze());
  }

  @Test
  void damagedVectorsFromAnotherReplicaAreRepairedOrLeftOut() {
    reopen();
    // {1: 0.5} and then {7: 2}, and a repeated index that no split explains.
    var concatenated =
        new VectorValue.Sparse(
            new int[] {1, Float.floatToRawIntBits(0.5f)}, new float[] {Float.intBitsToFloat(7), 2});
    var repeated = new VectorValue.Sparse(new int[] {4, 4}, new float[] {1, 2});
    var stamps = PointWriteTimestamps.put(EngineHarness.stamp(100));

    rig.apply(
        new UpdateOperation.MergePoints(
            List.of(
                new ReplicatedPoint(
                    PointId.num(0), stamps, Payload.EMPTY, Map.of("words", concatenated)),
                new ReplicatedPoint(
                    PointId.num(1), stamps, Payload.EMPTY, Map.of("words", repeated)))));
    rig.apply(
        new UpdateOperation.Upsert(
            List.of(
                new Point(PointId.num(2), Map.of("words", repeated), Payload.EMPTY),
                new Point(PointId.num(3), Map.of("words", concatenated), Payload.EMPTY))));

    assertThat(rig.all().subList(0, 4).stream().map(point -> point.vectors()))
        .containsExactly(
            Map.of("words", new VectorValue.Sparse(new int[] {7}, new float[] {2})),
            Map.of(),
            Map.of(),
            Map.of("words", concatenated));
    assertThat(repairs)
        .containsExactly(
            new VectorRepair("words", Outcome.REPAIRED, List.of(PointId.num(0))),
            new VectorRepair("words", Outcome.REMOVED, List.of(PointId.num(1))),
            new VectorRepair("words", Outcome.REMOVED, List.of(PointId.num(2))));
    ShardSnapshotValidator.validate(freeze());
  }
}
