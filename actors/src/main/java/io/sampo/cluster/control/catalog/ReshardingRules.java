package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.CatalogCommand.AbortResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.AdvanceResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.EndResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.StartResharding;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingAdvanced;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingEnded;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingStarted;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Validates, decides and applies the catalog's resharding commands. */
public final class ReshardingRules {
  /** The shard limit after scaling up; the same as for a new collection. */
  private static final int MAX_SHARDS = 1024;

  private ReshardingRules() {}

  /** Returns the error if resharding cannot start. */
  public static Optional<Rejection> validateStart(
      CollectionEntry entry, boolean up, @Nullable ShardKey key) {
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
    if (!up && shards.size() == 1) {
      return rejection(
          "cannot remove shard %s by resharding down, it is the last shard"
              .formatted(shards.getFirst()));
    }
    if (up && entry.shards().size() >= MAX_SHARDS) {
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

  private static Optional<Rejection> rejection(String why) {
    return Optional.of(new Rejection.BadRequest(why));
  }

  static CatalogDecision start(CatalogState state, StartResharding start) {
    var found = TransferRules.entry(state, start.collection());
    if (found.isEmpty()) {
      return TransferRules.gone();
    }
    var entry = found.get();
    var rejection = validateStart(entry, start.up(), start.key());
    if (rejection.isPresent()) {
      return CatalogDecision.reject(rejection.get());
    }
    if (start.peers().isEmpty()) {
      return TransferRules.reject("a resharding needs a peer");
    }
    long index = state.index() + 1;
    int last = shards(entry, start.key()).getLast().value();
    return CatalogDecision.accept(
        true,
        new ReshardingStarted(
            index,
            entry.name(),
            new ReshardingEntry(
                index,
                start.uuid(),
                start.peers().getFirst().value(),
                start.up() ? next(entry) : last,
                start.key(),
                start.up(),
                ReshardingStage.MIGRATING_POINTS,
                index),
            start.up() ? replicas(start) : Map.of()));
  }

  /**
   * Returns the new shard's id. Ids are never reused with custom sharding, and are contiguous with
   * automatic sharding.
   */
  private static int next(CollectionEntry entry) {
    int last = entry.shards().lastKey();
    return (entry.isKeyed() ? Math.max(last, entry.lastKeyed()) : last) + 1;
  }

  /**
   * Returns the initial replica states of the new shard. Each replica is Partial until its peer has
   * opened it, because the peer may still hold an earlier shard with the same id. {@link
   * ReshardingReplicaStateRules} then changes the state to Resharding.
   */
  private static Map<Long, ReplicaState> replicas(StartResharding start) {
    var replicas = new HashMap<Long, ReplicaState>();
    start.peers().forEach(peer -> replicas.put(peer.value(), ReplicaState.PARTIAL));
    return replicas;
  }

  private static Optional<CollectionEntry> running(
      CatalogState state, UUID collection, long number) {
    return TransferRules.entry(state, collection)
        .filter(entry -> entry.resharding() != null && entry.resharding().number() == number);
  }

  /** Advances the stage. Idempotent: a repeated or outdated command succeeds without effect. */
  static CatalogDecision advance(CatalogState state, AdvanceResharding advance) {
    return running(state, advance.collection(), advance.number())
        .filter(
            entry ->
                known(entry).since() == advance.since()
                    && known(entry).stage().mayBecome(advance.to()))
        .map(
            entry ->
                hasActiveTarget(entry)
                    ? CatalogDecision.accept(
                        true, new ReshardingAdvanced(state.index() + 1, entry.name(), advance.to()))
                    : TransferRules.reject(
                        "Shard %d has no active replica".formatted(known(entry).shard())))
        .orElseGet(() -> CatalogDecision.accept(false));
  }

  /** Returns false if a shard being added has no active replica to receive points. */
  private static boolean hasActiveTarget(CollectionEntry entry) {
    var now = known(entry);
    return !now.up() || entry.hasActive(new ShardId(now.shard()));
  }

  static CatalogDecision end(CatalogState state, EndResharding end) {
    return running(state, end.collection(), end.number())
        .filter(entry -> known(entry).stage().mayEnd())
        .map(
            entry ->
                CatalogDecision.accept(true, new ReshardingEnded(state.index() + 1, entry.name())))
        .orElseGet(() -> CatalogDecision.accept(false));
  }

  /**
   * Aborts resharding. Scaling up drops the new shard at once; scaling down must first delete the
   * copied points.
   */
  static CatalogDecision abort(CatalogState state, AbortResharding abort) {
    var entry = TransferRules.entry(state, abort.collection()).orElse(null);
    if (entry == null) {
      return TransferRules.gone();
    }
    var running = entry.resharding();
    if (running == null || (abort.number() != 0 && abort.number() != running.number())) {
      return CatalogDecision.reject(notInProgress(entry));
    }
    if (running.stage() == ReshardingStage.ABORTING) {
      return CatalogDecision.accept(true);
    }
    if (!running.stage().mayAbort()) {
      return TransferRules.reject(
          "can't abort resharding %s, because read hash ring has been committed already, resharding must be completed"
              .formatted(running.shownKeyed()));
    }
    long next = state.index() + 1;
    return CatalogDecision.accept(
        true,
        running.up()
            ? new ReshardingEnded(next, entry.name())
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
      CollectionEntry entry, ReshardingEntry resharding, Map<Long, ReplicaState> replicas) {
    var now = entry.withResharding(resharding, entry.ring());
    return resharding.up() ? now.withShard(resharding.shard(), replicas, resharding.key()) : now;
  }

  static CollectionEntry advanced(CollectionEntry entry, ReshardingStage stage, long index) {
    var now = known(entry).at(stage, index);
    return entry.withResharding(
        now, stage == ReshardingStage.WRITE_HASH_RING_COMMITTED ? now.number() : entry.ring());
  }

  static CollectionEntry ended(CollectionEntry entry) {
    var last = known(entry);
    var now = entry.withResharding(null, entry.ring());
    return last.up() == last.stage().readsUseNewRing() ? now : now.withoutShard(last.shard());
  }
}
