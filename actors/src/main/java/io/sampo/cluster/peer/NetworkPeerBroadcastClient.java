package io.sampo.cluster.peer;

import io.sampo.cluster.control.membership.PeerBroadcastClient;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.runtime.JsonMappers;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Runs queries over the peer network; {@code executor} encodes and decodes them. */
record NetworkPeerBroadcastClient(
    PeerNetwork network,
    ClusterStateHolder metadata,
    ClusterMembershipView peers,
    PeerId self,
    Executor executor)
    implements PeerBroadcastClient {

  @Override
  public <Q, A> void serve(
      PeerBroadcastClient.Type<Q, A> type, Function<Q, CompletionStage<A>> handler) {
    network.onRequest(
        type.service(),
        body ->
            CompletableFuture.supplyAsync(() -> decode(body, type.request()), executor)
                .thenCompose(handler)
                .thenApplyAsync(NetworkPeerBroadcastClient::encode, executor));
  }

  @Override
  public <Q, A> CompletionStage<PeerBroadcastClient.Responses<A>> askOthers(
      PeerBroadcastClient.Type<Q, A> type, Q request, Duration timeout) {
    var others = peers.known().stream().filter(peer -> !peer.equals(self)).toList();
    var body = encode(request);
    var responses = new ConcurrentHashMap<PeerId, A>();
    var pending = new ArrayList<CompletableFuture<?>>();
    for (var peer : others) {
      addressOf(peer)
          .filter(_ -> peers.isAlive(peer))
          .map(address -> network.ask(address, type.service(), body, timeout).toCompletableFuture())
          .map(
              response ->
                  response.thenAcceptAsync(
                      bytes -> responses.put(peer, decode(bytes, type.response())), executor))
          .ifPresent(pending::add);
    }
    return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
        .handleAsync(
            (_, _) ->
                new PeerBroadcastClient.Responses<>(
                    responses,
                    others.stream().filter(peer -> !responses.containsKey(peer)).toList()),
            executor);
  }

  @Override
  public boolean canAsk(PeerId peer) {
    return peers.isAlive(peer) && addressOf(peer).isPresent();
  }

  @Override
  public <Q, A> CompletionStage<A> ask(
      PeerId peer, PeerBroadcastClient.Type<Q, A> type, Q request, Duration timeout) {
    return addressOf(peer)
        .map(address -> network.ask(address, type.service(), encode(request), timeout))
        .orElseGet(() -> CompletableFuture.failedStage(new ConnectException("it was removed")))
        .thenApplyAsync(bytes -> decode(bytes, type.response()), executor);
  }

  private Optional<PeerAddress> addressOf(PeerId peer) {
    return metadata.state().peers().of(peer).map(known -> network.at(known.uri()));
  }

  private static byte[] encode(Object message) {
    try {
      return JsonMappers.peers().writeValueAsBytes(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> T decode(byte[] body, Class<T> type) {
    try {
      return JsonMappers.peers().readValue(body, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
