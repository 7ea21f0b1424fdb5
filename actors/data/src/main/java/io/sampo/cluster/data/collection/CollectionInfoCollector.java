package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.collections.CollectionOptimizerReport;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.cluster.data.routing.replica.SilentPeerException;
import io.sampo.cluster.data.strict.PointCountAndBytes;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.CollectionInfo.IndexInfo;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.OptimizerReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Collects collection info from one replica per shard. Replicas that serve reads are tried before
 * the others. Among otherwise equal replicas, the local one is preferred.
 */
public record CollectionInfoCollector(
    PeerId self,
    ReplicaRegistry replicas,
    RemoteShardClient others,
    ClusterMembershipView peers,
    Executor executor) {

  private static final ReplicaStatusAndCounts UNOPENED =
      new ReplicaStatusAndCounts(Status.YELLOW, null, 0, 0, 0, 0, Map.of(), 0, 0, 0, null);

  private static final Set<ReplicaState> NEW =
      Set.of(ReplicaState.INITIALIZING, ReplicaState.RESHARDING, ReplicaState.PARTIAL);

  CompletionStage<CollectionInfo> gather(CollectionEntry entry, List<ShardId> shardIds) {
    return all(entry, shardIds).thenApply(shards -> sum(entry, shards));
  }

  /** Returns the collection's point count and its vector and payload sizes. */
  public CompletionStage<PointCountAndBytes> sizes(CollectionEntry entry) {
    return all(entry, entry.shardIds())
        .thenApply(shards ->
            shards.stream()
                .map(one ->
                    new PointCountAndBytes(one.points(), one.vectorBytes(), one.payloadBytes()))
                .reduce(PointCountAndBytes.NONE, PointCountAndBytes::plus));
  }

  private CompletionStage<List<ReplicaStatusAndCounts>> all(
      CollectionEntry entry, List<ShardId> shardIds) {
    var shards = new ArrayList<CompletableFuture<ReplicaStatusAndCounts>>();
    for (var shard : shardIds) {
      var stats = stats(entry, shard).toCompletableFuture();
      shards.add(isNew(entry, shard) ? stats.exceptionally(_ -> UNOPENED) : stats);
    }
    return Futures.results(shards);
  }

  /** Returns true if the shard has no points of its own yet, so its replicas may not be open. */
  private static boolean isNew(CollectionEntry entry, ShardId shard) {
    var states = entry.replicas(shard).values();
    return !states.isEmpty() && NEW.containsAll(states);
  }

  /** Returns the optimizer reports of local replicas only; each has its own optimizer. */
  CompletionStage<CollectionOptimizerReport> optimizations(CollectionEntry entry) {
    return CompletableFuture.supplyAsync(
        () -> {
          var reports = new TreeMap<Integer, OptimizerReport>();
          for (var shard : entry.shardIds()) {
            replicas
                .find(entry.replica(shard))
                .filter(replica -> replica.damage().isEmpty())
                .ifPresent(
                    replica -> reports.put(shard.value(), replica.stats().engine().optimizer()));
          }
          return new CollectionOptimizerReport(entry.name(), reports);
        },
        executor);
  }

  private CompletionStage<ReplicaStatusAndCounts> stats(CollectionEntry entry, ShardId shard) {
    var id = entry.replica(shard);
    var local = replicas.find(id);
    if (local.isPresent() && entry.replicas(shard).keySet().equals(Set.of(self.value()))) {
      return stats(local.get());
    }
    var holders = new ArrayList<PeerId>();
    peers.allowing(PeerUse.CALL).stream()
        .filter(peer -> !peer.equals(self) && entry.stateAt(peer, shard).isPresent())
        .forEach(holders::add);
    if (local.filter(found -> found.damage().isEmpty() || holders.isEmpty()).isPresent()) {
      holders.addFirst(self);
    }
    var candidates = new LinkedHashSet<>(servingFirst(holders, entry, shard));
    // Peers that seem to be down come last. They may only be short of CPU.
    entry.replicas(shard).keySet().stream()
        .sorted()
        .map(PeerId::new)
        .filter(peer -> !peer.equals(self))
        .forEach(candidates::add);
    if (candidates.isEmpty()) {
      // The catalog lists a new replica before it opens, so the caller retries that case.
      return RejectedException.failed(
          entry.stateAt(self, shard).isPresent()
              ? new Rejection.ShardUnavailable(
                  "the local replica of shard " + shard + " is not open yet")
              : new Rejection.Unavailable("no peer that holds shard " + shard + " can be asked"));
    }
    return first(
        candidates.iterator(),
        peer -> peer.equals(self) ? stats(local.orElseThrow()) : others.stats(peer, id));
  }

  private CompletionStage<ReplicaStatusAndCounts> stats(ReplicaHandle replica) {
    return CompletableFuture.supplyAsync(
        () -> ReplicaStatusAndCounts.of(replica.stats()), executor);
  }

  /**
   * Sorts the peers so that those whose replicas serve reads come first. The other replicas may be
   * empty, partial or stale.
   */
  static List<PeerId> servingFirst(List<PeerId> holders, CollectionEntry entry, ShardId shard) {
    return holders.stream()
        .sorted(
            Comparator.comparing(
                peer -> entry.stateAt(peer, shard).filter(ReplicaState::servesReads).isEmpty()))
        .toList();
  }

  private static CompletionStage<ReplicaStatusAndCounts> first(
      Iterator<PeerId> holders, Function<PeerId, CompletionStage<ReplicaStatusAndCounts>> ask) {
    return ask.apply(holders.next())
        .exceptionallyCompose(failure -> {
          if (!holders.hasNext()) {
            return CompletableFuture.failedFuture(failure);
          }
          // If all fail, report a silent peer, for which the caller can wait.
          boolean silent = Futures.cause(failure) instanceof SilentPeerException;
          return first(holders, ask)
              .exceptionallyCompose(
                  later -> CompletableFuture.failedFuture(silent ? failure : later));
        });
  }

  static CollectionInfo sum(CollectionEntry entry, List<ReplicaStatusAndCounts> shards) {
    var status =
        RestoreRules.unfilled(entry).isPresent() || !RestoreRules.missing(entry).isEmpty()
            ? Status.YELLOW
            : Status.GREEN;
    String error = null;
    long points = 0;
    long indexed = 0;
    long segments = 0;
    long pending = 0;
    long deferred = 0;
    var check = IndexCheck.NONE;
    var indexedPoints = new TreeMap<String, Long>();
    for (var shard : shards) {
      status = status.compareTo(shard.status()) < 0 ? shard.status() : status;
      error = shard.optimizerError() == null ? error : shard.optimizerError();
      points += shard.points();
      indexed += shard.indexedVectors();
      segments += shard.segments();
      pending += shard.pending();
      deferred += shard.deferred();
      check = shard.indexCheck() == null ? check : check.plus(shard.indexCheck());
      shard.indexedPoints().forEach((field, count) -> indexedPoints.merge(field, count, Long::sum));
    }
    var schema = new LinkedHashMap<JsonPath, IndexInfo>();
    new TreeMap<>(entry.indexes())
        .forEach((field, index) ->
            schema.put(
                JsonPath.of(field), new IndexInfo(index, indexedPoints.getOrDefault(field, 0L))));
    return new CollectionInfo(
        status, error, indexed, points, segments, entry.config(), schema, pending, deferred, check);
  }
}
