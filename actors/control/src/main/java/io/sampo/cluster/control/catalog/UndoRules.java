package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.throwIfPresent;

import io.sampo.cluster.control.catalog.CatalogCommand.RestoreDeleted;
import io.sampo.cluster.control.catalog.CatalogEvent.DeletionKept;
import io.sampo.cluster.control.catalog.CatalogEvent.DeletionUndone;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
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
import org.jspecify.annotations.Nullable;

/**
 * Keeps, restores and purges each {@link KeptDeletion}. A restore is a {@linkplain ForkRules fork}
 * of the kept files: into a new collection, or for a shard key into the collection that had it. The
 * events only name what they copy, because a definition need not fit in a Raft entry.
 */
public final class UndoRules {
  static final int MAX_KEPT = 64;

  /** Bounds the heap of the definitions. That of 100,000 shard keys has about half of this. */
  private static final long MAX_CHARS = 16L << 20;

  private UndoRules() {}

  public static Rejection notKept(long id) {
    return new Rejection.NotFound(
        "Deletion " + id + " is unknown, or its files are no longer kept");
  }

  /** Keeps what is about to be deleted, and purges the oldest for it. */
  static void keep(CatalogDraft draft, CollectionEntry entry, @Nullable ShardKey key, long millis) {
    var state = draft.state();
    var unfilled = key == null ? RestoreRules.unfilled(entry) : RestoreRules.unfilled(entry, key);
    if (millis != 0 && unfilled.isEmpty()) {
      int count = 1;
      long chars = 0;
      for (var kept : KeptDeletion.in(state)) {
        chars += state.keys().getOrDefault(kept.definitionKey(), "").length();
        if (++count > MAX_KEPT || chars > MAX_CHARS) {
          purge(draft, kept);
        }
      }
      draft.add(new DeletionKept(draft.next(), entry.name(), key, millis));
    }
  }

  static CatalogState apply(CatalogState state, DeletionKept event) {
    var entry = CatalogStateMachine.entry(state, event.collection());
    var key = event.key();
    var keys = key == null ? entry.keys() : entry.key(key).stream().toList();
    var deleted = key == null ? entry : only(entry, keys.getFirst());
    var placements = new TreeMap<String, String>();
    for (var one : keys) {
      Optional.ofNullable(state.keys().get(ShardKeyPlacement.name(entry.uuid(), one.key())))
          .ifPresent(json -> placements.put(one.key().shown(), json));
    }
    var aliases =
        key == null
            ? List.copyOf(state.lookup().aliasesOf(entry.name()).keySet())
            : List.<String>of();
    var kept =
        new KeptDeletion(
            event.index(),
            event.millis(),
            entry.uuid(),
            entry.name(),
            key,
            key == null ? List.of() : keys.getFirst().shards(),
            List.copyOf(deleted.replicasByPeer().keySet()));
    var definition = new KeptDeletion.Definition(settled(deleted), aliases, placements);
    return state
        .withKey(kept.ownKey(), CatalogCodec.text(kept))
        .withKey(kept.definitionKey(), CatalogCodec.text(definition))
        .withIndex(event.index());
  }

  private static CollectionEntry only(CollectionEntry entry, ShardKeyEntry key) {
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    var epochs = new TreeMap<Integer, ShardEpochs>();
    for (var shard : key.shardIds()) {
      shards.put(shard.value(), entry.replicas(shard));
      epochs.put(shard.value(), entry.epochsOf(shard));
    }
    var resharding = entry.resharding();
    var own = resharding != null && key.key().equals(resharding.key()) ? resharding : null;
    return entry.withShardData(shards, List.of(key), epochs).withResharding(own, entry.ring());
  }

  /**
   * Leaves out what is still being filled. Other shards, or a restore's source, have its points.
   */
  private static CollectionEntry settled(CollectionEntry entry) {
    var now = entry;
    for (var transfer : entry.transfers()) {
      if (now.hasShard(new ShardId(transfer.target())) && transfer.toShard() != null) {
        now = now.withReplica(transfer.target(), transfer.to(), ReplicaState.PARTIAL);
      } else if (now.hasShard(new ShardId(transfer.target())) && !transfer.sync()) {
        now = now.withoutReplica(transfer.shard(), transfer.to());
      }
    }
    for (var key : entry.keys()) {
      now = RestoreRules.unfilled(entry, key.key()).isPresent() ? now.withoutKey(key.key()) : now;
    }
    var resharding = now.resharding();
    return resharding == null || resharding.up() == resharding.stage().readsUseNewRing()
        ? now
        : now.withResharding(null, 0).withoutShards(resharding.shards(), resharding.key());
  }

  static void purge(CatalogDraft draft, List<Long> ids) {
    KeptDeletion.in(draft.state()).stream()
        .filter(kept -> ids.contains(kept.id()))
        .forEach(kept -> purge(draft, kept));
  }

  private static void purge(CatalogDraft draft, KeptDeletion kept) {
    draft.setKey(kept.ownKey(), null);
    draft.setKey(kept.definitionKey(), null);
  }

  private static KeptDeletion require(CatalogState state, long id) {
    return KeptDeletion.find(state, id).orElseThrow(() -> new RejectedException(notKept(id)));
  }

  static void start(CatalogDraft draft, RestoreDeleted start, long maxCollections) {
    var state = draft.state();
    var kept = require(state, start.deletion());
    var source = kept.entry(state);
    var into = state.collection(start.uuid()).orElse(null);
    var added = new ArrayList<RestoreEntry.ShardRange>();
    if (into == null) {
      CatalogStateMachine.checkCreation(state, start.name(), source.config(), maxCollections);
    } else {
      checkFit(into, source);
      added.add(new RestoreEntry.ShardRange(kept.shards().getFirst(), kept.shards().getFirst()));
    }
    throwIfPresent(validateHolders(source, start.peers()));
    draft.add(
        new DeletionUndone(draft.next(), kept.id(), start.name(), start.uuid(), start.peers()));
    long since = draft.next();
    var fork = new RestoreEntry.Source.Fork(kept.uuid(), kept.collection(), kept.id());
    var job = new RestoreEntry.Job(start.job(), fork);
    var step = new RestoreEntry.Step(start.peer(), RestoreStage.COPYING, 0, source.shards().size());
    boolean creates = into == null;
    var missing = RestoreRules.missing(source);
    var restore =
        new RestoreEntry(job, step, since, since, creates, true, null, added, creates, missing);
    draft.add(new CatalogEvent.RestoreChanged(since, start.name(), restore));
  }

  /** Rejects the restore of what was deleted if these peers lack the files of a shard. */
  public static Optional<Rejection> validateHolders(CollectionEntry source, List<Long> peers) {
    return source.shardIds().stream()
        .filter(shard -> !replicas(source, shard, peers).containsValue(ReplicaState.PARTIAL))
        .findFirst()
        .map(shard ->
            new Rejection.BadRequest(
                "No peer of the cluster had shard %s of %s in sync when it was deleted. If one that has left had it, let that peer join again with its data"
                    .formatted(shard, source.name())));
  }

  /**
   * Returns the peers whose replicas of a shard may have acknowledged writes that no other one has,
   * if the cluster can split into halves. A linearizable shard takes no write in a half.
   */
  public static List<PeerId> loneWriters(CatalogState state, CollectionEntry entry, ShardId shard) {
    return entry.config().settings().isLinearizable()
        ? List.of()
        : entry
            .holders(shard, _ -> true)
            .filter(peer -> !state.listeners().contains(peer))
            .toList();
  }

  /**
   * A key keeps its shard ids, which define its hash ring, and its files refer to the versions of
   * its collection's vectors. So it fits only that collection, which may have been restored itself.
   */
  private static void checkFit(CollectionEntry into, CollectionEntry source) {
    if (!Objects.equals(
            into.config().params().createdMicros(), source.config().params().createdMicros())
        || source.shardIds().stream().anyMatch(into::hasShard)) {
      throw new RejectedException(
          new Rejection.AlreadyExists(
              "Collection `%s` is not the one that had the shard key; restore the key under another name"
                  .formatted(into.name())));
    }
    throwIfPresent(RestoreRules.unfinished(into));
    if (into.resharding() != null) {
      throw new RejectedException(RestoreRules.resharding(into));
    }
    throwIfPresent(ShardKeyRules.validateCreate(into, source.keys().getFirst().key()));
  }

  /** Returns the replicas of a shard on these peers: Partial if their files count, or else Dead. */
  private static Map<Long, ReplicaState> replicas(
      CollectionEntry source, ShardId shard, List<Long> peers) {
    boolean isUnfilled = ShardKeyProperties.awaitsPoints(source, shard);
    var replicas = new TreeMap<>(source.replicas(shard));
    replicas.keySet().retainAll(peers);
    replicas.replaceAll(
        (_, was) -> was.isActive() || isUnfilled ? ReplicaState.PARTIAL : ReplicaState.DEAD);
    return replicas;
  }

  static CatalogState apply(CatalogState state, DeletionUndone event) {
    var definition = KeptDeletion.find(state, event.deletion()).orElseThrow().definition(state);
    var source = definition.entry();
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    source
        .shardIds()
        .forEach(shard -> shards.put(shard.value(), replicas(source, shard, event.peers())));
    var entry = state.collection(event.uuid()).orElse(null);
    if (entry == null) {
      entry =
          new CollectionEntry(
              event.collection(),
              event.uuid(),
              source.config(),
              source.indexes(),
              shards,
              List.of(),
              source.keys(),
              source.lastKeyed());
    } else {
      entry = entry.withKey(source.keys().getFirst().key(), shards);
      for (int shard : shards.keySet()) { // tells the new replicas from the deleted ones
        entry = IncarnationRules.raised(entry, shard, event.index(), Map.of());
      }
    }
    var now = state.with(entry);
    for (var alias :
        entry.name().equals(source.name()) ? definition.aliases() : List.<String>of()) {
      now = now.resolve(alias).isEmpty() ? now.withAlias(alias, entry.name()) : now;
    }
    for (var placement : definition.placements().entrySet()) {
      now =
          now.withKey(
              ShardKeyPlacement.prefix(entry.uuid()) + placement.getKey(), placement.getValue());
    }
    return now.withIndex(event.index());
  }

  /**
   * Adds the events that follow the activation of the restored replicas. A resharding is taken up
   * where it only has to delete points from the shards that do not own them.
   */
  static void finish(CatalogDraft draft, CollectionEntry entry, long deletion) {
    var kept = require(draft.state(), deletion);
    var source = kept.entry(draft.state());
    for (var shard : source.shardIds()) {
      if (ShardKeyProperties.awaitsPoints(source, shard)) {
        entry
            .holders(shard, ReplicaState.PARTIAL::equals)
            .forEach(peer -> draft.setReplica(entry, shard, peer, ReplicaState.PARTIAL));
      }
    }
    var was = source.resharding();
    if (was != null) {
      long index = draft.next();
      var stage = was.up() ? ReshardingStage.READ_HASH_RING_COMMITTED : ReshardingStage.ABORTING;
      var resumed =
          new ReshardingEntry(
              index,
              was.uuid(),
              was.peer(),
              was.shard(),
              was.key(),
              was.up(),
              stage,
              index,
              was.furtherShards());
      draft.add(
          new CatalogEvent.MultiShardReshardingStarted(index, entry.name(), resumed, Map.of()));
    }
    if (entry.name().equals(source.name())) {
      purge(draft, kept);
    }
  }
}
