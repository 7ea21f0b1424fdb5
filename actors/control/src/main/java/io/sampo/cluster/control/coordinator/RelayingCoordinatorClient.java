package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.coordinator.Coordinator.Response;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.storage.io.CpuQuota;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Sends requests to the coordinator by one of two routes: directly within the Pekko cluster that
 * hosts the coordinator, or through another peer that is a member of that cluster. Relaying lets a
 * restarted peer change metadata as soon as it serves requests. After a failure, the next attempt
 * takes the other route. This is safe because requests are deduplicated by id. Thread-safe.
 */
public final class RelayingCoordinatorClient implements CoordinatorClient {
  /** Timeout for a request that this peer forwards to the coordinator for another peer. */
  private static final Duration RELAY_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofMillis(400));

  static final PeerCall<CoordinatorRequest, Response> RELAY =
      PeerCall.of(
          PeerRpcService.COORDINATE,
          CatalogCodec.peerCodec(CoordinatorRequest.class),
          CatalogCodec.peerCodec(Response.class));

  private final PeerClient peers;
  private final CoordinatorClient inside;
  private final BooleanSupplier isIn;
  private final Supplier<Optional<MemberId>> through;
  private volatile boolean prefersRelay;

  /**
   * Creates the relay and starts relaying other peers' requests.
   *
   * @param inside the direct route within the Pekko cluster that hosts the coordinator
   * @param isIn true while this peer is a member of that cluster
   * @param through supplies another member, if one is known
   */
  public RelayingCoordinatorClient(
      PeerClient peers,
      CoordinatorClient inside,
      BooleanSupplier isIn,
      Supplier<Optional<MemberId>> through) {
    this.peers = peers;
    this.inside = inside;
    this.isIn = isIn;
    this.through = through;
    peers.serve(RELAY, request -> inside.ask(request, RELAY_TIMEOUT));
  }

  @Override
  public CompletionStage<Response> ask(CoordinatorRequest request, Duration limit) {
    boolean round = prefersRelay;
    var peer = round || !isIn.getAsBoolean() ? through.get() : Optional.<MemberId>empty();
    return (peer.isPresent()
            ? peers.askMember(peer.get().value(), RELAY, request, limit)
            : inside.ask(request, limit))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            prefersRelay = !round;
          }
        });
  }
}
