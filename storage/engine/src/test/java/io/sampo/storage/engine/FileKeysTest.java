package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.ShardSnapshotFileEntry.Keys;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.Manifest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests shards whose files differ although all their checksums are equal. */
class FileKeysTest {
  private static final long ID = 1;

  /** Differs from {@link #ID} by the polynomial of CRC32C, which leaves any checksum as it is. */
  private static final long TWIN = ID ^ 0x1_05EC_76F1L;

  @TempDir Path folder;
  private int copies;

  private EngineHarness open(Path shard) {
    return new EngineHarness(shard, EngineHarness.plain(2, Distance.DOT));
  }

  private static void upsert(EngineHarness rig, long id) {
    var vector = new VectorValue.Dense(new float[] {1, 2});
    rig.apply(
        new UpdateOperation.Upsert(
            List.of(new Point(PointId.num(id), Map.of("", vector), Payload.EMPTY))));
  }

  private Path freeze(EngineHarness rig) {
    var copy = folder.resolve("copy-" + copies++);
    return rig.engine().freeze(copy, new byte[0]).toCompletableFuture().join();
  }

  /** Adds a point to a shard, which may be new, and returns a copy of the result. */
  private Path adding(String shard, long id) {
    try (var rig = open(folder.resolve(shard))) {
      upsert(rig, id);
      rig.flush();
      return freeze(rig);
    }
  }

  private static byte[] manifest(Path shard) {
    return LocalDisk.INSTANCE.read(shard.resolve(Manifest.NAME));
  }

  private static List<String> keys(Path shard, Keys keys) {
    return ShardSnapshotFileEntry.of(manifest(shard), keys).stream()
        .filter(file -> file.extent().lengthBytes() > 0)
        .map(ShardSnapshotFileEntry::key)
        .toList();
  }

  private static void assertOnlyChecksumsCollide(Path one, Path other) {
    assertThat(keys(one, Keys.BY_CHECKSUMS)).isEqualTo(keys(other, Keys.BY_CHECKSUMS));
    assertThat(keys(one, Keys.BY_ID)).doesNotContainAnyElementsOf(keys(other, Keys.BY_ID));
  }

  private static ImageSource filesOf(Path shard) {
    return ImageSource.ofStreams(
        rest -> ImmutableFileOperations.read(shard.resolve(rest.file().path())));
  }

  private List<PointId> ids(Path shard) {
    try (var rig = open(shard)) {
      return rig.all().stream().map(PointRecord::id).toList();
    }
  }

  @Test
  void filesOfTwoShardsHaveDifferentKeys() {
    assertOnlyChecksumsCollide(adding("one", ID), adding("other", TWIN));
  }

  @Test
  void aForkSharesItsKeysUntilItIsWrittenTo() {
    var source = adding("source", 7);
    try (var image = ShardImage.open(folder.resolve("fork"), manifest(source))) {
      image.fetchFrom(source);
      image.finish();
    }
    try (var fork = open(folder.resolve("fork"))) {
      assertThat(keys(freeze(fork), Keys.BY_ID)).isEqualTo(keys(source, Keys.BY_ID));
    }

    assertOnlyChecksumsCollide(adding("source", ID), adding("fork", TWIN));
  }

  @Test
  void writesThatACrashUndoesDoNotLeaveTheirKeysToOthers() {
    adding("shard", 7);
    Path lost;
    try (var rig = open(folder.resolve("shard"))) {
      upsert(rig, ID);
      lost = freeze(rig);
    }

    assertOnlyChecksumsCollide(lost, adding("shard", TWIN));
  }

  @Test
  void anImageDoesNotTakeAnotherShardsFiles() {
    var wanted = adding("wanted", ID);
    var target = folder.resolve("incoming");

    try (var image = ShardImage.open(target, manifest(wanted))) {
      image.fetchFrom(adding("own", TWIN));
      image.fetchFrom(filesOf(wanted));
      image.finish();
    }

    assertThat(ids(target)).containsExactly(PointId.num(ID));
  }

  @Test
  void aResumedImageDoesNotKeepAnotherShardsFiles() {
    var first = adding("first", TWIN);
    var wanted = adding("wanted", ID);
    var target = folder.resolve("incoming");
    try (var image = ShardImage.open(target, manifest(first))) {
      image.fetchFrom(filesOf(first));
    }

    try (var image = ShardImage.open(target, manifest(wanted))) {
      image.fetchFrom(filesOf(wanted));
      image.finish();
    }

    assertThat(ids(target)).containsExactly(PointId.num(ID));
  }
}
