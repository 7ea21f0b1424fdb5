package io.sampo.cluster.replication;

import io.sampo.cluster.data.read.ReadRetrier;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulated clients of a whole collection. The real routing code splits their requests across
 * shards.
 */
final class CollectionClients {
  /**
   * Number of points that always exist, with ids from 0. The next as many ids are inserted and
   * deleted at random.
   */
  private static final int LASTING = 12;

  private static final long SECOND = 1_000_000_000;

  private final SimulatedCluster cluster;
  private final SimulatedShardClients clients;
  private final PointHistory history;
  private final SplittableRandom random;

  /** Points written before the first fault, to be deleted by filter later. */
  private final Deque<PointId> doomed = new ArrayDeque<>();

  private int values;
  private int unused = 2 * LASTING;

  CollectionClients(
      SimulatedCluster cluster,
      SimulatedShardClients clients,
      PointHistory history,
      SplittableRandom random) {
    this.cluster = cluster;
    this.clients = clients;
    this.history = history;
    this.random = random;
  }

  /** Writes the initial points that conditional updates and filters rely on. */
  void fill() {
    for (int id = 0; id < LASTING; id++) {
      upsert(PointId.num(id), UpdateMode.UPSERT);
      doomed.add(PointId.num(unused));
      upsert(PointId.num(unused++), UpdateMode.UPSERT);
    }
  }

  void write() {
    var lasting = PointId.num(random.nextInt(LASTING));
    var passing = PointId.num(random.nextInt(LASTING, 2 * LASTING));
    switch (random.nextInt(6)) {
      case 0 -> upsert(lasting, UpdateMode.UPDATE_ONLY);
      case 1 ->
          cluster
              .writes()
              .send(
                  write(
                      lasting,
                      request(lasting, value(), UpdateMode.INSERT_ONLY))); // must have no effect
      case 2 -> upsert(PointId.num(unused++), UpdateMode.UPSERT);
      case 3 -> delete(passing, new PointSelector.Ids(List.of(passing)));
      default -> upsert(passing, UpdateMode.UPSERT);
    }
    if (random.nextInt(12) == 0 && !doomed.isEmpty()) {
      var point = doomed.remove();
      delete(point, new PointSelector.Matching(Filter.must(new Condition.HasId(Set.of(point)))));
    }
  }

  /** Returns a unique payload. */
  private Payload value() {
    return Payloads.encode(Map.of("value", (long) ++values));
  }

  private static UpdateRequest request(PointId point, Payload value, UpdateMode mode) {
    return new UpdateRequest.Upsert(List.of(new Point(point, Map.of(), value)), mode, null, null);
  }

  private void upsert(PointId point, UpdateMode mode) {
    var value = value();
    send(write(point, request(point, value, mode)), value);
  }

  private void delete(PointId point, PointSelector selector) {
    send(write(point, new UpdateRequest.Delete(selector, null)), null);
  }

  private ClientWrite write(PointId point, UpdateRequest request) {
    return new ClientWrite(
        point, request, cluster.writes().anyOptions(true), cluster.time().nowNanos());
  }

  private void send(ClientWrite write, @Nullable Payload value) {
    history.begin(write, value);
    cluster.writes().send(write);
  }

  /** Reads all points through a random peer. A peer cut off from Raft uses its stale metadata. */
  void read() {
    read(clients::byAnyPeer);
  }

  void readAt(SimulatedPeer entry) {
    read(request -> request.accept(entry));
  }

  private void read(Consumer<Consumer<SimulatedPeer>> submit) {
    long begunNanos = cluster.time().nowNanos();
    submit.accept(entry -> {
      var life = entry.life();
      var found =
          cluster.lacks(SafetyMechanism.REREAD)
              ? scan(entry)
              : new ReadRetrier(life.routes, life.view, life.process).read("c", () -> scan(entry));
      found.thenAccept(points -> {
        cluster.trace("peer", entry.id(), "reads by the metadata", entry.knows().index());
        if (receivesMetadataUpdates(entry)
            && cluster.peers().stream()
                .noneMatch(peer -> peer.lackedOwnMetadataSince(begunNanos))) {
          life.process.run(() -> history.read(begunNanos, points));
        }
      });
    });
  }

  private boolean receivesMetadataUpdates(SimulatedPeer entry) {
    return entry.knows().index() == cluster.consensus().latest().index()
        || (cluster.network().isWholeFor(4 * SECOND)
            && !entry.wasFullWithin(4 * SECOND)
            && cluster.peers().stream()
                .allMatch(other -> other == entry || other.committedFor(4 * SECOND)));
  }

  private CompletionStage<List<PointRecord>> scan(SimulatedPeer entry) {
    CompletionStage<List<PointRecord>> all = CompletableFuture.completedFuture(List.of());
    for (var shard : entry.life().routes.of("c").readers(null)) {
      all =
          all.thenCombine(
              scan(entry, shard),
              (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
    }
    return all;
  }

  private CompletionStage<List<PointRecord>> scan(SimulatedPeer entry, ShardReadTarget shard) {
    var id = cluster.consensus().collection().replica(shard.shard());
    var set = entry.life().sets.of(id);
    var peers =
        ReplicaRoutingAndConsistencyRules.readers(
            set,
            new ArrayList<>(set.states().keySet()),
            peer -> entry.life().view.fitness(PeerUse.READ, peer),
            random.nextBoolean());
    if (peers.isEmpty()) {
      return pending();
    }
    var filter =
        ((ShardReadRequest.MatchingIds)
                shard.restrictToOwned(new ShardReadRequest.MatchingIds(Filter.ALL)))
            .filter();
    return cluster
        .network()
        .ask(
            entry,
            cluster.peer(peers.getFirst()),
            1,
            other -> List.of(respond(other, id, filter)),
            5 * SECOND)
        .getFirst();
  }

  /**
   * Reads the matching points of one replica. Stale reads from a replica just marked Dead are
   * checked by {@link ReplicationInvariants}, not here.
   */
  private CompletionStage<List<PointRecord>> respond(
      SimulatedPeer peer, ReplicaId id, Filter filter) {
    var state = cluster.consensus().collection().stateAt(peer.id(), id.shard());
    return peer.life()
        .replicas
        .readable(id)
        .filter(_ -> state.filter(ReplicaState::isActive).isPresent())
        .map(points -> CompletableFuture.completedStage(points.matching(filter)))
        .orElseGet(CollectionClients::pending);
  }

  private static <T> CompletionStage<T> pending() {
    return CompletableFuture.failedFuture(new TimeoutException("no replica answers"));
  }
}
