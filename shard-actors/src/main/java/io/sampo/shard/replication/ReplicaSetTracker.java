package io.sampo.shard.replication;

import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ShardLeader;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.CollectionSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// The replica set of every shard as this peer sees it: the committed states, plus the replicas
/// that this peer has disabled after a failure. Thread-safe.
///
/// ## Terms
///
/// - A state is *committed* once this peer has applied it from the Raft log.
/// - A *disabled* replica gets no requests from this peer, and is *treated* as Dead here, before
///   the catalog says so. Only this peer knows that, and forgets it at a restart.
///
/// ## States of a replica
///
/// | from | to | when |
/// |---|---|---|
/// | enabled | disabled | It has failed, and another enabled replica is in sync. |
/// | disabled | enabled | Its committed state changes, or it is removed. |
/// | disabled | enabled | No enabled replica may lead writes, or the local one may not. |
///
/// ## Steps
///
/// 1. A shard's {@link ReplicaSet} is built at its first use, and cached with the metadata index.
/// 2. {@link ReplicaDeactivator} disables a replica that has failed, and has it declared Dead.
/// 3. Each change of the metadata outdates the cache, and enables replicas as in the table.
///
/// ## Invariants
///
/// - A cached set is never older than its index, so that no change of the metadata is missed.
/// - The last enabled in-sync replica is never disabled.
/// - After a change of the metadata, a disabled replica is still in the state in which it failed.
/// - Nothing is accepted from a peer whose metadata precede the shard's incarnation.
///
/// See `docs/contributing/protocols.md#writes`.
public final class ReplicaSetTracker {
  private static final int MIN_EVICTION_THRESHOLD = 10_000;

  private final ReplicaMetadataView committed;
  private final PeerId self;
  private final boolean fences;
  private final Map<ReplicaId, Map<PeerId, ReplicaState>> disabled = new ConcurrentHashMap<>();
  private final Map<ReplicaId, CachedSet> known = new ConcurrentHashMap<>();

  /**
   * The cache size above which the entries of deleted shards are evicted. It is twice the size
   * after the last eviction, so that the scans cost a constant per entry. Guarded by {@code this}.
   */
  private int evictionThreshold = MIN_EVICTION_THRESHOLD;

  /** A cached replica set and read fan-out, with the metadata index that they were derived from. */
  private record CachedSet(
      long index,
      ReplicaSet set,
      ReadFanOutSettings spread,
      Set<PeerId> recovering,
      long incarnation) {}

  /**
   * Creates the tracker.
   *
   * @param fences false only in tests, which show that their checkers notice a deposed leader
   */
  public ReplicaSetTracker(ReplicaMetadataView committed, PeerId self, boolean fences) {
    this.fences = fences;
    this.committed = committed;
    this.self = self;
    committed.listen(this::changed);
  }

  public PeerId self() {
    return self;
  }

  /** Returns the committed metadata from which the sets are derived. */
  ReplicaMetadataView committed() {
    return committed;
  }

  /** Returns the shard's replica set, which is empty if the shard does not exist. */
  public ReplicaSet of(ReplicaId id) {
    return known(id).set();
  }

  /** Returns true if other peers have a replica of the shard, whether or not this peer has one. */
  public boolean hasOthers(ReplicaId id) {
    return committed.hasOthers(id, self);
  }

  /** Returns the index of the last metadata change that this peer has applied. */
  public long index() {
    return committed.index();
  }

  /** See {@link ReplicaMetadataView#watch}. */
  public BooleanSupplier watch(ReplicaId id) {
    return committed.watch(id);
  }

  /** Names the shard for the log. */
  public String describe(ReplicaId id) {
    return "shard %s of collection %s"
        .formatted(
            id.shard(),
            committed.shard(id).map(CommittedShardMetadata::collection).orElse("(deleted)"));
  }

  /** Returns false only in tests that show what fencing prevents. */
  public boolean fences() {
    return fences;
  }

  /**
   * Returns true if the local replica may log an operation that its leader replicates.
   *
   * @param index the metadata index that the leader had applied
   * @param epoch the epoch in which it ordered the operation, or 0
   */
  public boolean acceptsWrite(ReplicaId id, PeerId leader, long index, long epoch) {
    var now = known(id);
    var set = now.set();
    boolean deposed =
        (now.index() >= index && !set.isInSync(leader))
            || ((epoch > 0 || set.settings().isLinearizable()) && epoch < set.leader().epoch());
    return index >= now.incarnation() && !(deposed && fences);
  }

  /**
   * Returns true if the local replica may merge what the source has. It may not if the source's
   * data is of an earlier incarnation. In a linearizable shard, the source must also be in sync:
   * what only another replica has was never acknowledged, and later writes have not seen it.
   *
   * @param index the metadata index that the source had applied
   */
  boolean acceptsCopy(ReplicaId id, PeerId source, long index) {
    var now = known(id);
    return index >= now.incarnation()
        && (!fences || !now.set().settings().isLinearizable() || now.set().isInSync(source));
  }

  /** Returns how many extra replicas a read of the shard queries, and after what delay. */
  public ReadFanOutSettings spread(ReplicaId id) {
    return known(id).spread();
  }

  /** Returns the peers that have a replica of the shard's collection awaiting recovery. */
  public Set<PeerId> recovering(ReplicaId id) {
    return known(id).recovering();
  }

  /** Returns true if points of the shard's collection are migrating between shards. */
  public boolean movesPoints(ReplicaId id) {
    return committed.shard(id).filter(CommittedShardMetadata::movesPoints).isPresent();
  }

  /** Completes when this peer has applied the metadata index, or fails after {@code limit}. */
  public CompletionStage<Void> awaitCommit(long index, Duration limit) {
    return committed.await(() -> committed.index() >= index, limit);
  }

  /**
   * Returns true if the transfer with this id is still copying to a replica of the shard, according
   * to this peer's metadata.
   */
  public boolean isFilledBy(ReplicaId id, long transfer) {
    return committed.shard(id).filter(shard -> shard.transfers().contains(transfer)).isPresent();
  }

  /** Returns true if a transfer is replacing the local replica with a full copy. */
  boolean isBeingReplaced(ReplicaId id) {
    return committed.shard(id).filter(shard -> shard.fullCopyTargets().contains(self)).isPresent();
  }

  /** Completes when no transfer is replacing the local replica, or fails after {@code limit}. */
  CompletionStage<Void> awaitCopy(ReplicaId id, Duration limit) {
    return committed.await(() -> !isBeingReplaced(id), limit);
  }

  /** Drops a shard's cache entry, which its next use rebuilds. */
  public void evict(ReplicaId id) {
    known.remove(id);
  }

  private CachedSet known(ReplicaId id) {
    var cached = known.get(id);
    return cached != null && cached.index() == committed.index()
        ? cached
        : known.compute(id, (_, _) -> make(committed.index(), id));
  }

  /**
   * Builds a shard's cache entry. Runs under the cache map's lock, so that it cannot race with an
   * invalidation.
   *
   * @param index the metadata version; the caller reads it before the metadata, so that a
   *     concurrent change forces a rebuild
   */
  private CachedSet make(long index, ReplicaId id) {
    assert index <= committed.index() : "metadata index " + index + " is not applied";
    var states = new TreeMap<PeerId, ReplicaState>(ReplicaSet.BY_ID);
    var shard = committed.shard(id);
    shard.ifPresent(found -> states.putAll(found.replicas()));
    var params = shard.map(CommittedShardMetadata::params);
    var set =
        new ReplicaSet(
            self,
            states,
            disabled.getOrDefault(id, Map.of()).keySet(),
            params.map(CollectionParams::writeConsistencyFactor).orElse(1),
            shard.map(CommittedShardMetadata::leader).orElse(ShardLeader.NONE),
            shard.map(CommittedShardMetadata::settings).orElse(CollectionSettings.DEFAULTS),
            committed.listenerNodes());
    return new CachedSet(
        index,
        set,
        params.map(ReadFanOutSettings::of).orElse(ReadFanOutSettings.DEFAULT),
        committed.recovering(id.collection()),
        shard.map(CommittedShardMetadata::incarnation).orElse(0L));
  }

  /**
   * Disables the replica on {@code peer} locally, so that this peer sends it no requests. The last
   * healthy replica is never disabled.
   *
   * @return whether the replica is now disabled
   */
  public synchronized boolean disable(ReplicaId id, PeerId peer) {
    var set = of(id);
    var state = set.states().get(peer);
    if (state == null) {
      return false;
    }
    if (set.isEnabled(peer)) {
      if (!ReplicaRoutingAndConsistencyRules.mayDisable(set, peer)) {
        return false;
      }
      var now = new HashMap<>(disabled.getOrDefault(id, Map.of()));
      now.put(peer, state);
      assert set.states().keySet().stream().anyMatch(other -> !now.containsKey(other))
          : "all replicas of " + id + " would be disabled";
      disabled.put(id, Collections.unmodifiableMap(now));
      known.remove(id);
    }
    return true;
  }

  /**
   * Returns the effective state of the replica on {@code peer}, or empty if there is no such
   * replica. A locally disabled replica is reported as Dead, even before Raft commits that state.
   */
  public Optional<ReplicaState> treated(ReplicaId id, PeerId peer) {
    var set = of(id);
    return Optional.ofNullable(set.states().get(peer))
        .map(state -> set.isEnabled(peer) ? state : ReplicaState.DEAD);
  }

  /** Returns true if another peer's replica has missed a write, and is not Dead yet. */
  public boolean hasDisabledOthers() {
    return disabled.values().stream()
        .flatMap(failed -> failed.keySet().stream())
        .anyMatch(peer -> !peer.equals(self));
  }

  /** Returns a live view of the disabled replicas by shard, with the state in which each failed. */
  public Map<ReplicaId, Map<PeerId, ReplicaState>> disabled() {
    return Collections.unmodifiableMap(disabled);
  }

  /**
   * Re-enables locally disabled replicas after a metadata change. A replica is re-enabled when its
   * committed state has changed. All replicas of a shard are re-enabled if no usable replica is
   * left, or if the local replica is out of sync. The latter is safe: before the local replica is
   * recovered, the others fetch any writes that only it has.
   */
  private synchronized void changed() {
    for (var id : Set.copyOf(disabled.keySet())) {
      var replicas = committed.shard(id).map(CommittedShardMetadata::replicas).orElse(Map.of());
      var left = new HashMap<>(disabled.getOrDefault(id, Map.of()));
      left.entrySet()
          .removeIf(failed -> {
            var now = replicas.get(failed.getKey());
            return now == null || !now.isEquivalentTo(failed.getValue());
          });
      var own = replicas.get(self);
      boolean noneLeft =
          replicas.entrySet().stream()
              .noneMatch(
                  other -> other.getValue().mayLeadWrites() && !left.containsKey(other.getKey()));
      if (noneLeft || (own != null && !own.mayLeadWrites())) {
        left.clear();
      }
      assert replicas.keySet().containsAll(left.keySet()) : "a removed replica stays disabled";
      if (left.isEmpty()) {
        disabled.remove(id);
      } else {
        disabled.put(id, Collections.unmodifiableMap(left));
      }
      known.remove(id);
    }
    if (known.size() > evictionThreshold) {
      known.keySet().removeIf(id -> committed.shard(id).isEmpty());
      evictionThreshold = Math.max(MIN_EVICTION_THRESHOLD, 2 * known.size());
    }
  }
}
