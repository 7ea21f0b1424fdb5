package io.sampo.transfer.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.engine.SegmentedShard;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardReadRequest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaFileCopierTest {
  private static final CollectionConfig CONFIG =
      new CollectionConfig(
          new CollectionParams(
              VectorsConfig.unnamed(VectorParams.of(2, Distance.DOT)),
              Map.of(),
              1,
              null,
              1,
              1,
              null,
              null,
              true,
              null,
              null,
              null,
              null),
          HnswConfig.DEFAULTS,
          OptimizersConfig.DEFAULTS,
          WalConfig.DEFAULTS,
          null,
          null,
          null,
          null);

  /** Small segments, so that the shard has many files. */
  private static final EngineSettings SETTINGS =
      new EngineSettings(
          LocalDisk.INSTANCE,
          Runnable::run,
          1,
          Runnable::run,
          _ -> {},
          _ -> {},
          1,
          4096,
          512,
          () -> Instant.EPOCH,
          () -> false,
          MemoryBudget.unlimited(),
          PageCache.unlimited(Runnable::run),
          UUID::randomUUID,
          _ -> {});

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final ReplicaId SHARD = new ReplicaId(new UUID(0, 1), new ShardId(0));
  private static final PeerId SOURCE_PEER = new PeerId(2);

  @TempDir Path folder;

  private final Link link = new Link();
  private final Replicas replicas = new Replicas();
  private SegmentedShard source;
  private ReplicaFileCopier takeOver;

  @BeforeEach
  void source() {
    source = SegmentedShard.open(folder.resolve("source"), CONFIG, SETTINGS);
    for (int id = 1; id <= 60; id++) {
      upsert(id);
    }
    SegmentedShard.open(replicas.place(), CONFIG, SETTINGS).close();
    start();
  }

  @AfterEach
  void close() {
    source.close();
  }

  /** Creates a new service, as a peer does at startup. */
  private void start() {
    takeOver =
        new ReplicaFileCopier(
            link, replicas, new TransferRateLimiter(0, () -> 0), () -> 0, Runnable::run);
  }

  private void upsert(int id) {
    var vector = new VectorValue.Dense(new float[] {id, 1});
    var point = new Point(PointId.num(id), Map.of("", vector), Payload.EMPTY);
    source.apply(
        id,
        new Stamp(new PeerId(7), 1, id, (long) id << 16),
        new UpdateOperation.Upsert(List.of(point)));
  }

  private boolean take(long transfer) {
    return takeOver.from(SOURCE_PEER, SHARD, transfer).toCompletableFuture().join();
  }

  private static Digest sum(ShardEngine shard) {
    return shard
        .view()
        .readSync(new ShardReadRequest.ComputeDigest(), Deadline.in("test", Duration.ofDays(1)));
  }

  private void assertSame() {
    try (var target = SegmentedShard.open(replicas.place(), CONFIG, SETTINGS)) {
      assertThat(sum(target)).isEqualTo(sum(source));
    }
    assertThat(LocalDisk.INSTANCE.exists(replicas.place().resolve("incoming"))).isFalse();
  }

  @Test
  void theReplicaHasWhatTheSourceHas() {
    assertThat(take(5)).isTrue();
    assertSame();
  }

  @Test
  void onlyWhatWasUnderWayIsSentAgainWhenTheLinkBreaks() {
    link.breakAfter = 10;
    assertThatThrownBy(() -> take(5)).hasMessageContaining("broken");
    var come = takeOver.progress(SHARD).orElseThrow();
    assertThat(come.bytes()).isBetween(1L, come.ofBytes() - 1);
    assertThat(come.lastFailure()).contains("the link is broken");
    assertThat(take(5)).isTrue();
    assertThat(takeOver.progress(SHARD))
        .contains(new FileTransferProgress(come.ofBytes(), come.ofBytes(), 1, come.lastFailure()));
    assertThat(link.sentAgain()).isLessThan(10); // downloaded before the link broke
    assertSame();
  }

  @Test
  void aLinkThatIsStillBrokenIsAskedForOneChunk() {
    link.breakAfter = 0;
    assertThatThrownBy(() -> take(5)).hasMessageContaining("broken");
    assertThat(link.sent).as("asked for behind the one that failed").isEmpty();
  }

  @Test
  void onlyWhatLacksIsSentWhenTheSourceOrThisPeerBeginsAnew() {
    link.breakAfter = 10;
    assertThatThrownBy(() -> take(5)).hasMessageContaining("broken");
    link.frozen = Optional.empty();
    assertThatThrownBy(() -> take(5)).hasMessageContaining("has released the frozen files");
    upsert(61);
    link.breakAfter = 3;
    assertThatThrownBy(() -> take(5)).hasMessageContaining("broken");
    start();
    assertThat(take(6)).isTrue();
    assertThat(link.sentAgain()).isLessThan(10);
    assertSame();
  }

  @Test
  void nothingIsSentThatTheDiskHasNoRoomFor() {
    replicas.free = 1000;
    assertThatThrownBy(() -> take(5)).hasMessageContaining("bytes more, and 1000 are free");
    assertThat(link.sent).isEmpty();
    replicas.free = Long.MAX_VALUE;
    assertThat(take(5)).isTrue();
    assertSame();
  }

  @Test
  void roomThatAnotherReplicaWaitsForIsNotGivenTwice() {
    link.breakAfter = 0;
    assertThatThrownBy(() -> take(5)).hasMessageContaining("broken");
    replicas.free = takeOver.progress(SHARD).orElseThrow().ofBytes() + 1000;
    var second = new ReplicaId(SHARD.collection(), new ShardId(9));

    assertThatThrownBy(takeOver.from(SOURCE_PEER, second, 6).toCompletableFuture()::join)
        .hasMessageContaining("bytes more, and 1000 are free");
    assertThat(take(5)).isTrue();
    assertSame();
  }

  @Test
  void aCopyThatWasGivenUpLeavesItsRoomToOthers() {
    link.breakAfter = 0;
    var given = new ReplicaId(SHARD.collection(), new ShardId(9));
    assertThatThrownBy(takeOver.from(SOURCE_PEER, given, 4).toCompletableFuture()::join)
        .hasMessageContaining("broken");
    replicas.free = takeOver.progress(given).orElseThrow().ofBytes() + 1000;
    replicas.dead = Set.of(given);

    assertThat(take(5)).isTrue();
    assertSame();
  }

  @Test
  void aCopyTakesOnlyWhatOlderOnesLeaveOfTheRate() {
    var throttle = new TransferRateLimiter(1 << 30, () -> 0);
    var now = new AtomicLong();
    takeOver =
        new ReplicaFileCopier(link, replicas, throttle, () -> now.addAndGet(SECOND), Runnable::run);
    throttle.reserve(1 << 10);

    assertThat(throttle.during(4, () -> take(5))).isFalse();
    assertThat(link.sent).isEmpty();
    throttle.during(6, () -> take(5));
    assertThat(link.sent).isNotEmpty();
  }

  @Test
  void whatCameGoesWhenTheReplicaIsCompleteOtherwise() {
    link.breakAfter = 10;
    assertThatThrownBy(() -> take(5)).hasMessageContaining("broken");
    takeOver.deleteObsoleteDownloads();
    var incoming = replicas.place().resolve("incoming");
    assertThat(LocalDisk.INSTANCE.exists(incoming)).isTrue();
    replicas.complete = true;
    takeOver.deleteObsoleteDownloads();
    assertThat(LocalDisk.INSTANCE.exists(incoming)).isFalse();
  }

  @Test
  void startsOverWhenTheReplicaIsClearedDuringTheDownload() {
    link.breakAfter = 10;
    assertThatThrownBy(() -> take(5)).hasMessageContaining("broken");
    LocalDisk.INSTANCE.delete(replicas.place());
    SegmentedShard.open(replicas.place(), CONFIG, SETTINGS).close();

    assertThatThrownBy(() -> take(5))
        .hasCauseInstanceOf(RejectedException.class)
        .hasMessageContaining("was recreated");
    assertThat(take(5)).isTrue();
    assertSame();
  }

  /** A link to the source that a test can break. */
  private final class Link implements ReplicaFileClient {
    final List<Chunk> sent = new ArrayList<>();
    Optional<Path> frozen = Optional.empty();
    int breakAfter = Integer.MAX_VALUE;
    private int times;

    /** Returns the number of chunks that were sent more than once. */
    long sentAgain() {
      return sent.size() - sent.stream().distinct().count();
    }

    @Override
    public CompletionStage<byte[]> freeze(
        PeerId peer, ReplicaId replica, long transfer, Duration limit) {
      var files =
          source
              .freeze(folder.resolve("frozen-" + ++times), new byte[0])
              .toCompletableFuture()
              .join();
      frozen = Optional.of(files);
      return CompletableFuture.completedFuture(
          LocalDisk.INSTANCE.read(files.resolve(ShardSnapshotFileEntry.MANIFEST)));
    }

    @Override
    public CompletionStage<Optional<FileTransferProgress>> progress(
        PeerId peer, ReplicaId replica, Duration limit) {
      throw new IllegalStateException("not asked for");
    }

    @Override
    public CompletionStage<Void> release(
        PeerId peer, ReplicaId replica, long transfer, Duration limit) {
      throw new IllegalStateException("not asked for");
    }

    @Override
    public CompletionStage<ByteBuffer> read(
        PeerId peer, long transfer, Chunk chunk, ByteBuffer place, Duration limit) {
      if (frozen.isEmpty()) {
        return CompletableFuture.completedFuture(place.slice(0, 0));
      }
      if (breakAfter-- <= 0) {
        breakAfter = Integer.MAX_VALUE;
        return CompletableFuture.failedFuture(new IllegalStateException("the link is broken"));
      }
      sent.add(chunk);
      var content = place.slice(0, chunk.lengthBytes());
      try (var file = LocalDisk.INSTANCE.open(frozen.get().resolve(chunk.file()))) {
        file.read(content.duplicate(), chunk.offsetBytes());
      }
      return CompletableFuture.completedFuture(content);
    }
  }

  /** The local peer's only replica, which is closed. */
  private final class Replicas implements LocalReplicaFileStore {
    boolean complete;
    Set<ReplicaId> dead = Set.of();
    long free = Long.MAX_VALUE;

    Path place() {
      return folder.resolve("target");
    }

    @Override
    public Optional<Path> folder(ReplicaId replica) {
      return Optional.of(replica.equals(SHARD) ? place() : folder.resolve("other"));
    }

    @Override
    public boolean isComplete(ReplicaId replica) {
      return complete;
    }

    @Override
    public boolean isTransferTarget(ReplicaId replica) {
      return !complete && !dead.contains(replica);
    }

    @Override
    public long freeBytes() {
      return free;
    }

    @Override
    public Path frozen() {
      return folder.resolve("frozen");
    }

    @Override
    public CompletionStage<Void> adopt(ReplicaId replica, Path frozen, BooleanSupplier wanted) {
      ShardSnapshotInstaller.adopt(place(), frozen, (_, theirs) -> theirs);
      return CompletableFuture.completedFuture(null);
    }
  }
}
