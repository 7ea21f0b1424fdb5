package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.LinkLender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Connects this peer's replicas to the {@link LinkLender}s on other peers, and serves its own. See
 * {@code docs/contributing/protocols.md#borrowed-links}.
 */
public final class PeerLinkLenders {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  static final PeerCall<OfferRequest, LinkLender.Offer> OFFER =
      PeerCall.json(PeerRpcService.LINK_OFFER, OfferRequest.class, LinkLender.Offer.class)
          .since(PeerProtocolVersions.RELEASE_0_7);

  static final PeerCall<PageRequest, byte[]> PAGE =
      PeerCall.of(
              PeerRpcService.LINK_PAGE,
              PeerCodec.json(PageRequest.class),
              PeerCodec.of(bytes -> bytes, bytes -> bytes))
          .since(PeerProtocolVersions.RELEASE_0_7);

  record OfferRequest(ReplicaId id, LinkLender.Inquiry inquiry) {}

  record PageRequest(ReplicaId id, LinkLender.Page page) {}

  private final Supplier<CatalogState> catalog;
  private final ClusterMembershipView members;
  private final ReplicaRegistry replicas;
  private final PeerClient peers;
  private final Executor executor;

  /** Starts serving. {@code executor} reads the links, and must not be the one of merges. */
  public PeerLinkLenders(
      Supplier<CatalogState> catalog,
      ClusterMembershipView members,
      ReplicaRegistry replicas,
      PeerClient peers,
      Executor executor) {
    this.catalog = catalog;
    this.members = members;
    this.replicas = replicas;
    this.peers = peers;
    this.executor = executor;
    peers.serve(OFFER, request -> lend(request.id(), lender -> lender.ask(request.inquiry())));
    peers.serve(PAGE, request -> lend(request.id(), lender -> lender.read(request.page())));
  }

  /**
   * Chooses the lender of a replica. The shards of a collection take turns among the in-sync
   * replicas to build first. That one borrows from the next, which may have the graph already.
   */
  Optional<LinkLender.Choice> find(ReplicaId id) {
    var entry = catalog.get().collectionWith(id).orElse(null);
    if (entry == null) {
      return Optional.empty();
    }
    var builders =
        rankBuilders(
            entry.holders(id.shard(), _ -> true).toList(),
            id.collection().hashCode() + id.shard().value(),
            peer ->
                entry.stateAt(peer, id.shard()).filter(ReplicaState::isActive).isPresent()
                    && (peer.equals(peers.self()) || members.allows(PeerUse.WORK, peer)));
    return builders.stream()
        .filter(peer -> !peer.equals(peers.self()))
        .findFirst()
        .map(peer ->
            new LinkLender.Choice(new Remote(peers, peer, id), peer.equals(builders.getFirst())));
  }

  /**
   * Returns the able holders, beginning with the one whose turn it is. Turns count all holders, so
   * the failure of one that waits does not change which builds.
   */
  static List<PeerId> rankBuilders(List<PeerId> holders, int turn, Predicate<PeerId> isAble) {
    var ranked = new ArrayList<>(holders);
    ranked.sort(ReplicaSet.BY_ID);
    Collections.rotate(ranked, turn);
    return ranked.stream().filter(isAble).toList();
  }

  private <T> CompletionStage<T> lend(
      ReplicaId id, Function<LinkLender, CompletableFuture<T>> request) {
    return CompletableFuture.supplyAsync(
            () ->
                replicas
                    .find(id)
                    .flatMap(replica -> replica.files().lend(request))
                    .orElseThrow(() -> new IllegalStateException("the replica is not open")),
            executor)
        .thenCompose(response -> response);
  }

  private record Remote(PeerClient peers, PeerId peer, ReplicaId id) implements LinkLender {
    @Override
    public CompletableFuture<Offer> ask(Inquiry inquiry) {
      return peers.ask(peer, OFFER, new OfferRequest(id, inquiry), TIMEOUT).toCompletableFuture();
    }

    @Override
    public CompletableFuture<byte[]> read(Page page) {
      return peers.ask(peer, PAGE, new PageRequest(id, page), TIMEOUT).toCompletableFuture();
    }
  }
}
