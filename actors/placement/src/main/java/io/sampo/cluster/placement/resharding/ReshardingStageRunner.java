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
import io.sampo.storage.model.Rejection;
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

/**
 * Performs the work of one resharding stage, and then commits the next stage. Every step is
 * idempotent.
 */
final class ReshardingStageRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ReshardingStageRunner.class);

  /**
   * The timeout of the final migration step, during which client writes are blocked. It is shorter
   * than the time after which blocked writes fail.
   */
  private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(4);

  /** Keeps the last command small. Without the versions, readers of changes see a gap. */
  private static final int MAX_VERSION_CHARS = 512 << 10;

  private final CollectionEntry entry;
  private final ReshardingHashRings rings;
  private final ReshardingClusterClient port;
  private final Consumer<TransferActor> spawner;
  private final Map<ShardId, PeerId> sources = new ConcurrentHashMap<>();

  ReshardingStageRunner(
      CollectionEntry entry,
      ReshardingHashRings rings,
      ReshardingClusterClient port,
      Consumer<TransferActor> spawner) {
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
    var source = source(sourceShard);
    var transfer =
        new ReshardingStreamRecordsActor(
            entry.name(),
            sourceShard,
            source,
            () -> port.migratePoints(source, entry.replica(sourceShard), rings.change().number()));
    spawner.accept(transfer);
    return transfer.result();
  }

  /**
   * Deletes the points that the shard does not own. One replica performs the deletion, and the
   * other replicas then catch up from it.
   */
  private CompletionStage<Void> clean(ShardId shard) {
    var id = entry.replica(shard);
    var source = source(shard);
    return port.clean(source, id)
        .thenCompose(_ -> each(others(shard), peer -> port.pull(peer, id, source)));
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

  /** Returns the peers with an in-sync replica of the shard, except the migration source. */
  private List<PeerId> others(ShardId shard) {
    return holders(shard, ReplicaState::mayLeadWrites).stream()
        .filter(peer -> !peer.equals(source(shard)))
        .toList();
  }

  /**
   * Migrates the remaining writes, once all live peers block new writes. Each source replica first
   * fetches its missing operations from the other replicas of its shard. It then sends the affected
   * points to their new shards. All shards run concurrently, because little data is left and
   * clients are waiting.
   */
  private CompletionStage<Void> handOver() {
    var given =
        awaitStageOnAllPeers()
            .thenCompose(_ ->
                concurrently(
                    rings.sourceShards(),
                    sourceShard -> gather(sourceShard).thenCompose(_ -> migrateFrom(sourceShard))));
    return port.within(HAND_OVER_TIMEOUT, given)
        .thenCompose(_ -> advance(ReshardingStage.READ_HASH_RING_COMMITTED));
  }

  /**
   * Brings the replica that sends a shard's migrating points up to date with the shard's other
   * replicas. An unreachable replica is marked Dead, because it might still accept writes.
   */
  private CompletionStage<Void> gather(ShardId sourceShard) {
    return gather(
        sourceShard,
        peer -> become(List.of(sourceShard), peer, ReplicaState.ACTIVE, ReplicaState.DEAD));
  }

  /**
   * Brings the replica that sends a shard's migrating points up to date: it fetches the writes that
   * the other in-sync replicas accepted before this stage. {@code silent} is called for each peer
   * that does not respond.
   */
  private CompletionStage<Void> gather(
      ShardId shard, Function<PeerId, CompletionStage<Void>> silent) {
    var id = entry.replica(shard);
    var source = source(shard);

    return port.awaitCatalogOn(source, id, since())
        .thenCompose(_ ->
            each(
                others(shard),
                peer ->
                    port.awaitCatalogOn(peer, id, since())
                        .handle((_, failure) ->
                            failure == null ? port.pull(source, id, peer) : silent.apply(peer))
                        .thenCompose(done -> done)));
  }

  /**
   * Collects the writes of all of a shard's replicas on one replica. Fails unless every replica is
   * in sync and reachable, because a missing replica could hold writes that would never be
   * migrated.
   */
  private CompletionStage<Void> gatherAll(ShardId shard) {
    Function<PeerId, CompletionStage<Void>> lacking =
        peer -> reject("the replica of shard %s on peer %s is not complete".formatted(shard, peer));
    return each(
            withoutListeners(
                holders(shard, state -> !state.isActive() && state != ReplicaState.LISTENER)),
            lacking)
        .thenCompose(_ -> gather(shard, lacking));
  }

  /**
   * Completes the resharding after the switch to the new hash ring. All source replicas must be
   * reachable, because a partitioned replica may hold writes that belong in a new shard. Each
   * attempt first migrates the late writes that are available, because they are invisible to reads
   * until then.
   */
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
                port.versions(source(shard), entry.replica(shard))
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
   * Returns the peer whose replica sends the shard's points to their new shards. The choice does
   * not change during one attempt of a stage.
   */
  private PeerId source(ShardId shard) {
    return sources.computeIfAbsent(shard, this::chooseSource);
  }

  /** Selects a peer with an active replica, preferring a live one. */
  private PeerId chooseSource(ShardId shard) {
    return holders(shard, ReplicaState::isActive).stream()
        .min(
            Comparator.comparing((PeerId peer) -> !port.canWork(peer))
                .thenComparing(port::isListener))
        .orElseThrow(() -> rejected("shard " + shard + " has no active replica"));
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
        shards.stream().collect(Collectors.groupingBy(this::source)).values(),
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

  private static RejectedException rejected(String reason) {
    return new RejectedException(new Rejection.ShardUnavailable(reason));
  }

  private static CompletionStage<Void> reject(String reason) {
    return CompletableFuture.failedFuture(rejected(reason));
  }
}
