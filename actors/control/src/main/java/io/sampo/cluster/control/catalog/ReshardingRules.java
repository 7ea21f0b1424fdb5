package io.sampo.cluster.control.catalog;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.control.catalog.CatalogCommand.AbortResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.AdvanceResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.EndResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.StartResharding;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingAdvanced;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingEnded;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingStarted;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Validates, decides and applies the catalog's resharding commands. */
public final class ReshardingRules {
  /**
   * The maximum number of shards that resharding may produce. New collections have the same limit.
   */
  public static final int MAX_SHARDS = ReshardingControlRequest.MAX_SHARDS;

  private ReshardingRules() {}

  /** Returns the error if resharding to {@code target} shards cannot start. */
  public static Optional<Rejection> validateStart(
      CollectionEntry entry, int target, @Nullable ShardKey key) {
    var running = entry.resharding();
    if (running != null) {
      return rejection(
          "resharding %s is already in progress for collection %s"
              .formatted(running.shown(), entry.name()));
    }
    if (entry.isKeyed() != (key != null)) {
      return rejection(
          entry.isKeyed()
              ? "must specify shard key on collection with custom sharding"
              : "cannot specify shard key on collection with auto sharding");
    }
    if (key != null && entry.key(key).isEmpty()) {
      return rejection(
          "sharding key %s does not exist for collection %s".formatted(key.shown(), entry.name()));
    }
    var shards = shards(entry, key);
    if (target == shards.size()) {
      return rejection(
          "shard_number of collection %s is already %d%s"
              .formatted(entry.name(), target, key == null ? "" : " for shard key " + key.shown()));
    }
    if (target < 1) {
      return rejection(
          "cannot remove shard %s by resharding down, it is the last shard"
              .formatted(shards.getFirst()));
    }
    if (target - shards.size() > Math.max(0, MAX_SHARDS - entry.shards().size())) {
      return rejection("A collection cannot have more than " + MAX_SHARDS + " shards");
    }
    return shards.stream()
        .filter(shard -> !entry.hasActive(shard))
        .findFirst()
        .map(shard -> new Rejection.BadRequest("Shard " + shard + " has no active replica"));
  }

  /** Returns the error for a request that needs a running resharding. */
  public static Rejection notInProgress(CollectionEntry entry) {
    return new Rejection.BadRequest("resharding is not in progress for collection " + entry.name());
  }

  /** Returns the shards of a key, or of the whole collection if it is null, in ascending order. */
  public static List<ShardId> shards(CollectionEntry entry, @Nullable ShardKey key) {
    return key == null
        ? entry.shardIds()
        : entry.key(key).map(ShardKeyEntry::shardIds).orElse(List.of());
  }

  private static Optional<Rejection> rejection(String reason) {
    return Optional.of(new Rejection.BadRequest(reason));
  }

  static CatalogCommandDecision start(CatalogState state, StartResharding start) {
    var found = TransferRules.entry(state, start.collection());
    if (found.isEmpty()) {
      return TransferRules.gone();
    }
    var entry = found.get();
    int count = shards(entry, start.key()).size();
    var resize =
        Objects.requireNonNullElse(
            start.resize(),
            new StartResharding.Resize(count, start.up() ? count + 1 : count - 1, List.of()));
    var rejection = validateStart(entry, resize.to(), start.key());
    if (rejection.isPresent()) {
      return CatalogCommandDecision.reject(rejection.get());
    }
    if (resize.from() != count) {
      return TransferRules.reject(
          "another resharding has just changed the number of shards; try again");
    }
    var placement = start.placement();
    if (placement.stream().anyMatch(List::isEmpty)
        || (start.up() && placement.size() != start.changedShards())) {
      return TransferRules.reject("a resharding needs a peer");
    }
    var events = new ArrayList<CatalogEvent>();
    events.add(startEvent(state.index() + 1, entry, start));
    if (start.up() && start.fenced()) {
      // A peer that was away may still store an earlier shard with the same id.
      for (int added = 0; added < placement.size(); added++) {
        events.add(
            IncarnationRules.raise(
                TransferRules.next(state, events),
                entry,
                new ShardId(next(entry) + added),
                Map.of()));
      }
    }
    return new CatalogCommandDecision(events, true, Optional.empty());
  }

  private static CatalogEvent startEvent(long index, CollectionEntry entry, StartResharding start) {
    var added = new TreeMap<Integer, Map<Long, ReplicaState>>();
    if (start.up()) {
      start.placement().forEach(peers -> added.put(next(entry) + added.size(), replicas(peers)));
    }
    var all = shards(entry, start.key()).stream().map(ShardId::value).toList();
    var changed =
        start.up()
            ? List.copyOf(added.keySet())
            : all.subList(all.size() - start.changedShards(), all.size());
    var further = changed.stream().skip(1).toList();
    var resharding =
        new ReshardingEntry(
            index,
            start.uuid(),
            start.peers().getFirst().value(),
            changed.getFirst(),
            start.key(),
            start.up(),
            ReshardingStage.MIGRATING_POINTS,
            index,
            further.isEmpty() ? null : further);
    return further.isEmpty()
        ? new ReshardingStarted(
            index, entry.name(), resharding, added.getOrDefault(resharding.shard(), Map.of()))
        : new CatalogEvent.MultiShardReshardingStarted(index, entry.name(), resharding, added);
  }

  /**
   * Returns the first new shard's id. Ids are never reused with custom sharding, and are contiguous
   * with automatic sharding.
   */
  private static int next(CollectionEntry entry) {
    int last = entry.shards().lastKey();
    return (entry.isKeyed() ? Math.max(last, entry.lastKeyed()) : last) + 1;
  }

  /**
   * Returns the initial replica states of a new shard. Each replica is Partial until its peer has
   * opened it, because the peer may still hold an earlier shard with the same id. {@link
   * ReshardingReplicaStateRules} then changes the state to Resharding.
   */
  private static Map<Long, ReplicaState> replicas(List<PeerId> peers) {
    var replicas = new HashMap<Long, ReplicaState>();
    peers.forEach(peer -> replicas.put(peer.value(), ReplicaState.PARTIAL));
    return replicas;
  }

  private static Optional<CollectionEntry> running(
      CatalogState state, UUID collection, long number) {
    return TransferRules.entry(state, collection)
        .filter(entry -> entry.resharding() != null && entry.resharding().number() == number);
  }

  /**
   * Moves a resharding to the requested stage. Idempotent: a repeated or outdated command succeeds
   * without effect.
   */
  static CatalogCommandDecision advance(CatalogState state, AdvanceResharding advance) {
    return running(state, advance.collection(), advance.number())
        .filter(entry ->
            known(entry).since() == advance.since() && known(entry).stage().mayBecome(advance.to()))
        .map(entry ->
            unavailableTarget(entry)
                .map(shard -> TransferRules.reject("Shard " + shard + " has no active replica"))
                .orElseGet(() ->
                    CatalogCommandDecision.accept(
                        true,
                        new ReshardingAdvanced(state.index() + 1, entry.name(), advance.to()))))
        .orElseGet(() -> CatalogCommandDecision.accept(false));
  }

  /** Returns a shard being added that has no active replica to receive points. */
  private static Optional<ShardId> unavailableTarget(CollectionEntry entry) {
    var now = known(entry);
    return now.shards().stream().filter(shard -> now.up() && !entry.hasActive(shard)).findFirst();
  }

  static CatalogCommandDecision end(CatalogState state, EndResharding end) {
    return running(state, end.collection(), end.number())
        .filter(entry -> known(entry).stage().mayEnd())
        .map(entry ->
            CatalogCommandDecision.accept(
                true, new ReshardingEnded(state.index() + 1, entry.name(), end.versions())))
        .orElseGet(() -> CatalogCommandDecision.accept(false));
  }

  /**
   * Aborts resharding. Scaling up drops the new shards at once; scaling down must first delete the
   * copied points.
   */
  static CatalogCommandDecision abort(CatalogState state, AbortResharding abort) {
    var entry = TransferRules.entry(state, abort.collection()).orElse(null);
    if (entry == null) {
      return TransferRules.gone();
    }
    var running = entry.resharding();
    if (running == null || (abort.number() != 0 && abort.number() != running.number())) {
      return CatalogCommandDecision.reject(notInProgress(entry));
    }
    if (running.stage() == ReshardingStage.ABORTING) {
      return CatalogCommandDecision.accept(true);
    }
    if (!running.stage().mayAbort()) {
      return TransferRules.reject(
          "can't abort resharding %s, because read hash ring has been committed already, resharding must be completed"
              .formatted(running.formatKey()));
    }
    long next = state.index() + 1;
    return CatalogCommandDecision.accept(
        true,
        running.up()
            ? new ReshardingEnded(next, entry.name(), Map.of())
            : new ReshardingAdvanced(next, entry.name(), ReshardingStage.ABORTING));
  }

  private static ReshardingEntry known(CollectionEntry entry) {
    var resharding = entry.resharding();
    if (resharding == null) {
      throw new IllegalStateException("the history knows no resharding of " + entry.name());
    }
    return resharding;
  }

  static CollectionEntry started(
      CollectionEntry entry,
      ReshardingEntry resharding,
      Map<Integer, Map<Long, ReplicaState>> added) {
    var now = entry.withResharding(resharding, entry.ring());
    return resharding.up() ? now.withAddedShards(added, resharding.key()) : now;
  }

  static CollectionEntry advanced(CollectionEntry entry, ReshardingStage stage, long index) {
    var now = known(entry).at(stage, index);
    return entry.withResharding(
        now, stage == ReshardingStage.WRITE_HASH_RING_COMMITTED ? now.number() : entry.ring());
  }

  static CollectionEntry ended(CollectionEntry entry, long index, Map<Integer, String> versions) {
    var last = known(entry);
    var now = recordSources(entry, versions).withResharding(null, entry.ring());
    if (last.up() == last.stage().readsUseNewRing()) {
      return now;
    }
    var left = now.withoutShards(last.shards(), last.key());

    var retired = new ArrayList<RetiredShard>();
    for (var shard : last.shards()) {
      var epochs = entry.epochsOf(shard);
      retired.add(
          new RetiredShard(
              shard.value(),
              epochs.incarnation(),
              epochs.replaced(),
              index,
              last.up() ? "" : versions.get(shard.value())));
    }
    // Without a change stream, one shard shows the gap to a reader that never saw any of them.
    var recorded =
        entry.config().settings().changeRetention().isPresent()
            ? retired
            : retired.stream()
                .filter(shard -> !last.up() && shard.incarnation() > 0)
                .limit(1)
                .toList();
    return recorded.isEmpty()
        ? left
        : left.withEpochs(
            shards(left, last.key()).getFirst().value(), epochs -> epochs.withRetired(recorded));
  }

  /** Records what the sources of a completed resharding had, if readers of changes need it. */
  private static CollectionEntry recordSources(
      CollectionEntry entry, Map<Integer, String> versions) {
    var last = known(entry);
    boolean hasStream = entry.config().settings().changeRetention().isPresent();
    // Without a change stream, one source shows the gap to an older reader. A removed shard shows
    // it by itself, and beside a peer that raises no incarnations there is no reader.
    boolean marksGap = last.up() && entry.epochsOf(last.shards().getFirst()).incarnation() > 0;
    if (!last.stage().readsUseNewRing() || !(hasStream || marksGap)) {
      return entry;
    }
    var all = shards(entry, last.key());
    var sources =
        all.stream()
            .filter(shard -> last.changes(shard.value()) != last.up())
            .limit(hasStream ? all.size() : 1)
            .map(shard ->
                new MigratedShard(
                    shard.value(),
                    entry.epochsOf(shard).incarnation(),
                    last.number(),
                    hasStream ? versions.getOrDefault(shard.value(), "") : ""))
            .toList();
    return entry.withEpochs(all.getFirst().value(), epochs -> epochs.withMigrated(sources));
  }
}
