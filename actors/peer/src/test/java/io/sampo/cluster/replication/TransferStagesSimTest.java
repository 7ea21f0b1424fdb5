package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves a replica under load, and injects each fault into each peer role at each stage. */
class TransferStagesSimTest {
  private static final long MILLI = 1_000_000;
  private static final int SEEDS = 3;

  enum Party {
    SOURCE,
    TARGET,
    COORDINATOR
  }

  static List<Arguments> cases() {
    var cases = new ArrayList<Arguments>();
    for (var method :
        List.of(TransferMethod.SNAPSHOT, TransferMethod.STREAM_RECORDS, TransferMethod.WAL_DELTA)) {
      for (var stage : stages(method)) {
        for (var party : Party.values()) {
          for (var fault : ClusterFaultInjector.Kind.values()) {
            cases.add(Arguments.of(fault, party, stage, method));
          }
        }
      }
    }
    return cases;
  }

  private static List<TransferStage> stages(TransferMethod method) {
    var skipped =
        switch (method) {
          case WAL_DELTA -> Set.of(TransferStage.PREPARING, TransferStage.COPYING);
          case SNAPSHOT -> Set.<TransferStage>of();
          case STREAM_RECORDS, RESHARDING_STREAM_RECORDS ->
              Set.of(TransferStage.REPLAYING_WAL, TransferStage.SWITCHING_WRITES);
        };
    return Stream.of(TransferStage.values()).filter(stage -> !skipped.contains(stage)).toList();
  }

  @ParameterizedTest(name = "{0} of the {1} in {2} of {3}")
  @Tag("extended")
  @MethodSource("cases")
  void noWriteIsLostOrDoubled(
      ClusterFaultInjector.Kind fault, Party party, TransferStage stage, TransferMethod method) {
    run(fault, party, stage, method, 1);
  }

  @ParameterizedTest(name = "{0} of the {1} in {2} of {3}")
  @Tag("long")
  @MethodSource("cases")
  void noWriteIsLostOrDoubledWithMoreSeeds(
      ClusterFaultInjector.Kind fault, Party party, TransferStage stage, TransferMethod method) {
    for (int seed = 2; seed <= SEEDS; seed++) {
      run(fault, party, stage, method, seed);
    }
  }

  private static void run(
      ClusterFaultInjector.Kind fault,
      Party party,
      TransferStage stage,
      TransferMethod method,
      int seed) {
    var random = new SplittableRandom(seed);
    var cluster = new SimulatedCluster(random.split(), 5, 1_000, 2_000, Set.of(), null);
    var clients = new SimulatedShardClients(cluster, random.split());
    var faults = new ClusterFaultInjector(cluster, clients, random.split());
    ReplicationSimulation.begin(cluster, 2, 1);
    var victim = peer(cluster, party);
    cluster
        .consensus()
        .onStage(begun -> {
          if (begun.equals(stage) && faults.count() == 0) {
            cluster.time().after(0, () -> faults.strike(fault, victim));
          }
          work(cluster, clients, random, 10, 20);
        });
    work(cluster, clients, random, 80, 8_000);
    cluster.pass(1_000 * MILLI);

    move(cluster, method);
    cluster.pass(8_000 * MILLI);
    faults.end();
    new ConvergenceCheck(cluster).await();

    assertThat(faults.count()).as("faults with seed %d", seed).isOne();
    assertThat(cluster.book().acknowledged()).isGreaterThan(40);
  }

  /** Schedules {@code times} writes and as many reads within {@code millis}. */
  private static void work(
      SimulatedCluster cluster,
      SimulatedShardClients clients,
      SplittableRandom random,
      int times,
      long millis) {
    for (int i = 0; i < times; i++) {
      cluster.time().after(random.nextLong(millis * MILLI), clients::write);
      cluster.time().after(random.nextLong(millis * MILLI), clients::read);
    }
  }

  /**
   * Returns a different peer for each role. The first two peers of the cluster hold the replicas.
   */
  private static SimulatedPeer peer(SimulatedCluster cluster, Party party) {
    var coordinator = cluster.consensus().coordinator();
    var others = cluster.peers().stream().filter(peer -> !peer.equals(coordinator)).toList();
    return switch (party) {
      case SOURCE -> others.getFirst();
      case TARGET -> others.getLast();
      case COORDINATOR -> coordinator;
    };
  }

  private static void move(SimulatedCluster cluster, TransferMethod method) {
    var source = peer(cluster, Party.SOURCE);
    var move =
        new CatalogCommand.StartTransfer(
            SHARD.collection(),
            SHARD.shard(),
            source.id(),
            peer(cluster, Party.TARGET).id(),
            false,
            method);
    source.process().run(() -> source.life().commands.execute(move, Duration.ofSeconds(5)));
  }
}
