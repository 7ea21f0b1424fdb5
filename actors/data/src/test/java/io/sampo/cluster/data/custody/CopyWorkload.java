package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.ArrivalRequest;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard;
import io.sampo.cluster.control.catalog.CatalogCommand.StartResharding;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.KeptDeletion;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyInvariants.Excuse;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.custody.SimulatedCopy.Fault;
import io.sampo.cluster.data.custody.SimulatedPeer.Status;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What users, operators and the coordinator's jobs do in a {@link CopySimulation}. */
final class CopyWorkload {
  /** The first two have the same hash code. */
  private static final List<ShardKey> KEYS =
      Stream.of("Aa", "BB", "c", "d", "e").<ShardKey>map(ShardKey.Name::new).toList();

  private static final int MAX_RING_SIZE = 3;

  private final SimulatedCluster cluster;
  private final CopyInvariants invariants;
  private final Random random;
  private long lastId;

  CopyWorkload(SimulatedCluster cluster) {
    this.cluster = cluster;
    invariants = cluster.invariants;
    random = cluster.random;
  }

  void onAnyShard(BiConsumer<CollectionEntry, ShardId> action) {
    if (cluster.hasLeader()) {
      cluster
          .any(cluster.catalog().collections().values())
          .ifPresent(entry ->
              cluster.any(entry.shardIds()).ifPresent(shard -> action.accept(entry, shard)));
    }
  }

  private List<PeerId> placement() {
    return cluster.shuffled(cluster.peers).stream()
        .limit(random.nextInt(3) == 0 ? 2 : 1)
        .map(peer -> peer.self)
        .toList();
  }

  /** Creates a collection under one of two names, or else a shard key. */
  void create() {
    var name = random.nextInt(4) == 0 ? "d" : "c";
    if (cluster.catalog().collections().containsKey(name)) {
      createKey(name, placement());
      return;
    }
    boolean isKeyed = random.nextBoolean();
    var config =
        ShardKeyFixtures.collection(name, isKeyed ? ShardingMethod.CUSTOM : ShardingMethod.AUTO)
            .config();
    var shards = new LinkedHashMap<ShardId, List<PeerId>>();
    for (int count = isKeyed ? 0 : 1 + random.nextInt(2); shards.size() < count; ) {
      shards.put(new ShardId(shards.size()), placement());
    }
    cluster.commit(
        new CatalogCommand.CreateCollection(
            name, new UUID(0, ++lastId), config, shards, ReplicaState.INITIALIZING));
  }

  void createKey(String collection, List<PeerId> peers) {
    var key = cluster.any(KEYS).orElseThrow();
    cluster.commit(
        new CatalogCommand.CreateShardKey(
            collection, key, List.of(peers), ReplicaState.INITIALIZING));
  }

  void delete(CollectionEntry entry, ShardId shard) {
    var key = entry.keyOf(shard).filter(_ -> random.nextInt(4) > 0);
    var points =
        key.isPresent() ? invariants.pointsOf(entry, shard) : invariants.pointsOf(entry.uuid());
    invariants.excuse(points.stream(), Excuse.DELETION);
    long keptFrom = cluster.nowSeconds % 2;
    if (cluster.nowSeconds % 3 == 0) {
      purge();
    }
    cluster.commit(
        key.isPresent()
            ? new CatalogCommand.DropShardKey(entry.name(), key.get(), keptFrom)
            : new CatalogCommand.DeleteCollection(entry.name(), keptFrom));
  }

  /** Makes all deletions final. */
  void purge() {
    var kept = KeptDeletion.in(cluster.catalog()).stream().map(KeptDeletion::id).toList();
    if (!kept.isEmpty()) {
      cluster.commit(new CatalogCommand.PurgeDeleted(kept));
    }
  }

  /** Returns the shards of a key without the running resharding, or with its result. */
  private static List<ShardId> ring(CollectionEntry entry, ShardId shard, boolean isNew) {
    var resharding = entry.resharding();
    return SimulatedCluster.ringOf(entry, shard).stream()
        .filter(one ->
            resharding == null || resharding.up() == isNew || !resharding.changes(one.value()))
        .toList();
  }

  void write(CollectionEntry entry, ShardId shard) {
    var resharding = entry.resharding();
    if (resharding == null || !resharding.stage().blocksWrites()) {
      int point = invariants.newPoint(entry, shard);
      var owner =
          SimulatedCluster.owner(
              ring(entry, shard, resharding != null && resharding.stage().readsUseNewRing()),
              point);
      if (cluster.write(entry.replica(owner), points -> points.set(point))) {
        cluster.trace("wrote %d to shard %s of %s", point, owner, entry.name());
      }
    }
  }

  /** Starts a move or a replication, often back to a peer that has kept a copy. */
  void transfer(CollectionEntry entry, ShardId shard) {
    var keepers =
        cluster.peers.stream()
            .filter(peer ->
                peer.own(entry.replica(shard)).isPresent()
                    && entry.stateAt(peer.self, shard).isEmpty())
            .toList();
    var to =
        cluster
            .any(keepers.isEmpty() || random.nextInt(3) > 0 ? cluster.peers : keepers)
            .orElseThrow();
    start(entry, shard, to.self, random.nextInt(5) == 0);
  }

  private void start(CollectionEntry entry, ShardId shard, PeerId to, boolean keepsSource) {
    var id = entry.replica(shard);
    var method =
        entry.stateAt(to, shard).isPresent() && random.nextBoolean()
            ? TransferMethod.WAL_DELTA
            : TransferMethod.SNAPSHOT;
    cluster
        .any(
            entry
                .holders(shard, ReplicaState::isActive)
                .filter(from -> cluster.open(from, id).isPresent())
                .toList())
        .ifPresent(from ->
            cluster.commit(
                new CatalogCommand.StartTransfer(
                    entry.uuid(), shard, from, to, keepsSource, method)));
  }

  /** Drops a replica, which may accept a write while that is being committed. */
  void drop(CollectionEntry entry, ShardId shard) {
    var id = entry.replica(shard);
    var peer = cluster.any(entry.holders(shard, _ -> true).toList()).orElseThrow();
    var replica = cluster.open(peer, id).filter(cluster.inSync(id)::contains);
    boolean isSafe = cluster.inSync(id).size() > (replica.isPresent() ? 1 : 0);
    if (isSafe && cluster.commit(new CatalogCommand.DropReplica(entry.uuid(), shard, peer))) {
      int point = invariants.newPoint(entry, shard);
      replica
          .filter(_ -> entry.resharding() == null && SimulatedCluster.owns(entry, shard, point))
          .ifPresent(copy -> cluster.apply(copy, cluster.stamp(peer), points -> points.set(point)));
    }
  }

  void reshard(CollectionEntry entry, ShardId shard) {
    int from = SimulatedCluster.ringOf(entry, shard).size();
    int to = 1 + random.nextInt(MAX_RING_SIZE);
    var further = Stream.generate(this::placement).limit(Math.max(0, to - from - 1)).toList();
    var key = entry.keyOf(shard).orElse(null);
    cluster.commit(
        new StartResharding(
            entry.uuid(),
            new UUID(3, ++lastId),
            to > from,
            key,
            placement(),
            new StartResharding.Resize(from, to, further),
            true));
  }

  /** Aborts a transfer, or else a resharding. */
  void abort(CollectionEntry entry) {
    cluster
        .any(entry.transfers())
        .ifPresentOrElse(
            transfer ->
                cluster.commit(
                    new CatalogCommand.AbortTransfer(entry.uuid(), transfer.number(), "requested")),
            () -> abortResharding(entry));
  }

  void abortResharding(CollectionEntry entry) {
    var resharding = entry.resharding();
    if (resharding != null && resharding.stage().mayAbort() && cluster.hasLeader()) {
      var any = resharding.shards().getFirst();
      for (int point : invariants.pointsOf(entry, any).stream().toArray()) {
        var owner = SimulatedCluster.owner(ring(entry, any, false), point);
        if (!owner.equals(SimulatedCluster.owner(ring(entry, any, true), point))) {
          invariants.returned(point, entry.replica(owner));
        }
      }
      cluster.commit(new CatalogCommand.AbortResharding(entry.uuid(), 0, "requested"));
    }
  }

  /** Takes the next step of a collection's transfers, recoveries and resharding. */
  void advance(UUID collection) {
    Supplier<CollectionEntry> entry = () -> cluster.catalog().collection(collection).orElseThrow();
    entry.get().transfers().forEach(transfer -> finish(collection, transfer));
    for (var shard : entry.get().shardIds()) {
      var replicas = cluster.inSync(entry.get().replica(shard));
      replicas.forEach(from -> replicas.forEach(into -> cluster.merge(from, into)));
      for (var dead : entry.get().holders(shard, ReplicaState.DEAD::equals).toList()) {
        if (cluster.peer(dead).status == Status.UP) {
          start(entry.get(), shard, dead, true);
        }
      }
    }
    var resharding = entry.get().resharding();
    if (resharding != null) {
      advance(entry.get(), resharding);
    }
  }

  private void finish(UUID collection, TransferEntry transfer) {
    var id = new ReplicaId(collection, new ShardId(transfer.shard()));
    var source = cluster.open(new PeerId(transfer.from()), id).orElse(null);
    var target = cluster.open(new PeerId(transfer.to()), id).orElse(null);
    if (source == null) {
      cluster.commit(new CatalogCommand.AbortTransfer(collection, transfer.number(), "no source"));
    } else if (target != null) {
      cluster.inSync(id).forEach(replica -> cluster.merge(target, replica));
      target.adopt(source);
      target.record =
          target.record.withIncarnation(
              cluster.catalog().require(id).epochsOf(id.shard()).incarnation());
      invariants.checkLosses("a transfer");
      cluster.commit(new CatalogCommand.OpenTransfer(collection, transfer.number()));
      cluster.commit(new CatalogCommand.FinishTransfer(collection, transfer.number()));
    }
  }

  private void advance(CollectionEntry entry, ReshardingEntry resharding) {
    var shards = ReshardingRules.shards(entry, resharding.key());
    if (shards.stream().anyMatch(shard -> cluster.inSync(entry.replica(shard)).isEmpty())) {
      return;
    }
    var stage = resharding.stage();
    var ring = ring(entry, shards.getFirst(), stage != ReshardingStage.ABORTING);
    if (stage.mayEnd()) {
      for (var shard : ring) {
        cluster.write(
            entry.replica(shard),
            points ->
                Arrays.stream(points.stream().toArray())
                    .filter(point -> !SimulatedCluster.owner(ring, point).equals(shard))
                    .forEach(points::clear));
      }
      invariants.checkLosses("the end of a resharding");
      cluster.commit(new CatalogCommand.EndResharding(entry.uuid(), resharding.number(), Map.of()));
      return;
    }
    if (stage.mayAbort()) {
      migrate(entry, ring(entry, shards.getFirst(), false), ring, stage.blocksWrites());
    }
    if (stage == ReshardingStage.HANDING_OVER && !awaitArrivals(entry, resharding, ring)) {
      return;
    }
    var next =
        stage == ReshardingStage.MIGRATING_POINTS
            ? ReshardingStage.HANDING_OVER
            : stage.mayAbort()
                ? ReshardingStage.READ_HASH_RING_COMMITTED
                : ReshardingStage.WRITE_HASH_RING_COMMITTED;
    cluster.commit(
        new CatalogCommand.AdvanceResharding(
            entry.uuid(), resharding.number(), resharding.since(), next));
  }

  /** Returns false if a target's replica has not reported, so that the handover is repeated. */
  private boolean awaitArrivals(
      CollectionEntry entry, ReshardingEntry resharding, List<ShardId> ring) {
    var targets = resharding.up() ? resharding.shards() : ring;
    var request = new ArrivalRequest(entry.uuid(), targets, cluster.catalog().index());
    cluster.commit(request.toCommand());
    cluster.peers(Status.UP).forEach(peer -> peer.fence.report());
    return request.isAnsweredIn(cluster.catalog());
  }

  private void migrate(
      CollectionEntry entry, List<ShardId> from, List<ShardId> to, boolean isLast) {
    var served = new BitSet();
    from.forEach(shard -> served.or(cluster.inSync(entry.replica(shard)).getFirst().points));
    IntPredicate moves =
        point -> !SimulatedCluster.owner(from, point).equals(SimulatedCluster.owner(to, point));
    for (var shard : to) {
      var moved =
          served.stream()
              .filter(moves)
              .filter(point -> SimulatedCluster.owner(to, point).equals(shard))
              .toArray();
      if (!from.contains(shard) || from.size() > to.size()) {
        cluster.write(entry.replica(shard), points -> Arrays.stream(moved).forEach(points::set));
      }
    }
    if (isLast) {
      invariants.handedOver(served);
      invariants.excuse(
          invariants.pointsOf(entry, from.getFirst()).stream()
              .filter(moves)
              .filter(point -> !served.get(point)),
          Excuse.RESHARDING);
    }
  }

  /** Restores a collection to no points. One replica of each shard replaces its files. */
  void restore(CollectionEntry entry) {
    var runner = cluster.peers(Status.UP).getFirst().self;
    var step = new RestoreEntry.Step(runner, RestoreStage.COPYING, 0, entry.shards().size());
    var job = new RestoreEntry.Job(new UUID(4, ++lastId), new RestoreEntry.Source.Snapshot(), 0, 1);
    if (entry.shardIds().stream().anyMatch(shard -> cluster.inSync(entry.replica(shard)).isEmpty())
        || !cluster.commit(new CatalogCommand.StartRestore(entry.uuid(), null, job, step, null))) {
      return;
    }
    var replaced = invariants.pointsOf(entry.uuid());
    invariants.excuse(replaced.stream(), Excuse.RESTORE);
    for (var shard : entry.shardIds()) {
      var id = entry.replica(shard);
      var holder =
          entry
              .holders(shard, ReplicaState::isActive)
              .filter(peer -> cluster.open(peer, id).isPresent())
              .findFirst()
              .orElseThrow();
      var replica = cluster.open(holder, id).orElseThrow();
      advanceRestore(id.collection(), step.installing(shard, holder));
      cluster.commit(
          new ReviveShard(entry.uuid(), shard, holder, new ReviveShard.Renewal.Restore(0)));
      long incarnation = cluster.catalog().require(id).epochsOf(shard).incarnation();
      cluster.apply(replica, cluster.stamp(holder), BitSet::clear);
      replica.record = replica.record.withIncarnation(incarnation);
      cluster.commit(
          new ReviveShard(
              entry.uuid(), shard, holder, new ReviveShard.Renewal.Restore(incarnation)));
    }
    advanceRestore(entry.uuid(), step.at(RestoreStage.FINISHED, step.total()));
    invariants.restored(replaced);
  }

  private void advanceRestore(UUID collection, RestoreEntry.Step next) {
    var restore =
        cluster
            .catalog()
            .collection(collection)
            .flatMap(CollectionEntry::runningRestore)
            .orElseThrow();
    cluster.commit(new CatalogCommand.AdvanceRestore(collection, restore.since(), next, null));
  }

  /** Promotes any stale copy of a shard whose in-sync replicas are down or set aside. */
  void promote(CollectionEntry entry, ShardId shard) {
    var id = entry.replica(shard);
    var peer =
        cluster
            .any(cluster.peers(Status.UP).stream().filter(one -> one.own(id).isPresent()).toList())
            .orElse(null);
    if (peer == null || !cluster.inSync(id).isEmpty() || entry.resharding() != null) {
      return;
    }
    var copy = peer.own(id).orElseThrow();
    boolean isOpen =
        entry.stateAt(peer.self, shard).isPresent()
            ? peer.open(id).isPresent()
            : copy.hasShard
                && copy.fault == Fault.NONE
                && copy.record.isCurrentIn(entry, peer.self);
    if (isOpen
        && CatalogStateMachine.decide(cluster.catalog(), peer.promotionOf(id, 0), Long.MAX_VALUE)
            .rejection()
            .isEmpty()) {
      invariants.excuseAllBut(copy, Excuse.PROMOTION);
      cluster.commit(peer.promotionOf(id, 0));
    }
  }

  /** Damages a point of a shard's only in-sync replica, which a salvage then gives up. */
  void salvage(CollectionEntry entry, ShardId shard) {
    var holders = entry.holders(shard, ReplicaState::isActive).toList();
    if (holders.size() == 1 && entry.resharding() == null) {
      cluster
          .open(holders.getFirst(), entry.replica(shard))
          .filter(copy -> !copy.points.isEmpty())
          .ifPresent(copy -> {
            cluster.peer(holders.getFirst()).keep(copy, Place.SALVAGED, Reason.SALVAGED);
            invariants.excuse(copy.points.stream().limit(1), Excuse.SALVAGE);
            copy.points.clear(copy.points.nextSetBit(0));
            copy.record = copy.record.withReason(Reason.LOSSY, cluster.catalog().index());
          });
    }
  }
}
