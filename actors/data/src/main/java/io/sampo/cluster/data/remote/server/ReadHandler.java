package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.RequestEnvelope;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.cluster.data.remote.codec.ViewLease;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.storage.model.NoOpHardwareUsageCounter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.scheduling.ReadPool;
import io.sampo.storage.scheduling.ReadTicket;
import io.sampo.storage.scheduling.Tenant;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.InMemoryHardwareUsageCounter;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ViewKeeper;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves the {@link ReadRequest}s of other peers. Searches may start on any thread; all other reads
 * run on the calling thread, unless they have to wait for their turn.
 *
 * @param reads continues a read that had to wait for its replica
 */
record ReadHandler(LocalReplicaLookup replicas, LeasedViews<View> leases, Executor reads) {
  /** The replica that a request reads, the lease that names its view, and its deadline. */
  private record Call(ReplicaHandle replica, @Nullable ViewLease lease, Deadline deadline) {}

  /** What a lease keeps. The replica may no longer be registered. */
  record View(ReplicaHandle replica, LocalShardReader reader, ViewKeeper keeper) {
    void release() {
      keeper.close();
    }
  }

  CompletionStage<ShardResponse> handle(
      RequestEnvelope envelope,
      ReadRequest<?> request,
      Tenant tenant,
      Reservation memory,
      ProfileStep step) {
    boolean isWarmUp = envelope.operation().equals(RemoteShardClient.WARM_UP);
    var deadline =
        Deadline.in(envelope.operation(), envelope.timeout())
            .chargedTo(isWarmUp ? NoOpHardwareUsageCounter.INSTANCE : null)
            .reserving(memory)
            .within(step)
            .scheduledAs(ticket(envelope, request, tenant))
            .loadingAtMost(
                Objects.requireNonNullElse(envelope.maxContentBytes(), Deadline.ALL_CONTENT));
    var lease = envelope.lease();
    var replica =
        lease != null && lease.isGranted()
            ? leases.get(lease).replica()
            : replicas.get(envelope.replica());
    return handle(new Call(replica, lease, deadline), request);
  }

  /** Updates, transfers and repairs must not fail because clients overload this peer. */
  private static ReadTicket ticket(
      RequestEnvelope envelope, ReadRequest<?> request, Tenant tenant) {
    boolean isInternal =
        (request instanceof ReadRequest.Read(var read)
                && (read instanceof ShardReadRequest.MatchingIds
                    || read instanceof ShardReadRequest.ComputeDigest
                    || read instanceof ShardReadRequest.ReadPointStates))
            || (request instanceof ReadRequest.States states && states.stampsOf() == null);
    return isInternal ? ReadTicket.INTERNAL : ReadTicket.ofPeer(envelope.collection(), tenant);
  }

  private CompletionStage<ShardResponse> handle(Call call, ReadRequest<?> request) {
    var replica = call.replica();
    var deadline = call.deadline();
    return switch (request) {
      case ReadRequest.Read r when r.read() instanceof ShardReadRequest.ComputeDigest digest ->
          r.respond(readInTurn(replica.reads().data(), digest, deadline));
      case ReadRequest.Read r -> r.respond(read(call, r.read()));
      case ReadRequest.Search r -> r.respond(read(call, ShardReadRequest.Search.bare(r.search())));
      case ReadRequest.States r when r.stampsOf() != null ->
          r.respond(stamps(call, Objects.requireNonNull(r.stampsOf())));
      case ReadRequest.States r -> {
        // Bypass the request memory budget, so that memory pressure cannot fail a shard transfer.
        var unreserved = deadline.reserving(Reservation.UNLIMITED);
        var states = new ShardReadRequest.ReadPointStates(r.after(), r.limit());
        yield r.respond(readInTurn(replica.reads().data(), states, unreserved));
      }

      case ReadRequest.GetStats r when r.awaitsIndexing() ->
          r.respond(
              replica
                  .files()
                  .startIndexing()
                  .thenApply(_ -> ReplicaStatusAndCounts.of(replica.stats())));
      case ReadRequest.GetStats r -> r.respondNow(ReplicaStatusAndCounts.of(replica.stats()));
      case ReadRequest.GetVisibility r -> r.respondNow(replica.reads().data().visibility());
      case ReadRequest.Metered r -> {
        var usage = new InMemoryHardwareUsageCounter();
        yield r.respond(
            handle(new Call(replica, call.lease(), deadline.chargedTo(usage)), r.read())
                .thenApply(response -> new ShardResponse.Metered(response, usage.sums())));
      }
    };
  }

  /** Returns a state without content for each id, even for those that the replica never saw. */
  private CompletionStage<List<ReplicatedPoint>> stamps(Call call, List<PointId> ids) {
    return read(call, ShardReadRequest.ReadPointStates.of(ids))
        .thenApply(states -> {
          var stamps = new HashMap<PointId, PointWriteTimestamps>();
          states.forEach(state -> stamps.put(state.id(), state.stamps()));
          return ids.stream()
              .map(id ->
                  ReplicatedPoint.of(id, stamps.getOrDefault(id, PointWriteTimestamps.UNKNOWN)))
              .toList();
        });
  }

  /** Runs a client's read, which only an in-sync replica may serve. */
  private <A> CompletionStage<A> read(Call call, ShardReadRequest<A> read) {
    var arrival = call.replica().reads().arrival().toCompletableFuture();
    if (arrival.isDone()) {
      return readNow(call, read);
    }
    // Wait for the new replica: the sender learned that it is Active before this peer did.
    return replicas
        .scheduler()
        .within(call.deadline().allowed(), arrival)
        .exceptionally(_ -> null)
        .thenComposeAsync(_ -> readNow(call, read), reads);
  }

  private <A> CompletionStage<A> readNow(Call call, ShardReadRequest<A> read) {
    var replica = call.replica();
    var deadline = call.deadline();
    var lease = call.lease();
    if (lease == null) {
      return readNow(replica, currentView(replica), read, deadline);
    }
    var view =
        lease.isGranted()
            ? leases.get(lease)
            : leases.grant(lease, new View(replica, currentView(replica), new ViewKeeper()));
    return readNow(replica, view.reader(), read, deadline.keptBy(view.keeper()));
  }

  private static <A> CompletionStage<A> readNow(
      ReplicaHandle replica, LocalShardReader view, ShardReadRequest<A> read, Deadline deadline) {
    return read instanceof ShardReadRequest.SingleThreaded<A> direct
            && (replica.isResident() || replica.damage().isPresent())
        ? readInTurn(view, direct, deadline)
        : view.read(read, deadline);
  }

  private static LocalShardReader currentView(ReplicaHandle replica) {
    return replica
        .reads()
        .view()
        .or(() -> replica.damage().map(_ -> replica.reads().data()))
        .orElseThrow(() -> ReplicaNotServingException.of(replica));
  }

  private static <A> CompletionStage<A> readInTurn(
      LocalShardReader view, ShardReadRequest.SingleThreaded<A> read, Deadline deadline) {
    return ReadPool.tryContinueAs(deadline.ticket())
        ? CompletableFuture.completedFuture(view.readSync(read, deadline))
        : view.read(read, deadline);
  }
}
