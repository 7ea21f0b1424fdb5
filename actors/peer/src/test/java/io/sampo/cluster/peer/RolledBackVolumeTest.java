package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores the volumes of three in-process peers from older copies. */
@Tag("extended")
@Timeout(240)
class RolledBackVolumeTest {
  private static final int POINTS = 100;
  private static final ShardKey KEY = ShardKeyFixtures.A;

  @TempDir Path folder = Path.of(".");
  private final List<TestNode> peers = new ArrayList<>();
  private final List<TestNode> running = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    TestNode.startAll(folder, 3, running);
    peers.addAll(running);
    peer(1).awaitVoters();
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
    createKey(KEY, null, 3);
  }

  @AfterEach
  void stopAll() {
    running.reversed().forEach(TestNode::close);
  }

  @Test
  void onlyShardsThatBeganEmptyOpenEmpty() throws IOException {
    var moved = new HashMap<ShardKey, TransferMethod>();
    for (var method :
        List.of(TransferMethod.SNAPSHOT, TransferMethod.STREAM_RECORDS, TransferMethod.WAL_DELTA)) {
      moved.put(createKey(key(method.name()), null, 2), method);
    }
    var grown = createKey(key("grown"), null, 2);
    var replicated = createKey(key("replicated"), null, 2);
    var deleted = shardFolder(3, shard(createKey(key("deleted"), null, 3)));
    copyVolume(3);
    moved.put(createKey(key("young"), null, 2), TransferMethod.SNAPSHOT);
    moved.forEach((key, method) -> transfer(key, 2, 3, false, method));
    transfer(replicated, 2, 3, true, TransferMethod.SNAPSHOT);
    var tenant = createKey(key("tenant"), ReplicaState.PARTIAL, 3);
    change(new ReplicaChangeRequest.CopyPoints(grown, tenant, Filter.ALL));
    reshard(grown, true, 3);
    reshard(KEY, true, 2);
    var empty = createKey(key("empty"), null, 3);
    get(peer(1).node().collections().deleteShardKey("c", key("deleted"), PATIENCE));
    get(peer(1).fork("fork"));
    awaitReport(3, peer(1).node().catalog().require("fork").replica(shard(empty)));
    moved.keySet().forEach(key -> Polling.await(() -> !Files.exists(shardFolder(2, shard(key)))));

    rollBack(3);

    Stream.concat(moved.keySet().stream(), Stream.of(tenant, grown))
        .forEach(key -> awaitRolledBack("c", key));
    awaitRolledBack("fork", empty);
    Polling.await(() -> count("c", empty) == 0 && count("c", KEY) == POINTS);
    awaitWhole(replicated);
    Polling.await(() -> !Files.exists(deleted));
    assertThat(folder.resolve("peer-3/orphans")).doesNotExist();
  }

  @Test
  void theLastCopiesSurviveWhenBothEndsAreRolledBack() throws IOException {
    var shrunk = createKey(key("shrunk"), null, 2);
    reshard(shrunk, true, 3);
    var ended = shard(shrunk);
    copyVolume(2);
    copyVolume(3);
    transfer(KEY, 3, 2, false, TransferMethod.SNAPSHOT);
    reshard(shrunk, false, 3);
    awaitReport(2, entry().replica(shard(shrunk)));

    // With one old volume beside it, peer 1 wins the election, and its metadata prevail.
    stop(2);
    rollBack(3);
    Polling.await(() -> !peer(3).node().catalog().require("c").hasShard(ended));
    rollBack(2);

    awaitWhole(KEY);
    awaitRolledBack("c", shrunk);
    Polling.await(() ->
        Files.exists(
            folder.resolve("peer-3/orphans/collection-" + entry().uuid() + "-1/" + ended)));

    salvage(shrunk);
    Polling.await(() -> count("c", shrunk) > 0);
  }

  @Test
  void aSalvageAcceptsTheLossAndARestoreDeletesWhatItHasKept() throws IOException {
    var backups = peer(1).node().snapshots().backups();
    var backup = get(backups.create(List.of()));
    copyVolume(2);
    transfer(KEY, 3, 2, false, TransferMethod.SNAPSHOT);
    Polling.await(() -> !Files.exists(shardFolder(3, shard(KEY))));
    rollBack(2);
    awaitRolledBack("c", KEY);

    var kept = salvage(KEY);
    Polling.await(() -> count("c", KEY) == 0);
    assertThat(kept).exists();

    get(backups.restore(backup.name(), List.of(), null, _ -> {}));
    awaitWhole(KEY);
    Polling.await(() -> !Files.exists(kept));
  }

  @Test
  void aRestoreThatWasRolledBackCanBeRepeated() throws IOException {
    var backups = peer(1).node().snapshots().backups();
    var backup = get(backups.create(List.of()));
    copyVolume(3);
    get(backups.restore(backup.name(), List.of(), null, _ -> {}));
    awaitReport(3, entry().replica(shard(KEY)));

    rollBack(3);
    awaitRolledBack("c", KEY);

    get(backups.restore(backup.name(), List.of(), null, _ -> {}));
    awaitWhole(KEY);
  }

  private static ShardKey key(String name) {
    return new ShardKey.Name(name);
  }

  /** Creates a key with one shard, and writes its points unless it has an initial state. */
  private ShardKey createKey(ShardKey key, @Nullable ReplicaState initial, int at) {
    get(
        peer(1)
            .node()
            .collections()
            .createShardKey(
                "c", new NewShardKey(key, 1, 1, List.of(peer(at).id()), initial), PATIENCE));
    if (initial == null) {
      var points =
          LongStream.range(0, POINTS)
              .mapToObj(id ->
                  new Point(
                      PointId.num(id),
                      Map.of("", new VectorValue.Dense(new float[] {1, id})),
                      Payload.EMPTY))
              .toList();
      var upsert =
          new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, only(key));
      get(peer(1).node().points().update("c", upsert, UpdateFixtures.WAIT));
    }
    return key;
  }

  private static ShardKeySelector only(ShardKey key) {
    return new ShardKeySelector(List.of(key), null);
  }

  private void transfer(
      ShardKey key, int from, int to, boolean keepsSource, TransferMethod method) {
    var route =
        new ReplicaChangeRequest.TransferRoute(shard(key), null, peer(from).id(), peer(to).id());
    change(new ReplicaChangeRequest.Transfer(route, keepsSource, method));
    awaitReport(to, entry().replica(shard(key)));
  }

  private void change(ReplicaChangeRequest request) {
    get(peer(1).node().collections().changeShards("c", request, PATIENCE));
    Polling.await(() -> entry().transfers().isEmpty());
  }

  private void reshard(ShardKey key, boolean up, int at) {
    var start =
        new CatalogCommand.StartResharding(
            entry().uuid(),
            new UUID(0, entry().lastResharding()),
            up,
            key,
            List.of(peer(at).id()),
            null,
            true);
    get(peer(1).node().metadataPlane().commands().execute(start, PATIENCE));
    Polling.await(() -> entry().resharding() == null);
  }

  /** Returns the folder of the replaced files. */
  private Path salvage(ShardKey key) {
    var report =
        get(
            peer(1)
                .node()
                .parts
                .salvages
                .salvage("c", shard(key), new SalvageApi.Options(false, true)));
    assertThat(report.unnamedPoints()).as("the files cannot tell what they lack").isNull();
    return Path.of(Objects.requireNonNull(report.keptIn()));
  }

  private void awaitReport(int id, ReplicaId replica) {
    Polling.await(() -> Arrivals.reported(peer(1).node().catalog(), peer(id).id(), replica) > 0);
  }

  private void awaitRolledBack(String collection, ShardKey key) {
    Polling.await(() ->
        replicas(collection, key).stream()
            .anyMatch(one -> String.valueOf(one.error()).contains(ReplicaRegistry.ROLLED_BACK)));
    assertThat(count(collection, key)).as("the count of %s", key).isNegative();
  }

  private void awaitWhole(ShardKey key) {
    Polling.await(() ->
        replicas("c", key).stream().allMatch(one -> one.inSync() && one.isOpen())
            && count("c", key) >= 0);
    assertThat(replicas("c", key))
        .allSatisfy(one -> assertThat(one.pointsCount()).isEqualTo(POINTS));
  }

  /** Returns -1 if the read fails. */
  private long count(String collection, ShardKey key) {
    var count = new PointRead.Count(Filter.ALL, true, only(key));
    return get(
        peer(1)
            .node()
            .points()
            .read(collection, count, ReadOptions.DEFAULT)
            .exceptionally(_ -> -1L));
  }

  private List<ReplicaPromotionApi.Replica> replicas(String collection, ShardKey key) {
    return get(peer(1).node().parts.incarnations.replicas(collection, shard(key))).replicas();
  }

  private void copyVolume(int id) throws IOException {
    stop(id);
    PeerFolders.copy(folder.resolve("peer-" + id), folder.resolve("copy-" + id));
    restart(id);
    assertThat(get(peer(id).node().cluster().ready(PATIENCE))).isTrue();
    Polling.await(() ->
        peers.stream()
            .allMatch(one ->
                one.node().metadataPlane().peers().allowing(PeerUse.TAKE).size() == peers.size()));
  }

  private void rollBack(int id) {
    stop(id);
    LocalDisk.INSTANCE.delete(folder.resolve("peer-" + id));
    ImmutableFileOperations.rename(folder.resolve("copy-" + id), folder.resolve("peer-" + id));
    restart(id);
  }

  private void stop(int id) {
    if (running.remove(peer(id))) {
      get(peer(id).node().handOver());
      peer(id).close();
    }
  }

  private void restart(int id) {
    peers.set(id - 1, TestNode.start(folder, id, peer(id).port(), Optional.of(peer(1).uri()), 0));
    running.add(peer(id));
  }

  /** Returns the last shard of a key. */
  private ShardId shard(ShardKey key) {
    return ReshardingRules.shards(entry(), key).getLast();
  }

  private Path shardFolder(int id, ShardId shard) {
    return folder.resolve("peer-" + id + "/collections/c/" + shard);
  }

  private CollectionEntry entry() {
    return peer(1).node().catalog().require("c");
  }

  private TestNode peer(int id) {
    return peers.get(id - 1);
  }
}
