package io.sampo.cluster.peer;

import static com.google.common.io.Files.fileTraverser;
import static io.sampo.cluster.peer.BackupsTest.entry;
import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.backup.archive.ArchiveCalls;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.cluster.backup.store.FolderSnapshotStore;
import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.NewVector;
import io.sampo.transfer.model.TransferMethod;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs in-process peers with a clock that tests can move, and archives collection {@code c}. */
@Tag("long")
@Timeout(240)
abstract class ArchiveFixture {
  static final NewVector VECTOR = new NewVector.Dense(1, Distance.DOT, false, null);

  @TempDir Path folder;
  final List<TestNode> peers = new ArrayList<>();
  final AtomicLong clockOffsetMillis = new AtomicLong();
  final InstantSource clock = () -> Instant.now().plusMillis(clockOffsetMillis.get());
  @Nullable TestBucket bucket;
  TestNode.DiskLimits disk = TestNode.DiskLimits.DEFAULTS;
  int restores;

  /** The points of collection {@code c} at a time. */
  record State(long millis, List<String> points) {}

  @AfterEach
  void stop() {
    stopPeers();
    if (bucket != null) {
      bucket.close();
    }
  }

  Path lastChunkWithOperations() {
    return walkStore("archives")
        .filter(file -> file.toString().matches(".*_od?_\\w+\\.chunk"))
        .max(Path::compareTo)
        .orElseThrow();
  }

  /** Unlike {@link Files#walk}, this does not fail if the archiver renames a file meanwhile. */
  private Stream<Path> walkStore(String below) {
    var root = folder.resolve("peer-1/snapshots/backups").resolve(below);
    assertThat(root).isDirectory();
    return Streams.stream(fileTraverser().breadthFirst(root.toFile())).map(File::toPath);
  }

  /** Blocks all threads of a pool until the result is completed. */
  static CompletableFuture<Void> occupy(ExecutorService pool) {
    var release = new CompletableFuture<Void>();
    var running = new AtomicInteger();
    int threads = ((ThreadPoolExecutor) pool).getCorePoolSize();
    for (int i = 0; i < threads; i++) {
      var _ =
          pool.submit(() -> {
            running.incrementAndGet();
            return release.get();
          });
    }
    Polling.await(() -> running.get() == threads);
    return release;
  }

  /** Drops and creates vector {@code v}, and writes points that have it. */
  static void recreateVector(TestNode peer, long from, long to) {
    get(peer.node().collections().deleteVectorName("c", "v", WriteOptions.WAIT));
    get(peer.node().collections().createVectorName("c", "v", VECTOR, WriteOptions.WAIT));
    var vectors = Map.<String, VectorValue>of("v", new VectorValue.Dense(new float[] {1}));
    var points =
        LongStream.range(from, to)
            .mapToObj(id -> new Point(PointId.num(id), vectors, Payload.EMPTY))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(peer.node().points().update("c", upsert, UpdateFixtures.WAIT));
  }

  /** Makes the next inspection due. */
  void passHour() {
    clockOffsetMillis.addAndGet(Duration.ofHours(1).toMillis());
  }

  /** Lets an hourly schedule run once more, and returns its backup. The first call creates it. */
  String runHourly(TestNode peer, long keepLast) {
    var schedules = peer.node().snapshots().backups().schedules();
    var last = schedules.list().stream().findAny().map(ScheduleStatus::lastBackup).orElse(null);
    if (last == null) {
      // Its runs are half an hour away, so that none begins by itself.
      long offsetSec = (clock.instant().getEpochSecond() + 1800) % 3600;
      get(schedules.put("hourly", new BackupSchedule(List.of(), 3600, offsetSec, keepLast, false)));
    } else {
      passHour();
    }
    Polling.await(() -> !Objects.equals(last, schedules.list().getFirst().lastBackup()));
    return Objects.requireNonNull(schedules.list().getFirst().lastBackup());
  }

  static @Nullable String damage(TestNode peer) {
    var all = get(archives(peer).status()); // empty until the peer has started archiving
    return all.isEmpty() ? null : all.getFirst().damage();
  }

  List<Path> descriptors(TestNode node) {
    var store = FolderSnapshotStore.open(folder.resolve("peer-1/snapshots"));
    return store.list("backups/archives/" + entry(node).uuid()).stream()
        .filter(file -> file.name().endsWith(".json"))
        .map(file -> store.folder().resolve(file.name()))
        .toList();
  }

  static List<String> bases(TestNode node) {
    return get(node.node().snapshots().backups().list(_ -> {})).stream()
        .filter(backup -> backup.collections().contains("c"))
        .map(BackupsApi.Backup::name)
        .toList();
  }

  TestNode start(long... ids) {
    for (long id : ids) {
      start(id, FreePortAllocator.next(), ResidencySettings.UNLIMITED);
    }
    return peers.getFirst();
  }

  TestNode start(long id, int port, ResidencySettings residency) {
    var peer =
        TestNode.start(
            folder,
            id,
            port,
            peers.stream().findFirst().map(TestNode::uri),
            0,
            bucketSettings(),
            nodeClock(),
            new TestInstruments(),
            residency,
            disk);
    peers.add(peer);
    get(peer.node().loaded());
    return peer;
  }

  /** Returns the peers' wall clock. Moving {@link #clock} lets time pass, and is no step. */
  InstantSource nodeClock() {
    return clock;
  }

  Optional<BucketSettings> bucketSettings() {
    return Optional.ofNullable(bucket).map(TestBucket::settings);
  }

  void stopPeers() {
    peers.reversed().forEach(TestNode::close);
    peers.clear();
  }

  TestNode peer(PeerId id) {
    return peers.stream().filter(peer -> peer.id().equals(id)).findAny().orElseThrow();
  }

  /** Has the peer archive its collection's writes up to a moment. */
  static void flushArchive(TestNode peer, UUID collection, long untilMillis) {
    var request = new ArchiveCalls.Flush(collection, untilMillis);
    peer.node()
        .parts
        .calls
        .ask(peer.id(), ArchiveCalls.FLUSH, request, TestNode.PATIENCE)
        .toCompletableFuture()
        .join();
  }

  static ArchivesApi archives(TestNode peer) {
    return peer.node().snapshots().archives();
  }

  static List<ArchivesApi.Range> ranges(TestNode peer) {
    return get(archives(peer).list(_ -> {})).stream()
        .filter(archive -> archive.collection().equals("c"))
        .flatMap(archive -> archive.ranges().stream())
        .toList();
  }

  static void configure(TestNode peer, String key, Object value) {
    var diff = CollectionDiff.ofMetadata(Map.of(key, value));
    get(peer.node().collections().update("c", diff, null));
  }

  /** Switches archiving on, and waits for the first base. */
  static void archive(TestNode peer, long retainSec) {
    configure(peer, "sampo_changes", Map.of("retain_sec", retainSec));
    Polling.await(() -> !ranges(peer).isEmpty());
  }

  /** Waits until the present is restorable, and returns its time. */
  long awaitArchived(TestNode peer) {
    long now = clock.millis();
    Polling.await(() -> ranges(peer).stream().anyMatch(range -> range.to().toEpochMilli() > now));
    return now;
  }

  /** Returns the present state, and lets its millisecond pass. */
  State state(TestNode peer) {
    var state = new State(clock.millis(), points(peer, "c"));
    Polling.await(() -> clock.millis() > state.millis());
    return state;
  }

  void assertRestores(TestNode peer, State state) {
    var name = "r" + ++restores;
    get(
        archives(peer)
            .restore("c", Instant.ofEpochMilli(state.millis()).toString(), name, _ -> {}));
    assertThat(points(peer, name)).isEqualTo(state.points());
  }

  static void delete(TestNode peer, long id) {
    var delete = new UpdateRequest.Delete(new PointSelector.Ids(List.of(PointId.num(id))), null);
    get(peer.node().points().update("c", delete, UpdateFixtures.WAIT));
  }

  /** Moves a shard's only replica by its files, to another peer than {@code avoided}. */
  void moveAway(TestNode asked, ShardId shard, TestNode avoided) {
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

  TestNode holder(TestNode asked, ShardId shard) {
    return peers.stream()
        .filter(peer -> entry(asked).stateAt(peer.id(), shard).isPresent())
        .findAny()
        .orElseThrow();
  }

  List<String> storedFiles(String below) {
    return walkStore(below)
        .filter(Files::isRegularFile)
        .map(file -> file.getFileName().toString())
        .sorted()
        .toList();
  }

  static boolean hasError(TestNode peer, String text) {
    return get(archives(peer).status()).stream()
        .anyMatch(status -> String.valueOf(status.error()).contains(text));
  }
}
