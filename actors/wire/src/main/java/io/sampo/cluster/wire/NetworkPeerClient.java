package io.sampo.cluster.wire;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Sends and serves calls over the peer network. */
final class NetworkPeerClient implements PeerClient {
  private record Route(PeerRpcService service, String name) {}

  private final PeerNetwork network;
  private final PeerDirectory peers;
  private final Executor executor;
  private final PeerClient local;
  private final Map<Route, Function<byte[], CompletionStage<byte[]>>> named =
      new ConcurrentHashMap<>();

  NetworkPeerClient(PeerNetwork network, PeerDirectory peers, Executor executor) {
    this.network = network;
    this.peers = peers;
    this.executor = executor;
    this.local = new LocalPeerClient(peers.self());
  }

  @Override
  public PeerId self() {
    return peers.self();
  }

  @Override
  public <Q, R> void serve(PeerCall<Q, R> call, Function<Q, CompletionStage<R>> handler) {
    local.serve(call, handler);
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

  @Override
  public boolean canAsk(PeerId peer) {
    return peer.equals(self())
        || (peers.isHeard().test(peer) && peers.memberOf().apply(peer).isPresent());
  }

  @Override
  public <Q, R> CompletionStage<R> ask(
      PeerId peer, PeerCall<Q, R> call, Q request, Duration timeout) {
    if (peer.equals(self())) {
      return local.ask(peer, call, request, timeout);
    }
    return peers
        .memberOf()
        .apply(peer)
        .map(member -> askMember(member, call, request, timeout))
        .orElseGet(() -> notSent("it was removed"));
  }

  @Override
  public <Q, R> CompletionStage<R> ask(
      PeerAddress peer, PeerCall<Q, R> call, Q request, Duration timeout) {
    return network
        .ask(peer, call.service(), call.request().write(request), timeout, call.sinceProtocol())
        .thenApplyAsync(call.response()::read, executor);
  }

  @Override
  public <Q, R> CompletionStage<R> askMember(
      long member, PeerCall<Q, R> call, Q request, Duration limit) {
    if (network.announcedProtocol(member).filter(own -> own < call.sinceProtocol()).isPresent()) {
      return notSent(PeerRequestException.EARLIER_RELEASE);
    }
    return network
        .ask(member, call.service(), call.request().write(request), limit)
        .thenApplyAsync(call.response()::read, executor);
  }

  private static <R> CompletionStage<R> notSent(String reason) {
    return CompletableFuture.failedFuture(PeerRequestException.notSent(reason));
  }

  @Override
  public <Q, R> CompletionStage<Responses<R>> askAll(
      Collection<PeerId> asked, PeerCall<Q, R> call, Q request, Duration timeout) {
    return LocalPeerClient.collect(asked, peer -> ask(peer, call, request, timeout), executor);
  }

  @Override
  public <Q, R> CompletionStage<Responses<R>> askOthers(
      PeerCall<Q, R> call, Q request, Duration timeout) {
    return LocalPeerClient.<R>collect(
        peers.known().get().stream().filter(peer -> !peer.equals(self())).toList(),
        peer -> canAsk(peer) ? ask(peer, call, request, timeout) : notSent("it is down"),
        executor);
  }
}
