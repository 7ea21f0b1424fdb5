package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateOperation.DeletePoints;
import io.sampo.storage.model.UpdateOperation.Reset;
import io.sampo.storage.model.UpdateOperation.Upsert;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.snapshot.SnapshotReader;
import io.sampo.storage.snapshot.SnapshotWriter;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HardLinkSnapshotTest {
  @TempDir Path folder;

  private static Upsert upsert(long id, float x) {
    return new Upsert(
        List.of(
            new Point(
                PointId.num(id),
                Map.of("", new VectorValue.Dense(new float[] {x, 1})),
                Payload.EMPTY)));
  }

  private EngineHarness rig(String name) {
    return new EngineHarness(folder.resolve(name), EngineHarness.plain(2, Distance.DOT));
  }

  private Path freeze(EngineHarness rig) {
    return rig.engine().freeze(folder.resolve("frozen"), new byte[0]).toCompletableFuture().join();
  }

  private static Map<String, Long> lengths(Path frozen) {
    var manifest = LocalDisk.INSTANCE.read(frozen.resolve(ShardSnapshotFileEntry.MANIFEST));
    var lengths = new TreeMap<>(Map.of(ShardSnapshotFileEntry.MANIFEST, (long) manifest.length));
    ShardSnapshotFileEntry.of(manifest)
        .forEach(file -> lengths.put(file.path(), file.extent().lengthBytes()));
    return lengths;
  }

  private static Digest sum(EngineHarness rig) {
    return rig.engine().view().readSync(new ShardReadRequest.ComputeDigest(), EngineHarness.LATE);
  }

  /** Opens a copy of the frozen files, because the originals still belong to the shard. */
  private EngineHarness thawed(Path frozen) throws Exception {
    var archive = folder.resolve("archive");
    try (var writer = new SnapshotWriter(archive)) {
      for (var file : lengths(frozen).entrySet()) {
        try (var in = ImmutableFileOperations.read(frozen.resolve(file.getKey()))) {
          writer.add(file.getKey(), in, file.getValue());
        }
      }
      writer.finish();
    }
    try (var in = ImmutableFileOperations.read(archive)) {
      new SnapshotReader(in, Reservation.UNLIMITED).extract(folder.resolve("copy"));
    }
    return rig("copy");
  }

  @Test
  void holdsWhatWasAppliedAndNothingLater() throws Exception {
    try (var rig = rig("shard")) {
      rig.apply(upsert(1, 1));
      rig.apply(upsert(2, 2));
      rig.apply(new DeletePoints(List.of(PointId.num(1))));
      var expected = sum(rig);

      var frozen = freeze(rig);
      rig.apply(upsert(3, 3));
      rig.apply(new DeletePoints(List.of(PointId.num(2))));
      rig.flush();

      try (var copy = thawed(frozen)) {
        assertThat(sum(copy)).isEqualTo(expected);
        assertThat(copy.all()).hasSize(1);
      }
    }
  }

  @Test
  void keepsFilesThatTheShardRemoves() throws Exception {
    try (var rig = rig("shard")) {
      rig.apply(upsert(1, 1));
      var expected = sum(rig);
      var frozen = freeze(rig);

      rig.apply(new Reset());
      rig.flush();

      assertThat(rig.all()).isEmpty();
      try (var copy = thawed(frozen)) {
        assertThat(sum(copy)).isEqualTo(expected);
      }
    }
  }

  @Test
  void linkedCopySurvivesACrashBeforeTheSealIsDurable() {
    var config = EngineHarness.plain(2, Distance.DOT);
    try (var rig = new EngineHarness(folder.resolve("shard"), config, LocalDisk.INSTANCE, 512)) {
      rig.apply(upsert(0, 0));
      rig.flush();
      for (int id = 1; id < 40; id++) {
        rig.apply(upsert(id, id));
      }
      var frozen = freeze(rig);
      var files =
          ShardSnapshotFileEntry.of(
              LocalDisk.INSTANCE.read(frozen.resolve(ShardSnapshotFileEntry.MANIFEST)));
      files.forEach(file -> file.place(frozen.resolve(file.path()), copyOf(file)));
      LocalDisk.INSTANCE.delete(frozen);

      rig.reopen();
      rig.apply(upsert(99, 99));
      rig.flush();

      assertThat(files).anyMatch(ShardSnapshotFileEntry::settled);
      assertThat(files).allMatch(file -> file.isAt(copyOf(file)));
      rig.reopen();
      assertThat(rig.all()).hasSize(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"header", "CONTENTS", "manifest.json", "rows"})
  void aSnapshotOfLinksServesNoDamagedFile(String damaged) throws Exception {
    var snapshot = new UnpackedSnapshot(folder.resolve("frozen"));
    var names = new ArrayList<>(List.of("header"));
    try (var rig = rig("shard")) {
      rig.apply(upsert(1, 1));
      lengths(freeze(rig))
          .forEach((name, length) -> {
            LocalDisk.INSTANCE.unshare(snapshot.folder().resolve(name), length);
            names.add(name);
          });
    }
    Files.writeString(snapshot.folder().resolve("header"), "settings");
    snapshot.seal(names);
    assertThat(download(snapshot)).isNotEmpty();
    var file =
        snapshot
            .folder()
            .resolve(
                names.stream().filter(name -> name.endsWith(damaged)).findFirst().orElse(damaged));
    var content = Files.readAllBytes(file);
    content[0] ^= 1;
    Files.write(file, content);

    assertThatThrownBy(() -> download(snapshot)).hasMessageContainingAll(damaged, "is damaged");
  }

  private static byte[] download(UnpackedSnapshot snapshot) throws IOException {
    try (var in = UnpackedSnapshot.open(snapshot.folder())) {
      return in.readAllBytes();
    }
  }

  private Path copyOf(ShardSnapshotFileEntry file) {
    return folder.resolve(file.path().replace('/', '-'));
  }
}
