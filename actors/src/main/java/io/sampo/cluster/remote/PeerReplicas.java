package io.sampo.cluster.remote;

import io.sampo.cluster.collection.routing.Handover;
import io.sampo.cluster.collection.routing.RemoteReplicas;
import io.sampo.cluster.collection.routing.ShardFigures;
import io.sampo.cluster.collection.routing.ShardWrite;
import io.sampo.cluster.metadata.Metadata;
import io.sampo.cluster.telemetry.ReplicaCalls;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.Protocol;
import io.sampo.cluster.wire.Service;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.Failures;
import io.sampo.storage.shard.ShardView;
import io.sampo.storage.shard.Visibility;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** The client for reads and forwarded writes to replicas on other peers. */
public final class PeerReplicas implements RemoteReplicas, PeerQuestions {
  private static final Duration LONGEST_MERGE = Duration.ofSeconds(20);
  private static final Duration LONGEST_FIGURES = Duration.ofSeconds(2);

  /**
   * Added to each timeout, so that the other peer's timeout error arrives before the local one
   * fires.
   */
  private static final Duration TRAVEL = Duration.ofMillis(500);

  private final PeerNetwork network;
  private final Metadata metadata;
  private final ReplicaCalls calls;

  public PeerReplicas(PeerNetwork network, Metadata metadata, ReplicaCalls calls) {
    this.network = network;
    this.metadata = metadata;
    this.calls = calls;
  }

  @Override
  public CompletionStage<ShardFigures> figures(PeerId peer, ReplicaId replica) {
    return ask(peer, replica, new ReadRequest.GetStats(), "Info", LONGEST_FIGURES);
  }

  @Override
  public CompletionStage<Visibility> visibility(PeerId peer, ReplicaId replica) {
    return protocolOf(peer) < Protocol.CURRENT
        ? RemoteReplicas.super.visibility(peer, replica)
        : ask(peer, replica, new ReadRequest.GetVisibility(), "Update", LONGEST_FIGURES);
  }

  @Override
  public String form(Filter filter) {
    return FilterForm.write(filter);
  }

  /** Merges point states into a replica on another peer. */
  public CompletionStage<Void> merge(PeerId peer, ReplicaId replica, List<PointState> points) {
    return ask(peer, replica, new TransferRequest.Merge(points), "Transfer", LONGEST_MERGE);
  }

  @Override
  public ShardView view(PeerId peer, ReplicaId replica) {
    return new RemoteView(
        (question, operation, limit, limits) -> {
          var running = calls.search(peer, replica);
          return send(peer, replica, question, operation, limit, limits)
              .whenComplete((_, failure) -> running.end(failure == null));
        });
  }

  @Override
  public CompletionStage<UpdateResult> write(
      PeerId peer,
      ReplicaId replica,
      ShardWrite write,
      WriteOptions options,
      int hops,
      Optional<Handover> handover,
      Duration limit) {
    var timeout = options.timeout();
    var question =
        new ReplicationRequest.Write(
            write,
            options.await(),
            options.ordering(),
            timeout == null ? null : timeout.toMillis(),
            hops,
            handover.orElse(null));
    var running = calls.update(peer, replica);
    return send(peer, replica, question, "Update", limit)
        .whenComplete((_, failure) -> running.end(failure == null))
        .thenApply(question.responseType()::decode);
  }

  @Override
  public CompletionStage<ShardResponse> send(
      PeerId peer, ReplicaId replica, ShardRequest<?> question, String operation, Duration limit) {
    return send(peer, replica, question, operation, limit, ReadLimits.NONE);
  }

  private CompletionStage<ShardResponse> send(
      PeerId peer,
      ReplicaId replica,
      ShardRequest<?> question,
      String operation,
      Duration limit,
      ReadLimits limits) {
    var envelope =
        new RequestEnvelope(
            replica.collection(),
            replica.shard().value(),
            operation,
            limit.toMillis(),
            question,
            limits.contentLimit());
    return send(peer, ShardCodec.write(envelope, RequestEnvelope.class), limit, limits);
  }

  /**
   * Returns a peer's protocol version. For an unknown peer, sending the request reports the error.
   */
  private int protocolOf(PeerId peer) {
    return metadata
        .state()
        .peers()
        .of(peer)
        .map(at -> network.protocolOf(network.at(at.uri())))
        .orElse(Protocol.CURRENT);
  }

  private CompletionStage<ShardResponse> send(
      PeerId peer, byte[] body, Duration limit, ReadLimits limits) {
    var memory = limits.memory();
    memory.grow(body.length);
    // This may be an event loop, which must not wait for memory.
    return exchange(peer, body, limit)
        .thenCompose(
            answer ->
                memory
                    .growAsync(MessageSizes.toDecode(answer.length, limits.maxItems()))
                    .thenApply(_ -> answer))
        .thenApply(
            answer -> {
              var read = ShardCodec.read(answer, ShardResponse.class);
              if (read instanceof ShardResponse.Refused(var why)) {
                throw new RefusedException(why);
              }
              return read;
            });
  }

  /** Sends an encoded request; fails with a {@code RefusedException} that names the peer. */
  private CompletionStage<byte[]> exchange(PeerId peer, byte[] body, Duration limit) {
    if (body.length > PeerNetwork.LARGEST_BYTES) {
      return CompletableFuture.failedFuture(
          new RefusedException(
              new Refusal.BadRequest(
                  "the request for one shard exceeds %d bytes"
                      .formatted(PeerNetwork.LARGEST_BYTES))));
    }
    return reach(peer, at -> network.ask(at, Service.SHARD, body, limit.plus(TRAVEL)));
  }

  /** Requests a file chunk, see {@link PeerNetwork#askInto}. */
  CompletionStage<ByteBuffer> askInto(ByteBuffer place, PeerId peer, byte[] body, Duration limit) {
    return reach(peer, at -> network.askInto(place, at, Service.FILE, body, limit.plus(TRAVEL)));
  }

  private <T> CompletionStage<T> reach(
      PeerId peer, Function<PeerAddress, CompletionStage<T>> question) {
    var at = metadata.state().peers().of(peer);
    if (at.isEmpty()) {
      return CompletableFuture.failedFuture(
          new RefusedException(new Refusal.Internal("no address found for peer " + peer)));
    }
    return question
        .apply(network.at(at.get().uri()))
        .handle(
            (answer, failure) -> {
              if (failure != null) {
                var why = Failures.cause(failure);
                throw new RefusedException(
                    new Refusal.Internal(
                        why instanceof TimeoutException
                            ? "peer " + peer + " did not answer in time"
                            : "peer " + peer + " cannot answer: " + why.getMessage()));
              }
              return answer;
            });
  }
}
