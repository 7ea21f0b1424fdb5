package io.sampo.cluster.wire;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends and serves {@link PeerCall}s. A call to this peer's own id goes straight to the handler
 * that the same client serves: it has no encoding and no timeout, and its exception stays as it is.
 * Thread-safe and non-blocking.
 */
public final class PeerClient {
  private static final String STANDALONE = new Rejection.Standalone().text();

  /**
   * The responses of several peers.
   *
   * @param missing the peers that are down, have failed or have timed out
   */
  public record Responses<R>(Map<PeerId, R> byPeer, List<PeerId> missing) {}

  private record Route(PeerRpcService service, String name) {}

  /** Is null on a standalone node. */
  private final @Nullable PeerNetwork network;

  private final PeerDirectory peers;
  private final Executor executor;
  private final Map<PeerCall<?, ?>, Function<?, ?>> handlers = new ConcurrentHashMap<>();
  private final Map<Route, Function<byte[], CompletionStage<byte[]>>> named =
      new ConcurrentHashMap<>();

  private PeerClient(@Nullable PeerNetwork network, PeerDirectory peers, Executor executor) {
    this.network = network;
    this.peers = peers;
    this.executor = executor;
  }

  /** Returns the client of a standalone node, which can call only itself. */
  public static PeerClient alone(PeerId self) {
    return new PeerClient(null, PeerDirectory.empty(self), Runnable::run);
  }

  /** Returns a client of a cluster; {@code executor} decodes messages and encodes responses. */
  public static PeerClient over(PeerNetwork network, PeerDirectory peers, Executor executor) {
    return new PeerClient(network, peers, executor);
  }

  public PeerId self() {
    return peers.self();
  }

  /** Registers this peer's handler of a call. It must not block. */
  public <Q, R> void serve(PeerCall<Q, R> call, Function<Q, CompletionStage<R>> handler) {
    handlers.put(call, handler);
    if (network == null) {
      return;
    }
    var service = call.service();
    Function<byte[], CompletionStage<byte[]>> server = body -> respond(call, handler, body);
    if (call.name() == null) {
      network.onRequest(service, server);
    } else {
      named.put(new Route(service, call.name()), server);
      network.onRequest(service, body -> route(service, body));
    }
  }

  private CompletionStage<byte[]> route(PeerRpcService service, byte[] body) {
    return CompletableFuture.supplyAsync(() -> JsonMessages.nameOf(body), executor)
        .thenCompose(name ->
            Optional.ofNullable(named.get(new Route(service, name)))
                .orElseThrow(() -> ServiceRegistry.notServed(service))
                .apply(body));
  }

  private <Q, R> CompletionStage<byte[]> respond(
      PeerCall<Q, R> call, Function<Q, CompletionStage<R>> handler, byte[] body) {
    return CompletableFuture.supplyAsync(() -> call.request().read(body), executor)
        .thenCompose(request ->
            handler
                .apply(request)
                .thenApplyAsync(call.response()::write, executor)
                .exceptionally(failure -> writeFailure(call, Futures.cause(failure))));
  }

  private byte[] writeFailure(PeerCall<?, ?> call, Throwable cause) {
    return call.response()
        .writeFailure(self(), cause)
        .orElseThrow(() -> new CompletionException(cause));
  }

  /** Returns true for this peer, and for another one that is alive and registered. */
  public boolean canAsk(PeerId peer) {
    return peer.equals(self())
        || (peers.isHeard().test(peer) && peers.memberOf().apply(peer).isPresent());
  }

  /** Calls a peer. Fails without sending if its protocol version is known to lack the call. */
  public <Q, R> CompletionStage<R> ask(
      PeerId peer, PeerCall<Q, R> call, Q request, Duration timeout) {
    if (!peer.equals(self())) {
      return peers
          .memberOf()
          .apply(peer)
          .map(member -> askMember(member, call, request, timeout))
          .orElseGet(() -> notSent(network == null ? STANDALONE : "it was removed"));
    }
    @SuppressWarnings("unchecked") // serve stores a handler only with a call of the same types
    var handler = (Function<Q, CompletionStage<R>>) handlers.get(call);
    return handler == null
        ? CompletableFuture.failedFuture(ServiceRegistry.notServed(call.service()))
        : CompletableFuture.completedFuture(request).thenCompose(handler);
  }

  /**
   * Calls the process at an address, which may be a peer of another cluster. Only the services that
   * are open to strangers answer: joins, surveys and the status. Every supported release has them.
   */
  public <Q, R> CompletionStage<R> ask(
      PeerAddress peer, PeerCall<Q, R> call, Q request, Duration timeout) {
    if (network == null) {
      return notSent(STANDALONE);
    }
    return network
        .ask(peer, call.service(), call.request().write(request), timeout)
        .thenApplyAsync(call.response()::read, executor);
  }

  /** Calls a Raft member at its current address, which the metadata need not know yet. */
  public <Q, R> CompletionStage<R> askMember(
      long member, PeerCall<Q, R> call, Q request, Duration limit) {
    if (network == null) {
      return notSent(STANDALONE);
    }
    if (network.announcedProtocol(member).filter(own -> own < call.sinceProtocol()).isPresent()) {
      return notSent("it runs an earlier release");
    }
    return network
        .ask(member, call.service(), call.request().write(request), limit)
        .thenApplyAsync(call.response()::read, executor);
  }

  private static <R> CompletionStage<R> notSent(String reason) {
    return CompletableFuture.failedFuture(PeerRequestException.notSent(reason));
  }

  /** Calls these peers at once, even those that seem down. The stage never fails. */
  public <Q, R> CompletionStage<Responses<R>> askAll(
      Collection<PeerId> asked, PeerCall<Q, R> call, Q request, Duration timeout) {
    return collect(List.copyOf(asked), peer -> ask(peer, call, request, timeout));
  }

  /** Calls all other peers. One that is down is missing at once. The stage never fails. */
  public <Q, R> CompletionStage<Responses<R>> askOthers(
      PeerCall<Q, R> call, Q request, Duration timeout) {
    return collect(
        peers.known().get().stream().filter(peer -> !peer.equals(self())).toList(),
        peer -> canAsk(peer) ? ask(peer, call, request, timeout) : notSent("it is down"));
  }

  private <R> CompletionStage<Responses<R>> collect(
      List<PeerId> asked, Function<PeerId, CompletionStage<R>> ask) {
    var byPeer = new ConcurrentHashMap<PeerId, R>();
    var pending =
        asked.stream()
            .map(peer -> ask.apply(peer).thenAccept(response -> byPeer.put(peer, response)));
    return Futures.all(pending)
        .handleAsync(
            (_, _) ->
                new Responses<>(
                    byPeer, asked.stream().filter(peer -> !byPeer.containsKey(peer)).toList()),
            executor);
  }
}
