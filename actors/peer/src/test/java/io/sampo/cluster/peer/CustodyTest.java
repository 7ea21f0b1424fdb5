package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.data.custody.CopyRecords;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.data.salvage.ReplicaCopies;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.VectorParams;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Follows the copies of shards on in-process peers, through an operator's mistakes and faults. */
@Timeout(240)
class CustodyTest {
  private static final ShardKey ANN = new ShardKey.Name("Aa");

  /** It has the hash code of {@link #ANN}. */
  private static final ShardKey BOB = new ShardKey.Name("BB");

  private static final ShardKey MOVED = new ShardKey.Name("moved");

  @TempDir Path folder = Path.of(".");
  private final Map<Integer, Integer> ports = new HashMap<>();
  private final Map<Integer, TestNode> running = new TreeMap<>();

  @AfterEach
  void stopAll() {
    List.copyOf(running.values()).reversed().forEach(TestNode::close);
    running.clear();
  }

  @Test
  void theMarkerOfADeletedNamesakeCostsNoLiveShard() throws IOException {
    startWithCollection(1);
    var deleted = entry().uuid();
    get(peer(1).node().collections().delete("c", PATIENCE));
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
    createKey(ANN, 10, 1);
    createKey(BOB, 20, 1);
    var live = entry().uuid();
    stopAll();
    // Ann's folder is as 0.6.0 has left it, and Bob's was copied over one of that release.
    Files.move(shardFolder(1, 1).resolve("copy"), shardFolder(1, 1).resolve("collection-" + live));
    Files.createFile(shardFolder(1, 1).resolve("collection-" + deleted));
    Files.createFile(shardFolder(1, 2).resolve("collection-" + deleted));
    var leftOver = Files.createDirectories(storage(1).resolve("collections/old/0"));
    Files.createFile(leftOver.resolve("collection-" + deleted));

    start(1);

    Polling.await(() -> !Files.exists(leftOver));
    awaitCount(ANN, 10);
    awaitCount(BOB, 20);
    assertThat(issues(1, Issue.KeptFiles.class)).isEmpty();
  }

  @Test
  void aFormerFolderThatCannotBeReadIsReportedAndGoesOnlyWithItsShards() throws IOException {
    startWithCollection(1);
    createKey(ANN, 10, 1);
    stopAll();
    copy("peer-1", "kept");
    var former =
        Files.move(
            folder.resolve("kept"),
            Files.createDirectory(storage(1).resolve("former")).resolve("1"));
    var collections = former.resolve("collections");
    var hidden = Files.move(collections, former.resolve("hidden"));
    Files.createSymbolicLink(collections, collections.getFileName()); // a loop, even for root

    start(1);

    Polling.await(() -> !issues(1, Issue.KeptFiles.class).isEmpty());
    Files.delete(collections);
    Files.move(hidden, collections);
    Polling.await(() -> issues(1, Issue.KeptFiles.class).isEmpty());
    assertThat(collections.resolve("c/1/manifest.json")).exists();

    get(peer(1).node().collections().deleteShardKey("c", ANN, PATIENCE));
    Polling.await(() -> !Files.exists(former));
  }

  @Test
  void aShardOfAnUnknownCollectionBecomesAnOrphanAndReturnsWithIt() throws IOException {
    start(1);
    stopAll();
    copy("peer-1/raft", "before");
    startWithCollection(1);
    createKey(ANN, 10, 1);
    stopAll();
    Files.move(storage(1).resolve("raft"), folder.resolve("after"));
    Files.move(folder.resolve("before"), storage(1).resolve("raft"));

    start(1);
    Polling.await(() -> !issues(1, Issue.KeptFiles.class).isEmpty());
    assertThat(shardFolder(1, 1)).doesNotExist();
    assertThat(peer(1).node().dataPlane().custody.unusedData())
        .map(UnusedData::collection)
        .containsExactly("c");
    stopAll();
    LocalDisk.INSTANCE.delete(storage(1).resolve("raft"));
    Files.move(folder.resolve("after"), storage(1).resolve("raft"));

    start(1);
    awaitCount(ANN, 10);
    assertThat(storage(1).resolve("orphans")).isEmptyDirectory();
  }

  @Test
  void aShardThatCannotBeReadIsReportedByItsOwnFolder() throws IOException {
    startWithCollection(1);
    createKey(ANN, 10, 1);
    createKey(BOB, 20, 1);
    stopAll();
    var record = shardFolder(1, 1).resolve("copy");
    var hidden = Files.move(record, folder.resolve("hidden"));
    Files.createSymbolicLink(record, record.getFileName());

    start(1);

    awaitCount(BOB, 20);
    Polling.await(() -> !issues(1, Issue.KeptFiles.class).isEmpty());
    assertThat(peer(1).node().dataPlane().custody.reports().keySet())
        .singleElement()
        .asString()
        .endsWith("collections/c/1");
    Files.move(hidden, record, StandardCopyOption.ATOMIC_MOVE);
    awaitCount(ANN, 10);
  }

  @Test
  void aCopyInAnotherShardsFolderBecomesAnOrphanWithTheWritesOfItsWal() throws IOException {
    start(1);
    awaitPeers();
    var rareFlushes = new OptimizersConfig(null, null, null, null, null, null, 3600L, null, null);
    peer(1).create(1, 1, ShardingMethod.CUSTOM, VectorParams.of(2, Distance.EUCLID), rareFlushes);
    createKey(ANN, 15, 1);
    createKey(BOB, 20, 1);
    PeerFolders.copyLive(folder.resolve("peer-1/collections/c/1"), folder.resolve("killed-shard"));
    PeerFolders.copyLive(folder.resolve("peer-1/journal"), folder.resolve("killed-journal"));
    stopAll();
    for (var replaced :
        List.of(shardFolder(1, 1), shardFolder(1, 2), storage(1).resolve("journal"))) {
      LocalDisk.INSTANCE.delete(replaced);
    }
    copy("killed-journal", "peer-1/journal");
    copy("killed-shard", "peer-1/collections/c/1");
    copy("killed-shard", "peer-1/collections/c/2");

    start(1);

    var orphans = storage(1).resolve("orphans");
    Polling.await(() -> !issues(1, Issue.KeptFiles.class).isEmpty());
    var orphan = ShardFolders.subfolders(orphans).getFirst().resolve("2");
    assertThat(ReplicaCopies.hasSavedWal(LocalDisk.INSTANCE, orphan)).isTrue();
    awaitCount(ANN, 15);
    assertThat(count(BOB)).isNegative();
  }

  @ParameterizedTest
  @EnumSource(names = {"STREAM_RECORDS", "SNAPSHOT"})
  @Tag("extended")
  void aShardMovesBackToItsRetainedCopyBesideWrites(TransferMethod method) {
    startWithCollection(2);
    createKey(MOVED, 10, 1);
    var logger = (Logger) LoggerFactory.getLogger("io.sampo.transfer.actor");
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    try {
      moveBackAndForth(method);
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }

    assertThat(log.list)
        .as("the steps that have not waited for their target to be recreated")
        .map(ILoggingEvent::getFormattedMessage)
        .noneMatch(
            line -> line.contains("predates a restore") || line.contains("no local replica"));
  }

  private void moveBackAndForth(TransferMethod method) {
    for (int move = 0; move < 6; move++) {
      var from = peer(1 + move % 2).id();
      var to = peer(2 - move % 2).id();
      var route = new ReplicaChangeRequest.TransferRoute(shard(MOVED), null, from, to);
      var transfer = new ReplicaChangeRequest.Transfer(route, false, method);
      var begun =
          peer(1).node().collections().changeShards("c", transfer, PATIENCE).toCompletableFuture();
      while (!begun.isDone() || !entry().transfers().isEmpty()) {
        upsert(MOVED, 10);
      }

      assertThat(entry().holders(shard(MOVED), ReplicaState::isActive)).containsExactly(to);
      var source = shardFolder((int) from.value(), 1);
      Polling.await(() -> record(source).contains("SPARE"));
    }
  }

  @Test
  @Tag("extended")
  void aCopyThatIsAssignedAgainDuringItsHandOverDoesNotBecomeSpare() {
    startWithCollection(2);
    createKey(MOVED, 10, 1);
    var chores = peer(1).node().parts.executors.chores();
    var beforeVisit = new CompletableFuture<Void>();
    var beforeAnswer = new CompletableFuture<Void>();
    try {
      chores.execute(beforeVisit::join);
      move(MOVED, 1, 2);
      // This timer fires after that of the first visit. So the visit asks, and its answer waits.
      get(SystemScheduler.INSTANCE.pause(Duration.ofMillis(200)));
      chores.execute(beforeAnswer::join);
      beforeVisit.complete(null);
      upsert(MOVED, 20);
      var route =
          new ReplicaChangeRequest.TransferRoute(shard(MOVED), null, peer(2).id(), peer(1).id());
      var back = new ReplicaChangeRequest.Transfer(route, false, null);
      get(peer(1).node().collections().changeShards("c", back, PATIENCE));
    } finally {
      beforeVisit.complete(null);
      beforeAnswer.complete(null);
    }

    Polling.await(() -> entry().transfers().isEmpty());
    assertThat(entry().holders(shard(MOVED), ReplicaState::isActive)).containsExactly(peer(1).id());
    assertThat(storage(1).resolve("replaced")).doesNotExist();
    awaitCount(MOVED, 20);
  }

  @Test
  @Tag("extended")
  void aStreamOfRecordsStartsOverIfItsTargetIsRecreated() {
    startWithCollection(2);
    createKey(MOVED, 5_000, 1);
    var target = peer(2).node().dataPlane();
    var operations = new AtomicInteger();
    target.registry.onLogged(id -> {
      if (operations.incrementAndGet() == 5) { // some of the ten pages have arrived
        target.registry.markRolledBack(id);
        target.host.tell(new LocalReplicaManager.Command.Reconcile());
        var isStopping = new CompletableFuture<Void>();
        target.host.tell(new LocalReplicaManager.Command.Await(List.of(), isStopping));
        get(isStopping);
      }
    });

    var route =
        new ReplicaChangeRequest.TransferRoute(shard(MOVED), null, peer(1).id(), peer(2).id());
    change(new ReplicaChangeRequest.Transfer(route, false, TransferMethod.STREAM_RECORDS));

    assertThat(storage(2).resolve("replaced")).exists();
    assertThat(entry().holders(shard(MOVED), ReplicaState::isActive)).containsExactly(peer(2).id());
    awaitCount(MOVED, 5_000);
  }

  @Test
  @Tag("extended")
  void aTransferFromADeadPeerLeavesTheLastCopiesToBePromoted() {
    startWithCollection(3);
    var keys = List.of(ANN, BOB);
    for (var key : keys) {
      createKey(key, 100, 1);
      move(key, 1, 3);
      Polling.await(() -> record(shardFolder(1, shard(key).value())).contains("SPARE"));
    }
    get(peer(3).node().handOver());
    Objects.requireNonNull(running.remove(3)).close();

    for (var key : keys) {
      var back =
          new ReplicaChangeRequest.TransferRoute(shard(key), null, new PeerId(3), peer(1).id());
      change(new ReplicaChangeRequest.Transfer(back, key.equals(BOB), null));
    }

    for (var key : keys) {
      var promotions = peer(1).node().parts.incarnations;
      Polling.await(() ->
          get(
              promotions
                  .promote("c", shard(key), peer(1).id(), PATIENCE)
                  .exceptionally(_ -> false)));
      awaitCount(key, 100);
    }
    assertThat(issues(2, Issue.MissingPoints.class)).hasSize(2);
    get(peer(2).node().upkeep().clearIssues());
    Polling.await(() -> issues(1, Issue.MissingPoints.class).isEmpty());
  }

  @Test
  @Tag("extended")
  void theNewestCopyIsPromotedOnceEveryPeerIsHeard() throws IOException {
    startWithCollection(3);
    createKey(MOVED, 50, 1);
    move(MOVED, 1, 2);
    upsert(MOVED, 100);
    stopAll();
    copy("peer-2", "snapshot-2");
    copy("peer-3", "snapshot-3");
    start(1, 2, 3);
    awaitPeers();
    move(MOVED, 2, 3);
    stopAll();
    restore(2, 3);

    start(1, 3);
    Polling.await(() -> issues(1, Issue.KeptFiles.class).toString().contains("rolled back"));
    assertThat(count(MOVED)).isNegative();
    start(2);

    awaitCount(MOVED, 100);
    assertThat(issues(1, Issue.MissingPoints.class)).hasSize(1);
  }

  @Test
  @Tag("extended")
  void aShardFromALostHistoryIsNeitherServedNorDeletedAsAnotherKeys() throws IOException {
    startWithCollection(3);
    createKey(MOVED, 5, 3);
    stopAll();
    copy("peer-1", "snapshot-1");
    copy("peer-2", "snapshot-2");
    start(1, 2, 3);
    awaitPeers();
    createKey(ANN, 20, 3);
    stopAll();
    restore(1, 2);
    start(1, 2);
    createKey(BOB, 5, 1);
    assertThat(shardFolder(3, shard(BOB).value())).as("Ann's shard, with Bob's number").exists();

    start(3);

    Polling.await(() -> !issues(3, Issue.KeptFiles.class).isEmpty());
    assertThat(count(BOB)).isEqualTo(5);
    var orphan = storage(3).resolve("orphans/collection-" + entry().uuid() + "-1/" + shard(BOB));
    var witness =
        Files.createDirectories(storage(3).resolve("salvaged/" + entry().uuid() + "-1-1/1"));
    Files.copy(shardFolder(3, 1).resolve("copy"), witness.resolve("copy"));
    for (var key : List.of(BOB, MOVED)) {
      get(peer(1).node().collections().deleteShardKey("c", key, PATIENCE));
    }
    Polling.await(() -> !Files.exists(witness)); // a survey has followed both deletions
    assertThat(CopyRecords.keyIn(LocalDisk.INSTANCE, orphan)).contains(ANN);
  }

  @Test
  @Tag("extended")
  void aDroppedReplicaOutlastsAnotherThatHasSilentlyLostItsWrites() throws IOException {
    startWithCollection(3);
    createKey(ANN, 50, 1, 2);
    stopAll();
    copy("peer-2", "snapshot-2");
    start(1, 2, 3);
    awaitPeers();
    upsert(ANN, 100);
    change(new ReplicaChangeRequest.Drop(shard(ANN), peer(1).id()));
    Polling.await(() -> record(shardFolder(1, 1)).contains("SPARE"));
    stopAll();
    restore(2);

    start(1, 3, 2);

    Polling.await(() -> count(ANN) == 100);
  }

  private void startWithCollection(int peers) {
    start(IntStream.rangeClosed(1, peers).toArray());
    if (peers > 1) {
      peer(1).awaitVoters();
    }
    awaitPeers();
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
  }

  private void start(int... ids) {
    for (int id : ids) {
      int port = ports.computeIfAbsent(id, _ -> FreePortAllocator.next());
      var bootstrap = Optional.of("http://127.0.0.1:" + ports.get(1)).filter(_ -> id != 1);
      running.put(
          id,
          TestNode.start(
              folder,
              id,
              port,
              bootstrap,
              settings -> settings.with(ClusterKeys.RECOVERY_RETENTION, Duration.ofMinutes(5)),
              TestNode.DiskLimits.DEFAULTS));
    }
  }

  private void awaitPeers() {
    for (var peer : running.values()) {
      assertThat(get(peer.node().cluster().ready(PATIENCE))).isTrue();
      Polling.await(() ->
          peer.node().metadataPlane().peers().allowing(PeerUse.TAKE).size() == running.size());
    }
  }

  private void copy(String from, String to) throws IOException {
    PeerFolders.copy(folder.resolve(from), folder.resolve(to));
  }

  private void restore(int... ids) throws IOException {
    for (int id : ids) {
      LocalDisk.INSTANCE.delete(storage(id));
      Files.move(folder.resolve("snapshot-" + id), storage(id));
    }
  }

  private void createKey(ShardKey key, int points, int... holders) {
    var placement = IntStream.of(holders).mapToObj(PeerId::new).toList();
    var request = new NewShardKey(key, 1, holders.length, placement, null);
    get(peer(1).node().collections().createShardKey("c", request, PATIENCE));
    upsert(key, points);
  }

  private void upsert(ShardKey key, int count) {
    var points =
        LongStream.range(0, count)
            .mapToObj(id ->
                new Point(
                    PointId.num(id),
                    Map.of("", new VectorValue.Dense(new float[] {1, id})),
                    Payload.EMPTY))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, only(key));
    get(peer(1).node().points().update("c", upsert, UpdateFixtures.WAIT));
  }

  private void move(ShardKey key, int from, int to) {
    var route =
        new ReplicaChangeRequest.TransferRoute(shard(key), null, peer(from).id(), peer(to).id());
    change(new ReplicaChangeRequest.Transfer(route, false, null));
    var id = entry().replica(shard(key));
    Polling.await(() -> Arrivals.reported(peer(1).node().catalog(), peer(to).id(), id) > 0);
  }

  private void change(ReplicaChangeRequest request) {
    get(peer(1).node().collections().changeShards("c", request, PATIENCE));
    Polling.await(() -> entry().transfers().isEmpty());
  }

  private void awaitCount(ShardKey key, long expected) {
    Polling.await(() -> count(key) >= 0);
    assertThat(count(key)).as("the count of %s", key).isEqualTo(expected);
  }

  /** Returns -1 if the read fails. */
  private long count(ShardKey key) {
    var count = new PointRead.Count(Filter.ALL, true, only(key));
    return get(
        peer(1).node().points().read("c", count, ReadOptions.DEFAULT).exceptionally(_ -> -1L));
  }

  private List<Issue> issues(int id, Class<? extends Issue> kind) {
    return peer(id).node().upkeep().listIssues().stream().filter(kind::isInstance).toList();
  }

  private static String record(Path shard) {
    return new CheckedFile(LocalDisk.INSTANCE, shard.resolve("copy")).read().orElseThrow();
  }

  private static ShardKeySelector only(ShardKey key) {
    return new ShardKeySelector(List.of(key), null);
  }

  private ShardId shard(ShardKey key) {
    return ReshardingRules.shards(entry(), key).getLast();
  }

  private Path storage(int id) {
    return folder.resolve("peer-" + id);
  }

  private Path shardFolder(int id, int shard) {
    return storage(id).resolve("collections/c/" + shard);
  }

  private CollectionEntry entry() {
    return peer(1).node().catalog().require("c");
  }

  private TestNode peer(int id) {
    return Objects.requireNonNull(running.get(id));
  }
}
