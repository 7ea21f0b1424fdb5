package io.sampo.cluster.data.feed;

import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.wal.HistorySearch;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A peer whose logs and points a test sets. */
final class ScriptedPeer implements FeedPeer {
  private final Map<ShardId, List<ReplicaEvent.OperationLogged>> logs = new HashMap<>();
  private final Map<ShardId, Map<PointId, ReplicatedPoint>> stored = new HashMap<>();
  private final Set<Stamp> discarded = new HashSet<>();

  /** Logs an operation that has left these states. */
  void log(int shard, Stamp stamp, List<ReplicatedPoint> states) {
    var log = logs.computeIfAbsent(new ShardId(shard), _ -> new ArrayList<>());
    log.add(
        new ReplicaEvent.OperationLogged(
            log.size() + 1L, stamp, new UpdateOperation.MergePoints(states)));
    states.forEach(state -> points(new ShardId(shard)).put(state.id(), state));
  }

  /** Logs a client's deletion, and leaves the points as they are. */
  void logDeletion(int shard, Stamp stamp, PointId id) {
    var log = logs.computeIfAbsent(new ShardId(shard), _ -> new ArrayList<>());
    log.add(
        new ReplicaEvent.OperationLogged(
            log.size() + 1L, stamp, new UpdateOperation.DeletePoints(List.of(id))));
  }

  /** Takes an operation from the replica, as a new copy of it does, and leaves it in the WAL. */
  void discard(Stamp stamp) {
    discarded.add(stamp);
  }

  ScriptedPeer copy() {
    var copy = new ScriptedPeer();
    logs.forEach((shard, log) -> copy.logs.put(shard, new ArrayList<>(log)));
    stored.forEach((shard, points) -> copy.stored.put(shard, new HashMap<>(points)));
    return copy;
  }

  VersionVector versions(ShardId shard) {
    var versions = VersionVector.NONE;
    for (var logged : logs.getOrDefault(shard, List.of())) {
      if (!discarded.contains(logged.stamp())) {
        versions = versions.with(logged.stamp());
      }
    }
    return versions;
  }

  @Override
  public CompletionStage<Heads> heads(UUID collection, long index, List<ShardId> shards) {
    var heads =
        shards.stream()
            .map(shard -> new Head(shard, true, versions(shard), VersionVector.NONE))
            .toList();
    return CompletableFuture.completedFuture(new Heads(heads, index));
  }

  @Override
  public CompletionStage<Void> awaitChange(
      UUID collection, long index, Map<ShardId, VersionVector> heads) {
    return new CompletableFuture<>();
  }

  @Override
  public CompletionStage<Void> awaitCommitted(ReplicaId id) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<List<ReplicaEvent.OperationLogged>> history(
      ReplicaId id, HistorySearch.Query query) {
    return CompletableFuture.completedFuture(
        logs.getOrDefault(id.shard(), List.of()).stream()
            .filter(
                logged -> query.wanted().has(logged.stamp()) && !query.known().has(logged.stamp()))
            .toList());
  }

  private Map<PointId, ReplicatedPoint> points(ShardId shard) {
    return stored.computeIfAbsent(shard, _ -> new HashMap<>());
  }

  @Override
  public CompletionStage<Points> points(ReplicaId id, PointQuery query, Reservation memory) {
    return stamps(id, query, memory)
        .thenApply(states ->
            new Points(
                states.stream()
                    .filter(state -> state.stamps().alive())
                    .map(state -> new PointRecord(state.id(), state.payload(), null, null, null))
                    .toList(),
                versions(id.shard())));
  }

  @Override
  public CompletionStage<List<ReplicatedPoint>> stamps(
      ReplicaId id, PointQuery query, Reservation memory) {
    var points = points(id.shard());
    return CompletableFuture.completedFuture(
        query.selection().ids().stream().filter(points::containsKey).map(points::get).toList());
  }
}
