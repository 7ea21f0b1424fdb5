package io.sampo.cluster.node;

import static io.sampo.cluster.node.BackupsTest.entry;
import static io.sampo.cluster.node.BackupsTest.points;
import static io.sampo.cluster.node.BackupsTest.write;
import static io.sampo.cluster.node.TestNode.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.membership.ClusterStatus;
import io.sampo.cluster.data.collection.api.NewShardKey;
import io.sampo.cluster.data.collection.api.ReplicaChangeRequest;
import io.sampo.cluster.data.collection.api.ReshardingControlRequest;
import io.sampo.cluster.data.feed.FeedResult;
import io.sampo.cluster.operations.snapshot.api.ArchivesApi;
import io.sampo.cluster.operations.snapshot.api.BackupsApi;
import io.sampo.cluster.operations.snapshot.backup.BackupRequest;
import io.sampo.cluster.operations.snapshot.backup.BackupService;
import io.sampo.cluster.operations.snapshot.download.HttpConnector;
import io.sampo.cluster.operations.snapshot.store.FolderSnapshotStore;
import io.sampo.cluster.operations.snapshot.store.S3SnapshotStore;
import io.sampo.cluster.operations.snapshot.store.SnapshotStore;
import io.sampo.cluster.operations.snapshot.store.TestBucket;
import io.sampo.cluster.operations.telemetry.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.ResidencySettings;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadRequest;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests archives and restores to a moment on in-process peers. */
@Tag("long")
@Timeout(240)
class ArchivesTest {
  private static final NewVector VECTOR = new NewVector.Dense(1, Distance.DOT, false, null);

  @TempDir Path folder;

  private final List<TestNode> peers = new ArrayList<>();
  private final AtomicLong clockOffsetMillis = new AtomicLong();
  private final InstantSource clock = () -> Instant.now().plusMillis(clockOffsetMillis.get());
  private @Nullable TestBucket bucket;
  private TestNode.DiskLimits disk = TestNode.DiskLimits.DEFAULTS;
  private int restores;

  /** The points of collection {@code c} at a time. */
  private record State(long millis, List<String> points) {}

  @AfterEach
  void stop() {
    stopPeers();
    if (bucket != null) {
      bucket.close();
    }
  }

  @Test
  void restoresAcrossMovesReshardingsAndTheLossOfTheArchivingPeer() throws Exception {
    bucket = TestBucket.start();
    var first = start(1, 2, 3);
    Polling.await(
        () ->
            first.node().cluster().status().orElseThrow().peers().values().stream()
                .allMatch(ClusterStatus.Peer::voter));
    first.create(2, 1, null);
    write(first, "c", 0, 300, 1);
    archive(first, 3600);
    var states = new ArrayList<State>();
    for (int shards : List.of(4, 1, 2)) {
      write(first, "c", 50L * shards, 400, 10 + shards);
      delete(first, 10L * shards);
      states.add(state(first));
      get(
          first
              .node()
              .collections()
              .reshard("c", ReshardingControlRequest.Start.to(shards, null), null));
      Polling.await(
          () -> entry(first).resharding() == null && entry(first).shards().size() == shards);
    }
    var lost = peer(Objects.requireNonNull(get(archives(first).status()).getFirst().peer()));
    var other = peers.stream().filter(peer -> !peer.equals(lost)).findFirst().orElseThrow();
    for (var shard : entry(other).shardIds()) {
      write(other, "c", 0, 100, 20 + shard.value());
      moveAway(other, shard, lost);
    }
    states.add(state(other));
    peers.remove(lost);
    get(lost.node().handOver());
    lost.close();
    write(other, "c", 380, 420, 30);
    states.add(state(other));
    Polling.await(() -> get(archives(other).status()).getFirst().ageMillis() != null);

    assertThat(ranges(other)).hasSize(1);
    var back = start(lost.id().value(), lost.port(), ResidencySettings.UNLIMITED);
    Polling.await(
        () -> get(archives(back).status()).stream().allMatch(status -> status.ageMillis() != null));
    states.forEach(state -> assertRestores(other, state));
    assertThat(other.node().catalog().resolve("r2").orElseThrow().shards()).hasSize(4);
  }

  /** {@code RepeatedTaskTest} shows that rounds are one interval apart. */
  @Test
  void losingAllDisksKeepsWhatWasAcknowledgedBeforeTheSecondToLastChunk() throws Exception {
    bucket = TestBucket.start();
    var store = S3SnapshotStore.open(bucket.settings(), HttpConnector.DEFAULT);
    var first = start(1, 2);
    first.create(2, 2, null);
    configure(first, "sampo_min_in_sync", 2L); // more than the new cluster has
    archive(first, 3600);
    var descriptor = store.list("backups/archives/" + entry(first).uuid()).getFirst().name();
    var chunks = descriptor.replace(".json", "/0");
    var acknowledged = new AtomicInteger();
    var ends = new AtomicBoolean();
    var writes =
        CompletableFuture.runAsync(
            () -> {
              for (int id = 0; !ends.get(); id++) {
                write(first, "c", id, id + 1L, 1);
                acknowledged.set(id + 1);
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
              }
            },
            Thread::startVirtualThread);
    // By number of chunks: the writes that were acknowledged while the bucket had no more.
    var written = new TreeMap<Integer, Integer>();
    var surviving = new ArrayList<SnapshotStore.StoredFile>();
    Polling.await(
        () -> {
          int points = acknowledged.get();
          surviving.clear();
          surviving.addAll(store.list(chunks));
          written.put(surviving.size(), points);
          return surviving.size() >= written.firstKey() + 5;
        });
    ends.set(true);
    writes.join();
    stopPeers();
    // An orderly stop stores the rest, which lost disks would not.
    for (var file : store.list(chunks)) {
      if (!surviving.contains(file)) {
        store.remove(file.name());
      }
    }

    var fresh = start(7);
    get(archives(fresh).restore(null, "latest", "again"));

    int required = written.floorEntry(surviving.size() - 2).getValue();
    assertThat(points(fresh, "again"))
        .containsAll(
            IntStream.range(0, required).mapToObj(id -> id + " 1.0 " + id + ".0").toList());
    assertThat(required).isPositive();
  }

  @Test
  void aFullDiskStopsTheArchiveAndAnOverflowOfTheWalEndsItsRange() {
    var room = new AtomicLong(Long.MAX_VALUE);
    disk =
        new TestNode.DiskLimits(Map.of("history-bytes", 0L, "changes-bytes", 0L), _ -> room.get());
    var node = start(1, FreePortAllocator.next(), new ResidencySettings(Duration.ofSeconds(2), 10));
    node.create(1, 1, null);
    write(node, "c", 0, 10, 1);
    archive(node, 3600);
    var before = state(node);
    awaitArchived(node);

    room.set(0);
    write(node, "c", 5, 20, 2);
    var lost = state(node);
    Polling.await(() -> hasError(node, "nearly full"));
    // The idle replica flushes, and its WAL has no room for history.
    Polling.await(() -> ranges(node).getFirst().endReason() != null);
    write(node, "c", 15, 30, 3);
    room.set(Long.MAX_VALUE);
    Polling.await(() -> ranges(node).size() == 2);

    assertThat(ranges(node).getFirst().endReason()).contains("gap", "no longer retained");
    assertThatThrownBy(() -> assertRestores(node, lost)).hasMessageContaining("Restorable are: ");
    assertRestores(node, before);
    assertRestores(node, state(node));
  }

  @Test
  void aBaseWaitsForRoomForTheShardsOfOtherPeers() {
    var room = new AtomicLong(1);
    disk = new TestNode.DiskLimits(Map.of(), _ -> room.get());
    var first = start(1, 2);
    first.create(2, 1, null);
    write(first, "c", 0, 100, 1);

    configure(first, "sampo_changes", Map.of("retain_sec", 3600L));
    Polling.await(() -> hasError(first, "nearly full") || !ranges(first).isEmpty());
    assertThat(get(first.node().snapshots().backups().list())).isEmpty();

    room.set(Long.MAX_VALUE);
    awaitArchived(first);
    assertRestores(first, state(first));
  }

  private static boolean hasError(TestNode peer, String text) {
    return get(archives(peer).status()).stream()
        .anyMatch(status -> String.valueOf(status.error()).contains(text));
  }

  @Test
  void theReplayOfALongChainCanBeAbortedAndGoesOnAfterARestart() throws IOException {
    var node = start(1);
    node.create(2, 1, null);
    write(node, "c", 0, 50, 1);
    archive(node, 3600);
    write(node, "c", 40, 80, 2);
    delete(node, 7);
    var flush = new BackupRequest.Flush(entry(node).uuid(), 0);
    for (int chunk = 0; chunk < 1010; chunk++) {
      clockOffsetMillis.incrementAndGet();
      get(((BackupService.Archives) archives(node)).handle(flush));
    }
    write(node, "c", 70, 90, 3);
    delete(node, 45);
    var last = state(node);
    awaitArchived(node);
    var late = lastChunkWithOperations();
    var aside = folder.resolve("aside");

    var aborted = startStalledReplay(node, late, aside);
    assertThat(get(node.node().snapshots().restores().abort("r", TestNode.PATIENCE))).isTrue();
    assertThatThrownBy(() -> get(aborted)).hasMessageContaining("was aborted");
    assertThat(node.node().catalog().resolve("r")).isEmpty();

    Files.move(aside, late);
    var _ = startStalledReplay(node, late, aside);
    stopPeers();
    Files.move(aside, late);
    var restarted = start(1, node.port(), ResidencySettings.UNLIMITED);
    var progress = restarted.node().snapshots().restores();
    Polling.await(() -> progress.list().isEmpty());

    assertThat(progress.get("r").restore().stage()).isEqualTo(RestoreStage.FINISHED);
    assertThat(points(restarted, "r")).isEqualTo(last.points());
    write(restarted, "c", 0, 5, 4);
    assertRestores(restarted, state(restarted));
    assertThat(ranges(restarted)).hasSize(1);
  }

  private Path lastChunkWithOperations() throws IOException {
    try (var files = Files.walk(folder.resolve("peer-1/snapshots/backups/archives"))) {
      return files
          .filter(file -> file.toString().matches(".*_od?_\\w+\\.chunk"))
          .max(Path::compareTo)
          .orElseThrow();
    }
  }

  /** Restores the latest moment as {@code r}, until its second step misses the chunk. */
  private static CompletionStage<?> startStalledReplay(TestNode node, Path chunk, Path aside)
      throws IOException {
    var restores = node.node().snapshots().restores();
    var release = occupy(node.node().executors().backups());
    var call = archives(node).restore("c", "latest", "r");
    try {
      Polling.await(() -> !restores.list().isEmpty());
      Files.move(chunk, aside);
    } finally {
      release.complete(null);
    }
    Polling.await(() -> restores.get("r").restore().error() != null);
    var step = restores.get("r").restore().step();
    assertThat(step.stage()).isEqualTo(RestoreStage.REPLAYING);
    assertThat(step.done()).isEqualTo(1000);
    return call;
  }

  /** Blocks all threads of a pool until the result is completed. */
  private static CompletableFuture<Void> occupy(ExecutorService pool) {
    var release = new CompletableFuture<Void>();
    var running = new AtomicInteger();
    int threads = ((ThreadPoolExecutor) pool).getCorePoolSize();
    for (int i = 0; i < threads; i++) {
      var _ =
          pool.submit(
              () -> {
                running.incrementAndGet();
                return release.get();
              });
    }
    Polling.await(() -> running.get() == threads);
    return release;
  }

  @Test
  void keepsTheValuesOfAVectorThatIsCreatedAgainWhileTheBaseIsTaken() {
    var node = start(1);
    node.create(2, 1, null);
    recreateVector(node, 0, 10);
    var copies = (ThreadPoolExecutor) node.node().executors().copies();
    var release = occupy(copies);
    try {
      configure(node, "sampo_changes", Map.of("retain_sec", 3600L));
      Polling.await(() -> !copies.getQueue().isEmpty());
      // The drop is stamped after the start of the base, and the base has it.
      clockOffsetMillis.set(60_000);
      recreateVector(node, 5, 8);
      clockOffsetMillis.set(0);
    } finally {
      release.complete(null);
    }
    Polling.await(() -> !ranges(node).isEmpty());
    clockOffsetMillis.set(60_000);

    assertThat(restoredWithVector(node)).containsExactly(5L, 6L, 7L);
  }

  @Test
  void ordersADropAndTheWritesAroundItWhileTheClockIsBehind() {
    var node = start(1);
    node.create(2, 1, null);
    recreateVector(node, 0, 10);
    clockOffsetMillis.set(60_000);
    archive(node, 3600);

    clockOffsetMillis.set(0); // before the base
    recreateVector(node, 5, 8);
    clockOffsetMillis.set(120_000);
    assertThat(restoredWithVector(node)).containsExactly(5L, 6L, 7L);

    recreateVector(node, 10, 20);
    clockOffsetMillis.set(60_000); // all stamps have the same millisecond
    recreateVector(node, 0, 2);
    clockOffsetMillis.set(180_000);
    assertThat(restoredWithVector(node)).containsExactly(0L, 1L);
  }

  @Test
  void aBackupStartsOverIfAVectorIsCreatedWhileItPinsTheShards() {
    var node = start(1);
    node.create(1, 1, null);
    write(node, "c", 0, 10, 1);
    var flushes = (ThreadPoolExecutor) node.node().executors().flushes();
    var release = occupy(flushes);
    var backup = node.node().snapshots().backups().create(List.of("c"));
    try {
      Polling.await(() -> !flushes.getQueue().isEmpty());
      var _ = node.node().collections().createVectorName("c", "v", VECTOR, WriteOptions.WAIT);
      Polling.await(() -> NewVector.of(entry(node).config().params()).containsKey("v"));
    } finally {
      release.complete(null);
    }
    var taken = get(backup);
    get(node.node().collections().delete("c", null));

    BackupsTest.restore(node, taken);

    assertThat(NewVector.of(entry(node).config().params())).containsKey("v");
  }

  /** Drops and creates vector {@code v}, and writes points that have it. */
  private static void recreateVector(TestNode peer, long from, long to) {
    get(peer.node().collections().deleteVectorName("c", "v", WriteOptions.WAIT));
    get(peer.node().collections().createVectorName("c", "v", VECTOR, WriteOptions.WAIT));
    var vectors = Map.<String, VectorValue>of("v", new VectorValue.Dense(new float[] {1}));
    var points =
        LongStream.range(from, to)
            .mapToObj(id -> new Point(PointId.num(id), vectors, Payload.EMPTY))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(peer.node().points().update("c", upsert, WriteOptions.WAIT));
  }

  /** Restores the present, and returns the ids of the points with vector {@code v}. */
  private List<Long> restoredWithVector(TestNode peer) {
    var name = "r" + ++restores;
    get(archives(peer).restore("c", "latest", name));
    var scroll =
        new ReadRequest.Scroll(
            null, 100, Filter.ALL, PayloadSelector.NONE, VectorSelector.ALL, null, null);
    return get(peer.node().points().scroll(name, scroll, ReadOptions.DEFAULT)).points().stream()
        .filter(point -> Objects.requireNonNull(point.vectors()).containsKey("v"))
        .map(point -> Long.valueOf(point.id().toString()))
        .toList();
  }

  @Test
  void damagedDescriptorsDoNotStopTheRetention() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    var damaged = descriptors(node).getFirst();
    var ofDamaged = bases(node).getFirst();
    configure(node, "sampo_changes", Map.of());
    Polling.await(() -> ranges(node).getFirst().endReason() != null);
    Files.writeString(damaged, "{");
    Files.setLastModifiedTime(damaged, FileTime.from(clock.instant().plus(Duration.ofHours(2))));
    archive(node, 3600);
    var oldest = bases(node).getLast();
    assertThatThrownBy(() -> get(node.node().snapshots().backups().delete(oldest)))
        .hasMessageContaining("is a base of archive");

    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> bases(node).size() == 3);
    var oldestFile = folder.resolve("peer-1/snapshots/backups/" + oldest + ".json");
    Files.writeString(oldestFile, "{");
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> !Files.exists(oldestFile));
    assertThat(bases(node)).hasSize(2).contains(ofDamaged);

    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> !Files.exists(damaged));
    assertThat(bases(node)).hasSize(1).doesNotContain(ofDamaged);
    assertThat(Path.of(damaged.toString().replace(".json", ""))).doesNotExist();
    assertRestores(node, state(node));
  }

  @Test
  void replacesTheDamagedBaseOfAnIdleCollection() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    write(node, "c", 0, 10, 1);
    archive(node, 3600);
    var damaged = folder.resolve("peer-1/snapshots/backups/" + bases(node).getFirst() + ".json");
    Files.writeString(damaged, "{");
    passHour();

    Polling.await(() -> !Files.exists(damaged) && !ranges(node).isEmpty());
    assertRestores(node, state(node));
  }

  /** Makes the next inspection due. */
  private void passHour() {
    clockOffsetMillis.addAndGet(Duration.ofHours(1).toMillis());
  }

  private static @Nullable String damage(TestNode peer) {
    return get(archives(peer).status()).getFirst().damage();
  }

  @Test
  void aLostChunkEndsTheRangeAndCausesANewBase() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 86_400);
    write(node, "c", 0, 10, 1);
    var before = state(node);
    assertRestores(node, before);
    write(node, "c", 5, 20, 2);
    var lost = state(node);
    awaitArchived(node);
    var chunk = lastChunkWithOperations();
    var aside = Files.move(chunk, folder.resolve("aside"));

    passHour();
    Polling.await(() -> damage(node) != null && bases(node).size() == 2);
    awaitArchived(node);

    assertThat(ranges(node)).hasSize(2);
    assertThat(ranges(node).getFirst().endReason()).contains("lacks its chunk");
    assertThatThrownBy(() -> assertRestores(node, lost)).hasMessageContaining("Restorable are: ");
    assertRestores(node, before);
    assertRestores(node, state(node));

    Files.move(aside, chunk);
    get(node.node().snapshots().backups().verify(bases(node).getFirst()));
    assertThat(ranges(node)).hasSize(1);
    assertRestores(node, lost);
  }

  @Test
  void verifyingABaseFindsADamagedChunk() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    var backups = node.node().snapshots().backups();
    var base = bases(node).getFirst();
    get(backups.verify(base));
    var bytes = Files.readAllBytes(lastChunkWithOperations());
    bytes[bytes.length - 9]++;
    Files.write(lastChunkWithOperations(), bytes);

    assertThatThrownBy(() -> get(backups.verify(base))).hasMessageContaining("checksum");

    assertThat(damage(node)).contains("chunk");
    awaitArchived(node);
    assertRestores(node, state(node));
    assertThatThrownBy(() -> get(backups.verify(base))).hasMessageContaining("lacks its chunk");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBaseWithALostOrDamagedFileIsReplaced(boolean isLost) throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    write(node, "c", 0, 100, 1);
    archive(node, 86_400);
    var before = state(node);
    var store = FolderSnapshotStore.open(folder.resolve("peer-1/snapshots"));
    var file =
        Collections.max(
            store.list("backups/files/0"),
            Comparator.comparingLong(SnapshotStore.StoredFile::sizeBytes));

    if (isLost) {
      store.remove(file.name());
      passHour();
    } else {
      store.write(file.name(), new byte[(int) file.sizeBytes()]);
      assertThatThrownBy(() -> assertRestores(node, before)).hasMessageContaining("is damaged");
    }

    Polling.await(() -> damage(node) != null && bases(node).size() == 2);
    awaitArchived(node);
    assertRestores(node, state(node));
  }

  @Test
  void anUnreadableOldBaseIsDeletedSoThatSweepsGoOn() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 604_800);
    var oldest = folder.resolve("peer-1/snapshots/backups/" + bases(node).getFirst() + ".json");
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    clockOffsetMillis.set(Duration.ofHours(25).toMillis());
    Polling.await(() -> bases(node).size() == 2);
    var unneeded = Files.createFile(oldest.resolveSibling("files/0/unneeded"));

    Files.writeString(oldest, "{");
    passHour();

    Polling.await(() -> !Files.exists(oldest) && !Files.exists(unneeded));
    assertRestores(node, state(node));
  }

  /** A copy of a running node looks like its successor. That of a stopped one starts first. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyOfTheNodeGetsNoWriteIntoItsMoments(boolean isRunning) throws Exception {
    bucket = TestBucket.start();
    var original = start(1);
    original.create(1, 1, null);
    archive(original, 3600);
    write(original, "c", 0, 10, 1);
    var before = state(original);
    awaitArchived(original);
    if (!isRunning) {
      stopPeers();
    }
    var clone = Files.createDirectory(folder.resolve("clone"));
    try (var files = Files.walk(folder.resolve("peer-1"))) {
      for (var file : files.toList()) {
        Files.copy(file, clone.resolve(folder.relativize(file)));
      }
    }

    try (var copy =
        TestNode.start(
            clone,
            1,
            FreePortAllocator.next(),
            Optional.empty(),
            0,
            Optional.of(bucket.settings()),
            clock,
            new TestInstruments(),
            ResidencySettings.UNLIMITED,
            disk)) {
      get(copy.node().loaded());
      write(copy, "c", 5, 20, 2);
      awaitArchived(copy);
      var node = isRunning ? original : start(1, original.port(), ResidencySettings.UNLIMITED);
      if (isRunning) {
        assertRestores(node, state(node));
      }
      Polling.await(() -> damage(node) != null);
      awaitArchived(node);
      write(node, "c", 0, 3, 3);
      write(copy, "c", 30, 40, 4);
      awaitArchived(copy);

      assertThat(damage(node)).contains("a copy of this cluster");
      assertRestores(node, before);
      assertRestores(node, state(node));
      assertRestores(copy, state(copy));
      get(archives(node).restore("c", "latest", "last"));
      assertThat(points(node, "last")).isEqualTo(points(node, "c"));
    }
  }

  @Test
  void anIdleArchiveSendsAtMostTenRequestsPerHour() throws Exception {
    bucket = TestBucket.start();
    // No hour may begin by itself.
    clockOffsetMillis.set(3_600_000 - System.currentTimeMillis() % 3_600_000);
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 604_800);
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    passHour();
    awaitRounds(node, 5);
    int before = bucket.requests();

    awaitRounds(node, 15); // more than the pause of the upkeep
    assertThat(bucket.requests()).isEqualTo(before);

    passHour();
    Polling.await(() -> Objects.requireNonNull(bucket).requests() > before);
    awaitRounds(node, 5);
    assertThat(bucket.requests() - before).isLessThanOrEqualTo(10);
  }

  @Test
  void aNewBaseDoesNotListTheFilesOfAllBackups() throws Exception {
    bucket = TestBucket.start();
    clockOffsetMillis.set(3_600_000 - System.currentTimeMillis() % 3_600_000);
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    awaitRounds(node, 3);
    int before = bucket.listed().size();

    recreateVector(node, 0, 10);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(10).toMillis());
    Polling.await(() -> bases(node).size() == 2);

    assertThat(bucket.listed().stream().skip(before))
        .contains("backups/")
        .doesNotContain("backups/files/0/");
  }

  /** Waits without a request to the store. */
  private void awaitRounds(TestNode peer, int rounds) {
    for (int round = 0; round < rounds; round++) {
      long since = clock.millis();
      Polling.await(
          () ->
              clock.millis() - since
                  > Objects.requireNonNull(archives(peer).localStatus().getFirst().ageMillis())
                      + 100);
    }
  }

  @Test
  void theRangeDoesNotGrowWhileTheArchivingPeerLacksAMajority() {
    var first = start(1, 2);
    Polling.await(
        () ->
            first.node().cluster().status().orElseThrow().peers().values().stream()
                .allMatch(ClusterStatus.Peer::voter));
    first.create(1, 1, null);
    archive(first, 3600);
    var archiving = peer(Objects.requireNonNull(get(archives(first).status()).getFirst().peer()));
    var other = peers.stream().filter(peer -> !peer.equals(archiving)).findAny().orElseThrow();
    if (holder(first, new ShardId(0)).equals(other)) {
      moveAway(archiving, new ShardId(0), other);
    }
    peers.remove(other);
    other.close();
    write(archiving, "c", 0, 10, 1);
    var alone = state(archiving);

    get(
        ((BackupService.Archives) archives(archiving))
            .handle(new BackupRequest.Flush(entry(archiving).uuid(), 0)));
    assertThat(ranges(archiving).getFirst().toMillis()).isLessThanOrEqualTo(alone.millis());
    assertThat(hasError(archiving, "does not reach a majority")).isTrue();

    start(other.id().value(), other.port(), ResidencySettings.UNLIMITED);
    awaitArchived(archiving);
    assertRestores(archiving, alone);
  }

  @Test
  void thePresentIsRestorableRightAfterAShardKeyIsCreated() {
    var first = start(1, 2);
    first.create(1, 1, ShardingMethod.CUSTOM);
    archive(first, 3600);
    var archiving = peer(Objects.requireNonNull(get(archives(first).status()).getFirst().peer()));

    for (int key = 0; key < 30; key++) {
      var wanted = new NewShardKey(new ShardKey.Name("k" + key), 2, 1 + key / 2 % 2, null, null);
      get(peers.get(key % 2).node().collections().createShardKey("c", wanted, null));
      long now = clock.millis();
      get(
          ((BackupService.Archives) archives(archiving))
              .handle(new BackupRequest.Flush(entry(archiving).uuid(), now)));

      var status = get(archives(archiving).status());
      assertThat(ranges(archiving))
          .as("after key %d: %s", key, status)
          .singleElement()
          .matches(range -> range.toMillis() >= now);
    }
  }

  @Test
  void replacesTheDamagedDescriptorOfTheGrowingRange() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    var before = state(node);
    write(node, "c", 5, 20, 2);

    Files.writeString(descriptors(node).getFirst(), "");
    awaitArchived(node);

    assertRestores(node, before);
  }

  private List<Path> descriptors(TestNode node) {
    var store = FolderSnapshotStore.open(folder.resolve("peer-1/snapshots"));
    return store.list("backups/archives/" + entry(node).uuid()).stream()
        .filter(file -> file.name().endsWith(".json"))
        .map(file -> store.folder().resolve(file.name()))
        .toList();
  }

  private static List<String> bases(TestNode node) {
    return get(node.node().snapshots().backups().list()).stream()
        .filter(backup -> backup.collections().contains("c"))
        .map(BackupsApi.Backup::name)
        .toList();
  }

  @Test
  void aLongerRetentionAlsoKeepsTheRangesThatHaveEnded() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    var early = state(node);
    configure(node, "sampo_changes", Map.of());
    Polling.await(() -> ranges(node).getFirst().endReason() != null);
    assertThat(hasRangeRetainedForAnHour(node)).isTrue();

    configure(node, "sampo_changes", Map.of("retain_sec", 86_400L));
    clockOffsetMillis.addAndGet(Duration.ofHours(2).toMillis());
    Polling.await(() -> !hasRangeRetainedForAnHour(node));

    assertRestores(node, early);
  }

  private boolean hasRangeRetainedForAnHour(TestNode node) {
    return descriptors(node).stream()
        .map(LocalDisk.INSTANCE::read)
        .anyMatch(bytes -> new String(bytes, UTF_8).matches("(?s).*retain\\w+\": ?3600\\b.*"));
  }

  @Test
  void anyPeerServesTheArchiveInTheFolderOfAnother() {
    var first = start(1, 2);
    first.create(2, 2, null);
    configure(first, "sampo_min_in_sync", 2L); // so that the replay needs the rebuilt replicas
    archive(first, 3600);
    write(first, "c", 0, 100, 1);
    var before = state(first);
    write(first, "c", 50, 150, 2);
    var last = points(first, "c");
    get(first.node().collections().delete("c", null));

    for (var peer : peers) {
      assertRestores(peer, before);
      get(archives(peer).restore("c", "latest", "latest" + peer.id()));
      assertThat(points(peer, "latest" + peer.id())).isEqualTo(last);
    }
  }

  @Test
  void anIdleCollectionWritesNothingAndClosesAndStaysRestorable() throws IOException {
    var node =
        start(1, FreePortAllocator.next(), new ResidencySettings(Duration.ofMillis(100), 10));
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 100, 1);
    var written = state(node);
    awaitArchived(node);
    var files = storedFiles("archives");
    Polling.await(() -> node.node().dataPlane().registry().resident().isEmpty());
    long closings = node.node().dataPlane().registry().counts().closings();

    awaitArchived(node);
    long idle = awaitArchived(node);

    assertThat(storedFiles("archives")).isEqualTo(files);
    assertThat(node.node().dataPlane().registry().counts())
        .isEqualTo(new ReplicaRegistry.Counts(0, 1, closings));
    assertRestores(node, new State(idle, written.points()));
  }

  @Test
  void writesGoOnWhileTheStoreFailsAndAreArchivedAfterwards() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    var backups = folder.resolve("peer-1/snapshots/backups");
    var aside = Files.move(backups, folder.resolve("aside"));
    Files.createFile(backups);
    write(node, "c", 0, 100, 1);
    var during = state(node);
    Polling.await(() -> archives(node).localStatus().getFirst().error() != null);
    write(node, "c", 50, 150, 2);

    Files.delete(backups);
    Files.move(aside, backups);
    awaitArchived(node);

    assertThat(ranges(node)).hasSize(1);
    assertRestores(node, during);
  }

  @Test
  void aRestoreOverTheCollectionEndsTheRangeAndStartsAnother() {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    var backup = BackupsTest.backup(node);
    write(node, "c", 5, 20, 2);
    var overwritten = state(node);
    awaitArchived(node);

    BackupsTest.restore(node, backup);
    Polling.await(() -> ranges(node).size() == 2);
    write(node, "c", 0, 2, 3);

    assertThat(ranges(node).getFirst().endReason()).startsWith("gap");
    long inGap = ranges(node).getFirst().toMillis() + 1;
    assertThatThrownBy(() -> assertRestores(node, new State(inGap, List.of())))
        .hasMessageContaining("Restorable are: ");
    assertRestores(node, state(node));
    assertRestores(node, overwritten);
  }

  @Test
  void retentionKeepsWhatTheRangeNeedsAndFinallyDeletesAll() throws IOException {
    var node = start(1);
    var backups = node.node().snapshots().backups();
    node.create(1, 1, null);
    write(node, "c", 0, 50, 1);
    archive(node, 3600);
    long firstMoment = ranges(node).getFirst().fromMillis();
    write(node, "c", 0, 10, 2);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> get(backups.list()).size() == 2);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(30).toMillis());
    delete(node, 3);
    var retained = state(node);
    awaitArchived(node);
    assertThat(ranges(node).getFirst().fromMillis()).isEqualTo(firstMoment);
    var oldest = get(backups.list()).getFirst().name();

    clockOffsetMillis.addAndGet(Duration.ofMinutes(40).toMillis());
    Polling.await(
        () -> get(backups.list()).stream().noneMatch(backup -> backup.name().equals(oldest)));

    assertThat(ranges(node).getFirst().fromMillis()).isBetween(firstMoment + 1, retained.millis());
    assertThat(storedFiles("archives")).noneMatch(name -> name.startsWith("0000000000_"));
    assertRestores(node, retained);
    get(node.node().collections().delete("c", null));
    get(node.node().collections().delete("r1", null));
    Polling.await(
        () ->
            get(archives(node).list()).stream()
                .flatMap(archive -> archive.ranges().stream())
                .allMatch(range -> range.endReason() != null));
    Polling.await(
        () -> {
          clockOffsetMillis.addAndGet(Duration.ofMinutes(5).toMillis());
          return node.node().catalog().keys().isEmpty();
        });
    assertThat(storedFiles("")).isEmpty();
  }

  @Test
  void theFeedReadsFromTheArchiveWhatNoWalHas() {
    var first = start(1, 2, 3);
    first.create(1, 1, null);
    archive(first, 3600);
    var shard = new ShardId(0);
    var archiving = peer(Objects.requireNonNull(get(archives(first).status()).getFirst().peer()));
    moveAway(first, shard, archiving);
    var lost = holder(first, shard);
    write(first, "c", 0, 20, 0);
    var cursor = first.node().feed().head(entry(first).uuid(), null);
    for (int round = 1; round <= 3; round++) {
      write(first, "c", 0, 20, round);
      awaitArchived(first);
    }
    moveAway(first, shard, archiving);
    var reader = holder(first, shard);
    peers.remove(lost);
    lost.close();

    var ticks = new ArrayList<Long>();
    while (ticks.size() < 3) {
      var page = (FeedResult.Page) reader.node().feed().read(cursor, 1, TestNode.PATIENCE);
      page.logs().forEach(log -> log.operations().forEach(one -> ticks.add(one.stamp().tick())));
      cursor = page.next();
    }

    assertThat(ticks).containsExactly(2L, 3L, 4L);
  }

  private TestNode start(long... ids) {
    for (long id : ids) {
      start(id, FreePortAllocator.next(), ResidencySettings.UNLIMITED);
    }
    return peers.getFirst();
  }

  private TestNode start(long id, int port, ResidencySettings residency) {
    var peer =
        TestNode.start(
            folder,
            id,
            port,
            peers.stream().findFirst().map(TestNode::uri),
            0,
            Optional.ofNullable(bucket).map(TestBucket::settings),
            clock,
            new TestInstruments(),
            residency,
            disk);
    peers.add(peer);
    get(peer.node().loaded());
    return peer;
  }

  private void stopPeers() {
    peers.reversed().forEach(TestNode::close);
    peers.clear();
  }

  private TestNode peer(PeerId id) {
    return peers.stream().filter(peer -> peer.id().equals(id)).findAny().orElseThrow();
  }

  private static ArchivesApi archives(TestNode peer) {
    return peer.node().snapshots().archives();
  }

  private static List<ArchivesApi.Range> ranges(TestNode peer) {
    return get(archives(peer).list()).stream()
        .filter(archive -> archive.collection().equals("c"))
        .flatMap(archive -> archive.ranges().stream())
        .toList();
  }

  private static void configure(TestNode peer, String key, Object value) {
    var diff = new CollectionDiff(null, null, null, null, null, null, null, Map.of(key, value));
    get(peer.node().collections().update("c", diff, null));
  }

  /** Switches archiving on, and waits for the first base. */
  private static void archive(TestNode peer, long retainSec) {
    configure(peer, "sampo_changes", Map.of("retain_sec", retainSec));
    Polling.await(() -> !ranges(peer).isEmpty());
  }

  /** Waits until the present is restorable, and returns its time. */
  private long awaitArchived(TestNode peer) {
    long now = clock.millis();
    Polling.await(() -> ranges(peer).stream().anyMatch(range -> range.toMillis() > now));
    return now;
  }

  /** Returns the present state, and lets its millisecond pass. */
  private State state(TestNode peer) {
    var state = new State(clock.millis(), points(peer, "c"));
    Polling.await(() -> clock.millis() > state.millis());
    return state;
  }

  private void assertRestores(TestNode peer, State state) {
    var name = "r" + ++restores;
    get(archives(peer).restore("c", Instant.ofEpochMilli(state.millis()).toString(), name));
    assertThat(points(peer, name)).isEqualTo(state.points());
  }

  private static void delete(TestNode peer, long id) {
    var delete = new UpdateRequest.Delete(new PointSelector.Ids(List.of(PointId.num(id))), null);
    get(peer.node().points().update("c", delete, WriteOptions.WAIT));
  }

  /** Moves a shard's only replica by its files, to another peer than {@code avoided}. */
  private void moveAway(TestNode asked, ShardId shard, TestNode avoided) {
    var from = holder(asked, shard);
    var to =
        peers.stream()
            .filter(peer -> !peer.equals(from) && !peer.equals(avoided))
            .findAny()
            .orElseThrow();
    var route = new ReplicaChangeRequest.TransferRoute(shard, null, from.id(), to.id());
    get(
        asked
            .node()
            .collections()
            .changeShards(
                "c",
                new ReplicaChangeRequest.Transfer(route, false, TransferMethod.SNAPSHOT),
                null));
    Polling.await(() -> entry(asked).stateAt(from.id(), shard).isEmpty());
  }

  private TestNode holder(TestNode asked, ShardId shard) {
    return peers.stream()
        .filter(peer -> entry(asked).stateAt(peer.id(), shard).isPresent())
        .findAny()
        .orElseThrow();
  }

  private List<String> storedFiles(String below) throws IOException {
    try (var files = Files.walk(folder.resolve("peer-1/snapshots/backups").resolve(below))) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> file.getFileName().toString())
          .sorted()
          .toList();
    }
  }
}
