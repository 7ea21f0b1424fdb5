package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.VectorVersions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Decides and applies what a fork adds to the {@link RestoreRules}. */
final class ForkRules {
  private ForkRules() {}

  /** Returns the error if the collection cannot be forked now. */
  private static Optional<Rejection> validateSource(CollectionEntry source) {
    if (source.resharding() != null) {
      return Optional.of(RestoreRules.resharding(source));
    }
    return RestoreRules.unfinished(source)
        .or(() ->
            source.shardIds().stream()
                .filter(shard -> !source.hasActive(shard) && !isUnfilled(source, shard))
                .findFirst()
                .map(shard ->
                    new Rejection.BadRequest(
                        "Shard %s of %s has no active replica%s"
                            .formatted(
                                shard,
                                source.name(),
                                IncarnationRules.listenerAdvice(source, shard)))));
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

  static CatalogCommandDecision start(
      CatalogState state,
      CatalogCommand.StartFork start,
      Function<CatalogCommand, CatalogCommandDecision> decide) {
    var source = state.collection(start.source()).orElse(null);
    if (source == null) {
      return TransferRules.gone();
    }
    var creation =
        new CatalogCommand.CreateCollection(
            start.name(), start.uuid(), source.config(), Map.of(), ReplicaState.PARTIAL);
    var rejection = decide.apply(creation).rejection().or(() -> validateSource(source));
    if (rejection.isPresent()) {
      return CatalogCommandDecision.reject(rejection.get());
    }
    var diff = CollectionDiff.ofMetadata(start.metadata());
    return switch (ConfigChangeResult.merge(source.config(), diff)) {
      case ConfigChangeResult.Rejected(var error) -> CatalogCommandDecision.reject(error);
      case ConfigChangeResult.Changed(var config) ->
          started(state.index() + 1, source, start, config);
    };
  }

  private static CatalogCommandDecision started(
      long index, CollectionEntry source, CatalogCommand.StartFork start, CollectionConfig config) {
    var job =
        new RestoreEntry.Job(
            start.job(), new RestoreEntry.Source.Fork(source.uuid(), source.name(), 0), 0, 1);
    var events = new ArrayList<CatalogEvent>();
    events.add(
        new CatalogEvent.CollectionForked(
            index,
            start.name(),
            start.uuid(),
            config.createdAt(start.createdMicros()).withVersions(VectorVersions.NONE),
            source.name()));
    int shards = source.shards().size();
    // An unfilled key must not be activated with the others, so it is added again at the end.
    for (var key : unfilledKeys(source)) {
      events.add(new CatalogEvent.ShardKeyDropped(index + events.size(), start.name(), key.key()));
      shards -= key.shards().size();
    }
    long since = index + events.size();
    var step = new RestoreEntry.Step(start.peer(), RestoreStage.COPYING, 0, shards);
    events.add(
        new CatalogEvent.RestoreChanged(
            since, start.name(), new RestoreEntry(job, step, since, since, true, true, null)));
    return new CatalogCommandDecision(events, true, Optional.empty());
  }

  /** Gives a finished fork the Partial keys of its source, empty and on the same peers. */
  static void addUnfilledKeys(
      CatalogState state,
      CollectionEntry entry,
      RestoreEntry.Source.Fork fork,
      List<CatalogEvent> events) {
    var source = state.collection(fork.collection()).orElse(null);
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
        events.add(
            new CatalogEvent.ShardKeyCreated(
                TransferRules.next(state, events), entry.name(), key.key(), shards));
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
      CatalogState state,
      CollectionEntry entry,
      Map<ShardId, List<PeerId>> failed,
      List<CatalogEvent> events) {
    failed.forEach((shard, peers) -> {
      var inherited = new TreeMap<Long, Long>();
      for (var peer : IncarnationRules.carriedOver(entry, shard)) {
        if (peers.contains(peer)) {
          events.add(
              new CatalogEvent.ReplicaStateSet(
                  TransferRules.next(state, events),
                  entry.name(),
                  shard.value(),
                  peer.value(),
                  ReplicaState.DEAD));
        } else {
          inherited.put(peer.value(), entry.epochsOf(shard).minIncarnation(peer));
        }
      }
      events.add(
          IncarnationRules.raise(TransferRules.next(state, events), entry, shard, inherited));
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
