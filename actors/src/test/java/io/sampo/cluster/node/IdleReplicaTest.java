package io.sampo.cluster.node;

import static io.sampo.cluster.node.TestNode.PATIENCE;
import static io.sampo.cluster.node.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.operations.telemetry.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.ResidencySettings;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadRequest;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.ShardHeapOverhead;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests peers whose replicas close almost at once. */
@Timeout(240)
class IdleReplicaTest {
  private static final ResidencySettings EAGER = new ResidencySettings(Duration.ofMillis(100), 100);

  @TempDir Path folder = Path.of(".");
  private final List<TestNode> peers = new ArrayList<>();
  private volatile Duration clockAhead = Duration.ZERO;

  @AfterEach
  void stop() {
    peers.reversed().forEach(TestNode::close);
  }

  private TestNode start(long id, int port, ResidencySettings residency) {
    var bootstrap = peers.stream().findFirst().map(TestNode::uri);
    InstantSource clock = () -> Instant.now().plus(clockAhead);
    var peer =
        TestNode.start(
            folder,
            id,
            port,
            bootstrap,
            0,
            Optional.empty(),
            clock,
            new TestInstruments(),
            residency);
    peers.add(peer);
    get(peer.node().loaded());
    return peer;
  }

  private TestNode startFilled() {
    var peer = start(1, FreePortAllocator.next(), EAGER);
    peer.create(2, 1, null);
    get(
        peer.node()
            .collections()
            .createFieldIndex(
                "c",
                JsonPath.of("at"),
                FieldSchema.of(FieldSchema.FieldType.DATETIME),
                WriteOptions.WAIT));
    upsert(peer, 0, 100);
    awaitClosed();
    return peer;
  }

  /** Restarts a peer whose replicas then stay open once they have opened. */
  private TestNode restart(TestNode peer) {
    peers.remove(peer);
    peer.close();
    return start(peer.id().value(), peer.port(), ResidencySettings.UNLIMITED);
  }

  private static ReplicaRegistry replicas(TestNode peer) {
    return peer.node().dataPlane().registry();
  }

  private void awaitClosed() {
    Polling.await(() -> peers.stream().allMatch(peer -> replicas(peer).counts().open() == 0));
  }

  private static void upsert(TestNode peer, long from, long to) {
    Map<String, VectorValue> vectors = Map.of("", new VectorValue.Dense(new float[] {1, 1}));
    var payload = Payloads.encode(Map.of("at", Instant.now().toString()));
    var points =
        LongStream.range(from, to)
            .mapToObj(id -> new Point(PointId.num(id), vectors, payload))
            .toList();
    get(
        peer.node()
            .points()
            .update(
                "c",
                new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null),
                WriteOptions.WAIT));
  }

  private static int count(TestNode peer) {
    var scroll =
        new ReadRequest.Scroll(
            null, 10_000, null, PayloadSelector.NONE, VectorSelector.NONE, null, null);
    return get(peer.node().points().scroll("c", scroll, ReadOptions.DEFAULT)).points().size();
  }

  private Path shardFolder(int shard) {
    return folder.resolve("peer-1/collections/c/" + shard);
  }

  @Test
  void aClosedReplicaHoldsNoFilesAndOpensForReadsAndWrites() throws IOException {
    var peer = startFilled();
    if (OS.LINUX.isCurrentOs()) {
      var shards = shardFolder(0).resolveSibling("").toString();
      assertThat(Files.readString(Path.of("/proc/self/maps"))).doesNotContain(shards);
      assertThat(openFiles()).noneMatch(file -> file.startsWith(shards));
    }

    assertThat(peer.memory().usedBytes(MemoryBudget.Use.INDEX))
        .isEqualTo(2 * ShardHeapOverhead.REPLICA_BYTES);

    assertThat(count(peer)).isEqualTo(100);
    awaitClosed();
    upsert(peer, 100, 150);
    awaitClosed();

    assertThat(count(peer)).isEqualTo(150);
    assertThat(replicas(peer).all().values())
        .allSatisfy(replica -> assertThat(replica.versionVector().clocks()).hasSize(1));
  }

  private static List<String> openFiles() throws IOException {
    var files = new ArrayList<String>();
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (var descriptor : descriptors) {
        files.add(descriptor.toFile().getCanonicalPath());
      }
    }
    return files;
  }

  @Test
  void measuringRecallNeitherOpensAReplicaNorKeepsItOpen() {
    var peer = startFilled();
    assertThat(visitResident(peer)).isZero();
    assertThat(replicas(peer).counts().open()).isZero();

    Polling.await(() -> count(peer) == 100 && visitResident(peer) > 0);

    Polling.await(() -> visitResident(peer) == 0);
  }

  private static int visitResident(TestNode peer) {
    var views = new ArrayList<LocalShardReader>();
    replicas(peer).all().values().forEach(replica -> replica.ifResident(views::add));
    return views.size();
  }

  @Test
  void startupReportsAndBackupsOpenNoReplica() {
    var peer = restart(startFilled());

    var info = get(peer.node().collections().info("c"));
    var telemetry = get(peer.node().telemetry().collections());
    get(peer.node().snapshots().backups().create(List.of("c")));

    assertThat(replicas(peer).counts()).isEqualTo(new ReplicaRegistry.Counts(0, 2, 0));
    assertThat(info.status()).isEqualTo(CollectionInfo.Status.GREEN);
    assertThat(info.pointsCount()).isEqualTo(100);
    var closed =
        telemetry.getFirst().local().stream().map(local -> local.stats().segments()).toList();
    assertThat(count(peer)).isEqualTo(100);
    assertThat(get(peer.node().collections().info("c"))).isEqualTo(info);
    assertThat(get(peer.node().telemetry().collections()).getFirst().local())
        .map(local -> local.stats().segments())
        .isEqualTo(closed);
  }

  @Test
  void aStaleOrTornSummaryIsIgnored() throws IOException {
    var peer = startFilled();
    var summaries = List.of(shardFolder(0).resolve("summary"), shardFolder(1).resolve("summary"));
    var stale = Files.readAllBytes(summaries.getFirst());
    upsert(peer, 100, 150);
    awaitClosed();
    Files.write(summaries.getFirst(), stale);
    Files.write(summaries.getLast(), Arrays.copyOf(Files.readAllBytes(summaries.getLast()), 60));

    var restarted = restart(peer);

    assertThat(get(restarted.node().collections().info("c")).pointsCount()).isEqualTo(150);
  }

  @Test
  void aClosedReplicaWhoseFilesHaveVanishedNeverServesAsEmpty() {
    var peer = startFilled();
    LocalDisk.INSTANCE.delete(shardFolder(0));

    assertThatThrownBy(() -> count(peer)).hasMessageContaining("vanished");
  }

  @Test
  void aReaderOutlivesTheClosingOfItsReplica() {
    var peer = startFilled();
    var count = new ShardReadRequest.Count(Filter.ALL, true);
    var replica = replicas(peer).all().values().iterator().next();
    long before = replica.data().readSync(count, Deadline.in("Count", PATIENCE));
    var forgotten = get(replica.whileOpen(() -> CompletableFuture.completedFuture(replica.data())));
    awaitClosed();

    var points =
        forgotten.readSync(
            new ShardReadRequest.MatchingIds(Filter.ALL), Deadline.in("Ids", PATIENCE));

    assertThat(points).hasSize((int) before);
  }

  @Test
  void requestsSucceedWhileReplicasCompeteForOnePlace() {
    var peer = start(1, FreePortAllocator.next(), new ResidencySettings(Duration.ZERO, 1));
    peer.create(6, 1, null);

    try (var clients = Executors.newFixedThreadPool(3)) {
      LongStream.range(0, 60)
          .mapToObj(
              round ->
                  CompletableFuture.runAsync(
                      () -> {
                        upsert(peer, round * 3, round * 3 + 3);
                        assertThat(count(peer)).isGreaterThanOrEqualTo(3);
                      },
                      clients))
          .toList()
          .forEach(TestNode::get);
    }

    Polling.await(() -> replicas(peer).counts().open() == 1);
    assertThat(count(peer)).isEqualTo(180);
  }

  @Test
  void aClosedReplicaOpensToDeleteItsExpiredPoints() {
    var peer = startFilled();
    var expiry =
        Map.<String, @Nullable Object>of("sampo_expiry", Map.of("field", "at", "after_sec", 3600));
    long closings = replicas(peer).counts().closings();
    get(
        peer.node()
            .collections()
            .update(
                "c",
                new CollectionDiff(null, null, null, null, null, null, null, expiry),
                PATIENCE));
    Polling.await(() -> replicas(peer).counts().closings() >= closings + 2);
    var restarted = restart(peer);
    var deleter = restarted.node().dataPlane().expiredPoints();

    clockAhead = Duration.ofMinutes(30);
    deleter.runRound();
    assertThat(replicas(restarted).counts().open()).isZero();

    clockAhead = Duration.ofHours(2);
    Polling.await(
        () -> {
          deleter.runRound();
          return get(restarted.node().collections().info("c")).pointsCount() == 0;
        });
  }

  @Test
  void aReturningPeerOpensOnlyTheReplicasThatHaveMissedWrites() {
    var first = start(1, FreePortAllocator.next(), EAGER);
    start(2, FreePortAllocator.next(), EAGER);
    var third = start(3, FreePortAllocator.next(), EAGER);
    first.create(4, 3, null);
    upsert(first, 0, 100);
    awaitClosed();
    peers.remove(third);
    third.close();
    upsert(first, 100, 101);

    var returned = start(3, third.port(), ResidencySettings.UNLIMITED);

    Polling.await(
        () ->
            replicas(returned).all().values().stream()
                    .filter(replica -> replica.state().isActive() && replica.isCaughtUp())
                    .mapToLong(replica -> replica.summary().points())
                    .sum()
                == 101);
    assertThat(replicas(returned).counts().open()).isOne();
  }
}
