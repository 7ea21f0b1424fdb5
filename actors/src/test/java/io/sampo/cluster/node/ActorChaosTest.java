package io.sampo.cluster.node;

import static io.sampo.cluster.node.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.membership.CollectionClusterInfo;
import io.sampo.cluster.data.collection.api.ReplicaChangeRequest;
import io.sampo.cluster.data.collection.api.ReshardingControlRequest;
import io.sampo.cluster.node.ActorChaos.Fault;
import io.sampo.cluster.node.ActorChaos.Victim;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into each kind of actor during writes, shard moves and resharding. {@code
 * -Dseed=N} selects another schedule.
 */
@Timeout(300)
class ActorChaosTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(20);

  @TempDir Path folder;

  private final SplittableRandom random = new SplittableRandom(Long.getLong("seed", 1));
  private final List<TestNode> peers = new ArrayList<>();
  private final ActorChaos chaos = new ActorChaos(peers, random);
  private final VerifyingPointWriter client = new VerifyingPointWriter(0, peers, null);

  private record Strike(Victim victim, Fault fault) {}

  @AfterEach
  void stop() {
    peers.reversed().forEach(TestNode::close);
  }

  @Test
  void nothingIsLostOrDoubledAndNothingStaysUnfinished() throws IOException {
    run(
        List.of(
            new Strike(Victim.TRANSFER, Fault.KILLED),
            new Strike(Victim.BALANCER, Fault.STALLED),
            new Strike(Victim.REPLICA, Fault.FAILED),
            new Strike(Victim.RESHARDING, Fault.FAILED),
            new Strike(Victim.COORDINATOR, Fault.KILLED)));
  }

  @Test
  @Tag("long")
  void everyActorSurvivesEveryFault() throws IOException {
    run(strikes());
  }

  private void run(List<Strike> strikes) throws IOException {
    TestNode.startAll(folder, 3, peers);
    peers.getFirst().create(2, 2, null);
    for (var strike : strikes) {
      while (!round(strike)) {
        // The target actor finished before the fault could be injected.
      }
    }
  }

  private List<Strike> strikes() {
    var strikes = new ArrayList<Strike>();
    for (var victim : Victim.values()) {
      for (var fault : Fault.values()) {
        strikes.add(new Strike(victim, fault));
      }
    }
    Collections.shuffle(strikes, random);
    return strikes;
  }

  private boolean round(Strike strike) {
    System.out.println(strike);
    var ends = new AtomicBoolean();
    var writes =
        CompletableFuture.runAsync(
            () -> {
              do {
                client.insist();
              } while (!ends.get());
            },
            Thread::startVirtualThread);
    boolean struck;
    try {
      if (strike.victim() == Victim.TRANSFER
          || (strike.victim() != Victim.RESHARDING && random.nextBoolean())) {
        move();
      } else {
        reshard();
      }
      struck = chaos.strike(strike.victim(), strike.fault());
      await(this::isWhole);
    } finally {
      ends.set(true);
    }
    writes.join();
    await(() -> isWhole() && areEqual());
    client.checkAll();
    return struck;
  }

  private void move() {
    var from = peers.stream().filter(ActorChaosTest::holdsFirstShard).findFirst().orElseThrow();
    var to = peers.stream().filter(peer -> !holdsFirstShard(peer)).findFirst().orElseThrow();
    var way = new ReplicaChangeRequest.TransferRoute(new ShardId(0), null, from.id(), to.id());
    var method = random.nextBoolean() ? TransferMethod.SNAPSHOT : TransferMethod.STREAM_RECORDS;
    get(
        from.node()
            .collections()
            .changeShards("c", new ReplicaChangeRequest.Transfer(way, false, method), LIMIT));
  }

  private void reshard() {
    var asked = peers.getFirst();
    var start =
        new ReshardingControlRequest.Start(report(asked).shardCount() < 3, null, null, null, null);
    get(asked.node().collections().reshard("c", start, LIMIT));
  }

  private static CollectionClusterInfo report(TestNode peer) {
    return get(peer.node().cluster().collection("c"));
  }

  private static boolean holdsFirstShard(TestNode peer) {
    return report(peer).local().stream().anyMatch(replica -> replica.shard() == 0);
  }

  private boolean isWhole() {
    return peers.stream()
        .map(ActorChaosTest::report)
        .allMatch(
            now ->
                now.resharding() == null
                    && now.transfers().isEmpty()
                    && now.local().stream().allMatch(replica -> replica.state().isActive()));
  }

  private boolean areEqual() {
    var digests =
        peers.stream()
            .flatMap(peer -> get(peer.node().cluster().digests("c")).entrySet().stream())
            .toList();
    int shards = report(peers.getFirst()).shardCount();
    return digests.size() == 2 * shards && digests.stream().distinct().count() == shards;
  }

  /** Waits for the condition, bounded only by the test's timeout. */
  private void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.currentThread().isInterrupted())
          .as(() -> "stuck at " + report(peers.getFirst()))
          .isFalse();
      LockSupport.parkNanos(POLL.toNanos());
    }
  }
}
