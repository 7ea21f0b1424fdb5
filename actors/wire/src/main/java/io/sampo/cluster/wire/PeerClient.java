package io.sampo.cluster.wire;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Sends and serves {@link PeerCall}s. A call to this peer's own id goes straight to the handler
 * that the same client serves: it has no encoding and no timeout, and its exception stays as it is.
 * Thread-safe and non-blocking.
 */
public interface PeerClient {
  /**
   * The responses of several peers.
   *
   * @param missing the peers that are down, have failed or have timed out
   */
  record Responses<R>(Map<PeerId, R> byPeer, List<PeerId> missing) {}

  /** Returns the client of a standalone node, which can call only itself. */
  static PeerClient alone(PeerId self) {
    return new LocalPeerClient(self);
  }

  /** Returns a client of a cluster; {@code executor} decodes messages and encodes responses. */
  static PeerClient over(PeerNetwork network, PeerDirectory peers, Executor executor) {
    return new NetworkPeerClient(network, peers, executor);
  }

  PeerId self();

  /** Registers this peer's handler of a call. It must not block. */
  <Q, R> void serve(PeerCall<Q, R> call, Function<Q, CompletionStage<R>> handler);

  /** Returns true for this peer, and for another one that is alive and registered. */
  boolean canAsk(PeerId peer);

  /** Calls a peer. Fails without sending if its protocol version is known to lack the call. */
  <Q, R> CompletionStage<R> ask(PeerId peer, PeerCall<Q, R> call, Q request, Duration timeout);

  /** Calls a Raft member at its current address, which the metadata need not know yet. */
  <Q, R> CompletionStage<R> askMember(long member, PeerCall<Q, R> call, Q request, Duration limit);

  /**
   * Calls the process at an address, which may be a peer of another cluster. Only the services that
   * are open to strangers answer: joins, surveys and the status.
   */
  <Q, R> CompletionStage<R> ask(PeerAddress peer, PeerCall<Q, R> call, Q request, Duration timeout);

  /** Calls these peers at once, even those that seem down. The stage never fails. */
  <Q, R> CompletionStage<Responses<R>> askAll(
      Collection<PeerId> peers, PeerCall<Q, R> call, Q request, Duration timeout);

  /** Calls all other peers. One that is down is missing at once. The stage never fails. */
  <Q, R> CompletionStage<Responses<R>> askOthers(PeerCall<Q, R> call, Q request, Duration timeout);
}
