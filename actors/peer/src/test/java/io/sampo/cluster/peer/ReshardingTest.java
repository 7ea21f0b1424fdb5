package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.RESHARDING;
import static io.sampo.shard.model.ReplicaState.RESHARDING_SCALE_DOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.ShardingMethod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests resharding while clients read and write. */
@Timeout(300)
class ReshardingTest {
  private static final int CLIENTS = 3;

  @TempDir Path folder;

  private final List<TestNode> peers = new ArrayList<>();

  @AfterEach
  void stop() {
    peers.reversed().forEach(TestNode::close);
  }

  private void create(int shards, int replicas, @Nullable ShardingMethod method) {
    var collections = peers.getFirst().node().collections();
    peers.getFirst().create(shards, replicas, method);
    get(
        collections.createFieldIndex(
            "c",
            JsonPath.of("group"),
            FieldSchema.of(FieldSchema.FieldType.INTEGER),
            WriteOptions.WAIT));
  }

  /** Background clients that continuously write points and verify their reads. */
  private final class Load implements AutoCloseable {
    private final AtomicBoolean ends = new AtomicBoolean();
    private final Semaphore steps = new Semaphore(0);
    private final List<VerifyingPointWriter> clients;
    private final List<CompletableFuture<Void>> work;

    Load(@Nullable ShardKeySelector keys) {
      clients =
          IntStream.range(0, CLIENTS)
              .mapToObj(id -> new VerifyingPointWriter(id, peers, keys))
              .toList();
      work =
          clients.stream()
              .map(client ->
                  CompletableFuture.runAsync(
                      () -> {
                        while (!ends.get()) {
                          client.step();
                          steps.release();
                        }
                      },
                      Executors.newVirtualThreadPerTaskExecutor()))
              .toList();
    }

    /**
     * Waits until the clients have completed {@code number} more steps in total, or one has failed.
     */
    void goOn(int number) throws InterruptedException {
      steps.drainPermits();
      while (!steps.tryAcquire(number, 1, TimeUnit.SECONDS)
          && work.stream().noneMatch(CompletableFuture::isDone)) {
        // The clients are still running.
      }
    }

    @Override
    public void close() {
      ends.set(true);
      work.forEach(CompletableFuture::join);
      clients.forEach(VerifyingPointWriter::checkAll);
    }
  }

  private void reshard(TestNode asked, int shards, @Nullable ShardKey key) {
    catchUp(asked);
    ask(asked, ReshardingControlRequest.Start.to(shards, key));
    ask(asked, new ReshardingControlRequest.Await(ReshardingControlRequest.Step.FINISHED, null));
  }

  /** Waits for the newest catalog, because a peer validates a request against its own copy. */
  private void catchUp(TestNode asked) {
    for (var peer : peers) {
      get(catalog(asked).await(catalog(peer).state().index(), Duration.ofSeconds(60)));
    }
  }

  private static Catalog catalog(TestNode peer) {
    return peer.node().metadataPlane().metadata().catalog();
  }

  private static void ask(TestNode asked, ReshardingControlRequest change) {
    get(asked.node().collections().reshard("c", change, Duration.ofSeconds(60)));
  }

  /** Starts a resharding, tries to abort it, and waits for its end. The abort may come too late. */
  private void giveUp(TestNode asked, boolean up) {
    catchUp(asked);
    ask(asked, new ReshardingControlRequest.Start(up, null, null, null, null));
    try {
      ask(asked, new ReshardingControlRequest.Abort());
    } catch (CompletionException e) {
      assertThat(e.getMessage())
          .containsAnyOf(
              "read hash ring has been committed already", "resharding is not in progress");
    }
    get(asked.node().collections().cleanShard("c", new ShardId(0), true, null));
    assertThat(get(asked.node().cluster().collection("c")).resharding()).isNull();
  }

  /** A peer that has a replica of that shard. */
  private TestNode holder(int number) {
    return peers.stream()
        .filter(peer ->
            get(peer.node().cluster().collection("c")).local().stream()
                .anyMatch(shard -> shard.shard() == number))
        .findFirst()
        .orElseThrow();
  }

  private int shards(TestNode asked) {
    return get(asked.node().cluster().collection("c")).shardCount();
  }

  @Test
  void allPointsAreThereAtEveryMomentWhileShardsComeAndGo() throws Exception {
    TestNode.startAll(folder, 3, peers);
    create(2, 2, null);
    try (var load = new Load(null)) {
      load.goOn(30);
      reshard(peers.get(1), 4, null);
      assertThat(shards(peers.get(1))).isEqualTo(4);
      giveUp(holder(0), false);
      reshard(peers.get(0), 5, null);
      load.goOn(30);
      reshard(peers.get(2), 2, null);
      assertThat(shards(peers.get(2))).isEqualTo(2);
      load.goOn(30);
    }
    var digests = peers.stream().map(peer -> get(peer.node().cluster().digests("c"))).toList();
    for (int shard = 0; shard < 2; shard++) {
      int number = shard;
      assertThat(digests.stream().map(all -> all.get(number)).filter(one -> one != null).distinct())
          .hasSize(1);
    }
  }

  /** The migration cannot finish, because the only replica of the last shard is down. */
  @Test
  @Tag("extended")
  void clientsSeeTheStatesOfReceivingReplicas() throws Exception {
    TestNode.startAll(folder, 3, peers);
    create(3, 1, null);
    peers.forEach(ReshardingTest::awaitVoter); // the other two must be a majority
    var down = holder(2);
    peers.remove(down);
    down.close();
    var asked = peers.getFirst();

    // The stopped peer may still count as alive, and must not get the new shard.
    ask(asked, new ReshardingControlRequest.Start(true, null, null, asked.id(), null));
    awaitStates(ACTIVE, ACTIVE, ACTIVE, RESHARDING);
    ask(asked, new ReshardingControlRequest.Abort());
    awaitStates(ACTIVE, ACTIVE, ACTIVE);

    ask(asked, new ReshardingControlRequest.Start(false, null, null, null, null));
    awaitStates(RESHARDING_SCALE_DOWN, RESHARDING_SCALE_DOWN, ACTIVE);
    ask(asked, new ReshardingControlRequest.Abort());
    assertThat(get(asked.node().cluster().collection("c")).resharding()).isNull();
    ask(asked, new ReshardingControlRequest.Start(false, null, null, null, null));
    ask(asked, new ReshardingControlRequest.Abort());
    awaitStates(ACTIVE, ACTIVE, ACTIVE);
  }

  @Test
  @Tag("extended")
  void hidesAnAbortedReshardingWhoseRollbackWaitsForAPeer() throws Exception {
    TestNode.startAll(folder, 3, peers);
    peers.forEach(ReshardingTest::awaitVoter);
    peers.getFirst().create(2, 1, null);
    reshard(peers.getFirst(), 3, null);
    peers.forEach(this::catchUp);
    var down = holder(0);
    peers.remove(down);
    down.close();
    var asked = peers.getFirst();
    ask(asked, ReshardingControlRequest.Start.to(4, null));
    ask(asked, new ReshardingControlRequest.Abort());
    assertStagesReportTheAbort(asked);
    var start = new ReshardingControlRequest.Start(false, null, null, null, null);
    ask(asked, start);
    ask(asked, new ReshardingControlRequest.Abort());
    assertStagesReportTheAbort(asked);
    var info = get(asked.node().cluster().collection("c"));
    assertThat(info.resharding()).isNull();
    assertThat(info.rollback()).isNotNull();
    assertThatThrownBy(() -> ask(asked, new ReshardingControlRequest.Abort()))
        .hasMessageContaining("resharding is not in progress");
    assertThatThrownBy(
            () -> get(asked.node().collections().reshard("c", start, Duration.ofMillis(20))))
        .hasMessageContaining("still being rolled back");
  }

  private static void assertStagesReportTheAbort(TestNode asked) {
    for (var step : ReshardingControlRequest.Step.values()) {
      assertThatThrownBy(() -> ask(asked, new ReshardingControlRequest.Await(step, null)))
          .hasMessageContaining("the last one was aborted");
    }
  }

  private static void awaitVoter(TestNode peer) {
    var group = peer.node().metadataPlane().group();
    var promoted = new CompletableFuture<Void>();
    group.listen(status -> {
      if (status.votes()) {
        promoted.complete(null);
      }
    });
    if (!group.view().votes()) {
      get(promoted);
    }
  }

  /** Waits until every peer's catalog has these states, one per shard, and checks its report. */
  private void awaitStates(ReplicaState... expected) {
    for (var peer : peers) {
      var catalog = peer.node().metadataPlane().metadata().catalog();
      var reached =
          catalog.await(state -> states(state).equals(List.of(expected)), Duration.ofSeconds(30));
      get(reached.exceptionally(_ -> null)); // after a timeout, the assertion shows the states
      var report = get(peer.node().cluster().collection("c"));
      var reported = new TreeMap<Integer, ReplicaState>();
      report.local().forEach(replica -> reported.put(replica.shard(), replica.state()));
      report.remote().forEach(replica -> reported.put(replica.shard(), replica.state()));
      assertThat(reported.values()).as("%s", report).containsExactly(expected);
    }
  }

  private static List<ReplicaState> states(CatalogState catalog) {
    return catalog.resolve("c").orElseThrow().shards().values().stream()
        .flatMap(replicas -> replicas.values().stream())
        .toList();
  }

  @Test
  void theShardsOfAKeyAreDividedOnOnePeer() throws Exception {
    TestNode.startAll(folder, 1, peers);
    create(1, 1, ShardingMethod.CUSTOM);
    var key = new ShardKey.Name("a");
    var collections = peers.getFirst().node().collections();
    for (var one : List.of(key, new ShardKey.Name("b"))) {
      get(collections.createShardKey("c", new NewShardKey(one, 1, 1, null, null), null));
    }
    try (var load = new Load(new ShardKeySelector(List.of(key), null))) {
      load.goOn(60);
      reshard(peers.getFirst(), 3, key);
      assertThat(shards(peers.get(0))).isEqualTo(4);
      load.goOn(60);
      reshard(peers.getFirst(), 1, key);
      assertThat(shards(peers.get(0))).isEqualTo(2);
    }
  }
}
