package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.engine.ImageSource.Remainder;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation.DeletePoints;
import io.sampo.storage.model.UpdateOperation.Upsert;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.ShardReadRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardImageTest {
  private static final int POINTS = 40;
  private static final byte[] KEPT = "kept".getBytes(StandardCharsets.UTF_8);

  @TempDir Path folder;

  private EngineHarness source;
  private EngineHarness target;
  private Path frozen;

  @BeforeEach
  void sourceWithSealedSegmentsAndDeletions() {
    source = rig("source", 512);
    target = rig("target", 1 << 20);
    for (int id = 0; id < POINTS; id++) {
      source.apply(upsert(id, id));
    }
    source.apply(new DeletePoints(List.of(PointId.num(3), PointId.num(4))));
    freeze();
  }

  @AfterEach
  void close() {
    source.close();
    target.close();
  }

  private EngineHarness rig(String name, long sealBytes) {
    return new EngineHarness(
        folder.resolve(name), EngineHarness.plain(2, Distance.DOT), LocalDisk.INSTANCE, sealBytes);
  }

  private void freeze() {
    LocalDisk.INSTANCE.delete(folder.resolve("frozen"));
    frozen = source.engine().freeze(folder.resolve("frozen"), KEPT).toCompletableFuture().join();
  }

  private static Upsert upsert(long id, float x) {
    var vector = new VectorValue.Dense(new float[] {x, 1});
    return new Upsert(List.of(new Point(PointId.num(id), Map.of("", vector), Payload.EMPTY)));
  }

  private static Digest sum(EngineHarness rig) {
    return rig.engine().view().readSync(new ShardReadRequest.ComputeDigest(), EngineHarness.LATE);
  }

  private ShardImage incoming() {
    var image =
        ShardImage.open(
            target.folder().resolve("incoming"),
            LocalDisk.INSTANCE.read(frozen.resolve(ShardSnapshotFileEntry.MANIFEST)));
    image.fetchFrom(target.folder());
    return image;
  }

  private byte[] read(Remainder rest) {
    var all = LocalDisk.INSTANCE.read(frozen.resolve(rest.file().path()));
    return Arrays.copyOfRange(
        all, (int) rest.offsetBytes(), (int) rest.file().extent().lengthBytes());
  }

  private static ImageSource source(Function<Remainder, byte[]> content) {
    return ImageSource.ofStreams(rest -> new ByteArrayInputStream(content.apply(rest)));
  }

  /** Fetches all missing files, and returns their paths. */
  private List<String> receive() {
    try (var incoming = incoming()) {
      var asked = incoming.missing().stream().map(ShardSnapshotFileEntry::path).toList();
      assertThat(incoming.fetchFrom(source(this::read))).isTrue();
      assertThat(incoming.missingBytes()).isZero();
      incoming.finish();
      return asked;
    }
  }

  private void adopt() {
    target.flush();
    target.engine().close();
    ShardSnapshotInstaller.adopt(
        target.folder(),
        target.folder().resolve("incoming"),
        (own, other) ->
            (new String(own, StandardCharsets.UTF_8) + new String(other, StandardCharsets.UTF_8))
                .getBytes(StandardCharsets.UTF_8));
    target.reopen();
  }

  @Test
  void theTargetIsTheSourceAndGoesOnWithItsOwnLog() {
    target.apply(upsert(1000, 1));
    receive();
    adopt();

    assertThat(sum(target)).isEqualTo(sum(source));
    assertThat(target.engine().replicaState()).asString().isEqualTo("1kept");
    assertThat(target.engine().flushedOperation()).isEqualTo(1);

    var later = new Stamp(EngineHarness.stamp(1).peer(), 1, 1000, 1000L << 16);
    target.apply(later, new DeletePoints(List.of(PointId.num(5))));
    assertThat(target.all()).hasSize(POINTS - 3).extracting(PointRecord::id).doesNotContain(num(5));
    assertThat(target.flush()).isEqualTo(2);
    target.reopen();
    assertThat(target.all()).hasSize(POINTS - 3);
    assertThat(target.engine().flushedOperation()).isEqualTo(2);
  }

  private static PointId num(long id) {
    return PointId.num(id);
  }

  @Test
  void whatHasComeIsNotAskedForAgain() {
    try (var first = incoming()) {
      first.fetchFrom((all, sink) -> source(this::read).read(all.subList(0, 5), sink));
    }
    try (var second = incoming()) {
      assertThat(second.missingBytes()).isLessThan(second.totalBytes());
      assertThatThrownBy(second::writeManifest).hasMessageContaining("files are missing");
    }
    int all =
        ShardSnapshotFileEntry.of(
                LocalDisk.INSTANCE.read(frozen.resolve(ShardSnapshotFileEntry.MANIFEST)))
            .size();
    assertThat(receive()).hasSizeLessThanOrEqualTo(all - 5);
    adopt();
    assertThat(sum(target)).isEqualTo(sum(source));
  }

  @Test
  void segmentsThatTheTargetHasAreUsedAgain() {
    int first = receive().size();
    adopt();
    LocalDisk.INSTANCE.delete(target.folder().resolve("incoming"));
    source.apply(upsert(POINTS, 1));
    freeze();

    assertThat(receive()).hasSizeLessThan(first / 2);
    adopt();
    assertThat(sum(target)).isEqualTo(sum(source));
    assertThat(target.all()).hasSize(POINTS - 1);
  }

  @Test
  void damageOnTheWayIsFoundAndChangesNothing() {
    target.apply(upsert(1000, 1));
    try (var incoming = incoming()) {
      var file = incoming.missing().getFirst();
      var content = read(new Remainder(file, 0));
      content[0]++;
      var chunk = new Chunk(file.path(), 0, content.length);
      assertThatThrownBy(
              () -> incoming.fetchFrom((_, sink) -> sink.accept(chunk, ByteBuffer.wrap(content))))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("checksum");
      assertThat(incoming.missing()).contains(file);
    }
    assertThat(target.all()).hasSize(1);
    receive();
    adopt();
    assertThat(sum(target)).isEqualTo(sum(source));
  }

  @Test
  void aStreamThatEndsEarlyIsOpenedAgainWhereItEnded() {
    try (var image = incoming()) {
      var sevenBytes =
          source(rest -> Arrays.copyOf(read(rest), (int) Math.min(7, rest.lengthBytes())));

      assertThat(image.fetchFrom(sevenBytes)).isTrue();
      image.finish();
    }
    adopt();
    assertThat(sum(target)).isEqualTo(sum(source));
  }

  @Test
  void onlyTheDamagedAndTheTruncatedStreamStayMissing() {
    try (var image = incoming()) {
      var damaged = image.missing().get(0);
      var truncated = image.missing().get(1);

      image.fetchFrom(
          source(rest -> {
            var content = read(rest);
            if (rest.file().equals(damaged)) {
              content[0]++;
            }
            return rest.file().equals(truncated)
                ? Arrays.copyOf(content, content.length - 1)
                : content;
          }));

      assertThat(image.missing()).containsExactly(damaged, truncated);
      assertThat(image.fetchFrom(source(this::read))).isTrue();
      image.finish();
    }
  }

  @Test
  void aDirectorySharesItsImmutableFilesAndCopiesTheOthers() throws IOException {
    var manifest = LocalDisk.INSTANCE.read(frozen.resolve(ShardSnapshotFileEntry.MANIFEST));
    var copy = folder.resolve("copy");

    try (var image = ShardImage.open(copy, manifest)) {
      image.fetchFrom(frozen);
      image.finish();
    }

    var files =
        ShardSnapshotFileEntry.of(manifest).stream()
            .filter(file -> file.extent().lengthBytes() > 0)
            .toList();
    assertThat(files).extracting(ShardSnapshotFileEntry::settled).contains(true, false);
    for (var file : files) {
      assertThat(Files.isSameFile(copy.resolve(file.path()), frozen.resolve(file.path())))
          .as(file.path())
          .isEqualTo(file.settled());
    }
  }

  @Test
  void aDamagedFileOfADirectoryIsNotTaken() {
    try (var image =
        ShardImage.open(
            folder.resolve("copy"),
            LocalDisk.INSTANCE.read(frozen.resolve(ShardSnapshotFileEntry.MANIFEST)))) {
      var file = image.missing().getFirst();
      var content = read(new Remainder(file, 0));
      content[0]++;
      LocalDisk.INSTANCE.replace(frozen.resolve(file.path()), content);

      image.fetchFrom(frozen);

      assertThat(image.missing()).containsExactly(file);
    }
  }
}
