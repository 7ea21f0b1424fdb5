package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.peer.ActorChaos.Fault;
import io.sampo.cluster.peer.ActorChaos.Victim;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
 * Injects faults into each kind of actor during writes, shard moves, resharding, restores and
 * forks. {@code -Dseed=N} selects another schedule.
 */
@Timeout(900)
@Tag("extended")
class ActorChaosTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(20);

  @TempDir Path folder;

  private final SplittableRandom random = new SplittableRandom(Long.getLong("seed", 1));
  private final List<TestNode> peers = new ArrayList<>();
  private final ActorChaos chaos = new ActorChaos(peers, random, this::restart);
  private final VerifyingPointWriter client = new VerifyingPointWriter(0, peers, null);

  private final VerifyingPointWriter bystander = new VerifyingPointWriter(1, peers, null);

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
  void movesAndReshardingsSurviveEveryFault() throws IOException {
    run(
        strikes(
            Victim.COORDINATOR,
            Victim.BALANCER,
            Victim.TRANSFER,
            Victim.RESHARDING,
            Victim.REPLICA));
  }

  @Test
  @Tag("long")
  void restoresAndForksSurviveEveryFault() throws IOException {
    run(strikes(Victim.SUPERVISOR, Victim.REPLICA_MANAGER, Victim.RESTORE, Victim.FORK));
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

  private List<Strike> strikes(Victim... victims) {
    var strikes = new ArrayList<Strike>();
    for (var victim : victims) {
      for (var fault : Fault.values()) {
        strikes.add(new Strike(victim, fault));
      }
    }

    Collections.shuffle(strikes, random);
    return strikes;
  }

  private boolean round(Strike strike) {
    System.out.println(strike);
    boolean struck =
        switch (strike.victim()) {
          case TRANSFER -> whileWriting(client, () -> strikeAfter(this::move, strike));
          case RESHARDING -> whileWriting(client, () -> strikeAfter(this::reshard, strike));
          case COORDINATOR, BALANCER, REPLICA ->
              whileWriting(
                  client,
                  () -> strikeAfter(random.nextBoolean() ? this::move : this::reshard, strike));
          case RESTORE, REPLICA_MANAGER -> restore(strike);
          case FORK -> fork(strike);
          case SUPERVISOR ->
              switch (strike.fault()) {
                case KILLED -> restore(strike);
                case FAILED ->
                    whileWriting(
                        client, () -> strikeWhile(() -> !isWhole(), this::reshard, strike));
                case STALLED -> fork(strike);
              };
        };
    await(() -> isWhole() && areEqual("c"));
    client.checkAll();
    return struck;
  }

  private boolean whileWriting(VerifyingPointWriter writer, BooleanSupplier work) {
    var ends = new AtomicBoolean();
    var writes =
        CompletableFuture.runAsync(
            () -> {
              do {
                writer.insist();
              } while (!ends.get());
            },
            Thread::startVirtualThread);
    boolean result;
    try {
      result = work.getAsBoolean();
    } finally {
      ends.set(true);
    }
    writes.join();
    return result;
  }

  private boolean strikeAfter(Runnable start, Strike strike) {
    return strikeWhile(() -> false, start, strike);
  }

  /** Starts some work, strikes as soon as the victim exists, and waits for the end of the work. */
  private boolean strikeWhile(BooleanSupplier isRunning, Runnable start, Strike strike) {
    start.run();
    var struck = new AtomicBoolean();
    await(() -> {
      struck.set(chaos.strike(strike.victim(), strike.fault()));
      return struck.get() || !isRunning.getAsBoolean();
    });
    await(this::isWhole);
    return struck.get();
  }

  /** Restores a backup, which must remove the points that were written after it. */
  private boolean restore(Strike strike) {
    client.insist();
    var backup = BackupsTest.backup(peers.getFirst());
    var before = BackupsTest.points(peers.getFirst(), "c");
    BackupsTest.write(peers.getFirst(), "c", 5_000_000, 5_000_100, 1);
    var earlier = BackupsTest.entry(peers.getFirst()).restore();
    // The caller gets no response if its peer is restarted, so the catalog tells the outcome.
    Runnable start =
        () -> {
          var _ =
              peers
                  .getFirst()
                  .node()
                  .snapshots()
                  .backups()
                  .restore(backup.name(), List.of(), null, _ -> {});
          await(() ->
              peers.stream()
                  .noneMatch(peer -> Objects.equals(BackupsTest.entry(peer).restore(), earlier)));
        };

    boolean struck = strikeWhile(() -> !isWhole(), start, strike);

    assertThat(peers.getFirst().node().snapshots().restores().get("c", Rights.ALL).stage())
        .isEqualTo("finished");
    assertThat(BackupsTest.points(peers.getFirst(), "c")).isEqualTo(before);
    return struck;
  }

  private boolean fork(Strike strike) {
    client.insist();
    boolean struck =
        whileWriting(
            bystander,
            () -> {
              var fork = peers.get(random.nextInt(peers.size())).fork("b").toCompletableFuture();
              boolean found = strikeWhile(() -> !fork.isDone(), () -> {}, strike);
              get(fork);
              return found;
            });
    await(() -> areEqual("b"));
    client.checkAll("b");
    get(peers.getFirst().node().collections().delete("b", LIMIT));
    return struck;
  }

  private void restart(TestNode peer) {
    int place = peers.indexOf(peer);
    peer.close();
    var other = peers.get((place + 1) % peers.size());
    peers.set(
        place, TestNode.start(folder, peer.id().value(), peer.port(), Optional.of(other.uri()), 0));
    get(peers.get(place).node().loaded());
  }

  private void move() {
    var from = peers.stream().filter(ActorChaosTest::holdsFirstShard).findFirst().orElseThrow();
    var to = peers.stream().filter(peer -> !holdsFirstShard(peer)).findFirst().orElseThrow();
    var route = new ReplicaChangeRequest.TransferRoute(new ShardId(0), null, from.id(), to.id());
    var method = random.nextBoolean() ? TransferMethod.SNAPSHOT : TransferMethod.STREAM_RECORDS;
    get(
        from.node()
            .collections()
            .changeShards("c", new ReplicaChangeRequest.Transfer(route, false, method), LIMIT));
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
    return peers.stream().allMatch(peer -> BackupsTest.entry(peer).runningRestore().isEmpty())
        && peers.stream()
            .map(ActorChaosTest::report)
            .allMatch(now ->
                now.resharding() == null
                    && now.transfers().isEmpty()
                    && now.local().stream().allMatch(replica -> replica.state().isActive()));
  }

  private boolean areEqual(String collection) {
    var digests =
        peers.stream()
            .flatMap(peer -> get(peer.node().cluster().digests(collection)).entrySet().stream())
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
