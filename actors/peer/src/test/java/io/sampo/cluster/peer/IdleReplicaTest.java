package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.IdlePeers.EAGER;
import static io.sampo.cluster.peer.IdlePeers.expireAfter;
import static io.sampo.cluster.peer.IdlePeers.index;
import static io.sampo.cluster.peer.IdlePeers.replicas;
import static io.sampo.cluster.peer.IdlePeers.upsert;
import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.ShardHeapOverhead;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ViewLostException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests peers whose replicas close almost at once. */
@Timeout(240)
class IdleReplicaTest {
  private IdlePeers peers;
  private volatile Duration clockAhead = Duration.ZERO;

  @BeforeEach
  void prepare(@TempDir Path folder) {
    peers = new IdlePeers(folder, () -> Instant.now().plus(clockAhead));
  }

  @AfterEach
  void stop() {
    peers.close();
  }

  private TestNode startFilled() {
    var peer = peers.start(EAGER);
    peer.create(2, 1, null);
    index(peer, FieldSchema.FieldType.DATETIME);
    upsert(peer, 0, 100);
    peers.awaitClosed();
    return peer;
  }

  private static int count(TestNode peer) {
    var scroll =
        new PointRead.Scroll(
            null, 10_000, null, PayloadSelector.NONE, VectorSelector.NONE, null, null);
    return get(peer.node().points().read("c", scroll, ReadOptions.DEFAULT)).points().size();
  }

  @Test
  void aClosedReplicaHoldsNoFilesAndOpensForReadsAndWrites() throws IOException {
    var peer = startFilled();
    if (OS.LINUX.isCurrentOs()) {
      var shards = peers.shardFolder(0).resolveSibling("").toString();
      assertThat(Files.readString(Path.of("/proc/self/maps"))).doesNotContain(shards);
      assertThat(openFiles()).noneMatch(file -> file.startsWith(shards));
    }

    assertThat(peer.memory().usedBytes(MemoryBudget.Use.INDEX))
        .isEqualTo(2 * ShardHeapOverhead.REPLICA_BYTES);

    assertThat(count(peer)).isEqualTo(100);
    peers.awaitClosed();
    upsert(peer, 100, 150);
    peers.awaitClosed();

    assertThat(count(peer)).isEqualTo(150);
    assertThat(replicas(peer).all().values())
        .allSatisfy(replica -> assertThat(replica.log().versionVector().clocks()).hasSize(1));
  }

  @Test
  void theReadsOfOneViewSeeTheSamePointsWhileTheReplicaOpensAndCloses() {
    var peer = startFilled();
    var replica = replicas(peer).all().values().iterator().next();
    var view = replica.reads().view().orElseThrow();
    var count = new ShardReadRequest.Count(Filter.ALL, true);
    var deadline = Deadline.in("Count", TestNode.PATIENCE);
    long first = get(view.read(count, deadline));

    peers.awaitClosed();
    assertThat(get(view.read(count, deadline))).isEqualTo(first);

    peers.awaitClosed();
    upsert(peer, 100, 150);
    assertThat(catchThrowable(() -> get(view.read(count, deadline))))
        .matches(ViewLostException::matches);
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
    replicas(peer).all().values().forEach(replica -> replica.reads().ifResident(views::add));
    return views.size();
  }

  @Test
  void startupReportsAndBackupsOpenNoReplica() {
    startFilled();
    var peer = peers.restart(peers.stopLast());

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
    var summaries =
        List.of(peers.shardFolder(0).resolve("summary"), peers.shardFolder(1).resolve("summary"));
    var stale = Files.readAllBytes(summaries.getFirst());
    upsert(peer, 100, 150);
    peers.awaitClosed();
    Files.write(summaries.getFirst(), stale);
    Files.write(summaries.getLast(), Arrays.copyOf(Files.readAllBytes(summaries.getLast()), 60));

    var restarted = peers.restart(peers.stopLast());

    assertThat(get(restarted.node().collections().info("c")).pointsCount()).isEqualTo(150);
  }

  @Test
  void aClosedReplicaWhoseFilesHaveVanishedNeverServesAsEmpty() {
    var peer = startFilled();
    LocalDisk.INSTANCE.delete(peers.shardFolder(0));

    assertThatThrownBy(() -> count(peer)).hasMessageContaining("vanished");
  }

  @Test
  void aReaderOutlivesTheClosingOfItsReplica() {
    var peer = startFilled();
    var count = new ShardReadRequest.Count(Filter.ALL, true);
    var replica = replicas(peer).all().values().iterator().next();
    long before = replica.reads().data().readSync(count, Deadline.in("Count", PATIENCE));
    var forgotten =
        get(
            replica
                .files()
                .whileOpen(() -> CompletableFuture.completedFuture(replica.reads().data())));
    peers.awaitClosed();

    var points =
        forgotten.readSync(
            new ShardReadRequest.MatchingIds(Filter.ALL), Deadline.in("Ids", PATIENCE));

    assertThat(points).hasSize((int) before);
  }

  @Test
  @Tag("extended")
  void requestsSucceedWhileReplicasCompeteForOnePlace() {
    var peer = peers.start(new ResidencySettings(Duration.ZERO, 1));
    peer.create(6, 1, null);

    try (var clients = Executors.newFixedThreadPool(3)) {
      LongStream.range(0, 60)
          .mapToObj(round ->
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
    long closings = replicas(peer).counts().closings();
    expireAfter(peer, Duration.ofHours(1));
    Polling.await(() -> replicas(peer).counts().closings() >= closings + 2);
    var restarted = peers.restart(peers.stopLast());
    var deleter = restarted.node().dataPlane().expiredPoints;

    clockAhead = Duration.ofMinutes(30);
    deleter.runRound();
    assertThat(replicas(restarted).counts().open()).isZero();

    clockAhead = Duration.ofHours(2);
    Polling.await(() -> {
      deleter.runRound();
      return get(restarted.node().collections().info("c")).pointsCount() == 0;
    });
  }

  @Test
  @Tag("extended")
  void aReturningPeerOpensOnlyTheReplicasThatHaveMissedWrites() {
    var first = peers.startCluster(4);
    upsert(first, 0, 100);
    peers.awaitClosed();
    var third = peers.stopLast();
    upsert(first, 100, 101);

    var returned = peers.restart(third);

    Polling.await(() ->
        replicas(returned).all().values().stream()
                .filter(replica -> replica.state().isActive() && replica.isCaughtUp())
                .mapToLong(replica -> replica.stats().summary().points())
                .sum()
            == 101);
    assertThat(replicas(returned).counts().open()).isOne();
  }
}
