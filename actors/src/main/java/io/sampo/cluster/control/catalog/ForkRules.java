package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.VectorVersions;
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
        .or(
            () ->
                source.shardIds().stream()
                    .filter(shard -> !source.hasActive(shard))
                    .findFirst()
                    .map(
                        shard ->
                            new Rejection.BadRequest(
                                "Shard %s of %s has no active replica"
                                    .formatted(shard, source.name()))));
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
    var diff = new CollectionDiff(null, null, null, null, null, null, null, start.metadata());
    return switch (ConfigChangeResult.merge(source.config(), diff)) {
      case ConfigChangeResult.Rejected(var why) -> CatalogCommandDecision.reject(why);
      case ConfigChangeResult.Changed(var config) ->
          started(state.index() + 1, source, start, config);
    };
  }

  private static CatalogCommandDecision started(
      long index, CollectionEntry source, CatalogCommand.StartFork start, CollectionConfig config) {
    var job =
        new RestoreEntry.Job(
            start.job(), new RestoreEntry.Source.Fork(source.uuid(), source.name()), 0, 1);
    var step = new RestoreEntry.Step(start.peer(), RestoreStage.COPYING, 0, source.shards().size());
    return CatalogCommandDecision.accept(
        true,
        new CatalogEvent.CollectionForked(
            index,
            start.name(),
            start.uuid(),
            config.createdAt(start.createdMicros()).withVersions(VectorVersions.NONE),
            source.name()),
        new CatalogEvent.RestoreChanged(
            index + 1,
            start.name(),
            new RestoreEntry(job, step, index + 1, index + 1, true, true, null)));
  }

  /** Keeps the shard ids, which define the hash rings, and the peers, which have the files. */
  static CollectionEntry created(CollectionEntry source, CatalogEvent.CollectionForked forked) {
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    source
        .shards()
        .forEach(
            (shard, replicas) -> {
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
    failed.forEach(
        (shard, peers) -> {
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
    for (var shard : entry.shards().entrySet()) {
      for (var replica : shard.getValue().entrySet()) {
        if (replica.getValue() == ReplicaState.PARTIAL) {
          now = now.withReplica(shard.getKey(), replica.getKey(), ReplicaState.ACTIVE);
        }
      }
    }
    return now;
  }
}
