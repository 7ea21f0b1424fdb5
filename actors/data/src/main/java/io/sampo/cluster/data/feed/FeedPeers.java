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
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds out what the replicas of a collection have logged, with one request per peer. Blocks.
 *
 * @param clients returns the client for a peer, which may be this one
 */
public record FeedPeers(
    PeerId self, ClusterMembershipView membership, Function<PeerId, FeedPeer> clients) {
  /** The in-sync replica from which a round reads one log. */
  record Source(PeerId peer, FeedPeer.Head head) {}

  /**
   * The sources of one round.
   *
   * @param behind the logs without a source, although an in-sync replica has responded: it lacks
   *     required operations
   * @param index the highest catalog index of the peers that have responded
   */
  record Sources(Map<ShardLog, Source> byLog, Set<ShardLog> behind, long index) {}

  FeedPeer of(PeerId peer) {
    return clients.apply(peer);
  }

  /**
   * Chooses a source for each live log: an in-sync replica that has the required operations. It
   * prefers this peer's, and asks a further replica only where the previous one was not suitable.
   */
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

  /**
   * Returns, by live log, the union of the heads of its in-sync replicas that respond. A log
   * without such a replica is left out.
   */
  Map<ShardLog, VersionVector> readHeads(FeedPlan plan) {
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
   * operations. The peers are asked twice, because a dropped replica may hand the operations over
   * to a peer that has just responded, and be gone before its own peer responds.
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

  /**
   * Returns true if the WAL of a writer's own peer has the first of its {@code operations} that the
   * replicas lack. They have only those that are {@code held}.
   */
  private boolean isLogged(
      ReplicaId id, VersionVector.Clock writer, VersionVector held, VersionVector operations) {
    var wanted = new VersionVector(Map.of(writer, operations.of(writer)));
    try {
      return !join(of(writer.peer()).history(id, new HistorySearch.Query(held, wanted, 1, 1)))
          .isEmpty();
    } catch (RejectedException | StorageException _) {
      // In doubt, report a rollback, after which a standby keeps its points.
      return false;
    }
  }

  /**
   * Returns the union of the heads of a log's replicas on all peers, whether in sync or not.
   * Returns empty if a peer does not respond, has a later catalog than the plan, or does not report
   * a replica that it should have.
   */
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
   * Asks the voters to apply a catalog index, and returns the highest index among the first
   * majority that has done so. Returns empty if no majority responds. Heartbeats could not replace
   * this request, because they show a majority for some time after it is lost.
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

  /** Waits for a request, which must have a timeout of its own, and throws its error unwrapped. */
  static <T> T join(CompletionStage<T> request) {
    return Futures.joinUnwrapped(
        Futures.explainTimeout(
            request,
            () -> LocalFeed.unavailable("a replica or the metadata did not respond in time")));
  }
}
