package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One seeded run: the collection is resharded to random counts, replicas move and faults occur
 * while clients write and read. Invariants, in addition to those of {@link ConvergenceCheck},
 * {@link ClientWrites} and {@link PointContests}:
 *
 * <ul>
 *   <li>ReshardKeepsAll: in every stage, a read returns each point once, with its last acknowledged
 *       write. Filters and conditional updates also find it.
 *   <li>AckedWritesSurvive: at the end, every point is in the shard that owns it.
 * </ul>
 */
final class ReshardingSimulation {
  private static final int[] KEPT_EVENTS = {1_000_000, 200, 20};
  private static final long SECOND = 1_000_000_000;
  private static final long FAULTS = 15 * SECOND;
  private static final long CALM = 5 * SECOND;
  private static final int MAX_SHARDS = 6;
  private static final int MAX_STEPWISE_SHARDS = 4;

  private final SplittableRandom random;
  private final SimulatedCluster cluster;
  private final SimulatedShardClients operators;
  private final PointHistory history;
  private final CollectionClients clients;
  private final ClusterFaultInjector faults;
  private final PointContests contests;
  private final boolean faulty;

  /** True in a quarter of the runs, which reshard by direction instead of to a count. */
  private final boolean stepwise;

  private int reshardings;

  /** Sets up a run. See {@link ReplicationSimulation#ReplicationSimulation} for the parameters. */
  ReshardingSimulation(long seed, Set<SafetyMechanism> lacking, @Nullable Consumer<String> lines) {
    random = new SplittableRandom(seed);
    stepwise = seed % 4 == 3;
    int size = random.nextInt(4) == 0 ? 5 : 3;
    cluster =
        new SimulatedCluster(
            random.split(),
            size,
            KEPT_EVENTS[random.nextInt(3)],
            ReplicationSimulation.maxSkewMillis(seed),
            lacking,
            lines);
    operators = new SimulatedShardClients(cluster, random.split());
    history = new PointHistory(cluster);
    clients = new CollectionClients(cluster, operators, history, random.split());
    faults = new ClusterFaultInjector(cluster, operators, random.split());
    contests = new PointContests(cluster, random.split());
    faulty = ReplicationSimulation.hasFaults(seed);
    int replicas = random.nextInt(1, 4);
    ReplicationSimulation.begin(
        cluster,
        replicas,
        Math.min(replicas, random.nextInt(1, 3)),
        ReplicationSimulation.settings(seed, replicas));
    cluster.consensus().listen(this::committed);
  }

  SimulationCounts run() {
    clients.fill();
    cluster.pass(2 * SECOND);
    if (!faulty) {
      faults.end();
    }
    sometime(70, FAULTS + CALM, clients::write);
    sometime(80, FAULTS + CALM, clients::read);
    sometime(3, FAULTS, contests::start);
    sometime(15, FAULTS, this::reshard);
    sometime(random.nextInt(5), FAULTS, faults::strike);
    sometime(random.nextInt(4), FAULTS, this::moveReplica);
    var rollback = new VolumeRollback(cluster, random, FAULTS);
    cluster.pass(FAULTS);
    faults.end();
    cluster.pass(CALM);
    var healing = new ConvergenceCheck(cluster);
    healing.await();
    boolean rolledBack = random.nextInt(3) == 0 && rollback.strike();
    if (rolledBack) {
      sometime(10, SECOND / 2, clients::write);
      sometime(10, SECOND / 2, clients::read);
      sometime(1, SECOND / 10, contests::start);
      cluster.pass(CALM);
      healing.await();
    }
    var points = owned(healing);
    history.survives(points);
    contests.check(points);
    return new SimulationCounts(
        faults.count(),
        cluster.consensus().transfers(),
        reshardings,
        history.acknowledged(),
        history.reads(),
        cluster.writes().repetitions(),
        contests.checked(),
        0,
        rolledBack ? 1 : 0);
  }

  private List<PointRecord> owned(ConvergenceCheck healed) {
    var entry = cluster.consensus().collection();
    var ring = new HashRing(entry.shardIds());
    var all = new ArrayList<PointRecord>();
    for (var shard : entry.shardIds()) {
      for (var point : healed.points(entry.replica(shard)).matching(Filter.ALL)) {
        if (!ring.owner(point.id()).equals(shard)) {
          throw new AssertionError(
              "ReshardKeepsAll: point %s stays in shard %s".formatted(point.id(), shard));
        }
        all.add(point);
      }
    }
    return all;
  }

  private void reshard() {
    var entry = cluster.consensus().collection();
    int from = entry.shards().size();
    var first = randomPeers(entry);
    var resize = stepwise ? null : randomResize(entry);
    boolean up =
        resize == null ? from <= random.nextInt(1, MAX_STEPWISE_SHARDS) : resize.to() > from;
    operators.ask(
        new CatalogCommand.StartResharding(
            entry.uuid(), new UUID(0, 1), up, null, first, resize, true));
  }

  private CatalogCommand.StartResharding.Resize randomResize(CollectionEntry entry) {
    int from = entry.shards().size();
    int to = random.nextInt(1, MAX_SHARDS + 1);
    return new CatalogCommand.StartResharding.Resize(
        from, to, IntStream.range(from + 1, to).mapToObj(_ -> randomPeers(entry)).toList());
  }

  private List<PeerId> randomPeers(CollectionEntry entry) {
    var peers = new ArrayList<>(cluster.peers().stream().map(SimulatedPeer::id).toList());
    Collections.shuffle(peers, random);
    return peers.subList(0, entry.config().params().replicationFactor());
  }

  private void abort() {
    operators.ask(
        new CatalogCommand.AbortResharding(
            cluster.consensus().collection().uuid(), 0, "user request"));
  }

  private void moveReplica() {
    var shards = cluster.consensus().collection().shardIds();
    operators.moveReplica(shards.get(random.nextInt(shards.size())));
  }

  private void sometime(int times, long within, Runnable task) {
    for (int i = 0; i < times; i++) {
      cluster.time().after(random.nextLong(within), task);
    }
  }

  /** Adds faults and load right after a metadata change, while only some peers have applied it. */
  private void committed(CatalogEvent event) {
    history.committed();
    faults.committed(event);
    if (event instanceof CatalogEvent.LeaderElected) {
      return; // writes cause elections, so load after each of those might never end
    }
    if (event instanceof CatalogEvent.ReshardingAdvanced && random.nextInt(3) == 0) {
      sometime(1, SECOND / 50, contests::start);
    }
    sometime(2, SECOND / 50, clients::write);
    sometime(1, SECOND / 50, clients::read);
    if (event instanceof CatalogEvent.ReshardingStarted
        || event instanceof CatalogEvent.MultiShardReshardingStarted) {
      reshardings++;
      sometime(random.nextInt(4) == 0 ? 1 : 0, SECOND, this::abort);
    }
  }
}
