package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.HashMap;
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
 *   <li>ReadsSeeAcked: reads from an in-sync replica reflect every acknowledged write.
 *   <li>ActiveIsComplete: an Active replica has every acknowledged write in its WAL, from the
 *       moment it becomes Active.
 *   <li>LastCopyStays: at least one replica is always in sync.
 *   <li>NoWedge: without faults, all replicas become Active and all transfers end.
 *   <li>ReplicasConverge: all replicas then hold the same points.
 * </ul>
 *
 * <p>{@link ClientWrites}, {@link PointContests} and {@link SimulatedRestore} check more. Some runs
 * end with a {@link VolumeRollback}.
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
  private final PointContests contests;
  private final boolean faulty;

  /**
   * Sets up a run without starting it.
   *
   * @param lacking the safety mechanisms to disable
   * @param lines receives the trace lines
   */
  ReplicationSimulation(long seed, Set<SafetyMechanism> lacking, @Nullable Consumer<String> lines) {
    random = new SplittableRandom(seed);
    int size = (random.nextInt(4) == 0 ? 5 : 3) - (hasHalves(seed) ? 1 : 0);
    cluster =
        new SimulatedCluster(
            random.split(),
            size,
            KEPT_EVENTS[random.nextInt(3)],
            maxSkewMillis(seed),
            servesInMinority(seed) ? SafetyMechanism.andMajority(lacking) : lacking,
            lines);
    clients = new SimulatedShardClients(cluster, random.split());
    faults = new ClusterFaultInjector(cluster, clients, random.split());
    cluster.consensus().listen(this::committed);
    contests = new PointContests(cluster, random.split());
    faulty = hasFaults(seed);
    int replicas = random.nextInt(3) == 0 || size == 2 ? 2 : 3;
    begin(cluster, replicas, random.nextInt(1, 3), settings(seed, replicas));
  }

  /** Every thirteenth run has {@code cluster.serve_in_minority}. */
  private static boolean servesInMinority(long seed) {
    return seed % 13 == 0;
  }

  /** Every eleventh run has two or four peers. */
  private static boolean hasHalves(long seed) {
    return seed % 11 == 0;
  }

  private static boolean isLinearizable(long seed) {
    return seed % 3 == 0;
  }

  /** Half of the linearizable runs have clocks that are minutes apart. */
  static int maxSkewMillis(long seed) {
    return isLinearizable(seed) && seed % 2 == 0 ? 240_000 : 2_000;
  }

  /** Every third run is linearizable, and every fifth needs two in-sync replicas. */
  static Map<String, Object> settings(long seed, int replicas) {
    var settings = new HashMap<String, Object>();
    if (isLinearizable(seed)) {
      settings.put(CollectionSetting.CONSISTENCY.key(), "linearizable");
    }
    if (seed % 5 == 0 && replicas > 1) {
      settings.put(CollectionSetting.MIN_IN_SYNC.key(), 2L);
    }
    return settings;
  }

  /** Every seventh run has only moves and reshardings, which must not disturb any write. */
  static boolean hasFaults(long seed) {
    return seed % 7 != 0;
  }

  /** Creates a collection of one shard with replicas on the first peers. */
  static void begin(SimulatedCluster cluster, int replicas, int writeFactor) {
    begin(cluster, replicas, writeFactor, Map.of());
  }

  static void begin(
      SimulatedCluster cluster, int replicas, int writeFactor, Map<String, Object> settings) {
    cluster
        .consensus()
        .begin(
            new CatalogCommand.CreateCollection(
                "c",
                SHARD.collection(),
                config(replicas, writeFactor).withSettingsFrom(settings),
                Map.of(
                    SHARD.shard(),
                    cluster.peers().stream().limit(replicas).map(SimulatedPeer::id).toList()),
                ReplicaState.ACTIVE));
    cluster.consensus().start();
    cluster.peers().forEach(peer -> peer.life().start());
    cluster.pass(2 * SECOND);
  }

  static CollectionConfig config(int replicas, int writeFactor) {
    return new CollectionConfig(
        new CollectionParams(
            VectorsConfig.NONE,
            Map.of(),
            1,
            null,
            replicas,
            writeFactor,
            null,
            null,
            true,
            null,
            null,
            null,
            null),
        HnswConfig.DEFAULTS,
        OptimizersConfig.DEFAULTS,
        WalConfig.DEFAULTS,
        null,
        null,
        null,
        null);
  }

  SimulationCounts run() {
    if (!faulty) {
      faults.end();
    }
    sometime(90, FAULTS, clients::write);
    sometime(5, FAULTS, contests::start);
    sometime(60, FAULTS, clients::read);
    sometime(random.nextInt(2, 7), FAULTS, faults::strike);
    sometime(random.nextInt(4), FAULTS, () -> clients.moveReplica(SHARD.shard()));
    var restore = new SimulatedRestore(cluster, random.split());
    if (random.nextInt(3) == 0) {
      restore.scheduleAfter(random.nextLong(2 * SECOND, FAULTS));
    }
    var rollback = new VolumeRollback(cluster, random, FAULTS);
    cluster.pass(FAULTS);
    if (faulty && random.nextInt(3) == 0) {
      faults.interruptWrite(); // the peer restarts before another write notices its absence
    }
    faults.end();
    sometime(10, CALM, clients::write);
    sometime(40, CALM, clients::read);
    cluster.pass(CALM);
    var healing = new ConvergenceCheck(cluster);
    healing.await();
    boolean rolledBack = random.nextInt(3) == 0 && rollback.strike();
    if (rolledBack) {
      sometime(10, SECOND / 2, clients::write);
      sometime(20, SECOND / 2, clients::read);
      sometime(1, SECOND / 10, contests::start);
      cluster.pass(CALM);
      healing.await();
    }
    restore.check(healing.points(SHARD));
    contests.check(healing.points(SHARD).matching(Filter.ALL));
    return new SimulationCounts(
        faults.count(),
        cluster.consensus().transfers(),
        0,
        cluster.book().acknowledged(),
        cluster.book().reads(),
        cluster.writes().repetitions(),
        contests.checked(),
        restore.isComplete() ? 1 : 0,
        rolledBack ? 1 : 0);
  }

  private void sometime(int times, long within, Runnable task) {
    for (int i = 0; i < times; i++) {
      cluster.time().after(random.nextLong(within), task);
    }
  }

  /** Adds faults and load right after a metadata change, when races are most likely. */
  private void committed(CatalogEvent event) {
    faults.committed(event);
    // Writes cause elections, so load after each of those might never end.
    if (!(event instanceof CatalogEvent.LeaderElected)) {
      sometime(3, SECOND / 50, clients::write);
      sometime(random.nextInt(6) == 0 ? 1 : 0, SECOND / 50, contests::start);
    }
  }
}
