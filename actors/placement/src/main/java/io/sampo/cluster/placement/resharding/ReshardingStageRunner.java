package io.sampo.cluster.placement.resharding;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.actor.ReshardingStreamRecordsActor;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt at the current stage of a resharding: it does the stage's work, and commits the next
/// stage. After a failure, {@link ReshardingJob} or its successor on another peer starts a new one.
///
/// ## Terms
///
/// - A *ring* assigns each point id to a shard. A *moving* point has different owners in the old
///   and the new ring: a *source* shard, and a *target* shard.
/// - A shard's *sender* is the one in-sync replica that works for it during this attempt.
/// - To *migrate* is to have a sender merge its moving points into their targets: all of them at
///   first, and then those that its WAL shows to have changed.
/// - To *gather* is to have a sender fetch the writes that only other in-sync replicas have.
/// - A shard is *lost* if forced removals have taken all its replicas. That aborts the resharding
///   while it can be aborted. Stage 4 skips a lost source, but cannot do without a target. Stage 5
///   skips a lost target.
///
/// ## Stages
///
/// A stage may assume what its predecessor has done, but not that any peer knows of it. So each
/// first waits until all live peers have applied it. A peer that is cut off may still use the old
/// ring.
///
/// 1. **Migrating points.** Reads and writes use the old ring. It assumes nothing about the
///    targets, which may be unopened or have copies from an earlier attempt. It opens new shards
///    (before the wait), migrates, and waits until the targets have indexed their points. That can
///    take hours, so it migrates again, to leave little for the handover.
/// 2. **Handing over.** Writes to moving points wait. It may assume that the targets are open, and
///    lack only recent changes. It gathers, marks the sources' and targets' replicas Dead that do
///    not respond, and migrates. If that fails or takes over 4 s, the job returns to stage 1, which
///    lets writes go on. Last, the targets report the arrival of their points.
/// 3. **Read ring committed.** Reads use the new ring, and writes still wait. It may assume that
///    the targets have every write to a moving point that an in-sync replica had. It only waits, so
///    that no live peer reads from a source once writes go to the targets.
/// 4. **Write ring committed.** Reads and writes use the new ring. It may assume that no live peer
///    needs the sources' copies, but not that the targets have everything: a replica that was cut
///    off may have taken writes. It migrates those that have turned up, so that reads see them even
///    if the rest fails. It then gathers, which needs all replicas in sync, and migrates again.
///    Last it deletes the moved points, unless the end of the resharding drops their shards. New
///    shards also gather, and delete the points that they do not own.
/// 5. **Aborting** replaces stages 3 and 4, and only when shards were to be removed. It may assume
///    that no peer has used the new ring, so that the targets' copies are redundant. It gathers on
///    the targets, again with all replicas in sync, and deletes those copies.
///
/// ## Invariants
///
/// - Every step is idempotent, and the commit of an outdated attempt advances nothing. So an
///   attempt may fail anywhere, and may overlap with its successor.
/// - Points migrate only out of sources, and never in stages 3 and 5.
/// - Reads switch only after the targets' reports, so every catalog with the new ring recognizes a
///   volume from before the handover as rolled back.
/// - Points are deleted only in stages 4 and 5, which no other stage follows. So the ring by which
///   they are deleted is final.
/// - A source's points are deleted only after the writes of all its replicas, except a listener's,
///   have migrated. If a Dead replica is dropped instead of recovered, the resharding goes on, and
///   the writes to moved points that only this replica had are lost.
///
/// See `docs/contributing/protocols.md#resharding`.
final class ReshardingStageRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ReshardingStageRunner.class);

  /**
   * The timeout of the handover, during which client writes are blocked. It is shorter than the
   * time after which blocked writes fail.
   */
  private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(4);

  /**
   * The limit on the sources' encoded version vectors, which must fit into one Raft entry. Larger
   * ones are left out, and readers of the feed then see a gap.
   */
  private static final int MAX_VERSION_CHARS = 512 << 10;

  private final CollectionEntry entry;
  private final ReshardingHashRings rings;
  private final ReshardingClusterClient port;
  private final Consumer<TransferActor> spawner;
  private final Map<ShardId, PeerId> senders = new ConcurrentHashMap<>();

  ReshardingStageRunner(
      CollectionEntry entry,
      ReshardingHashRings rings,
      ReshardingClusterClient port,
      Consumer<TransferActor> spawner) {
    assert rings.change().equals(entry.resharding()) : "the rings are of another stage";
    this.entry = entry;
    this.rings = rings;
    this.port = port;
    this.spawner = spawner;
  }

  /** Runs the current resharding stage and commits the next one. Idempotent. */
  CompletionStage<Void> run() {
    var lost =
        Stream.concat(rings.sourceShards().stream(), rings.targetShards().stream())
            .filter(this::isLost)
            .findFirst();
    if (lost.isPresent() && rings.change().stage().mayAbort()) {
      return abort("shard " + lost.get() + " has lost all its replicas");
    }
    return switch (rings.change().stage()) {
      case MIGRATING_POINTS -> migrate();
      case HANDING_OVER -> handOver();
      case READ_HASH_RING_COMMITTED ->
          awaitStageOnAllPeers()
              .thenCompose(_ -> advance(ReshardingStage.WRITE_HASH_RING_COMMITTED));
      case WRITE_HASH_RING_COMMITTED -> finish();
      case ABORTING ->
          awaitStageOnAllPeers()
              .thenCompose(_ -> each(surviving(rings.targetShards()), this::gatherAll))
              .thenCompose(_ -> each(surviving(rings.targetShards()), this::clean))
              .thenCompose(_ -> end(Map.of()));
    };
  }

  /**
   * Returns true if forced removals have taken all replicas of the shard. The resharding must not
   * wait for it, because the shard can only be restored afterwards.
   */
  private boolean isLost(ShardId shard) {
    return entry.replicas(shard).isEmpty();
  }

  private List<ShardId> surviving(List<ShardId> shards) {
    return shards.stream().filter(shard -> !isLost(shard)).toList();
  }

  private CompletionStage<Void> abort(String reason) {
    assert rings.change().stage().mayAbort() : "too late to abort " + rings.change();
    return port.commit(
        new CatalogCommand.AbortResharding(entry.uuid(), rings.change().number(), reason));
  }

  private CompletionStage<Void> migrate() {
    var opened =
        rings.change().up()
            ? open(rings.targetShards())
            : CompletableFuture.<Void>completedFuture(null);
    return opened
        // Wait until all peers know of the resharding. They then retain tombstones, so a retried
        // migration cannot miss a deletion.
        .thenCompose(_ -> awaitStageOnAllPeers())
        .thenCompose(_ -> byPeer(rings.sourceShards(), this::migrateFrom))
        .thenCompose(_ -> indexed())
        .thenCompose(_ -> byPeer(rings.sourceShards(), this::migrateFrom))
        .thenCompose(_ -> advance(ReshardingStage.HANDING_OVER));
  }

  /**
   * Waits until the target shards have built their HNSW graphs, so that searches on them need no
   * full scan. Waiting also starts a delayed build, so all peers are awaited at once.
   */
  private CompletionStage<Void> indexed() {
    LOG.info("resharding of {}: Indexing", entry.name());
    var targets = new LinkedHashMap<PeerId, List<ShardId>>();
    for (var shard : rings.targetShards()) {
      withoutListeners(holders(shard, ReplicaState::getsWrites))
          .forEach(peer -> targets.computeIfAbsent(peer, _ -> new ArrayList<>()).add(shard));
    }
    return concurrently(
        targets.entrySet(),
        own -> each(own.getValue(), shard -> port.awaitGraphs(own.getKey(), entry.replica(shard))));
  }

  /** Activates all replicas of the new shards together, before any point migrates. */
  private CompletionStage<Void> open(List<ShardId> shards) {
    var unopened = new LinkedHashMap<PeerId, List<ShardId>>();
    for (var shard : shards) {
      var fresh = holders(shard, ReplicaState.PARTIAL::equals);
      if (fresh.isEmpty() && !entry.hasActive(shard)) {
        return abort("no peer has the new shard " + shard);
      }
      fresh.stream()
          .filter(peer -> !entry.isFilled(shard, peer))
          .forEach(peer -> unopened.computeIfAbsent(peer, _ -> new ArrayList<>()).add(shard));
    }
    return concurrently(unopened.entrySet(), own -> open(own.getValue(), own.getKey()));
  }

  /**
   * Activates a peer's new replicas in one commit. If the peer is unreachable, they are marked Dead
   * and are recovered later.
   */
  private CompletionStage<Void> open(List<ShardId> shards, PeerId peer) {
    return each(shards, shard -> port.awaitCatalogOn(peer, entry.replica(shard), since()))
        .thenCompose(_ -> become(shards, peer, ReplicaState.PARTIAL, ReplicaState.ACTIVE))
        .exceptionallyCompose(_ -> become(shards, peer, ReplicaState.PARTIAL, ReplicaState.DEAD));
  }

  private CompletionStage<Void> migrateFrom(ShardId sourceShard) {
    assert rings.sourceShards().contains(sourceShard) : "shard " + sourceShard + " is no source";
    assert !rings.change().rollsBack() : "points migrate while their copies are deleted";
    var sender = sender(sourceShard);
    var transfer =
        new ReshardingStreamRecordsActor(
            entry.name(),
            sourceShard,
            sender,
            () -> port.migratePoints(sender, entry.replica(sourceShard), rings.change().number()));
    spawner.accept(transfer);
    return transfer.result();
  }

  /**
   * Deletes the points that the shard does not own. One replica performs the deletion, and the
   * other replicas then catch up from it.
   */
  private CompletionStage<Void> clean(ShardId shard) {
    assert rings.change().stage().mayEnd() : "the ring is not final in " + rings.change();
    assert rings.readers().contains(shard) : "shard " + shard + " would lose all its points";
    var id = entry.replica(shard);
    var sender = sender(shard);
    return port.clean(sender, id)
        .thenCompose(_ -> each(others(shard), peer -> port.pull(peer, id, sender)));
  }

  /**
   * Deletes the points that a new shard does not own. A peer that missed the removal of an earlier
   * shard with the same id still has that shard's points, so every replica is scanned.
   */
  private CompletionStage<Void> cleanEachReplica(ShardId shard) {
    return gather(shard)
        .thenCompose(_ -> each(others(shard), peer -> port.clean(peer, entry.replica(shard))))
        .thenCompose(_ -> clean(shard));
  }

  /** Returns the peers with an in-sync replica of the shard, except its sender. */
  private List<PeerId> others(ShardId shard) {
    return holders(shard, ReplicaState::mayLeadWrites).stream()
        .filter(peer -> !peer.equals(sender(shard)))
        .toList();
  }

  /** Runs stage 2 for all sources at once, because little is left and clients are waiting. */
  private CompletionStage<Void> handOver() {
    var given =
        awaitStageOnAllPeers()
            .thenCompose(_ -> concurrently(rings.targetShards(), this::awaitStageOnReplicas))
            .thenCompose(_ ->
                concurrently(
                    rings.sourceShards(),
                    sourceShard -> gather(sourceShard).thenCompose(_ -> migrateFrom(sourceShard))));
    return port.within(HAND_OVER_TIMEOUT, given)
        .thenCompose(_ -> port.awaitArrivals(entry.uuid(), rings.targetShards()))
        .thenCompose(_ -> advance(ReshardingStage.READ_HASH_RING_COMMITTED));
  }

  /** Marks the replicas of a target Dead that do not respond, except its sender, which must. */
  private CompletionStage<Void> awaitStageOnReplicas(ShardId target) {
    var id = entry.replica(target);
    return port.awaitCatalogOn(sender(target), id, since())
        .thenCompose(_ ->
            concurrently(
                others(target),
                peer ->
                    port.awaitCatalogOn(peer, id, since())
                        .exceptionallyCompose(_ ->
                            become(
                                List.of(target), peer, ReplicaState.ACTIVE, ReplicaState.DEAD))));
  }

  /** Gathers, and marks an unreachable replica Dead, because it might still accept writes. */
  private CompletionStage<Void> gather(ShardId sourceShard) {
    return gather(
        sourceShard,
        peer -> become(List.of(sourceShard), peer, ReplicaState.ACTIVE, ReplicaState.DEAD));
  }

  /**
   * Has the shard's sender fetch the writes that the other in-sync replicas accepted before this
   * stage. {@code silent} is called for each peer that does not respond.
   */
  private CompletionStage<Void> gather(
      ShardId shard, Function<PeerId, CompletionStage<Void>> silent) {
    var id = entry.replica(shard);
    var sender = sender(shard);
    return port.awaitCatalogOn(sender, id, since())
        .thenCompose(_ ->
            each(
                others(shard),
                peer ->
                    port.awaitCatalogOn(peer, id, since())
                        .handle((_, failure) ->
                            failure == null ? port.pull(sender, id, peer) : silent.apply(peer))
                        .thenCompose(done -> done)));
  }

  /**
   * Collects the writes of all of a shard's replicas on one replica. Fails unless every replica is
   * in sync and reachable, because a missing replica could hold writes that would never be
   * migrated.
   */
  private CompletionStage<Void> gatherAll(ShardId shard) {
    Function<PeerId, CompletionStage<Void>> lacking =
        peer ->
            CompletableFuture.failedFuture(
                RejectedException.shardUnavailable(
                    "the replica of shard %s on peer %s is not complete".formatted(shard, peer)));
    return each(
            withoutListeners(
                holders(shard, state -> !state.isActive() && state != ReplicaState.LISTENER)),
            lacking)
        .thenCompose(_ -> gather(shard, lacking));
  }

  private CompletionStage<Void> finish() {
    var remaining = surviving(rings.sourceShards());
    return awaitStageOnAllPeers()
        .thenCompose(_ -> byPeer(remaining, this::migrateFrom))
        .thenCompose(_ -> each(remaining, this::gatherAll))
        .thenCompose(_ -> sourceVersions())
        .thenCompose(versions ->
            byPeer(remaining, this::migrateFrom)
                .thenCompose(_ -> cleanAfterGrowth())
                .thenCompose(_ -> end(versions)));
  }

  private CompletionStage<Void> cleanAfterGrowth() {
    return rings.change().up()
        ? byPeer(surviving(rings.sourceShards()), this::clean)
            .thenCompose(_ -> byPeer(rings.targetShards(), this::cleanEachReplica))
        : CompletableFuture.completedFuture(null);
  }

  private long since() {
    return rings.change().since();
  }

  /** Waits until all live peers know the current stage. */
  private CompletionStage<Void> awaitStageOnAllPeers() {
    return port.awaitCatalogOnAll(since());
  }

  private CompletionStage<Void> advance(ReshardingStage next) {
    var change = rings.change();
    return port.commit(
        new CatalogCommand.AdvanceResharding(entry.uuid(), change.number(), change.since(), next));
  }

  private CompletionStage<Void> end(Map<Integer, String> versions) {
    assert rings.change().stage().mayEnd() : "too early to end " + rings.change();
    return port.commit(
        new CatalogCommand.EndResharding(entry.uuid(), rings.change().number(), versions));
  }

  /**
   * Returns what the sources have logged, if readers of changes need it. The last migration must
   * follow, because a dropped replica may deliver further writes at any time.
   */
  private CompletionStage<Map<Integer, String>> sourceVersions() {
    if (entry.config().settings().changeRetention().isEmpty()
        || rings.sourceShards().stream().anyMatch(this::isLost)) {
      return CompletableFuture.completedFuture(Map.of());
    }
    var versions = new ConcurrentHashMap<Integer, String>();
    return byPeer(
            rings.sourceShards(),
            shard ->
                port.versions(sender(shard), entry.replica(shard))
                    .thenApply(VersionVectorCodec::write)
                    .thenAccept(bytes ->
                        versions.put(shard.value(), Base64.getEncoder().encodeToString(bytes))))
        .thenApply(_ ->
            versions.values().stream().mapToLong(String::length).sum() <= MAX_VERSION_CHARS
                ? versions
                : Map.of());
  }

  private CompletionStage<Void> become(
      List<ShardId> shards, PeerId peer, ReplicaState from, ReplicaState to) {
    return port.commit(new CatalogCommand.SetReplicaStates(entry.uuid(), shards, peer, from, to));
  }

  /**
   * Returns the peer of the shard's sender. It stays the same during an attempt, so that the
   * replica that has gathered is the one that migrates.
   */
  private PeerId sender(ShardId shard) {
    return senders.computeIfAbsent(shard, this::chooseSender);
  }

  /** Selects a peer with an active replica, preferring a live one. */
  private PeerId chooseSender(ShardId shard) {
    return holders(shard, ReplicaState::isActive).stream()
        .min(
            Comparator.comparing((PeerId peer) -> !port.canWork(peer))
                .thenComparing(port::isListener))
        .orElseThrow(
            () -> RejectedException.shardUnavailable("shard " + shard + " has no active replica"));
  }

  private List<PeerId> withoutListeners(List<PeerId> peers) {
    return peers.stream().filter(peer -> !port.isListener(peer)).toList();
  }

  private List<PeerId> holders(ShardId shard, Predicate<ReplicaState> states) {
    return entry.holders(shard, states).toList();
  }

  /**
   * Runs {@code work} for each shard. Different peers work in parallel, but each peer handles one
   * shard at a time, to leave disk bandwidth for clients.
   */
  private CompletionStage<Void> byPeer(
      List<ShardId> shards, Function<ShardId, CompletionStage<Void>> work) {
    return concurrently(
        shards.stream().collect(Collectors.groupingBy(this::sender)).values(),
        own -> each(own, work));
  }

  private static <T> CompletionStage<Void> concurrently(
      Collection<T> all, Function<T, CompletionStage<Void>> work) {
    return Futures.all(all.stream().map(work));
  }

  private static <T> CompletionStage<Void> each(
      List<T> all, Function<T, CompletionStage<Void>> work) {
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (var one : all) {
      done = done.thenCompose(_ -> work.apply(one));
    }
    return done;
  }
}
