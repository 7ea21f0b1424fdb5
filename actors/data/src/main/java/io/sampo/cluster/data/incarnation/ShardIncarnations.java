package io.sampo.cluster.data.incarnation;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard;
import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard.Renewal;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts new incarnations of shards, for restores and promotions. Thread-safe. */
public record ShardIncarnations(
    PeerId self,
    Catalog catalog,
    MetadataCommandClient commands,
    RoutingTable routes,
    ClusterMembershipView peers,
    ReplicaLagTracker positions)
    implements ReplicaPromotionApi {
  private static final Logger LOG = LoggerFactory.getLogger(ShardIncarnations.class);
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Starts an incarnation before a restore changes the shard, so that no replica that misses the
   * restore can undo it. Blocks.
   *
   * @return the incarnation, or 0 if none is needed
   */
  public long beginRestore(ReplicaId id) {
    // The readers of a change stream learn of the restore by its incarnation. So do former
    // members, which keep their replicas after --reinit or a standalone start, and may return.
    boolean isUnobserved =
        peers.known().size() == 1
            && entry(id).holders(id.shard(), _ -> true).allMatch(self::equals)
            && entry(id).config().settings().changeRetention().isEmpty();
    if (isUnobserved) {
      return 0;
    }
    requireUsableReplica(entry(id), id.shard());
    Futures.join(
        new RestoreIncarnation(self, catalog, commands, routes)
            .begin(id)
            .thenCompose(_ -> propagate()));
    return entry(id).epochsOf(id.shard()).incarnation();
  }

  /**
   * A restore that is bound to fail must not outdate stale replicas, which may be the last copies.
   */
  private void requireUsableReplica(CollectionEntry entry, ShardId shard) {
    var carriedOver = IncarnationRules.carriedOver(entry, shard);
    if (Futures.join(replicas(entry, shard)).stream()
        .filter(replica -> carriedOver.contains(replica.peer()))
        .filter(replica -> !replica.state().equals(ReplicaState.LISTENER.label()))
        .allMatch(Replica::isLost)) {
      throw RejectedException.shardUnavailable(
          "shard %s is not restored: its in-sync replicas are down or set aside%s"
              .formatted(shard, IncarnationRules.listenerAdvice(entry, shard)));
    }
  }

  /**
   * Returns the other peers that have set aside their in-sync replica of a shard, which a
   * re-creation may give up. Blocks.
   */
  public List<PeerId> setAsideElsewhere(CollectionEntry entry, ShardId shard) {
    if (!entry.hasInSyncReplicaElsewhere(self, shard)) {
      return List.of();
    }
    return Futures.join(replicas(entry, shard)).stream()
        .filter(replica -> replica.inSync() && replica.status().equals(Replica.SET_ASIDE))
        .map(Replica::peer)
        .filter(peer -> !peer.equals(self))
        .toList();
  }

  /** Returns true if a listener has a copy of the shard that is not known to be empty. Blocks. */
  public boolean hasListenerPoints(CollectionEntry entry, ShardId shard) {
    return entry.replicas(shard).containsValue(ReplicaState.LISTENER)
        && Futures.join(replicas(entry, shard)).stream()
            .filter(replica -> replica.state().equals(ReplicaState.LISTENER.label()))
            .anyMatch(replica -> !Objects.equals(replica.pointsCount(), 0L));
  }

  /** Outdates the files that this peer has replaced since {@link #beginRestore}. Blocks. */
  public void filesReplaced(ReplicaId id, long incarnation) {
    if (incarnation != 0) {
      Futures.join(
          renew(id, self, new Renewal.Restore(incarnation), COMMIT_TIMEOUT)
              .thenCompose(_ -> propagate()));
    }
  }

  @Override
  public CompletionStage<Replicas> replicas(String collection, ShardId shard) {
    return entry(collection, shard)
        .thenCompose(entry -> replicas(entry, shard))
        .thenApply(Replicas::new);
  }

  private CompletionStage<List<Replica>> replicas(CollectionEntry entry, ShardId shard) {
    return positions
        .inspect(entry.replica(shard))
        .thenApply(contents -> {
          long known =
              contents.values().stream()
                  .map(ReplicaContent::versionVector)
                  .reduce(VersionVector.NONE, VersionVector::with)
                  .size();
          // While no in-sync replica works, the dropped ones that peers have kept count as Dead.
          var states = new TreeMap<>(entry.replicas(shard));
          if (contents.keySet().stream()
              .noneMatch(peer -> isUsable(entry, shard, peer, contents))) {
            contents.keySet().forEach(peer -> states.putIfAbsent(peer.value(), ReplicaState.DEAD));
          }
          return states.entrySet().stream()
              .map(one ->
                  describe(
                      one.getKey(), one.getValue(), contents.get(new PeerId(one.getKey())), known))
              .toList();
        });
  }

  private static boolean isUsable(
      CollectionEntry entry, ShardId shard, PeerId peer, Map<PeerId, ReplicaContent> contents) {
    var content = contents.get(peer);
    return content != null
        && content.damage() == null
        && entry.stateAt(peer, shard).filter(IncarnationRules::isInSync).isPresent();
  }

  /** Describes a replica; {@code known} counts the operations that any responding replica has. */
  private Replica describe(
      long peer, ReplicaState state, @Nullable ReplicaContent content, long known) {
    boolean inSync = IncarnationRules.isInSync(state);
    if (content == null) {
      var status = peers.allows(PeerUse.CALL, new PeerId(peer)) ? Replica.UNKNOWN : Replica.DOWN;
      return new Replica(peer, state.label(), inSync, status, null, null, null, null);
    }
    if (content.damage() != null) {
      return new Replica(
          peer, state.label(), inSync, Replica.SET_ASIDE, content.damage(), null, null, null);
    }
    return new Replica(
        peer,
        state.label(),
        inSync,
        Replica.OPEN,
        null,
        content.points(),
        content.lastWrite(),
        known - content.versionVector().size());
  }

  @Override
  public CompletionStage<Boolean> promote(
      String collection, ShardId shard, PeerId peer, @Nullable Duration timeout) {
    return promote(collection, shard, peer, 0, timeout);
  }

  /** Promotes a replica that has recorded an arrival, so that no older volume passes for it. */
  public CompletionStage<Boolean> promote(
      String collection, ShardId shard, PeerId peer, long arrival, @Nullable Duration timeout) {
    return entry(collection, shard)
        .thenCompose(entry ->
            replicas(entry, shard)
                .thenCompose(replicas ->
                    renew(
                        entry.replica(shard),
                        peer,
                        promotion(replicas, shard, peer, arrival),
                        timeout))
                .thenCompose(_ -> {
                  LOG.warn(
                      "Promoted the stale replica of shard {} of collection {} on peer {}. Writes that it lacks are lost",
                      shard,
                      entry.name(),
                      peer);
                  return propagate();
                }));
  }

  /** Returns the promotion of the replica on {@code peer}, or throws if it must not happen. */
  private Renewal promotion(List<Replica> replicas, ShardId shard, PeerId peer, long arrival) {
    var inSync = replicas.stream().filter(Replica::inSync).toList();
    for (var replica : inSync) {
      if (!replica.isLost()) {
        throw badRequest(
            "Shard %s has a healthy in-sync replica on peer %s".formatted(shard, replica.peer()));
      }
    }
    var chosen =
        replicas.stream()
            .filter(replica -> replica.peer().equals(peer))
            .findAny()
            .orElseThrow(
                () -> badRequest("Peer %s has no replica of shard %s".formatted(peer, shard)));
    if (!chosen.isOpen()) {
      throw badRequest(
          "The replica of shard %s on peer %s is down or set aside".formatted(shard, peer));
    }
    if (!peers.isUpToDate()) {
      // A peer that has just started, or is cut off, takes healthy peers for lost.
      throw RejectedException.shardUnavailable("this peer lacks current metadata; try again");
    }
    return new Renewal.Promote(inSync.stream().map(Replica::peer).toList(), arrival);
  }

  private CompletionStage<Boolean> renew(
      ReplicaId id, PeerId peer, Renewal renewal, @Nullable Duration timeout) {
    return commands.execute(new ReviveShard(id.collection(), id.shard(), peer, renewal), timeout);
  }

  /** Lets the live peers learn of the incarnation. A slow one fails nothing. */
  private CompletionStage<Boolean> propagate() {
    return peers
        .awaitCatalog(catalog.state().index(), MetadataCommandClient.DEFAULT_TIMEOUT)
        .handle((_, _) -> true);
  }

  private CompletionStage<CollectionEntry> entry(String collection, ShardId shard) {
    var entry = catalog.state().resolve(collection).orElse(null);
    if (entry == null) {
      return RejectedException.failed(Rejection.NotFound.collection(collection));
    }
    return entry.shards().containsKey(shard.value())
        ? CompletableFuture.completedStage(entry)
        : RejectedException.failed(
            new Rejection.NotFound("Shard %s of %s does not exist".formatted(shard, entry.name())));
  }

  private CollectionEntry entry(ReplicaId id) {
    return catalog
        .state()
        .collection(id.collection())
        .orElseThrow(
            () -> RejectedException.notFound("A collection was deleted during its restore"));
  }
}
