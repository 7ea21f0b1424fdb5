package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.RestoreOptions.Priority;
import io.sampo.cluster.api.backup.SnapshotEntry;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the snapshots of the peers of a cluster, and their restores. Peer 3 is a listener. */
@Timeout(240)
class PeerSnapshotsTest {
  private static final ShardId FIRST = new ShardId(0);
  private static final ShardId SECOND = new ShardId(1);

  @TempDir Path folder = Path.of(".");
  private final Map<Integer, TestNode> running = new TreeMap<>();

  @BeforeEach
  void start() throws IOException {
    var peers = new ArrayList<TestNode>();
    TestNode.startAll(folder, 2, peers);
    running.put(1, peers.getFirst());
    running.put(2, peers.getLast());
  }

  @AfterEach
  void stopAll() {
    List.copyOf(running.values()).reversed().forEach(TestNode::close);
  }

  @Test
  @Tag("long")
  void aListenersLastCopyOutlastsARestoreThatPrefersExistingPoints() throws IOException {
    peer(1).create(1, 1, null);
    if (entry(1).isOn(peer(1).id().value())) {
      var route = new ReplicaChangeRequest.TransferRoute(FIRST, null, peer(1).id(), peer(2).id());
      change(new ReplicaChangeRequest.Transfer(route, false, TransferMethod.SNAPSHOT));
      Polling.await(() -> !entry(1).isOn(peer(1).id().value()));
    }
    addListener();
    upsert(0, 50, null);
    var old = snapshot(3);
    upsert(50, 100, null);
    restore(2, "c", old, Priority.REPLICA);
    assertHas("c", 100);
    Polling.await(() -> listenerPoints() == 100);

    lose(2);
    assertThatThrownBy(() -> restore(1, "c", old, Priority.REPLICA))
        .hasMessageContaining("sampo promote-replica c 0");
    assertThatThrownBy(() -> restore(3, "c", old, Priority.REPLICA))
        .hasMessageContaining("sampo promote-replica c 0");
    assertThatThrownBy(() -> get(peer(3).node().snapshots().backups().create(List.of())))
        .hasMessageContaining("The listener 3 has a copy");
    assertThatThrownBy(() -> get(peer(1).fork("fork")))
        .hasMessageContaining("The listener 3 has a copy");
    restore(1, "copy", snapshot(3), Priority.SNAPSHOT);
    assertHas("copy", 100);

    restore(1, "c", old, Priority.SNAPSHOT);
    assertHas("c", 50);
    awaitListening();
    Polling.await(() -> listenerPoints() == 50);
  }

  @Test
  @Tag("extended")
  void aListenerFetchesWhatItHasMissedAndNoSnapshotOmitsAShardSilently() throws IOException {
    peer(1).create(2, 2, null);
    addListener();
    int port = stop(3).port();
    upsert(0, 100, null);
    running.put(3, TestNode.startListener(folder, 3, port, peer(1).uri()));
    restore(1, "copy", snapshot(3), Priority.SNAPSHOT);
    assertHas("copy", 100);

    stop(2); // no replica recovers without it
    markDead(1, FIRST, ReplicaState.ACTIVE);
    assertThat(create(1).omitted()).containsExactly(new SnapshotEntry.OmittedShard("c", 0));
    markDead(1, SECOND, ReplicaState.ACTIVE);
    assertThatThrownBy(() -> create(1))
        .hasMessageContainingAll("temporarily unavailable", "is Dead");
    var shard = new SnapshotScope.OfShard("c", FIRST);
    assertThatThrownBy(() -> get(peer(1).node().snapshots().createTemporary(shard)))
        .hasMessageContainingAll("temporarily unavailable", "is Dead");
    assertThatThrownBy(() -> get(peer(1).node().snapshots().manifest(shard)))
        .hasMessageContaining("temporarily unavailable");
    markDead(3, SECOND, ReplicaState.LISTENER);
    assertThatThrownBy(() -> create(3))
        .hasMessageContainingAll("temporarily unavailable", "shard 1 of c");
  }

  @Test
  @Tag("long")
  void theSnapshotsOfAKeyWithOtherShardIdsRestoreItInAnyOrder() throws IOException {
    var key = new ShardKey.Name("kept");
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
    createKey(new ShardKey.Name("deleted"), List.of(peer(1).id()));
    get(peer(1).node().collections().deleteShardKey("c", new ShardKey.Name("deleted"), null));
    var withoutShards = snapshot(2);
    createKey(key, List.of(peer(1).id(), peer(2).id()));
    upsert(0, 90, key);
    var files = List.of(snapshot(1), withoutShards, snapshot(2));
    get(peer(1).node().collections().delete("c", null));

    for (var order : List.of(files, files.reversed(), files)) {
      order.forEach(file -> restore(1, "c", file, Priority.SNAPSHOT));
      assertHas("c", 90);
      upsert(500, 530, key);
    }

    running.put(
        3, TestNode.start(folder, 3, FreePortAllocator.next(), Optional.of(peer(1).uri()), 0));
    peer(1).awaitVoters();
    assertThat(entry(1).isOn(2)).isTrue();
    lose(2);
    var lost = entry(1).shardIds().stream().filter(shard -> !entry(1).hasActive(shard)).toList();
    restore(1, "c", files.getFirst(), Priority.SNAPSHOT);
    assertThat(lost).isNotEmpty().allMatch(entry(1)::hasActive);
    restore(3, "c", files.getLast(), Priority.SNAPSHOT);
    assertHas("c", 90);
  }

  @Test
  void theShardsThatASnapshotLacksAreUnavailableUntilAnotherFillsThem() {
    peer(1).create(2, 1, null);
    ArchiveFixture.configure(peer(1), "sampo_changes", Map.of("retain_sec", 3600L));
    upsert(0, 100, null);
    var files = List.of(snapshot(1), snapshot(2));
    int absent = entry(1).stateAt(peer(1).id(), FIRST).isPresent() ? 1 : 0;
    var scope = new SnapshotScope.OfCollection("c");
    var snapshots = peer(1).node().snapshots();

    for (var priority : Priority.values()) {
      get(peer(1).node().collections().delete("c", null));
      assertThat(get(snapshots.list(scope))).hasSize(1);
      var warnings = new ArrayList<String>();
      var missing = new ArrayList<Integer>();
      var options =
          new RestoreOptions(priority, null, null).reportingTo(warnings::add, missing::addAll);
      get(snapshots.recover(scope, new SnapshotSource.StartupFile(files.getFirst()), options));

      var lacks = "collection c lacks shards [" + absent + "]";
      assertThat(missing).containsExactly(absent);
      assertThat(warnings).singleElement().asString().contains(lacks);
      assertThat(snapshots.restores().list().getFirst().missingShards()).containsExactly(absent);
      assertThatThrownBy(() -> assertHas("c", 100))
          .hasMessageContainingAll("temporarily unavailable", lacks);
      assertThatThrownBy(() -> upsert(100, 200, null))
          .hasMessageContainingAll("temporarily unavailable", lacks);
      assertThatThrownBy(this::scan).hasMessageContainingAll("temporarily unavailable", lacks);
      assertThatThrownBy(() -> BackupsTest.backup(peer(2))).hasMessageContaining(lacks);
      assertThatThrownBy(() -> get(peer(2).fork("fork"))).hasMessageContaining(lacks);
      int holder = entry(1).stateAt(peer(1).id(), new ShardId(absent)).isPresent() ? 1 : 2;
      assertThatThrownBy(() ->
              get(
                  peer(holder)
                      .node()
                      .snapshots()
                      .create(new SnapshotScope.OfShard("c", new ShardId(absent)))))
          .hasMessageContaining(lacks);

      restore(3 - holder, "c", files.getLast(), priority);
      assertHas("c", 100);
      assertThat(scan().changes()).isNotEmpty();
      assertThat(snapshots.restores().list()).isEmpty();
    }

    restore(2, "copy", files.getLast(), Priority.SNAPSHOT);
    assertThat(get(snapshots.restores().abort("copy", null))).isTrue();
    assertThat(BackupsTest.points(peer(1), "copy")).hasSizeBetween(1, 99);
    for (var unknown : List.of("never", "c/../c", ".")) {
      assertThatThrownBy(() -> get(snapshots.list(new SnapshotScope.OfCollection(unknown))))
          .hasMessageContaining("doesn't exist");
    }
  }

  @Test
  void theLatestBackupIsRestoredAsACopyWithoutItsAliases() {
    peer(1).create(2, 1, null);
    get(
        peer(1)
            .node()
            .collections()
            .changeAliases(List.of(new AliasAction.Create("c", "also")), null));
    upsert(0, 10, null);
    BackupsTest.backup(peer(1));
    upsert(10, 20, null);
    BackupsTest.backup(peer(2));
    upsert(20, 30, null);
    var backups = peer(1).node().snapshots().backups();

    get(backups.restore("latest", List.of(), "copy", _ -> {}));
    assertHas("copy", 20);
    assertHas("also", 30);
    for (var taken : List.of("copy", "also")) {
      assertThatThrownBy(() -> get(backups.restore("latest", List.of("c"), taken, _ -> {})))
          .hasMessageContaining("needs a new name");
    }

    BackupsTest.backup(peer(1));
    assertThatThrownBy(() -> get(backups.restore("latest", List.of(), "both", _ -> {})))
        .hasMessageContaining("Name one of the backup's collections");
    BackupsTest.backup(peer(1), "copy");
    get(backups.restore("latest", List.of("c"), "later", _ -> {}));
    assertHas("later", 30);

    BackupsTest.backup(peer(2));
    stop(2);
    assertThatThrownBy(() -> get(backups.restore("latest", List.of("c"), null, _ -> {})))
        .hasMessageContainingAll("Service unavailable", "Peer 2", "Name the backup");
  }

  @Test
  void aPartialRestoreIsAnIssueAndStopsNoScheduledBackupOfOtherCollections() {
    peer(1).create(2, 1, null);
    upsert(0, 100, null);
    restore(1, "part", snapshot(1), Priority.SNAPSHOT);
    var backups = peer(1).node().snapshots().backups();

    get(backups.schedules().put("all", new BackupSchedule(List.of(), 86_400, 0, 7, false)));
    Polling.await(() ->
        backups.schedules().list().stream()
            .anyMatch(schedule -> schedule.lastBackup() != null || schedule.lastError() != null));

    assertThat(backups.schedules().list().getFirst().lastError()).isNull();
    assertThat(get(backups.list(_ -> {})).getFirst().collections()).containsExactly("c");
    assertThat(peer(1).node().upkeep().listIssues().toString())
        .contains("collection part lacks shards");
    get(peer(1).node().snapshots().restores().abort("part", null));
    assertThat(peer(1).node().upkeep().listIssues()).isEmpty();
  }

  private TestNode peer(int id) {
    return Objects.requireNonNull(running.get(id));
  }

  private CollectionEntry entry(int id) {
    return peer(id).node().catalog().resolve("c").orElseThrow();
  }

  private void addListener() throws IOException {
    running.put(3, TestNode.startListener(folder, 3, FreePortAllocator.next(), peer(1).uri()));
    peer(1).awaitVoters();
    for (var shard : entry(1).shardIds()) {
      if (entry(1).stateAt(peer(3).id(), shard).isEmpty()) {
        var route = new ReplicaChangeRequest.TransferRoute(shard, null, peer(2).id(), peer(3).id());
        change(new ReplicaChangeRequest.Transfer(route, true, TransferMethod.SNAPSHOT));
      }
    }
    awaitListening();
  }

  private void awaitListening() {
    var listening = Optional.of(ReplicaState.LISTENER);
    for (int id : running.keySet()) {
      Polling.await(() ->
          entry(id).shardIds().stream()
              .allMatch(shard -> entry(id).stateAt(peer(3).id(), shard).equals(listening)));
    }
  }

  private long listenerPoints() {
    var replicas = get(peer(3).node().parts.incarnations.replicas("c", FIRST)).replicas();
    return Objects.requireNonNullElse(replicas.getLast().pointsCount(), -1L);
  }

  private TestNode stop(int id) {
    var peer = peer(id);
    running.remove(id);
    get(peer.node().handOver());
    peer.close();
    Polling.await(() -> !peer(1).node().metadataPlane().peers().allows(PeerUse.CALL, peer.id()));
    return peer;
  }

  private void lose(int id) {
    var lost = stop(id).id();
    get(peer(1).node().cluster().removePeer(lost, true, TestNode.PATIENCE));
    running.keySet().forEach(other -> Polling.await(() -> !entry(other).isOn(lost.value())));
  }

  private void markDead(int id, ShardId shard, ReplicaState from) {
    var command =
        new CatalogCommand.SetReplicaStates(
            entry(id).uuid(), List.of(shard), peer(id).id(), from, ReplicaState.DEAD);
    get(peer(id).node().metadataPlane().commands().execute(command, TestNode.PATIENCE));
  }

  private void change(ReplicaChangeRequest request) {
    get(peer(1).node().collections().changeShards("c", request, TestNode.PATIENCE));
  }

  private void createKey(ShardKey key, List<PeerId> placement) {
    get(
        peer(1)
            .node()
            .collections()
            .createShardKey("c", new NewShardKey(key, 2, 1, placement, null), null));
  }

  private SnapshotEntry create(int id) {
    return get(peer(id).node().snapshots().create(new SnapshotScope.OfCollection("c")));
  }

  private Path snapshot(int id) {
    var created = create(id);
    assertThat(created.omitted()).isEmpty();
    return folder.resolve("peer-" + id, "snapshots", "c", created.name());
  }

  private void restore(int id, String collection, Path file, Priority priority) {
    get(
        peer(id)
            .node()
            .snapshots()
            .recover(
                new SnapshotScope.OfCollection(collection),
                new SnapshotSource.StartupFile(file),
                new RestoreOptions(priority, null, null)));
  }

  private static List<PointId> range(long from, long to) {
    return LongStream.range(from, to).mapToObj(PointId::num).toList();
  }

  /** Checks that the collection has exactly the ids below {@code count}. */
  private void assertHas(String collection, long count) {
    for (var filter :
        List.of(Filter.ALL, Filter.must(new Condition.HasId(Set.copyOf(range(0, count)))))) {
      var read = new PointRead.Count(filter, true, null);
      assertThat(get(peer(1).node().points().read(collection, read, ReadOptions.DEFAULT)))
          .isEqualTo(count);
    }
  }

  private ChangesApi.Page scan() {
    var request =
        new ChangesApi.Request(
            null,
            ChangesApi.Start.SCAN,
            null,
            TestNode.PATIENCE,
            PayloadSelector.NONE,
            VectorSelector.NONE,
            null);
    return get(peer(1).node().parts.changes.read("c", request, ReadOptions.DEFAULT.context()));
  }

  private void upsert(long from, long to, @Nullable ShardKey key) {
    var points =
        range(from, to).stream()
            .map(id ->
                new Point(id, Map.of("", new VectorValue.Dense(new float[] {1, 2})), Payload.EMPTY))
            .toList();
    var keys = key == null ? null : new ShardKeySelector(List.of(key), null);
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, keys);
    get(peer(1).node().points().update("c", upsert, UpdateFixtures.WAIT));
  }
}
