package io.sampo.cluster.wire;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Runs the calls of this peer to itself, and knows no other peer. */
final class LocalPeerClient implements PeerClient {
  private final PeerId self;
  private final Map<PeerCall<?, ?>, Function<?, ?>> handlers = new ConcurrentHashMap<>();

  LocalPeerClient(PeerId self) {
    this.self = self;
  }

  @Override
  public PeerId self() {
    return self;
  }

  @Override
  public <Q, R> void serve(PeerCall<Q, R> call, Function<Q, CompletionStage<R>> handler) {
    handlers.put(call, handler);
  }

  @Override
  public boolean canAsk(PeerId peer) {
    return peer.equals(self);
  }

  @Override
  public <Q, R> CompletionStage<R> ask(
      PeerId peer, PeerCall<Q, R> call, Q request, Duration timeout) {
    if (!peer.equals(self)) {
      return standalone();
    }
    @SuppressWarnings("unchecked") // serve stores a handler only with a call of the same types
    var handler = (Function<Q, CompletionStage<R>>) handlers.get(call);
    return handler == null
        ? CompletableFuture.failedFuture(ServiceRegistry.notServed(call.service()))
        : CompletableFuture.completedFuture(request).thenCompose(handler);
  }

  @Override
  public <Q, R> CompletionStage<R> ask(
      PeerAddress peer, PeerCall<Q, R> call, Q request, Duration timeout) {
    return standalone();
  }

  @Override
  public <Q, R> CompletionStage<R> askMember(
      long member, PeerCall<Q, R> call, Q request, Duration limit) {
    return standalone();
  }

  private static <R> CompletionStage<R> standalone() {
    return CompletableFuture.failedFuture(
        PeerRequestException.notSent(new Rejection.Standalone().text()));
  }

  @Override
  public <Q, R> CompletionStage<Responses<R>> askAll(
      Collection<PeerId> peers, PeerCall<Q, R> call, Q request, Duration timeout) {
    return collect(peers, peer -> ask(peer, call, request, timeout), Runnable::run);
  }

  @Override
  public <Q, R> CompletionStage<Responses<R>> askOthers(
      PeerCall<Q, R> call, Q request, Duration timeout) {
    return askAll(List.of(), call, request, timeout);
  }

  /** Asks each peer, and completes on {@code executor} once all have responded or failed. */
  static <R> CompletionStage<Responses<R>> collect(
      Collection<PeerId> peers, Function<PeerId, CompletionStage<R>> ask, Executor executor) {
    var asked = List.copyOf(peers);
    var byPeer = new ConcurrentHashMap<PeerId, R>();
    var pending =
        asked.stream()
            .map(peer -> ask.apply(peer).thenAccept(response -> byPeer.put(peer, response)))
            .toList();
    return Futures.all(pending)
        .handleAsync(
            (_, _) ->
                new Responses<>(
                    byPeer, asked.stream().filter(peer -> !byPeer.containsKey(peer)).toList()),
            executor);
  }
}
