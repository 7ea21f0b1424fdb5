package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores three in-process peers from volumes that straddle moves, reshardings and a restore of
 * shards with one replica. Only the volume of peer 1 is from after these changes. Each kind of
 * change has a shard key for each {@link Route}.
 */
@Tag("extended")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StraddlingSnapshotsTest {
  private static final int POINTS = 100;
  private static final List<Integer> PEERS = List.of(1, 2, 3);
  private static final String RESTORED = "restored";

  private final Map<Integer, Integer> ports = new HashMap<>();
  private final Map<Integer, TestNode> running = new TreeMap<>();
  private Path folder = Path.of(".");
  private Duration retention = Duration.ZERO;
  private String backup = "";

  /** The peers that give and take points, named for the ages of their volumes. */
  private enum Route {
    NEW_TO_OLD(1, 2),
    OLD_TO_NEW(2, 1),
    OLD_TO_OLD(2, 3),
    NEW_TO_NEW(1, 1);

    final int from;
    final int to;

    Route(int from, int to) {
      this.from = from;
      this.to = to;
    }

    ShardKey key(String change) {
      return new ShardKey.Name(change + "-" + name());
    }

    Stream<ShardKey> reshardedKeys() {
      return Stream.of(key("up"), key("down"));
    }
  }

  @BeforeAll
  @Timeout(300)
  void takeSnapshots(@TempDir Path temporary) throws IOException {
    folder = temporary;
    for (int id : PEERS) {
      ports.put(id, FreePortAllocator.next());
    }
    try {
      startAll();
      peer(1).awaitVoters();
      createShards();
      stopAll();
      copy("peer-2", "snapshot-2");
      copy("peer-3", "snapshot-3");
      retention = Duration.ofMinutes(5);
      startAll();
      changeShards();
    } finally {
      stopAll();
    }
    copy("peer-1", "snapshot-1");
  }

  private void createShards() {
    peer(1).create(1, 1, ShardingMethod.CUSTOM);
    createKey(Route.NEW_TO_NEW.key("move"), 1);
    get(peer(1).fork(RESTORED));
    backup = get(peer(1).node().snapshots().backups().create(List.of(RESTORED))).name();
    for (var route : Route.values()) {
      if (route.from != route.to) {
        createKey(route.key("move"), route.from);
      }
      createKey(route.key("up"), route.from);
      createKey(route.key("down"), route.to);
      reshard(route.key("down"), true, route.from);
    }
    for (int id : PEERS) {
      awaitNoCopies(id);
    }
  }

  private void changeShards() {
    restoreBackup();
    for (var route : Route.values()) {
      reshard(route.key("up"), true, route.to);
      reshard(route.key("down"), false, route.from);
      if (route.from != route.to) {
        move(route.key("move"), route.from, route.to);
      }
    }
    for (var route : Route.values()) {
      route.reshardedKeys().forEach(key -> awaitReport(route.to, key));
    }
  }

  @AfterEach
  void stopAll() {
    List.copyOf(running.values()).reversed().forEach(TestNode::close);
    running.clear();
  }

  @Test
  void olderMetadataGetAllPointsBack() throws IOException {
    restoreVolumes();
    start(2);
    start(3);
    get(
        peer(2)
            .node()
            .metadataPlane()
            .commands()
            .execute(new CatalogCommand.SetKey("after", "1"), PATIENCE));
    start(1);
    Polling.await(() -> peer(1).node().catalog().keys().containsKey("after"));

    for (var route : Route.values()) {
      awaitAllPoints("c", route.key("move"));
      route.reshardedKeys().forEach(key -> awaitAllPoints("c", key));
    }
    var restored = Route.NEW_TO_NEW.key("move");
    awaitSetAside(RESTORED, restored, ReplicaRegistry.DIVERGED);
    restoreBackup();
    awaitAllPoints(RESTORED, restored);
    awaitNoCopies(1);

    peer(1).close();
    start(1);
    awaitPeers();
    Route.NEW_TO_NEW.reshardedKeys().forEach(key -> awaitAllPoints("c", key));
    reshard(Route.NEW_TO_NEW.key("up"), true, 1);
    reshard(Route.NEW_TO_NEW.key("down"), false, 1);
    Route.NEW_TO_NEW.reshardedKeys().forEach(key -> awaitAllPoints("c", key));
  }

  @Test
  void newerMetadataGetMovedShardsBackAndKeepTheSourcesOfReshardings() throws IOException {
    restoreVolumes();
    start(1);
    start(2);
    Polling.await(() -> peer(2).node().catalog().index() >= peer(1).node().catalog().index());
    start(3);

    for (var route : Route.values()) {
      awaitAllPoints("c", route.key("move"));
      if (route.to == 1) {
        route.reshardedKeys().forEach(key -> awaitAllPoints("c", key));
      } else {
        route.reshardedKeys().forEach(key -> awaitSetAside("c", key, ReplicaRegistry.ROLLED_BACK));
      }
    }
    for (var route : List.of(Route.NEW_TO_OLD, Route.OLD_TO_OLD)) {
      Polling.await(() -> orphans(route.from).size() == 2);
      var key = route.key("up");
      var options = new SalvageApi.Options(false, true);
      get(peer(1).node().parts.salvages.salvage("c", lastShard("c", key), options));
      Polling.await(() -> count("c", key) > 0 && count("c", key) < POINTS);
    }
  }

  private List<Path> orphans(int id) {
    return ShardFolders.subfolders(folder.resolve("peer-" + id + "/orphans")).stream()
        .flatMap(orphan -> ShardFolders.shardsIn(orphan).stream())
        .toList();
  }

  private void awaitNoCopies(int id) {
    Polling.await(
        () -> ShardFolders.subfolders(folder.resolve("peer-" + id + "/resharded")).isEmpty());
  }

  private void createKey(ShardKey key, int at) {
    var request = new NewShardKey(key, 1, 1, List.of(peer(at).id()), null);
    get(peer(1).node().collections().createShardKey("c", request, PATIENCE));
    var points =
        LongStream.range(0, POINTS)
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
        new ReplicaChangeRequest.TransferRoute(
            lastShard("c", key), null, peer(from).id(), peer(to).id());
    get(
        peer(1)
            .node()
            .collections()
            .changeShards("c", new ReplicaChangeRequest.Transfer(route, false, null), PATIENCE));
    awaitReport(to, key);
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

  private void restoreBackup() {
    get(peer(1).node().snapshots().backups().restore(backup, List.of(), null, _ -> {}));
  }

  private void awaitReport(int id, ShardKey key) {
    var replica = entry().replica(lastShard("c", key));
    Polling.await(() -> Arrivals.reported(peer(1).node().catalog(), peer(id).id(), replica) > 0);
  }

  private void awaitAllPoints(String collection, ShardKey key) {
    Polling.await(() -> count(collection, key) == POINTS);
  }

  private void awaitSetAside(String collection, ShardKey key, String reason) {
    var promotions = peer(1).node().parts.incarnations;
    Polling.await(() ->
        get(promotions.replicas(collection, lastShard(collection, key))).replicas().stream()
            .anyMatch(replica -> String.valueOf(replica.error()).contains(reason)));
    assertThat(count(collection, key)).as("the count of %s", key).isNegative();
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

  private static ShardKeySelector only(ShardKey key) {
    return new ShardKeySelector(List.of(key), null);
  }

  private ShardId lastShard(String collection, ShardKey key) {
    return ReshardingRules.shards(peer(1).node().catalog().require(collection), key).getLast();
  }

  private CollectionEntry entry() {
    return peer(1).node().catalog().require("c");
  }

  /** Also ends the retention, so that no copy survives unless the cluster needs it. */
  private void restoreVolumes() throws IOException {
    retention = Duration.ZERO;
    for (int id : PEERS) {
      LocalDisk.INSTANCE.delete(folder.resolve("peer-" + id));
      copy("snapshot-" + id, "peer-" + id);
    }
  }

  private void copy(String from, String to) throws IOException {
    PeerFolders.copy(folder.resolve(from), folder.resolve(to));
  }

  private void startAll() {
    PEERS.forEach(this::start);
    awaitPeers();
  }

  private void awaitPeers() {
    for (var peer : running.values()) {
      assertThat(get(peer.node().cluster().ready(PATIENCE))).isTrue();
      Polling.await(
          () -> peer.node().metadataPlane().peers().allowing(PeerUse.TAKE).size() == PEERS.size());
    }
  }

  private void start(int id) {
    var bootstrap = Optional.of("http://127.0.0.1:" + ports.get(1)).filter(_ -> id != 1);
    running.put(
        id,
        TestNode.start(
            folder,
            id,
            Objects.requireNonNull(ports.get(id)),
            bootstrap,
            settings ->
                settings
                    .with(ClusterKeys.RECOVERY_RETENTION, retention)
                    .with(ClusterKeys.SILENCE_LIMIT, Duration.ofSeconds(8)),
            TestNode.DiskLimits.DEFAULTS));
  }

  private TestNode peer(int id) {
    return Objects.requireNonNull(running.get(id));
  }
}
