package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.control.metadata.MembersFile;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.StartFlags;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts peers on the wrong volumes, at other addresses and with the wrong flags. */
@Timeout(240)
class PeerStartTest {
  private static final int POINTS = 60;

  /** The volume and port of a copy. */
  private static final int COPY = 9;

  @TempDir Path folder = Path.of(".");
  private final Map<Integer, Integer> ports = new HashMap<>();
  private final Map<Integer, TestNode> running = new TreeMap<>();

  @AfterEach
  void stopAll() {
    List.copyOf(running.keySet()).reversed().forEach(this::stop);
  }

  @Test
  void aMemberDoesNotSplitItsClusterWithTheWrongFlags() {
    form(2, 2, 1);
    stop(2);

    assertRefused(2, StartFlags.STANDALONE, "Set cluster.enabled to true");
    start(2, reinit(2, Optional.empty()));

    awaitCluster(1, 2);
    assertThat(count(2)).isEqualTo(POINTS);
  }

  @Test
  @Tag("extended")
  void theFirstPeerIsRefilledWhileTheOthersRepairTheirOwnMetadata() throws IOException {
    form(3, 3, 1);
    stopAll();
    damage(1, "raft/mirror", "raft/witness", "peer_id");
    damage(2, "raft/mirror", "members", "peer_id", "peer_protocols", "clock_history");
    damage(3, "raft/witness");

    List.of(3, 2, 1).forEach(id -> start(id, plain(id)));

    awaitCluster(1, 2, 3);
    assertThat(count(1)).isEqualTo(POINTS);
    assertThat(running.values())
        .map(peer -> peer.node().metadataPlane().group().view().self().joinNumber())
        .containsExactly(1, 0, 0);
    assertThat(volume(1).resolve("raft.damaged/mirror")).hasContent("damaged");
    assertThat(new PeerIdFile(LocalDisk.INSTANCE, volume(2)).read()).contains(new PeerId(2));
    assertThat(new MembersFile(LocalDisk.INSTANCE, volume(2)).read()).isPresent();
  }

  @Test
  @Tag("long")
  void aPeerWithoutItsRaftStoreIsRefilledByTheSurvivorOfTwo() {
    form(2, 2, 1);
    stopAll();
    LocalDisk.INSTANCE.delete(volume(1).resolve("raft"));

    start(2, reinit(2, Optional.empty()));
    start(1, plain(1));

    awaitCluster(1, 2);
    assertThat(count(1)).isEqualTo(POINTS);
  }

  @Test
  void aStartAndAScrubRepairTheRaftStoreAndNameTheFile() throws IOException {
    start(1, StartFlags.STANDALONE).create(1, 1, null);
    upsert(1, 0, POINTS);
    stop(1);

    damage(1, "raft/witness");
    var node = start(1, StartFlags.STANDALONE).node();
    damage(1, "raft/mirror", "peer_id");
    node.scrubNow();

    assertThat(node.upkeep().listIssues())
        .map(issue -> ((Issue.DamagedFile) issue).file())
        .containsExactly(volume(1) + "/raft/witness", volume(1) + "/raft/mirror");
    assertThat(new PeerIdFile(LocalDisk.INSTANCE, volume(1)).read()).contains(new PeerId(1));
    assertThat(count(1)).isEqualTo(POINTS);
  }

  private void damage(int id, String... files) throws IOException {
    for (var file : files) {
      Files.writeString(volume(id).resolve(file), "damaged");
    }
  }

  @Test
  @Tag("extended")
  void aMemberThatHasRunStandaloneGoesBackWithItsWrites() {
    form(2, 1, 2);
    stopAll();
    start(2, StartFlags.STANDALONE);
    assertThat(states(2)).containsExactly(ReplicaState.ACTIVE, ReplicaState.ACTIVE);
    upsert(2, POINTS, POINTS + 1);
    assertThat(states(2)).containsExactly(ReplicaState.DEAD, ReplicaState.ACTIVE);
    stop(2);

    start(1, plain(1));
    start(2, plain(2));

    awaitCluster(1, 2);
    Polling.await(() -> count(1) == POINTS + 1 && count(2) == POINTS + 1);
  }

  @Test
  @Tag("extended")
  void theSurvivorWithTheNewestMetadataLeadsARecovery() {
    form(4, 1, 4);
    stop(1);
    put(2, "late");
    stopAll();
    start(1, reinit(1, Optional.empty()));

    assertRefused(2, plain(2), "Start this peer with --reinit and without --bootstrap");
    assertRefused(2, reinit(2, Optional.of(uri(1))), "add --discard-metadata");
    start(2, reinit(2, Optional.empty()));
    Polling.await(() -> peer(1).node().metadataPlane().peers().isRemoved());
    stop(1);
    start(1, plain(1));

    awaitCluster(1, 2);
    assertThat(peer(1).node().cluster().metadata("late")).contains("1");
    assertThat(count(1)).isEqualTo(POINTS);
  }

  @Test
  @Tag("extended")
  void neitherACopyNorAnEmptyVolumeTakesThePlaceOfAMembersShards() throws IOException {
    form(3, 3, 1);
    stop(3);
    copy(3, COPY);
    start(3, plain(3));
    awaitCluster(1, 2, 3);

    assertRefused(COPY, plain(COPY), "Stop that process first");
    stop(3);
    LocalDisk.INSTANCE.delete(volume(3));
    assertRefused(3, plain(3), "DELETE /cluster/peer/3?force=true");

    assertThat(volume(3)).isEmptyDirectory();
    copy(COPY, 3);
    start(3, plain(3));
    awaitCluster(1, 2, 3);
    assertThat(count(1)).isEqualTo(POINTS);
  }

  @Test
  @Tag("long")
  void anEmptyVolumeWithAFixedIdIsRefilled() {
    form(3, 2, 3);
    stop(3);
    LocalDisk.INSTANCE.delete(volume(3));

    start(3, plain(3));

    awaitCluster(1, 2, 3);
    assertThat(count(3)).isEqualTo(POINTS);
  }

  @Test
  @Tag("long")
  void aMemberThatHasOnlyItsMetadataLeftDoesNotServeEmptyShards() {
    form(2, 2, 1);
    stop(2);
    for (var name : List.of("collections", "journal", "replicas")) {
      LocalDisk.INSTANCE.delete(volume(2).resolve(name));
    }

    get(start(2, plain(2)).node().loaded().exceptionally(_ -> null));

    var request = new PointRead.Count(Filter.ALL, true, null);
    assertThatThrownBy(() -> get(peer(2).node().points().read("c", request, ReadOptions.DEFAULT)))
        .hasMessageContaining("set aside");
  }

  @Test
  @Tag("long")
  void peersSwapTheirAddressesAndThenAllGetNewOnes() {
    form(3, 3, 1);
    stop(2);
    stop(3);
    int second = port(2);
    ports.put(2, port(3));
    ports.put(3, second);
    start(2, plain(2));
    start(3, plain(3));
    awaitCluster(1, 2, 3);
    assertThat(count(1)).isEqualTo(POINTS);

    stopAll();
    ports.clear();
    List.of(3, 2, 1).forEach(id -> start(id, plain(id)));

    awaitCluster(1, 2, 3);
    assertThat(count(3)).isEqualTo(POINTS);
  }

  @Test
  @Tag("long")
  void aSurvivorWithoutAMajorityStopsServingAndFollowsAtItsNextStart() {
    form(4, 1, 4);
    List.of(4, 3, 1).forEach(this::stop);

    start(1, reinit(1, Optional.empty()));
    Polling.await(() -> peer(2).node().metadataPlane().peers().isRemoved());
    stop(2);
    start(2, StartFlags.of(uri(2), Optional.empty()));

    awaitCluster(1, 2);
    assertThat(count(2)).isEqualTo(POINTS);
  }

  @Test
  @Tag("long")
  void ofTwoSurvivorsThatReinitializeUnseenOneJoinsTheOther() {
    form(2, 1, 2);
    stopAll();
    start(1, reinit(1, Optional.empty()));
    stop(1);
    start(2, reinit(2, Optional.empty()));

    start(1, plain(1));
    Polling.await(() -> peer(2).node().metadataPlane().peers().isRemoved() || knownPeers(1) == 2);
    if (knownPeers(1) == 1) {
      stop(2);
      start(2, plain(2));
    }

    awaitCluster(1, 2);
    assertThat(count(2)).isEqualTo(POINTS);
  }

  private List<ReplicaState> states(int id) {
    var replicas = peer(id).node().catalog().require("c").replicas(new ShardId(0));
    return List.copyOf(new TreeMap<>(replicas).values());
  }

  private int knownPeers(int id) {
    return peer(id).node().cluster().status().orElseThrow().peers().size();
  }

  @Test
  @Tag("long")
  void aNodeThatHasRunStandaloneJoinsUnlessItHasData() {
    form(1, 1, 1);
    start(2, StartFlags.STANDALONE);
    stop(2);
    start(3, StartFlags.STANDALONE).create(1, 1, null);
    stop(3);

    start(2, plain(2));
    assertRefused(3, plain(3), "Start it without --bootstrap, or add --reinit");
    start(3, reinit(3, Optional.of(uri(1))));

    awaitCluster(1, 2, 3);
    assertThat(volume(3).resolve("former/1/collections/c/0")).isNotEmptyDirectory();
    assertThat(count(3)).isEqualTo(POINTS);
  }

  @Test
  @Tag("long")
  void changesOfAStandaloneMemberAreGivenUpOnlyOnRequest() {
    form(3, 1, 3);
    stopAll();
    get(start(3, StartFlags.STANDALONE).node().collections().delete("c", PATIENCE));
    stop(3);
    start(1, plain(1));
    start(2, plain(2));
    put(1, "has-leader");

    assertRefused(3, plain(3), "--discard-metadata");
    start(3, new StartFlags(Optional.of(uri(3)), Optional.of(uri(1)), true, true));

    awaitCluster(1, 2, 3);
    assertThat(count(3)).isEqualTo(POINTS);
  }

  @Test
  @Tag("long")
  void aReturningMemberDoesNotUndoTheRestoreOfAStandaloneOne() {
    form(2, 1, 2);
    var backup = get(peer(2).node().snapshots().backups().create(List.of()));
    upsert(1, POINTS, POINTS + 5);
    stopAll();
    get(
        start(2, StartFlags.STANDALONE)
            .node()
            .snapshots()
            .backups()
            .restore(backup.name(), List.of(), null, _ -> {}));
    stop(2);

    start(1, plain(1));
    assertRefused(2, plain(2), "--discard-metadata");
    stop(1);
    start(2, reinit(2, Optional.empty()));
    start(1, new StartFlags(Optional.of(uri(1)), Optional.of(uri(2)), true, true));

    awaitCluster(1, 2);
    assertThat(List.of(count(1), count(2))).containsOnly((long) POINTS);
  }

  @Test
  @Tag("long")
  void aBackupNamesTheShardThatOnlyAFormerMemberHas() {
    form(2, 2, 1);
    stopAll();

    for (var flags : List.of(StartFlags.STANDALONE, reinit(2, Optional.empty()))) {
      var node = start(2, flags).node();
      get(node.loaded());
      assertThatThrownBy(() -> get(node.snapshots().backups().create(List.of())))
          .hasMessageContaining("of c has no complete replica on a running peer");
      stop(2);
    }
  }

  /** Follows the manual's page on volume snapshots, with the newest volume started last. */
  @Test
  @Tag("long")
  void aPeerWhoseVolumeIsNewerThanTheRestoredMajorityTakesItsMetadata() throws IOException {
    form(3, 3, 1);
    stopAll();
    copy(1, 11);
    copy(2, 12);
    List.of(1, 2, 3).forEach(id -> start(id, plain(id)));
    awaitCluster(1, 2, 3);
    put(3, "between");
    stopAll();
    for (int id : List.of(1, 2)) {
      Files.move(volume(id), volume(20 + id));
      Files.move(volume(10 + id), volume(id));
      start(id, plain(id));
    }
    put(1, "after");
    put(2, "after");

    start(3, plain(3));

    awaitCluster(1, 2, 3);
    for (int id : List.of(1, 2, 3)) {
      assertThat(peer(id).node().catalog().keys())
          .containsKey("after")
          .doesNotContainKey("between");
      assertThat(count(id)).isEqualTo(POINTS);
    }
  }

  private void form(int peers, int shards, int replicas) {
    for (int id = 1; id <= peers; id++) {
      start(id, plain(id));
    }
    awaitCluster(running.keySet().toArray(Integer[]::new));
    peer(1).create(shards, replicas, null);
    upsert(1, 0, POINTS);
    for (var peer : running.values()) {
      Polling.await(() -> peer.node().catalog().require("c").unsettledShards().isEmpty());
    }
  }

  /** Returns the flags of a start script, in which all peers name the first as bootstrap. */
  private StartFlags plain(int id) {
    return StartFlags.of(uri(id), id == 1 ? Optional.empty() : Optional.of(uri(1)));
  }

  private StartFlags reinit(int id, Optional<String> bootstrap) {
    return new StartFlags(Optional.of(uri(id)), bootstrap, true, false);
  }

  private int port(int id) {
    return ports.computeIfAbsent(id, _ -> FreePortAllocator.next());
  }

  private String uri(int id) {
    return "http://127.0.0.1:" + port(id);
  }

  private Path volume(int id) {
    return folder.resolve("peer-" + id);
  }

  private TestNode peer(int id) {
    return Objects.requireNonNull(running.get(id));
  }

  private TestNode start(int id, StartFlags flags) {
    var system =
        TestPeer.system(
            ConfigFactory.parseMap(
                Map.of(
                    "pekko.persistence.journal.plugin",
                    "sampo.journal",
                    "sampo.journal.dir",
                    volume(id).resolve("journal").toString())));
    var builder = new TestSettings(volume(id)).with(ClusterKeys.BOOTSTRAP_TIMEOUT, PATIENCE);
    if (flags.uri().isPresent()) {
      builder.cluster(
          new DistributedModeSettings(
              flags,
              LocalNode.readVolume(volume(id)),
              "1.20.0",
              TestPeer.settings(port(id)),
              _ -> SolePeerTest.controlSystem()));
    }
    var settings = builder.build(id);
    try {
      var node = get(LocalNode.start(system, settings));
      running.put(
          id,
          new TestNode(
              new PeerId(id),
              port(id),
              uri(id),
              node,
              system,
              new AtomicReference<>(),
              settings.memory()));
      if (flags.uri().isEmpty()) {
        get(node.loaded());
      }
      return peer(id);
    } catch (ClusterJoinException e) {
      system.terminate();
      get(system.getWhenTerminated());
      throw e;
    }
  }

  private void stop(int id) {
    Objects.requireNonNull(running.remove(id)).close();
  }

  private void assertRefused(int id, StartFlags flags, String advice) {
    var before = stored(id);

    assertThatThrownBy(() -> start(id, flags))
        .isInstanceOf(ClusterJoinException.class)
        .hasMessageContaining(advice);

    assertThat(stored(id)).isEqualTo(before);
  }

  private Optional<StoredMembership> stored(int id) {
    return LocalNode.readVolume(volume(id)).current();
  }

  private void copy(int from, int to) throws IOException {
    try (var files = Files.walk(volume(from))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        var target = volume(to).resolve(volume(from).relativize(file));
        Files.createDirectories(target.resolveSibling(""));
        Files.copy(file, target);
      }
    }
  }

  /** Waits until exactly these peers are ready voters of one cluster, at their current URIs. */
  private void awaitCluster(Integer... ids) {
    var expected = new HashMap<PeerId, ClusterStatus.Peer>();
    for (int id : ids) {
      expected.put(new PeerId(id), new ClusterStatus.Peer(uri(id) + "/", "1.20.0", true));
    }
    for (int id : ids) {
      var cluster = peer(id).node().cluster();
      Polling.await(() ->
          expected.equals(Map.copyOf(cluster.status().orElseThrow().peers()))
              && get(cluster.ready(Duration.ZERO)));
    }
    put(ids[0], "works");
  }

  private void put(int id, String key) {
    get(peer(id).node().cluster().putMetadata(key, "1", true, PATIENCE));
  }

  private void upsert(int id, long from, long to) {
    var vector = Map.<String, VectorValue>of("", new VectorValue.Dense(new float[] {1, 2}));
    var points =
        LongStream.range(from, to)
            .mapToObj(number -> new Point(PointId.num(number), vector, Payload.EMPTY))
            .toList();
    var request = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(peer(id).node().points().update("c", request, UpdateFixtures.WAIT));
  }

  /** Returns the first count that succeeds. */
  private long count(int id) {
    var result = new AtomicReference<Long>();
    var request = new PointRead.Count(Filter.ALL, true, null);
    Polling.await(() -> {
      try {
        result.set(get(peer(id).node().points().read("c", request, ReadOptions.DEFAULT)));
        return true;
      } catch (CompletionException _) {
        return false;
      }
    });
    return Objects.requireNonNull(result.get());
  }
}
