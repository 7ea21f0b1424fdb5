package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.engine.ShardSnapshotReceiver.Chunk;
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
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardSnapshotFiles;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardSnapshotReceiverTest {
  private static final int POINTS = 40;
  private static final byte[] KEPT = "kept".getBytes(StandardCharsets.UTF_8);

  @TempDir Path folder;

  private EngineHarness source;
  private EngineHarness target;
  private ShardSnapshotFiles frozen;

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

  private ShardSnapshotReceiver incoming() {
    return ShardSnapshotReceiver.open(
        target.folder().resolve("incoming"),
        LocalDisk.INSTANCE.read(frozen.folder().resolve(Manifest.NAME)),
        target.folder());
  }

  private byte[] read(Chunk chunk) {
    var all = LocalDisk.INSTANCE.read(frozen.folder().resolve(chunk.file()));
    return Arrays.copyOfRange(
        all, (int) chunk.offsetBytes(), (int) chunk.offsetBytes() + chunk.lengthBytes());
  }

  /** Fetches all missing chunks. */
  private List<String> receive() {
    var asked = new ArrayList<String>();
    try (var incoming = incoming()) {
      incoming
          .chunks()
          .forEachRemaining(
              chunk -> {
                asked.add(chunk.file());
                incoming.add(chunk, ByteBuffer.wrap(read(chunk)));
              });
      assertThat(incoming.receivedBytes()).isEqualTo(incoming.totalBytes());
      incoming.finish();
    }
    return asked;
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
      var chunks = first.chunks();
      for (int i = 0; i < 5; i++) {
        var chunk = chunks.next();
        first.add(chunk, ByteBuffer.wrap(read(chunk)));
      }
    }
    try (var second = incoming()) {
      assertThat(second.receivedBytes()).isPositive();
      assertThatThrownBy(second::finish).hasMessageContaining("not all has come");
    }
    int all = frozen.lengths().size() - 1;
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
      var chunk = incoming.chunks().next();
      var content = read(chunk);
      content[0]++;
      assertThatThrownBy(() -> incoming.add(chunk, ByteBuffer.wrap(content)))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("checksum");
      assertThat(incoming.chunks().next()).isEqualTo(chunk);
    }
    assertThat(target.all()).hasSize(1);
    receive();
    adopt();
    assertThat(sum(target)).isEqualTo(sum(source));
  }
}
