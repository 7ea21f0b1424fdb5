package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.ShardingMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests forks on in-process peers. */
@Timeout(240)
class ForksTest {
  @TempDir Path folder;

  private final List<TestNode> peers = new ArrayList<>();

  @AfterEach
  void stop() {
    peers.reversed().forEach(TestNode::close);
  }

  @Test
  void aForkSharesSealedFilesAndIsIndependentOfItsSource() throws IOException {
    TestNode.startAll(folder, 1, peers);
    var node = peers.getFirst();
    var collections = node.node().collections();
    node.create(1, 1, null);
    var indexSoon = new OptimizersConfig(null, null, null, null, null, 1L, null, null, null);
    get(
        collections.update(
            "c",
            new CollectionDiff(
                null, null, null, indexSoon, null, null, null, Map.of("owner", "ann"), null),
            null));
    write(node, "c", 0, 1000, 1);
    Polling.await(() -> get(collections.info("c")).indexedVectorsCount() == 1000);
    write(node, "c", 990, 1010, 2);
    var before = points(node, "c");

    get(
        collections.create(
            "b", TestNode.forkRequest(null, Map.of("sampo_fork_of", "c", "use", "test")), null));

    assertThat(points(node, "b")).isEqualTo(before);
    assertThat(get(collections.info("b")).config().metadata())
        .isEqualTo(Map.of("owner", "ann", "use", "test"));
    assertThat(sharedFiles("b")).contains("vectors-0").anyMatch(name -> name.startsWith("graph"));

    write(node, "b", 0, 20, 3);
    write(node, "c", 1000, 1030, 4);
    var changed = points(node, "b");
    assertThat(changed).hasSize(1010).endsWith(before.getLast());
    assertThat(points(node, "c")).hasSize(1030).startsWith(before.getFirst());
    get(collections.delete("c", null));
    node.close();
    peers.set(0, TestNode.start(folder, 1, node.port(), Optional.empty(), 0));
    get(peers.getFirst().node().loaded());
    assertThat(points(peers.getFirst(), "b")).isEqualTo(changed);
  }

  @Test
  void aBadRequestCreatesNothing() throws IOException {
    TestNode.startAll(folder, 1, peers);
    var collections = peers.getFirst().node().collections();
    peers.getFirst().create(1, 1, null);
    var requests =
        Map.of(
            TestNode.forkRequest(null, Map.of("sampo_fork_of", "absent")), "`absent` doesn't exist",
            TestNode.forkRequest(null, Map.of("sampo_fork_of", 7L)), "must be the name",
            TestNode.forkRequest(2, Map.of("sampo_fork_of", "c")),
                "takes its settings from its source",
            TestNode.forkRequest(null, Map.of("sampo_fork_of", "c", "sampo_min_in_sync", 2L)),
                "sampo_min_in_sync");

    requests.forEach((request, error) ->
        assertThatThrownBy(() -> get(collections.create("b", request, null)))
            .hasMessageContaining(error));

    assertThatThrownBy(() -> get(peers.getFirst().fork("c")))
        .hasMessageContaining("already exists");
    assertThat(collections.list()).containsExactly("c");
  }

  @Test
  @Tag("long")
  void forksUnderWritesHaveEqualReplicasWithoutATransfer() throws IOException {
    TestNode.startAll(folder, 3, peers);
    var first = peers.getFirst();
    first.create(1, 3, ShardingMethod.CUSTOM);
    for (var key : List.of(ShardKeyFixtures.SEVEN, ShardKeyFixtures.A)) {
      get(
          first
              .node()
              .collections()
              .createShardKey("c", new NewShardKey(key, 2, null, null, null), TestNode.PATIENCE));
    }
    // Leaves a gap in the shard ids, which define the hash ring.
    get(first.node().collections().deleteShardKey("c", ShardKeyFixtures.SEVEN, TestNode.PATIENCE));
    var key = new ShardKeySelector(List.of(ShardKeyFixtures.A), null);
    var acknowledged = new VerifyingPointWriter(0, peers, key);
    var ends = new AtomicBoolean();
    var writers =
        IntStream.rangeClosed(1, 4)
            .mapToObj(client -> new VerifyingPointWriter(client, peers, key))
            .map(writer ->
                CompletableFuture.runAsync(
                    () -> {
                      while (!ends.get()) {
                        writer.insist();
                      }
                    },
                    Thread::startVirtualThread))
            .toList();

    try {
      for (int round = 0; round < 6; round++) {
        var name = "b" + round;
        acknowledged.insist();
        get(peers.get(round % 3).fork(name));

        assertThat(first.node().catalog().resolve(name).orElseThrow().epochs())
            .as("shards with an excluded replica")
            .isEmpty();
        assertThat(peers.stream().map(peer -> get(peer.node().cluster().digests(name))).distinct())
            .hasSize(1);
        acknowledged.checkAll(name);
      }
    } finally {
      ends.set(true);
      writers.forEach(CompletableFuture::join);
    }
  }

  @Test
  @Tag("long")
  void theReplicaOfAPeerThatIsDownIsRecoveredLater() throws IOException {
    TestNode.startAll(folder, 3, peers);
    var first = peers.getFirst();
    first.awaitVoters();
    first.create(1, 3, null);
    write(first, "c", 0, 100, 1);
    var absent = peers.removeLast();
    get(absent.node().handOver());
    absent.close();

    get(first.fork("b"));
    write(first, "b", 100, 110, 2);
    peers.add(TestNode.start(folder, 3, absent.port(), Optional.of(first.uri()), 0));

    Polling.await(() ->
        peers.stream()
            .allMatch(peer ->
                peer.node()
                    .catalog()
                    .resolve("b")
                    .filter(entry -> entry.unsettledShards().isEmpty())
                    .isPresent()));
    assertThat(peers.stream().map(peer -> get(peer.node().cluster().digests("b"))).distinct())
        .hasSize(1);
    assertThat(points(peers.getLast(), "b")).hasSize(110);
    assertThat(points(peers.getLast(), "c")).hasSize(100);
  }

  @Test
  @Tag("long")
  void forksAndRestoresWorkWhileOnlyOneReplicaPerPeerMayBeOpen() {
    for (int id = 1; id <= 2; id++) {
      peers.add(
          TestNode.start(
              folder,
              id,
              FreePortAllocator.next(),
              peers.stream().findFirst().map(TestNode::uri),
              0,
              Optional.empty(),
              InstantSource.system(),
              new TestInstruments(),
              new ResidencySettings(Duration.ofMillis(100), 1)));
    }
    var first = peers.getFirst();
    first.create(3, 2, null);
    write(first, "c", 0, 100, 1);
    var before = points(first, "c");
    var backup = BackupsTest.backup(first);
    write(first, "c", 50, 150, 2);
    var changed = points(first, "c");

    get(first.fork("b"));
    BackupsTest.restore(first, backup);

    assertThat(first.node().catalog().resolve("b").orElseThrow().epochs())
        .as("shards with an excluded replica")
        .isEmpty();
    for (var peer : peers) {
      assertThat(points(peer, "b")).isEqualTo(changed);
      assertThat(points(peer, "c")).isEqualTo(before);
    }
  }

  /** Returns the names of a collection's files that have another hard link. */
  private List<String> sharedFiles(String collection) throws IOException {
    var shared = new ArrayList<String>();
    try (var files = Files.walk(folder.resolve("peer-1/collections/" + collection))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        if ((int) Files.getAttribute(file, "unix:nlink") > 1) {
          shared.add(String.valueOf(file.getFileName()));
        }
      }
    }
    return shared;
  }
}
