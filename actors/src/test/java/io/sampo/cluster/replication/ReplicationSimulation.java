package io.sampo.cluster.replication;

import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.catalog.CatalogEvent;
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
 * One seed: some seconds with faults, and then as many without as all need to be equal again. What
 * must hold:
 *
 * <ul>
 *   <li>AckedWritesSurvive: what a client was told is done is there at the end, and in the order in
 *       which clients heard of it.
 *   <li>NoResurrection: what was deleted does not come back, and no write begins again once its
 *       client has an answer.
 *   <li>ReadsSeeAcked: a replica that all agree is complete answers with every acknowledged write.
 *   <li>ActiveIsComplete: it has them in its log, and none becomes Active without.
 *   <li>LastCopyStays: one replica is complete at every moment.
 *   <li>NoWedge: without faults all replicas become Active, and no transfer stays.
 *   <li>ReplicasConverge: then they hold the same points.
 * </ul>
 */
final class ReplicationSimulation {
  static final ReplicaId SHARD = new ReplicaId(new UUID(4, 2), new ShardId(0));

  /** So many operations stay readable in a log: all, or too few for one that was away. */
  private static final int[] KEPT_EVENTS = {1_000_000, 200, 20};

  private static final long SECOND = 1_000_000_000;
  private static final long FAULTS = 10 * SECOND;

  /** Clients go on for so long without faults. */
  private static final long CALM = 6 * SECOND;

  private final SplittableRandom random;
  private final SimulatedCluster cluster;
  private final Clients clients;
  private final Faults faults;

  /**
   * Nothing has happened yet.
   *
   * @param lacking what the replicas have to do without
   * @param lines takes what happens
   */
  ReplicationSimulation(long seed, Set<Guard> lacking, @Nullable Consumer<String> lines) {
    random = new SplittableRandom(seed);
    int size = random.nextInt(4) == 0 ? 5 : 3;
    cluster =
        new SimulatedCluster(
            random.split(), size, KEPT_EVENTS[random.nextInt(3)], 2000, lacking, lines);
    clients = new Clients(cluster, random.split());
    faults = new Faults(cluster, clients, random.split());
    cluster.consensus().listen(this::agreed);
    begin(cluster, random.nextInt(3) == 0 ? 2 : 3, random.nextInt(1, 3));
  }

  /** With one shard, whose replicas are on the first peers. */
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
      faults.interruptWrite(); // and is back before another write misses it
    }
    faults.end();
    sometime(10, CALM, clients::write);
    sometime(40, CALM, clients::read);
    cluster.pass(CALM);
    new Healing(cluster).await();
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

  /** While replicas change places, most can go wrong. */
  private void agreed(CatalogEvent event) {
    faults.agreed(event);
    for (int i = 0; i < 3; i++) {
      cluster.time().after(random.nextLong(SECOND / 50), clients::write);
    }
  }
}
