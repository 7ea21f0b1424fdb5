package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One seeded run: a few seconds with faults, then fault-free time until the replicas converge.
 * Invariants:
 *
 * <ul>
 *   <li>AckedWritesSurvive: acknowledged writes are present at the end, in acknowledgement order.
 *   <li>NoResurrection: deleted points do not reappear, and no write is retried after its client
 *       has a response.
 *   <li>ReadsSeeAcked: reads from an in-sync replica reflect every acknowledged write.
 *   <li>ActiveIsComplete: an Active replica has every acknowledged write in its WAL, from the
 *       moment it becomes Active.
 *   <li>LastCopyStays: at least one replica is always in sync.
 *   <li>NoWedge: without faults, all replicas become Active and all transfers end.
 *   <li>ReplicasConverge: all replicas then hold the same points.
 * </ul>
 */
final class ReplicationSimulation {
  static final ReplicaId SHARD = new ReplicaId(new UUID(4, 2), new ShardId(0));

  /**
   * WAL retention choices, in operations: everything, or too few for an offline replica to catch
   * up.
   */
  private static final int[] KEPT_EVENTS = {1_000_000, 200, 20};

  private static final long SECOND = 1_000_000_000;
  private static final long FAULTS = 10 * SECOND;

  /** How long clients keep running after the last fault. */
  private static final long CALM = 6 * SECOND;

  private final SplittableRandom random;
  private final SimulatedCluster cluster;
  private final SimulatedShardClients clients;
  private final ClusterFaultInjector faults;

  /**
   * Sets up a run without starting it.
   *
   * @param lacking the safety mechanisms to disable
   * @param lines receives the trace lines
   */
  ReplicationSimulation(long seed, Set<SafetyMechanism> lacking, @Nullable Consumer<String> lines) {
    random = new SplittableRandom(seed);
    int size = random.nextInt(4) == 0 ? 5 : 3;
    cluster =
        new SimulatedCluster(
            random.split(), size, KEPT_EVENTS[random.nextInt(3)], 2000, lacking, lines);
    clients = new SimulatedShardClients(cluster, random.split());
    faults = new ClusterFaultInjector(cluster, clients, random.split());
    cluster.consensus().listen(this::committed);
    begin(cluster, random.nextInt(3) == 0 ? 2 : 3, random.nextInt(1, 3));
  }

  /** Creates a collection of one shard with replicas on the first peers. */
  static void begin(SimulatedCluster cluster, int replicas, int writeFactor) {
    cluster
        .consensus()
        .begin(
            new CatalogCommand.CreateCollection(
                "c",
                SHARD.collection(),
                config(replicas, writeFactor),
                Map.of(
                    SHARD.shard(),
                    cluster.peers().stream().limit(replicas).map(SimulatedPeer::id).toList()),
                ReplicaState.ACTIVE));
    cluster.consensus().start();
    cluster.peers().forEach(peer -> peer.life().start());
    cluster.pass(2 * SECOND);
  }

  private static CollectionConfig config(int replicas, int writeFactor) {
    return new CollectionConfig(
        new CollectionParams(
            VectorsConfig.NONE, Map.of(), 1, null, replicas, writeFactor, null, null, true, null),
        HnswConfig.DEFAULTS,
        OptimizersConfig.DEFAULTS,
        WalConfig.DEFAULTS,
        null,
        null,
        null);
  }

  SimulationCounts run() {
    sometime(120, FAULTS, clients::write);
    sometime(60, FAULTS, clients::read);
    sometime(random.nextInt(2, 7), FAULTS, faults::strike);
    sometime(random.nextInt(4), FAULTS, () -> clients.moveReplica(SHARD.shard()));
    cluster.pass(FAULTS);
    if (random.nextInt(3) == 0) {
      faults.interruptWrite(); // the peer restarts before another write notices its absence
    }
    faults.end();
    sometime(10, CALM, clients::write);
    sometime(40, CALM, clients::read);
    cluster.pass(CALM);
    new ConvergenceCheck(cluster).await();
    return new SimulationCounts(
        faults.count(),
        cluster.consensus().transfers(),
        0,
        cluster.book().acknowledged(),
        cluster.book().reads());
  }

  private void sometime(int times, long within, Runnable task) {
    for (int i = 0; i < times; i++) {
      cluster.time().after(random.nextLong(within), task);
    }
  }

  /** Adds faults and load right after a metadata change, when races are most likely. */
  private void committed(CatalogEvent event) {
    faults.committed(event);
    for (int i = 0; i < 3; i++) {
      cluster.time().after(random.nextLong(SECOND / 50), clients::write);
    }
  }
}
