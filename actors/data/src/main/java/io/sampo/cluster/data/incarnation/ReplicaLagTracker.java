package io.sampo.cluster.data.incarnation;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how many operations the replicas on other peers are behind the local ones, with one
 * request per peer. It does no background work, so an unmonitored cluster has no overhead.
 *
 * <p>A replica's position is the number of operations in its version vector. Local positions are
 * read first, so that later writes do not count as lag. A replica that does not respond keeps its
 * last known position. Thread-safe.
 */
public final class ReplicaLagTracker {
  private static final Duration LOCAL_TIMEOUT = Duration.ofMillis(500);
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);
  private static final PeerCall<Request, Positions> QUERY =
      PeerCall.json(PeerRpcService.REPLICA_POSITIONS, Request.class, Positions.class);

  private static final Duration INSPECTION_TIMEOUT = Duration.ofSeconds(5);

  private final PeerId self;
  private final Supplier<CatalogState> catalog;
  private final ReplicaRegistry replicas;
  private final PeerClient peers;
  private final Supplier<Instant> now;
  private final Executor executor;
  private Map<RemoteReplica, Long> lastKnown = Map.of();

  /** The number of operations by which a peer's replica is behind the local one. */
  public record Lag(String collection, ShardId shard, PeerId peer, long operations) {}

  /** Asks for the positions of all replicas, or only for the content of {@code inspect}. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Request(@Nullable ReplicaId inspect) {}

  /**
   * The number of operations that each open replica of a peer has received, keyed by the replica's
   * persistence id.
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Positions(Map<String, Long> byReplica, @Nullable ReplicaContent content) {
    @Nullable Long of(ReplicaId replica) {
      return byReplica.get(replica.persistenceId());
    }
  }

  private record RemoteReplica(PeerId peer, ReplicaId id) {}

  public ReplicaLagTracker(
      PeerId self,
      Supplier<CatalogState> catalog,
      ReplicaRegistry replicas,
      PeerClient peers,
      Supplier<Instant> now,
      Executor executor) {
    this.self = self;
    this.catalog = catalog;
    this.replicas = replicas;
    this.peers = peers;
    this.now = now;
    this.executor = executor;
    peers.serve(
        QUERY,
        request -> request.inspect() == null ? localPositions() : localContent(request.inspect()));
  }

  /** Returns the content of a shard's replicas, except for those that do not respond in time. */
  public CompletionStage<Map<PeerId, ReplicaContent>> inspect(ReplicaId id) {
    return peers
        .askOthers(QUERY, new Request(id), INSPECTION_TIMEOUT)
        .thenCombine(
            localContent(id),
            (remote, local) -> {
              var responses = new HashMap<>(remote.byPeer());
              responses.put(self, local);
              var contents = new HashMap<PeerId, ReplicaContent>();
              responses.forEach((peer, response) -> {
                if (response.content() != null) {
                  contents.put(peer, response.content());
                }
              });
              return contents;
            });
  }

  private CompletionStage<Positions> localContent(ReplicaId id) {
    var none = new Positions(Map.of(), null);
    return replicas
        .find(id)
        .map(replica ->
            ReplicaContent.of(replica, now.get(), executor)
                .thenApply(content -> new Positions(Map.of(), content))
                .toCompletableFuture()
                .orTimeout(INSPECTION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> none))
        .orElseGet(() -> CompletableFuture.completedFuture(none));
  }

  /**
   * Measures how many operations each remote replica is behind the local one. Covers the shards
   * that have an active replica on this peer.
   */
  public CompletionStage<List<Lag>> measure() {
    return localPositions()
        .thenCompose(local ->
            peers
                .askOthers(QUERY, new Request(null), PEER_TIMEOUT)
                .thenApply(remote -> compare(local, remote.byPeer())));
  }

  private CompletionStage<Positions> localPositions() {
    var positions = new ConcurrentHashMap<String, Long>();
    var pending = new ArrayList<CompletableFuture<?>>();
    replicas
        .all()
        .forEach((id, replica) ->
            pending.add(
                replica
                    .log()
                    .position()
                    .thenAccept(
                        state -> positions.put(id.persistenceId(), state.versionVector().size()))
                    .toCompletableFuture()));
    return Futures.all(pending)
        .orTimeout(LOCAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((_, _) -> new Positions(new HashMap<>(positions), null));
  }

  private synchronized List<Lag> compare(Positions local, Map<PeerId, Positions> remote) {
    var lags = new ArrayList<Lag>();
    var known = new HashMap<RemoteReplica, Long>();
    for (var entry : catalog.get().collections().values()) {
      for (var replica : counterparts(entry)) {
        var position =
            Optional.ofNullable(remote.get(replica.peer()))
                .map(positions -> positions.of(replica.id()))
                .orElse(lastKnown.get(replica));
        if (position == null) {
          continue;
        }
        known.put(replica, position);
        var own = local.of(replica.id());
        if (own != null) {
          lags.add(
              new Lag(
                  entry.name(), replica.id().shard(), replica.peer(), Math.max(0, own - position)));
        }
      }
    }
    lastKnown = known;
    return lags;
  }

  private List<RemoteReplica> counterparts(CollectionEntry entry) {
    var others = new ArrayList<RemoteReplica>();
    entry
        .shards()
        .forEach((shard, states) -> {
          var own = states.get(self.value());
          if (own != null && own.isActive()) {
            var id = entry.replica(new ShardId(shard));
            states.keySet().stream()
                .filter(peer -> peer != self.value())
                .forEach(peer -> others.add(new RemoteReplica(new PeerId(peer), id)));
          }
        });
    return others;
  }
}
