package io.sampo.cluster.control.membership;

import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends JSON requests to one other peer or to all. */
public interface PeerBroadcastClient {
  /** The implementation for a standalone node, which has no other peers to query. */
  PeerBroadcastClient STANDALONE =
      new PeerBroadcastClient() {
        @Override
        public <Q, A> void serve(Type<Q, A> type, Function<Q, CompletionStage<A>> handler) {}

        @Override
        public boolean canAsk(PeerId peer) {
          return false;
        }

        @Override
        public <Q, A> CompletionStage<A> ask(
            PeerId peer, Type<Q, A> type, Q request, Duration timeout) {
          return CompletableFuture.failedStage(new RejectedException(new Rejection.Standalone()));
        }

        @Override
        public <Q, A> CompletionStage<Responses<A>> askOthers(
            Type<Q, A> type, Q request, Duration timeout) {
          return CompletableFuture.completedStage(new Responses<>(Map.of(), List.of()));
        }
      };

  /**
   * Defines a broadcast request by its RPC service and its request and response classes. Both
   * classes are serialized as JSON, so their field names are part of the wire format.
   */
  record Type<Q, A>(PeerRpcService service, Class<Q> request, Class<A> response) {}

  /**
   * The responses to a broadcast, by peer. {@code missing} lists the peers without a response:
   * those that are down, failed or timed out.
   */
  record Responses<A>(Map<PeerId, A> byPeer, List<PeerId> missing) {}

  /** Registers this peer's handler for a kind of query. */
  <Q, A> void serve(Type<Q, A> type, Function<Q, CompletionStage<A>> handler);

  /** Returns true if the peer is alive and its release serves these queries. */
  boolean canAsk(PeerId peer);

  /** Queries one other peer. */
  <Q, A> CompletionStage<A> ask(PeerId peer, Type<Q, A> type, Q request, Duration timeout);

  /**
   * Sends the request to all other peers and collects their responses. The returned stage never
   * fails; peers that fail are listed as missing.
   */
  <Q, A> CompletionStage<Responses<A>> askOthers(Type<Q, A> type, Q request, Duration timeout);
}
