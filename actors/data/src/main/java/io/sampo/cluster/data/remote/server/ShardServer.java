package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.remote.codec.BundleCodec;
import io.sampo.cluster.data.remote.codec.FeedRequest;
import io.sampo.cluster.data.remote.codec.LeaseRenewal;
import io.sampo.cluster.data.remote.codec.MessageHeapEstimator;
import io.sampo.cluster.data.remote.codec.ProfileCodec;
import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.RequestEnvelope;
import io.sampo.cluster.data.remote.codec.RequestHeader;
import io.sampo.cluster.data.remote.codec.RequestLane;
import io.sampo.cluster.data.remote.codec.ShardCodec;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.write.PointsMovedException;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.scheduling.Tenant;
import io.sampo.storage.shard.ProfileRecorder;
import io.sampo.storage.shard.ReadRound;
import io.sampo.storage.shard.ViewLostException;
import io.sampo.transfer.files.ReplicaFileCopier;
import io.sampo.transfer.points.FilteredPointSender;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decodes and runs the read, replication and transfer requests of other peers. */
public final class ShardServer {
  private static final Logger LOG = LoggerFactory.getLogger(ShardServer.class);

  /** Search requests up to this size start on the event loop, without a thread hop. */
  private static final int MAX_INLINE_SEARCH_BYTES = 32 << 10;

  private static final int MAX_INLINE_WRITE_BYTES = 256 << 10;

  /** A lease takes about 300 bytes, so all of them take at most 2 % of the heap. */
  private static final int MAX_LEASES =
      (int) Math.min(1 << 18, Runtime.getRuntime().maxMemory() >> 14);

  private final ReadHandler readHandler;
  private final ReplicationHandler replicationHandler;
  private final TransferHandler transferHandler;
  private final FeedHandler feedHandler;
  private final Executor migrations;
  private final Executor reads;
  private final Executor management;
  private final MemoryBudget budget;
  private final PeerId self;

  /**
   * The components that serve transfer requests.
   *
   * @param executor decodes points that migrate from other shards, so that searches do not queue
   *     behind them
   */
  public record TransferServices(
      ReplicaFileSnapshotStore frozen,
      ReplicaFileCopier fileCopy,
      FilteredPointSender points,
      ReshardingPointMigrator mover,
      Executor executor) {}

  /**
   * Creates the handlers.
   *
   * @param management runs stats and transfer requests, which must not queue behind searches
   */
  public ShardServer(
      ReplicaRegistry replicas,
      Catalog catalog,
      ReplicationComponents replication,
      TransferServices moves,
      RoutingTable routes,
      FeedPeer feed,
      Executor reads,
      Executor management,
      MemoryBudget budget,
      Scheduler scheduler) {
    var served = new LocalReplicaLookup(replicas, scheduler, management);
    var leases =
        new LeasedViews<ReadHandler.View>(MAX_LEASES, scheduler, ReadHandler.View::release);
    self = replication.sets().self();
    readHandler = new ReadHandler(served, leases, reads);
    replicationHandler = new ReplicationHandler(served, catalog, replication, routes);
    transferHandler = new TransferHandler(served, moves);
    feedHandler = new FeedHandler(feed, self);
    migrations = moves.executor();
    this.reads = reads;
    this.management = management;
    this.budget = budget;
  }

  /** Starts serving shard requests from other peers. */
  public void start(PeerNetwork network) {
    network.onMessage(
        PeerRpcService.VIEW_LEASES,
        renewal ->
            readHandler
                .leases()
                .renew(LeaseRenewal.decode(renewal))
                .forEach(view -> view.replica().reads().touch()));
    network.onRequest(PeerRpcService.SHARD, this::respond);
  }

  private CompletionStage<byte[]> respond(byte[] message) {
    if (!BundleCodec.matches(message)) {
      return respondToOne(message);
    }
    var requests = BundleCodec.read(message);
    var responses = ReadRound.collect(() -> requests.stream().map(this::respondToOne).toList());
    return Futures.results(responses).thenApply(BundleCodec::write);
  }

  private CompletionStage<byte[]> respondToOne(byte[] message) {
    var in = ByteBuffer.wrap(message);
    var header = RequestHeader.read(in);
    var body =
        in.position() == 0 ? message : Arrays.copyOfRange(message, in.position(), in.limit());
    if (header.level() == null) {
      return respond(body, header.tenant(), ProfileStep.NONE);
    }
    var recorder = new ProfileRecorder("peer", self, header.level());
    return respond(body, header.tenant(), recorder.root())
        .thenApply(response ->
            recorder.root().wantsDetails()
                ? ProfileCodec.writeResponse(response, recorder.snapshot())
                : response);
  }

  private CompletionStage<byte[]> respond(byte[] body, Tenant tenant, ProfileStep step) {
    var lane = RequestLane.of(body);
    var received = CompletableFuture.completedFuture(body);
    // Searches and upserts continue on their own executors, so a thread hop here would only add
    // latency.
    boolean inline =
        (lane == RequestLane.SEARCH && body.length <= MAX_INLINE_SEARCH_BYTES)
            || (lane == RequestLane.UPSERT && body.length <= MAX_INLINE_WRITE_BYTES);
    var reservation = budget.open(MemoryBudget.Use.REQUEST);
    var memory = ChildMemoryReservation.buffered(reservation);
    var response =
        inline
            ? received.thenCompose(_ -> dispatch(body, tenant, memory, step))
            : received.thenComposeAsync(
                _ -> {
                  step.dequeue();
                  return dispatch(body, tenant, memory, step);
                },
                executor(lane));
    return step.endAfter(response)
        .thenApply(reply -> encode(reply, memory))
        .exceptionally(failure -> ShardCodec.write(rejected(failure), ShardResponse.class))
        .whenComplete((_, _) -> reservation.close());
  }

  private static byte[] encode(ShardResponse response, Reservation memory) {
    memory.grow(MessageHeapEstimator.toEncode(response));
    var bytes = ShardCodec.write(response, ShardResponse.class);
    if (bytes.length > PeerNetwork.MAX_MESSAGE_BYTES) {
      throw new RejectedException(
          new Rejection.TooLarge(
              "the result of one shard exceeds the %d MiB that a peer can send; lower the limit"
                  .formatted(PeerNetwork.MAX_MESSAGE_BYTES >> 20)));
    }
    return bytes;
  }

  /** Only reads and writes queue behind searches. */
  private Executor executor(RequestLane lane) {
    return switch (lane) {
      case SEARCH, UPSERT, OTHER -> reads;
      case MIGRATION -> migrations;
      case MANAGEMENT -> management;
      case WITHDRAWAL -> Runnable::run;
    };
  }

  private CompletionStage<ShardResponse> dispatch(
      byte[] body, Tenant tenant, Reservation memory, ProfileStep step) {
    var envelope = ShardCodec.read(body, RequestEnvelope.class);
    return describeTimeout(envelope, handle(envelope, body.length, tenant, memory, step));
  }

  private CompletionStage<ShardResponse> handle(
      RequestEnvelope envelope, int bytes, Tenant tenant, Reservation memory, ProfileStep step) {
    return switch (envelope.ask()) {
      case ReadRequest<?> request -> {
        // Skip the memory reservation for small requests. They may run on a network thread, which
        // must not block.
        if (bytes > MAX_INLINE_SEARCH_BYTES) {
          memory.grow(MessageHeapEstimator.ofRequest(bytes));
        }
        yield readHandler.handle(envelope, request, tenant, memory, step);
      }
      case ReplicationRequest<?> request ->
          replicationHandler.handle(envelope.replica(), request, envelope.timeout(), step);
      case FeedRequest<?> request -> feedHandler.handle(envelope.replica(), request, memory);
      case TransferRequest<?> request -> transferHandler.handle(envelope.replica(), request);
    };
  }

  /** Names the request that timed out, because the exception has no message or useful trace. */
  static <T> CompletionStage<T> describeTimeout(
      RequestEnvelope envelope, CompletionStage<T> response) {
    return Futures.explainTimeout(response, () -> reportTimeout(envelope));
  }

  private static RejectedException reportTimeout(RequestEnvelope envelope) {
    Object request = envelope.ask() instanceof ReadRequest.Read(var read) ? read : envelope.ask();
    var message =
        "%s request for shard %d of collection %s timed out"
            .formatted(request.getClass().getSimpleName(), envelope.shard(), envelope.collection());
    LOG.warn("Another peer's {}", message);
    return RejectedException.unavailable(message);
  }

  private static ShardResponse rejected(Throwable failure) {
    var cause = Futures.cause(failure);
    if (cause instanceof ViewLostException) {
      return new ShardResponse.ViewLost();
    }
    if (cause instanceof RejectedException rejected) {
      return new ShardResponse.Rejected(rejected.rejection());
    }
    if (cause instanceof PointsMovedException) {
      return new ShardResponse.Moved();
    }
    LOG.error("A shard request from another peer failed", cause);
    return new ShardResponse.Rejected(StorageException.rejectionOf(cause));
  }
}
