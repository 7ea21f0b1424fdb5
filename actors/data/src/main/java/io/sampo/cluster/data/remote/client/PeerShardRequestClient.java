package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.data.remote.codec.FileChunkRequest;
import io.sampo.cluster.data.remote.codec.MessageHeapEstimator;
import io.sampo.cluster.data.remote.codec.ProfileCodec;
import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.RequestEnvelope;
import io.sampo.cluster.data.remote.codec.RequestHeader;
import io.sampo.cluster.data.remote.codec.ShardCodec;
import io.sampo.cluster.data.remote.codec.ShardRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.NoResponseException;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.routing.replica.SilentPeerException;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRequestException;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ViewLostException;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.files.ReplicaFileClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** The client for replicas on other peers: reads, forwarded writes and downloads of files. */
public final class PeerShardRequestClient
    implements RemoteShardClient, ReplicaFileClient, ShardTransport {
  private static final Duration MERGE_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RECEIPTS_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STATS_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Extra time added to the local timeout of a remote request, so that the remote peer's own
   * timeout error can arrive first.
   */
  private static final Duration NETWORK_MARGIN = Duration.ofMillis(500);

  private final PeerNetwork network;
  private final ClusterStateHolder metadata;
  private final RemoteCallMetricsRecorder calls;
  private final ReadBundler bundler;
  private final LeaseKeeper leases;

  public PeerShardRequestClient(
      PeerNetwork network,
      ClusterStateHolder metadata,
      RemoteCallMetricsRecorder calls,
      Scheduler scheduler) {
    this.network = network;
    this.metadata = metadata;
    this.calls = calls;
    bundler =
        new ReadBundler(
            (at, sent, wait) -> network.askUnlessSuspected(at, PeerRpcService.SHARD, sent, wait));
    leases =
        new LeaseKeeper(
            network.run().getLeastSignificantBits(),
            (at, renewal) -> network.tell(at, PeerRpcService.VIEW_LEASES, renewal.encode()),
            scheduler);
  }

  @Override
  public CompletionStage<ReplicaStatusAndCounts> stats(PeerId peer, ReplicaId replica) {
    return ask(peer, replica, new ReadRequest.GetStats(false), "Info", STATS_TIMEOUT);
  }

  @Override
  public CompletionStage<WriteVisibilityWatermark> visibility(PeerId peer, ReplicaId replica) {
    return ask(peer, replica, new ReadRequest.GetVisibility(), "Update", STATS_TIMEOUT);
  }

  @Override
  public CompletionStage<Long> schemaProgress(PeerId peer, UUID collection, long index) {
    return ask(
        peer,
        new ReplicaId(collection, new ShardId(0)),
        new ReplicationRequest.GetSchemaProgress(index),
        "Info",
        STATS_TIMEOUT);
  }

  @Override
  public CompletionStage<List<Receipt>> receipts(PeerId peer, ReplicaId replica, RequestId of) {
    return ask(peer, replica, new ReplicationRequest.GetReceipts(of), "Update", RECEIPTS_TIMEOUT)
        .thenApply(Receipts::toList);
  }

  /** Merges versioned points and tombstones into a peer's replica, by last-write-wins. */
  public CompletionStage<Void> merge(
      PeerId peer, ReplicaId replica, List<ReplicatedPoint> points, long lastDrop) {
    return ask(
        peer, replica, new TransferRequest.Merge(points, lastDrop), "Transfer", MERGE_TIMEOUT);
  }

  @Override
  public ShardReader view(PeerId peer, ReplicaId replica) {
    return new RemoteShardReader(sender(peer, replica));
  }

  @Override
  public ShardReader snapshot(PeerId peer, ReplicaId replica, BooleanSupplier hasEnded) {
    var at = metadata.state().peers().of(peer);
    if (at.isEmpty()) {
      return new RemoteShardReader((_, _, _, _) -> unknown(peer));
    }
    return new RemoteShardReader(
        new LeasedSender(sender(peer, replica), () -> leases.acquire(at.get().member(), hasEnded)));
  }

  private RemoteShardReader.Sender sender(PeerId peer, ReplicaId replica) {
    return (request, operation, limit, limits) -> {
      var running = calls.search(peer, replica);
      return send(peer, replica, request, operation, limit, limits)
          .whenComplete((_, failure) -> running.end(failure == null));
    };
  }

  @Override
  public CompletionStage<UpdateResult> write(
      PeerId peer,
      ReplicaId replica,
      ShardWriteRequest write,
      WriteOptions options,
      Handover handover,
      Duration limit,
      Duration maxSilence) {
    var timeout = options.timeout();
    var request =
        new ReplicationRequest.Write(
            write,
            options.await(),
            options.ordering(),
            timeout == null ? null : timeout.toMillis(),
            handover);
    var running = calls.update(peer, replica);
    var body = encode(replica, request, "Update", limit, RemoteReadLimits.NONE);
    return send(
            peer,
            replica.shard(),
            body,
            RemoteReadLimits.unlimited(options.profile()),
            (at, sent) ->
                // The leader of a strongly ordered write is marked Dead if it fails, which a short
                // stall must not cause.
                options.ordering() == WriteOptions.Ordering.STRONG && maxSilence.isZero()
                    ? network.ask(at, PeerRpcService.SHARD, sent, limit.plus(NETWORK_MARGIN))
                    : network.ask(
                        at, PeerRpcService.SHARD, sent, limit.plus(NETWORK_MARGIN), maxSilence))
        .whenComplete((_, failure) -> running.end(failure == null))
        .thenApply(request.responseType()::decode);
  }

  @Override
  public CompletionStage<ShardResponse> send(
      PeerId peer, ReplicaId replica, ShardRequest<?> request, String operation, Duration limit) {
    return send(peer, replica, request, operation, limit, RemoteReadLimits.NONE);
  }

  private CompletionStage<ShardResponse> send(
      PeerId peer,
      ReplicaId replica,
      ShardRequest<?> request,
      String operation,
      Duration limit,
      RemoteReadLimits limits) {
    var body = encode(replica, request, operation, limit, limits);
    var wait = limit.plus(NETWORK_MARGIN);
    return send(
        peer,
        replica.shard(),
        body,
        limits,
        (at, sent) -> {
          if (request instanceof ReplicationRequest.Withdraw) {
            return network.askFromMemory(at, PeerRpcService.SHARD, sent, wait);
          }
          if (!(request instanceof ReadRequest<?> read)
              || (network.isSelf(at) && !operation.equals(WARM_UP))) {
            return network.ask(at, PeerRpcService.SHARD, sent, wait);
          }
          // A read does not wait for a suspected peer, because it can be retried.
          return bundler.ask(at, sent, limits.maxResponseBytes(read), wait);
        });
  }

  private static byte[] encode(
      ReplicaId replica,
      ShardRequest<?> request,
      String operation,
      Duration limit,
      RemoteReadLimits limits) {
    var envelope =
        new RequestEnvelope(
            replica.collection(),
            replica.shard().value(),
            operation,
            limit.toMillis(),
            request,
            limits.contentLimit(),
            limits.lease());
    return ShardCodec.write(envelope, RequestEnvelope.class);
  }

  private CompletionStage<ShardResponse> send(
      PeerId peer,
      ShardId shard,
      byte[] request,
      RemoteReadLimits limits,
      BiFunction<Long, byte[], CompletionStage<byte[]>> transmit) {

    var memory = limits.memory();
    memory.grow(request.length);
    var step = limits.profile().begin("remote").set(ProfileDetail.TO_PEER, peer.value());
    var body =
        new RequestHeader(step.isRecorded() ? step.level() : null, limits.tenant())
            .prepend(request);
    // Reserve memory asynchronously, because this code may run on a network event loop.
    return step.endAfter(exchange(peer, shard, body, at -> transmit.apply(at, body)))
        .thenCompose(response ->
            memory
                .growAsync(MessageHeapEstimator.toDecode(response.length, limits.maxItems()))
                .thenApply(_ -> response))
        .thenApply(reply -> {
          var read =
              ShardCodec.read(ProfileCodec.readResponse(reply, step::attach), ShardResponse.class);
          if (read instanceof ShardResponse.Rejected(var rejection)) {
            throw new RejectedException(rejection);
          }
          if (read instanceof ShardResponse.ViewLost) {
            throw new ViewLostException();
          }
          return read;
        });
  }

  /** Sends an encoded request; fails with a {@code RejectedException} that names the peer. */
  private CompletionStage<byte[]> exchange(
      PeerId peer, ShardId shard, byte[] body, LongFunction<CompletionStage<byte[]>> transmit) {
    if (body.length > PeerNetwork.MAX_MESSAGE_BYTES) {
      return RejectedException.failed(
          new Rejection.BadRequest(
              "the request for one shard exceeds %d bytes"
                  .formatted(PeerNetwork.MAX_MESSAGE_BYTES)));
    }
    return reach(peer, () -> "shard " + shard, transmit);
  }

  @Override
  public CompletionStage<byte[]> freeze(
      PeerId peer, ReplicaId replica, long transfer, Duration limit) {
    return ask(peer, replica, new TransferRequest.Freeze(transfer), "Transfer", limit);
  }

  @Override
  public CompletionStage<Void> release(
      PeerId peer, ReplicaId replica, long transfer, Duration limit) {
    return ask(peer, replica, new TransferRequest.Release(transfer), "Backup", limit);
  }

  @Override
  public CompletionStage<Optional<FileTransferProgress>> progress(
      PeerId peer, ReplicaId replica, Duration limit) {
    return ask(peer, replica, new TransferRequest.GetProgress(), "Info", limit);
  }

  @Override
  public CompletionStage<ByteBuffer> read(
      PeerId peer, long transfer, Chunk chunk, ByteBuffer place, Duration limit) {
    var body = new FileChunkRequest(transfer, chunk).encode();
    return reach(
        peer,
        () -> "a shard's file",
        at -> network.askInto(place, at, PeerRpcService.FILE, body, limit.plus(NETWORK_MARGIN)));
  }

  private static <T> CompletionStage<T> unknown(PeerId peer) {
    return RejectedException.failed(new Rejection.Unavailable("no address found for peer " + peer));
  }

  private <T> CompletionStage<T> reach(
      PeerId peer, Supplier<String> subject, LongFunction<CompletionStage<T>> request) {
    var at = metadata.state().peers().of(peer);
    if (at.isEmpty()) {
      return unknown(peer);
    }
    return request
        .apply(at.get().member())
        .handle((response, failure) -> {
          if (failure != null) {
            var cause = Futures.cause(failure);
            var error =
                new Rejection.Unavailable(
                        cause instanceof TimeoutException
                            ? "peer " + peer + " did not answer in time"
                            : "peer " + peer + " cannot answer: " + cause.getMessage())
                    .about(subject.get());
            var lost = cause instanceof PeerRequestException e ? e : null;
            throw lost != null && lost.isSilent()
                ? new SilentPeerException(error)
                : new NoResponseException(error, lost == null || lost.mayHaveArrived());
          }
          return response;
        });
  }
}
