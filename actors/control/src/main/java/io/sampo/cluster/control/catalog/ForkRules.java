package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badRequest;
import static io.sampo.storage.model.RejectedException.throwIfPresent;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.VectorVersions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Decides and applies what a fork adds to the {@link RestoreRules}. */
final class ForkRules {
  private ForkRules() {}

  private static void checkSource(CollectionEntry source) {
    if (source.resharding() != null) {
      throw new RejectedException(RestoreRules.resharding(source));
    }
    throwIfPresent(RestoreRules.unfinished(source));
    for (var shard : source.shardIds()) {
      if (!source.hasActive(shard) && !isUnfilled(source, shard)) {
        throw badRequest(
            "Shard %s of %s has no active replica%s"
                .formatted(shard, source.name(), IncarnationRules.listenerAdvice(source, shard)));
      }
    }
  }

  /** Returns true if the shard's key is Partial, and no points are on their way to it. */
  private static boolean isUnfilled(CollectionEntry source, ShardId shard) {
    return !source.movesPoints()
        && source
            .keyOf(shard)
            .flatMap(source::key)
            .filter(key -> ShardKeyProperties.awaitsPoints(source, key))
            .isPresent();
  }

  private static List<ShardKeyEntry> unfilledKeys(CollectionEntry source) {
    return source.keys().stream()
        .filter(key -> ShardKeyProperties.awaitsPoints(source, key))
        .toList();
  }

  static void start(CatalogDraft draft, CatalogCommand.StartFork start, long maxCollections) {
    var source = draft.collection(start.source());
    var name = start.name();
    CatalogStateMachine.checkCreation(draft.state(), name, source.config(), maxCollections);
    checkSource(source);
    var config =
        ConfigChanges.merge(source.config(), CollectionDiff.ofMetadata(start.metadata()))
            .createdAt(start.createdMicros())
            .withVersions(VectorVersions.NONE);
    draft.add(
        new CatalogEvent.CollectionForked(draft.next(), name, start.uuid(), config, source.name()));
    int shards = source.shards().size();
    // An unfilled key must not be activated with the others, so it is added again at the end.
    for (var key : unfilledKeys(source)) {
      draft.add(new CatalogEvent.ShardKeyDropped(draft.next(), name, key.key()));
      shards -= key.shards().size();
    }
    long since = draft.next();
    var fork = new RestoreEntry.Source.Fork(source.uuid(), source.name(), 0);
    var job = new RestoreEntry.Job(start.job(), fork);
    var step = new RestoreEntry.Step(start.peer(), RestoreStage.COPYING, 0, shards);
    var restore =
        new RestoreEntry(job, step, since, since, true, true, null, List.of(), true, List.of());
    draft.add(new CatalogEvent.RestoreChanged(since, name, restore));
  }

  /** Gives a finished fork the Partial keys of its source, empty and on the same peers. */
  static void addUnfilledKeys(
      CatalogDraft draft, CollectionEntry entry, RestoreEntry.Source.Fork fork) {
    var source = draft.state().collection(fork.collection()).orElse(null);
    if (source == null) {
      return;
    }
    int last = entry.lastKeyed();
    for (var key : unfilledKeys(source)) {
      if (entry.key(key.key()).isEmpty()) {
        var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
        for (int shard : key.shards()) {
          shards.put(++last, Objects.requireNonNull(source.shards().get(shard)));
        }
        draft.add(new CatalogEvent.ShardKeyCreated(draft.next(), entry.name(), key.key(), shards));
      }
    }
  }

  /** Keeps the shard ids, which define the hash rings, and the peers, which have the files. */
  static CollectionEntry created(CollectionEntry source, CatalogEvent.CollectionForked forked) {
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    source
        .shards()
        .forEach((shard, replicas) -> {
          var copies = new HashMap<>(replicas);
          copies.replaceAll(
              (_, state) -> state.isActive() ? ReplicaState.PARTIAL : ReplicaState.DEAD);
          shards.put(shard, copies);
        });
    // The target of a move would be one replica too many.
    source.transfers().stream()
        .filter(transfer -> !transfer.sync())
        .forEach(move -> Objects.requireNonNull(shards.get(move.shard())).remove(move.to()));
    return new CollectionEntry(
        forked.collection(),
        forked.uuid(),
        forked.config(),
        source.indexes(),
        shards,
        List.of(),
        source.keys(),
        source.lastKeyed());
  }

  /** Marks replicas Dead, and outdates their files, which may have later writes of the source. */
  static void exclude(
      CatalogDraft draft, CollectionEntry entry, Map<ShardId, List<PeerId>> failed) {
    failed.forEach((shard, peers) -> {
      var inherited = new TreeMap<Long, Long>();
      for (var peer : IncarnationRules.carriedOver(entry, shard)) {
        if (peers.contains(peer)) {
          draft.setReplica(entry, shard, peer, ReplicaState.DEAD);
        } else {
          inherited.put(peer.value(), entry.epochsOf(shard).minIncarnation(peer));
        }
      }
      IncarnationRules.raise(draft, entry, shard, inherited);
    });
  }

  /** Activates all replicas at once, so that no client sees or writes to a part of a fork. */
  static CollectionEntry activatedBy(RestoreEntry restore, CollectionEntry entry) {
    if (restore.fork().isEmpty() || restore.stage() != RestoreStage.FINISHED) {
      return entry;
    }
    var now = entry;
    for (var shard : restore.forkedShards(entry)) {
      for (var peer : entry.holders(shard, ReplicaState.PARTIAL::equals).toList()) {
        now = now.withReplica(shard.value(), peer.value(), ReplicaState.ACTIVE);
      }
    }
    return now;
  }
}
