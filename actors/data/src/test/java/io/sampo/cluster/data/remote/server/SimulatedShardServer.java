package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.remote.codec.FeedRequest;
import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ReplicationBatchResults;
import io.sampo.cluster.data.remote.codec.ReplicationCodec;
import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.RequestEnvelope;
import io.sampo.cluster.data.remote.codec.ShardRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.codec.ShardResponseMapper;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.scheduling.Tenant;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The server side of the shard protocol for one simulated process, built from the real classes. */
public final class SimulatedShardServer {
  /** Simulates copying a replica's files from another peer. */
  public interface Files {
    /** Completes when the local replica has installed the source's files. */
    CompletionStage<Void> take(PeerId source, ReplicaId replica);
  }

  private final ReplicaRegistry replicas;
  private final LocalReplicaLookup served;
  private final ReplicationHandler replicationHandler;
  private final boolean joinsPoints;
  private final ReplicationServer copies;
  private final Files files;
  private final Scheduler process;
  private final ReshardingPointMigrator mover;

  public SimulatedShardServer(
      ReplicaRegistry replicas,
      Catalog catalog,
      ReplicationComponents replication,
      Scheduler process,
      RoutingTable routes,
      ReshardingPointMigrator mover,
      Files files,
      boolean joinsPoints) {
    this.joinsPoints = joinsPoints;
    this.mover = mover;
    this.served = new LocalReplicaLookup(replicas, process, process);
    this.replicationHandler = new ReplicationHandler(served, catalog, replication, routes);
    this.copies = new ReplicationServer(replicas, replication, process, process);
    this.replicas = replicas;
    this.process = process;
    this.files = files;
  }

  public CompletionStage<ShardResponse> respond(ReplicaId id, ShardRequest<?> ask, Duration limit) {
    return CompletableFuture.completedFuture(ask)
        .thenComposeAsync(_ -> begin(id, ask, limit), process);
  }

  private CompletionStage<ShardResponse> begin(ReplicaId id, ShardRequest<?> ask, Duration limit) {
    return switch (ask) {
      case ReadRequest<?> r ->
          new ReadHandler(served, new LeasedViews<>(1, process, ReadHandler.View::release), process)
              .handle(
                  new RequestEnvelope(
                      id.collection(), id.shard().value(), "Read", limit.toMillis(), r),
                  r,
                  Tenant.NONE,
                  Reservation.UNLIMITED,
                  ProfileStep.NONE);
      case ReplicationRequest.PointJoin r when !joinsPoints -> r.respondNow(StepResult.DONE);
      case ReplicationRequest<?> r -> replicationHandler.handle(id, r, limit, ProfileStep.NONE);
      case TransferRequest.TakeFiles r ->
          r.respond(
              served
                  .opened(id)
                  .thenCompose(_ -> files.take(new PeerId(r.source()), id))
                  .thenApply(_ -> StepResult.DONE));
      case TransferRequest.GivePoints r ->
          r.respond(mover.migrate(id, r.resharding()).thenApply(ShardResponseMapper::step));
      case TransferRequest.Clean r ->
          r.respond(mover.clean(id).thenApply(ShardResponseMapper::step));
      case FeedRequest<?> r -> throw new UnsupportedOperationException("not simulated: " + r);
      case TransferRequest<?> r -> throw new UnsupportedOperationException("not simulated: " + r);
    };
  }

  public CompletionStage<Digest> digest(ReplicaId id) {
    return CompletableFuture.supplyAsync(
        () ->
            replicas
                .find(id)
                .orElseThrow()
                .reads()
                .data()
                .readSync(
                    new ShardReadRequest.ComputeDigest(),
                    Deadline.in("Digest", Duration.ofSeconds(60))),
        process);
  }

  /** Handles a write forwarded by another peer. */
  public CompletionStage<UpdateResult> write(
      ReplicaId id, ShardWriteRequest write, WriteOptions options, Optional<Handover> handover) {
    return CompletableFuture.completedFuture(write)
        .thenComposeAsync(it -> replicationHandler.write(id, it, options, handover), process);
  }

  public ReplicationBatchResults take(ReplicationCodec.Batch batch) {
    return copies.take(CompletableFuture.completedFuture(batch));
  }
}
