package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badRequest;
import static io.sampo.storage.model.RejectedException.throwIfPresent;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.control.catalog.CatalogCommand.AbortResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.AdvanceResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.EndResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.StartResharding;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingAdvanced;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingEnded;
import io.sampo.cluster.control.catalog.CatalogEvent.ReshardingStarted;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Decides the catalog's resharding commands, and applies their events. Pure.
///
/// ## Terms
///
/// - A resharding changes the number of shards of a collection, or of one shard key. It goes *up*
///   by adding shards with new ids, or *down* by removing those with the highest ids.
/// - Its *number* is the catalog index of its start, and `since` is that of its current stage.
/// - The collection's `ring` is the number of the last resharding that has switched writes to its
///   new ring. A write that was routed by another one is fenced.
///
/// ## Stages
///
/// | from | to | when |
/// |---|---|---|
/// | | Migrating points | It starts. Going up adds the new shards, with Partial replicas. |
/// | Migrating points | Handing over | The points are copied. |
/// | Handing over | Migrating points | The handover has failed, and writes must go on. |
/// | Handing over | Read ring committed | The last writes are copied. |
/// | Read ring committed | Write ring committed | All live peers read by the new ring. |
/// | Write ring committed | ended | The moved points are in their new shards. |
/// | Migrating points, Handing over | ended | Going up is aborted. |
/// | Migrating points, Handing over | Aborting | Going down is aborted. |
/// | Aborting | ended | The copies are deleted. |
///
/// ## Steps
///
/// 1. A start needs an in-sync replica of every shard that it concerns, and no other resharding of
///    the collection. It gives each new shard an incarnation, since its id may have been used
///    before.
/// 2. The resharding's job does the work of each stage, and then advances it. Going up, that is
///    rejected while a new shard has no in-sync replica.
/// 3. The end drops the shards that are not in the ring in use: the removed ones after going down,
///    and the new ones after an abort. It also records what readers of the feed need to continue.
///
/// ## Invariants
///
/// - Stages follow each other only as in the table. So once a peer may have read by the new ring,
///   the resharding can only complete.
/// - An advance names the number and `since`. So that of an outdated job changes nothing, even if
///   the resharding has returned to the same stage.
/// - `ring` changes once per completed resharding, on entering Write ring committed.
/// - A ring always has a shard, and a new shard never replaces an existing one.
///
/// See `docs/contributing/protocols.md#resharding`.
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

  static void start(CatalogDraft draft, StartResharding start) {
    var entry = draft.collection(start.collection());
    int count = shards(entry, start.key()).size();
    var resize =
        Objects.requireNonNullElse(
            start.resize(),
            new StartResharding.Resize(count, start.up() ? count + 1 : count - 1, List.of()));
    throwIfPresent(validateStart(entry, resize.to(), start.key()));
    if (resize.from() != count) {
      throw badRequest("another resharding has just changed the number of shards; try again");
    }
    assert start.up() == (resize.to() > count) : start + " has the wrong direction";
    var placement = start.placement();
    if (placement.stream().anyMatch(List::isEmpty)
        || (start.up() && placement.size() != start.changedShards())) {
      throw badRequest("a resharding needs a peer");
    }
    draft.add(startEvent(draft.next(), entry, start));
    if (start.up() && start.fenced()) {
      // A peer that was away may still store an earlier shard with the same id.
      for (int added = 0; added < placement.size(); added++) {
        IncarnationRules.raise(draft, entry, new ShardId(next(entry) + added), Map.of());
      }
    }
  }

  private static CatalogEvent startEvent(long index, CollectionEntry entry, StartResharding start) {
    var added = new TreeMap<Integer, Map<Long, ReplicaState>>();
    if (start.up()) {
      // A replica is Partial until its peer has opened it, because the peer may still hold an
      // earlier shard with the same id. ReshardingReplicaStateRules then makes it Resharding.
      for (var peers : start.placement()) {
        added.put(
            next(entry) + added.size(), CatalogStateMachine.replicas(peers, ReplicaState.PARTIAL));
      }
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

  private static @Nullable CollectionEntry running(
      CatalogDraft draft, UUID collection, long number) {
    return draft
        .state()
        .collection(collection)
        .filter(entry -> entry.resharding() != null && entry.resharding().number() == number)
        .orElse(null);
  }

  /**
   * Moves a resharding to the requested stage. Idempotent: a repeated or outdated command succeeds
   * without effect.
   */
  static void advance(CatalogDraft draft, AdvanceResharding advance) {
    var entry = running(draft, advance.collection(), advance.number());
    if (entry == null
        || known(entry).since() != advance.since()
        || !known(entry).stage().mayBecome(advance.to())) {
      return;
    }
    for (var shard : known(entry).shards()) {
      if (known(entry).up() && !entry.hasActive(shard)) {
        throw badRequest("Shard " + shard + " has no active replica");
      }
    }
    draft.add(new ReshardingAdvanced(draft.next(), entry.name(), advance.to()));
  }

  static void end(CatalogDraft draft, EndResharding end) {
    var entry = running(draft, end.collection(), end.number());
    if (entry != null && known(entry).stage().mayEnd()) {
      draft.add(new ReshardingEnded(draft.next(), entry.name(), end.versions()));
    }
  }

  /**
   * Aborts resharding. Scaling up drops the new shards at once; scaling down must first delete the
   * copied points.
   */
  static void abort(CatalogDraft draft, AbortResharding abort) {
    var entry = draft.collection(abort.collection());
    var running = entry.resharding();
    if (running == null || (abort.number() != 0 && abort.number() != running.number())) {
      throw new RejectedException(notInProgress(entry));
    }
    if (running.rollsBack()) {
      draft.confirm();
    } else if (!running.stage().mayAbort()) {
      throw badRequest(
          "can't abort resharding %s, because read hash ring has been committed already, resharding must be completed"
              .formatted(running.formatKey()));
    } else if (running.up()) {
      draft.add(new ReshardingEnded(draft.next(), entry.name(), Map.of()));
    } else {
      draft.add(new ReshardingAdvanced(draft.next(), entry.name(), ReshardingStage.ABORTING));
    }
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
    assert entry.resharding() == null : entry.name() + " is already being resharded";
    assert added.keySet().stream().noneMatch(entry.shards()::containsKey)
        : "one of the new shards " + added.keySet() + " exists";
    var now = entry.withResharding(resharding, entry.ring());
    return resharding.up() ? now.withAddedShards(added, resharding.key()) : now;
  }

  static CollectionEntry advanced(CollectionEntry entry, ReshardingStage stage, long index) {
    var last = known(entry);
    assert stage == ReshardingStage.ABORTING
            ? !last.up() && last.stage().mayAbort()
            : last.stage().mayBecome(stage)
        : stage + " cannot follow " + last;
    var now = last.at(stage, index);
    return entry.withResharding(
        now, stage == ReshardingStage.WRITE_HASH_RING_COMMITTED ? now.number() : entry.ring());
  }

  /**
   * Ends the resharding, and drops the shards that the ring in use lacks.
   *
   * @param versions the encoded version vector of each source shard, or none
   */
  static CollectionEntry ended(CollectionEntry entry, long index, Map<Integer, String> versions) {
    var last = known(entry);
    assert last.stage().mayEnd() || (last.up() && last.stage().mayAbort()) : last + " cannot end";
    assert last.stage().readsUseNewRing() == (entry.ring() == last.number())
        : "reads and writes would use different rings after " + last;
    var now = recordSources(entry, versions).withResharding(null, entry.ring());
    if (last.up() == last.stage().readsUseNewRing()) {
      return now;
    }
    var left = now.withoutShards(last.shards(), last.key());
    assert !shards(left, last.key()).isEmpty() : last + " leaves no shard";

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
    // Without a change stream, a reader of the feed only has to notice a gap. One removed shard is
    // enough for that, even if the reader has never seen it.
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
    // Without a change stream, a reader of the feed only has to notice a gap, and one source is
    // enough for that. Going down needs none, because its removed shards show the gap. New shards
    // lack an incarnation only if they were added beside a peer of 0.3.0, when no reader existed.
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
