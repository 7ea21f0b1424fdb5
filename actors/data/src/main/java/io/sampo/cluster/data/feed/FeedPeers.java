package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.wal.HistorySearch;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds out what the replicas of a collection have logged, with one request per peer. Blocks.
 *
 * @param clients returns the access to a peer, which may be this one
 */
public record FeedPeers(
    PeerId self, ClusterMembershipView membership, Function<PeerId, FeedPeer> clients) {
  /** A replica from which to read. */
  record Source(PeerId peer, FeedPeer.Head head) {}

  /**
   * The replicas from which to read.
   *
   * @param behind the shards whose replicas have responded, but lack required operations
   * @param index the highest catalog index of the peers that have responded
   */
  record Sources(Map<ShardLog, Source> byLog, Set<ShardLog> behind, long index) {}

  FeedPeer of(PeerId peer) {
    return clients.apply(peer);
  }

  /** Chooses one in-sync replica of each log that has the required operations, if there is one. */
  Sources choose(FeedPlan plan, Function<ShardLog, VersionVector> required) {
    var chosen = new TreeMap<ShardLog, Source>();
    var behind = new TreeSet<ShardLog>();
    long index = plan.cursor().index();
    var left = plan.live();
    for (int rank = 0; !left.isEmpty(); rank++) {
      var byPeer = new HashMap<PeerId, Map<ShardId, ShardLog>>();
      for (var log : left) {
        candidates(plan.entry(), log.shard())
            .skip(rank)
            .findFirst()
            .ifPresent(
                peer -> byPeer.computeIfAbsent(peer, _ -> new HashMap<>()).put(log.shard(), log));
      }
      for (var response : ask(plan, byPeer).entrySet()) {
        index = Math.max(index, response.getValue().index());
        for (var head : response.getValue().heads()) {
          var log = FeedPlan.logOf(plan.entry(), head.shard());
          if (head.inSync() && head.versions().covers(required.apply(log))) {
            chosen.put(log, new Source(response.getKey(), head));
          } else if (head.inSync()) {
            behind.add(log);
          }
        }
      }
      left =
          byPeer.values().stream()
              .flatMap(logs -> logs.values().stream())
              .filter(log -> !chosen.containsKey(log))
              .toList();
    }
    behind.removeAll(chosen.keySet());
    return new Sources(chosen, behind, index);
  }

  /** Returns the operations of all in-sync replicas that respond, for each log that has one. */
  Map<ShardLog, VersionVector> union(FeedPlan plan) {
    var byPeer = new HashMap<PeerId, Map<ShardId, ShardLog>>();
    for (var log : plan.live()) {
      candidates(plan.entry(), log.shard())
          .forEach(
              peer -> byPeer.computeIfAbsent(peer, _ -> new HashMap<>()).put(log.shard(), log));
    }
    var union = new HashMap<ShardLog, VersionVector>();
    ask(plan, byPeer).values().stream()
        .flatMap(response -> response.heads().stream())
        .filter(FeedPeer.Head::inSync)
        .forEach(head ->
            union.merge(
                FeedPlan.logOf(plan.entry(), head.shard()), head.versions(), VersionVector::with));
    return union;
  }

  /**
   * Returns a gap if every peer responds, and their replicas together lack some of these
   * operations. It asks twice, because a dropped replica may hand them over between two responses.
   */
  Optional<Gap> findLoss(FeedPlan plan, ShardLog log, VersionVector operations) {
    Predicate<VersionVector> lacksSome = held -> !held.covers(operations);
    var id = plan.entry().replica(log.shard());
    return askAll(plan, log)
        .filter(lacksSome)
        .flatMap(_ -> askAll(plan, log))
        .filter(lacksSome)
        .map(held ->
            RollbackRules.ofLoss(
                plan.entry(),
                log,
                operations,
                held,
                writer -> isLogged(id, writer, held, operations)));
  }

  /** Returns true if a writer's own WAL has the first of its operations that are not held. */
  private boolean isLogged(
      ReplicaId id, VersionVector.Clock writer, VersionVector held, VersionVector operations) {
    var wanted = new VersionVector(Map.of(writer, operations.of(writer)));
    try {
      return !join(of(writer.peer()).history(id, new HistorySearch.Query(held, wanted, 1, 1)))
          .isEmpty();
    } catch (RejectedException | StorageException _) {
      return false; // in doubt, a standby keeps its points
    }
  }

  /** Returns the operations of a log on all peers, or empty if one of them cannot tell. */
  private Optional<VersionVector> askAll(FeedPlan plan, ShardLog log) {
    var byPeer = new HashMap<PeerId, Map<ShardId, ShardLog>>();
    membership.known().forEach(peer -> byPeer.put(peer, Map.of(log.shard(), log)));
    if (!byPeer.keySet().stream().allMatch(peer -> membership.allows(PeerUse.CALL, peer))) {
      return Optional.empty();
    }
    var responses = ask(plan, byPeer);
    var union = VersionVector.NONE;
    for (var peer : byPeer.keySet()) {
      var response = responses.get(peer);
      if (response == null
          || response.index() > plan.cursor().index()
          || (response.heads().isEmpty() && plan.entry().stateAt(peer, log.shard()).isPresent())) {
        return Optional.empty();
      }
      union =
          response.heads().stream().map(FeedPeer.Head::versions).reduce(union, VersionVector::with);
    }
    return Optional.of(union);
  }

  /**
   * Returns the highest catalog index in a majority of voters that have applied {@code index}, or
   * empty if none responds. Heartbeats would show a majority for some time after it is lost.
   */
  OptionalLong askMajority(UUID collection, long index) {
    var voters = membership.voters();
    var indexes = new ConcurrentLinkedQueue<Long>();
    var majority = new CompletableFuture<OptionalLong>();
    Consumer<FeedPeer.Heads> count =
        response -> {
          indexes.add(response.index());
          if (indexes.size() > voters.size() / 2) {
            majority.complete(indexes.stream().mapToLong(Long::longValue).max());
          }
        };
    var requests =
        voters.stream()
            .filter(peer -> membership.allows(PeerUse.CALL, peer))
            .map(peer -> of(peer).heads(collection, index, List.of()).thenAccept(count))
            .toList();
    var _ = Futures.all(requests).handle((_, _) -> majority.complete(OptionalLong.empty()));
    return majority.join();
  }

  /** Returns the live peers with an in-sync replica, this one first. */
  private Stream<PeerId> candidates(CollectionEntry entry, ShardId shard) {
    return entry
        .holders(shard, ReplicaState::mayLeadWrites)
        .filter(peer -> membership.allows(PeerUse.WORK, peer))
        .sorted(Comparator.comparing(peer -> !peer.equals(self)));
  }

  /** Asks the peers concurrently, and omits those that fail. */
  private Map<PeerId, FeedPeer.Heads> ask(
      FeedPlan plan, Map<PeerId, Map<ShardId, ShardLog>> byPeer) {
    var responses = new ConcurrentHashMap<PeerId, FeedPeer.Heads>();
    byPeer.entrySet().stream()
        .map(logs ->
            of(logs.getKey())
                .heads(
                    plan.entry().uuid(),
                    plan.cursor().index(),
                    List.copyOf(logs.getValue().keySet()))
                .thenAccept(heads -> responses.put(logs.getKey(), heads))
                .handle((_, _) -> true))
        .toList()
        .forEach(FeedPeers::join);
    return responses;
  }

  /** Waits for a request that has a timeout, and throws its error. */
  static <T> T join(CompletionStage<T> request) {
    try {
      return request.toCompletableFuture().join();
    } catch (CompletionException e) {
      var cause = Futures.cause(e);
      if (cause instanceof TimeoutException) {
        throw LocalFeed.unavailable("a replica or the metadata did not respond in time");
      }
      throw cause instanceof RuntimeException unchecked ? unchecked : e;
    }
  }
}
