package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.collections.DeletionsApi;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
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
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deletes and restores collections and shard keys whose last writes are only in the WAL. */
@Timeout(240)
class UndoTest {
  private static final ShardKey ANN = new ShardKey.Name("ann");
  private static final ShardKey BOB = new ShardKey.Num(7);

  @TempDir Path folder = Path.of(".");
  private final Map<Integer, Integer> ports = new HashMap<>();
  private final Map<Integer, TestNode> running = new TreeMap<>();
  private final AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ZERO);
  private Duration window = Duration.ofDays(1);

  @AfterEach
  void stopAll() {
    List.copyOf(running.values()).reversed().forEach(TestNode::close);
    running.clear();
  }

  @Test
  void aCollectionComesBackAfterARestartWithItsWritesAndAliases() {
    start(1);
    peer(1).create(2, 1, null);
    upsert("c", null, 0, 50);
    get(collections().changeAliases(List.of(new AliasAction.Create("c", "live")), PATIENCE));
    stopAll();
    start(1);
    upsert("c", null, 40, 100);
    long deletion = delete(null);
    peer(1).create(1, 1, null);

    assertThatThrownBy(() -> restore(deletion, null)).hasMessageContaining("already exists");
    restore(deletion, "copy");
    assertThat(count(1, "copy", null)).isEqualTo(100);
    assertThat(count(1, "c", null)).isZero();
    assertThat(collections().aliases()).isEmpty();
    upsert("copy", null, 100, 110);

    long empty = delete(null);
    stopAll();
    start(1);
    restore(deletion, null);
    assertThat(count(1, "live", null)).isEqualTo(100);
    assertThat(deletions().list()).map(DeletionsApi.Deleted::id).containsExactly(empty);
    assertThat(get(deletions().purge(empty, PATIENCE))).isTrue();
    awaitNothingKept();
    stopAll();
    start(1);
    assertThat(count(1, "c", null)).isEqualTo(100);
    assertThat(count(1, "copy", null)).isEqualTo(110);
  }

  @Test
  void aShardKeyComesBackUnderTheVectorsThatItsCollectionHasNow() {
    start(1);
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
    createVector(1);
    createKey(ANN, 3, 1);
    createKey(BOB, 1, 1);
    upsert("c", ANN, 0, 60);
    upsert("c", ANN, 60, 70, "v", 1);
    upsert("c", BOB, 0, 20);
    long first = delete(ANN);
    get(collections().deleteVectorName("c", "v", WriteOptions.WAIT));
    createVector(3);
    createKey(ANN, 1, 1);

    assertThatThrownBy(() -> restore(first, null)).hasMessageContaining("already exists");
    restore(first, "copy");
    assertThat(count(1, "copy", ANN)).isEqualTo(70);
    delete(ANN);
    restore(first, null);
    upsert("c", ANN, 0, 80, "v", 3); // each id must find its shard again
    assertThat(count(1, "c", ANN)).isEqualTo(80);
    assertThat(collections().placement("c", ANN)).containsExactly(peer(1).id());

    long second = delete(ANN);
    restore(delete(null), null);
    restore(second, null);
    stopAll();
    start(1);
    assertThat(count(1, "c", ANN)).isEqualTo(80);
    assertThat(count(1, "c", BOB)).isEqualTo(20);
  }

  @Test
  void aRestoreThatLacksWritesFailsAndLeavesTheCollection() throws IOException {
    start(1);
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
    createKey(ANN, 1, 1);
    createKey(BOB, 1, 1);
    upsert("c", ANN, 0, 10);
    upsert("c", BOB, 0, 20);
    long deletion = delete(ANN);
    Polling.await(() -> !Files.exists(storage(1).resolve("collections/c/1")));
    Files.writeString(kept(1).getFirst().resolve("1/wal-0"), "damaged");

    assertThatThrownBy(() -> restore(deletion, null)).hasMessageContaining("damaged");
    assertThatThrownBy(() -> restore(deletion, "copy")).hasMessageContaining("damaged");

    assertThat(collections().list()).containsExactly("c");
    assertThat(collections().shardKeys("c")).contains(List.of(BOB));
    assertThat(count(1, "c", BOB)).isEqualTo(20);
  }

  @Test
  void filesGoWhenTheirTimeIsOverOrTheDiskIsLow() {
    start(1);
    peer(1).create(1, 1, null);
    long expired = delete(null);
    Polling.await(() -> !kept(1).isEmpty());
    ahead.set(window);
    awaitNothingKept();
    assertThatThrownBy(() -> restore(expired, null)).hasMessageContaining("no longer kept");

    peer(1).create(1, 1, null);
    delete(null);
    Polling.await(() -> !kept(1).isEmpty());
    get(peer(1).node().upkeep().setQuotas(new QuotaConfig(true, null, 1, null)));
    awaitNothingKept();
  }

  @Test
  void nothingIsKeptWithAWindowOfZero() {
    window = Duration.ZERO;
    start(1);
    peer(1).create(1, 1, null);

    get(collections().delete("c", PATIENCE));

    assertThat(deletions().list()).isEmpty();
    Polling.await(() -> !Files.exists(storage(1).resolve("collections/c")));
    assertThat(storage(1).resolve("deleted")).doesNotExist();
  }

  @Test
  @Tag("extended")
  void aPeerThatWasKilledBeforeTheDeletionRestoresItsOnlyReplica() throws IOException {
    startCluster();
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
    createKey(ANN, 2, 3);
    createKey(BOB, 1, 3);
    upsert("c", ANN, 0, 40);
    upsert("c", BOB, 0, 20);
    kill(3);
    long key = delete(ANN);
    long collection = delete(null);

    assertThatThrownBy(() -> restore(collection, null)).hasMessageContaining("are down");
    start(3);
    awaitPeers();
    restore(collection, null);
    restore(key, null);

    assertThat(count(2, "c", ANN)).isEqualTo(40);
    assertThat(count(2, "c", BOB)).isEqualTo(20);
    awaitNothingKept();
  }

  @Test
  @Tag("extended")
  void replicasComeBackAlsoOnAPeerThatIsDownAtTheRestore() throws IOException {
    startCluster();
    peer(1).create(1, 3, ShardingMethod.CUSTOM);
    createKey(ANN, 2, 1, 2, 3);
    upsert("c", ANN, 0, 40);
    restore(delete(null), null);
    assertThat(entry().unsettledShards()).isEmpty();

    upsert("c", ANN, 40, 50);
    kill(3);
    restore(delete(ANN), null);
    upsert("c", ANN, 50, 60);
    start(3);

    Polling.await(() -> entry().unsettledShards().isEmpty());
    assertThat(count(3, "c", ANN)).isEqualTo(60);
    awaitNothingKept();
  }

  @Test
  @Tag("extended")
  void theWritesThatEachOfTwoPeersHasTakenAloneComeBack() throws IOException {
    start(1, 2);
    peer(1).awaitVoters();
    peer(1).create(2, 2, null);
    upsert("c", null, 0, 10);
    stop(2);
    upsert("c", null, 100, 140);
    stop(1);
    PeerFolders.copy(storage(1).resolve("collections/c"), folder.resolve("alone-1"));
    launch(2);
    Polling.await(() -> peer(2).node().metadataPlane().peers().reach().actsAlone());
    upsert(2, "c", null, 200, 240, "", 2);
    stop(2);
    PeerFolders.copy(storage(2).resolve("collections/c"), folder.resolve("alone-2"));
    start(1, 2);
    Polling.await(() -> count(1, "c", null) == 90 && count(2, "c", null) == 90);

    // The deletion finds one replica Dead and three Active, all as they were before the merge.
    var markDead =
        new CatalogCommand.SetReplicaStates(
            entry().uuid(),
            List.of(new ShardId(0)),
            peer(1).id(),
            ReplicaState.ACTIVE,
            ReplicaState.DEAD);
    // A replica can still leave Active after the points have merged, which refuses the command.
    Polling.await(() -> entry().unsettledShards().isEmpty() && isAccepted(markDead));
    long deletion = delete(null);
    for (int id : List.of(1, 2)) {
      for (var shard : List.of("0", "1")) {
        Polling.await(
            () -> kept(id).stream().anyMatch(files -> Files.exists(files.resolve(shard))));
        var files = kept(id).getFirst().resolve(shard);
        LocalDisk.INSTANCE.delete(files);
        PeerFolders.copy(folder.resolve("alone-" + id).resolve(shard), files);
      }
    }

    restore(deletion, "copy");
    restore(deletion, null);

    for (var collection : List.of("copy", "c")) {
      assertThat(count(1, collection, null)).isEqualTo(90);
      assertThat(count(2, collection, null)).isEqualTo(90);
    }
    Polling.await(() -> entry().unsettledShards().isEmpty());
    assertThat(count(1, "c", null)).isEqualTo(90);

    long again = delete(null);
    stop(2);
    Polling.await(
        () -> !peer(1).node().metadataPlane().peers().allows(PeerUse.WORK, new PeerId(2)));
    assertThatThrownBy(() -> restore(again, null)).hasMessageContaining("peers [2] are down");
  }

  @Test
  @Tag("extended")
  void aReplicaThatHasJustMovedComesBackWithTheStreamedPoints() {
    startCluster();
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
    createKey(ANN, 1, 1);
    upsert("c", ANN, 0, 40);
    var route =
        new ReplicaChangeRequest.TransferRoute(new ShardId(1), null, peer(1).id(), peer(2).id());
    get(
        collections()
            .changeShards(
                "c",
                new ReplicaChangeRequest.Transfer(route, false, TransferMethod.STREAM_RECORDS),
                PATIENCE));
    Polling.await(() -> entry().transfers().isEmpty());

    restore(delete(null), null);

    assertThat(count(1, "c", ANN)).isEqualTo(40);
  }

  @Test
  @Tag("extended")
  void aCollectionThatWasBeingReshardedComesBackWithEachPointOnce() {
    start(1);
    peer(1).create(2, 1, null);
    upsert("c", null, 0, 2000);
    for (var stage :
        List.of(
            ReshardingStage.MIGRATING_POINTS,
            ReshardingStage.HANDING_OVER,
            ReshardingStage.READ_HASH_RING_COMMITTED)) {
      for (int change : List.of(1, -1)) {
        var start =
            ReshardingControlRequest.Start.to(Math.max(1, entry().shards().size() + change), null);
        var reached =
            peer(1)
                .node()
                .metadataPlane()
                .metadata()
                .catalog()
                .await(
                    state ->
                        Optional.ofNullable(state.require("c").resharding())
                            .filter(now -> now.stage() == stage)
                            .isPresent(),
                    PATIENCE);
        var deleted = reached.thenCompose(_ -> collections().delete("c", PATIENCE));
        get(collections().reshard("c", start, PATIENCE).exceptionally(_ -> false));
        get(deleted);

        restore(deletions().list().getFirst().id(), null);

        assertThat(count(1, "c", null)).as("%s by %d", stage, change).isEqualTo(2000);
        Polling.await(() -> entry().resharding() == null);
        upsert("c", null, 0, 2000);
        assertThat(count(1, "c", null)).as("%s by %d", stage, change).isEqualTo(2000);
      }
    }
  }

  private void startCluster() {
    start(1, 2, 3);
    peer(1).awaitVoters();
  }

  private void start(int... ids) {
    launch(ids);
    awaitPeers();
  }

  private void stop(int id) {
    Objects.requireNonNull(running.remove(id)).close();
  }

  private void launch(int... ids) {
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
              settings ->
                  settings
                      .with(StorageKeys.KEEP_DELETED, window)
                      .flushInterval(Duration.ofHours(1))
                      .clock(() -> Instant.now().plus(ahead.get())),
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

  /** Stops a peer, and takes back the flush with which it has stopped. */
  private void kill(int id) throws IOException {
    var parts = List.of("collections", "journal");
    for (var part : parts) {
      PeerFolders.copyLive(storage(id).resolve(part), folder.resolve(part));
    }
    stop(id);
    for (var part : parts) {
      LocalDisk.INSTANCE.delete(storage(id).resolve(part));
      Files.move(folder.resolve(part), storage(id).resolve(part));
    }
    awaitPeers();
  }

  /** Deletes a shard key of {@code c}, or all of it, and returns the id of that deletion. */
  private long delete(@Nullable ShardKey key) {
    get(
        key == null
            ? collections().delete("c", PATIENCE)
            : collections().deleteShardKey("c", key, PATIENCE));
    var deleted = deletions().list().getFirst();
    assertThat(deleted.shardKey()).isEqualTo(key);
    return deleted.id();
  }

  private void restore(long deletion, @Nullable String copy) {
    assertThat(get(deletions().restore(deletion, copy, PATIENCE))).isTrue();
  }

  private void awaitNothingKept() {
    Polling.await(() ->
        deletions().list().isEmpty()
            && running.keySet().stream().allMatch(id -> kept(id).isEmpty()));
  }

  private List<Path> kept(int id) {
    return ShardFolders.subfolders(storage(id).resolve("deleted"));
  }

  private void createVector(int size) {
    get(
        collections()
            .createVectorName(
                "c", "v", new NewVector.Dense(size, Distance.DOT, false, null), WriteOptions.WAIT));
  }

  private void createKey(ShardKey key, int shards, int... holders) {
    var placement = IntStream.of(holders).mapToObj(PeerId::new).toList();
    get(
        collections()
            .createShardKey(
                "c", new NewShardKey(key, shards, holders.length, placement, null), PATIENCE));
  }

  private void upsert(String collection, @Nullable ShardKey key, int from, int to) {
    upsert(collection, key, from, to, "", 2);
  }

  private void upsert(
      String collection, @Nullable ShardKey key, int from, int to, String vector, int size) {
    upsert(1, collection, key, from, to, vector, size);
  }

  private void upsert(
      int via,
      String collection,
      @Nullable ShardKey key,
      int from,
      int to,
      String vector,
      int size) {
    var vectors = Map.<String, VectorValue>of(vector, new VectorValue.Dense(new float[size]));
    var points =
        LongStream.range(from, to)
            .mapToObj(id -> new Point(PointId.num(id), vectors, Payload.EMPTY))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, only(key));
    get(peer(via).node().points().update(collection, upsert, UpdateFixtures.WAIT));
  }

  private boolean isAccepted(CatalogCommand command) {
    return get(
        peer(1)
            .node()
            .metadataPlane()
            .commands()
            .execute(command, PATIENCE)
            .handle((_, failure) -> failure == null));
  }

  private long count(int id, String collection, @Nullable ShardKey key) {
    return get(
        peer(id)
            .node()
            .points()
            .read(
                collection, new PointRead.Count(Filter.ALL, true, only(key)), ReadOptions.DEFAULT));
  }

  private static @Nullable ShardKeySelector only(@Nullable ShardKey key) {
    return key == null ? null : new ShardKeySelector(List.of(key), null);
  }

  private Path storage(int id) {
    return folder.resolve("peer-" + id);
  }

  private CollectionEntry entry() {
    return peer(1).node().catalog().require("c");
  }

  private CollectionsApi collections() {
    return peer(1).node().collections();
  }

  private DeletionsApi deletions() {
    return peer(1).node().parts.apis.deletions();
  }

  private TestNode peer(int id) {
    return Objects.requireNonNull(running.get(id));
  }
}
