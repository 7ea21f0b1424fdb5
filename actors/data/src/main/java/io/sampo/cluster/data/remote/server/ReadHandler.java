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
  /** The replica that a request reads, and the lease that names its view. */
  private record Target(ReplicaHandle replica, @Nullable ViewLease lease) {}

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
    return handle(new Target(replica, lease), request, deadline);
  }

  /** Updates, transfers and repairs must not fail because clients overload this peer. */
  private static ReadTicket ticket(
      RequestEnvelope envelope, ReadRequest<?> request, Tenant tenant) {
    boolean isInternal =
        request instanceof ReadRequest.Matching
            || request instanceof ReadRequest.GetDigest
            || request instanceof ReadRequest.StatesAmong
            || (request instanceof ReadRequest.States states && states.stampsOf() == null);
    return isInternal ? ReadTicket.INTERNAL : ReadTicket.ofPeer(envelope.collection(), tenant);
  }

  private CompletionStage<ShardResponse> handle(
      Target target, ReadRequest<?> request, Deadline deadline) {
    var replica = target.replica();
    return switch (request) {
      case ReadRequest.Search r ->
          r.respond(read(target, ShardReadRequest.Search.bare(r.search()), deadline));
      case ReadRequest.Find r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.Search(r.search(), r.payload(), r.vectors()),
                  deadline));
      case ReadRequest.Complete r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.LoadContent(r.hits(), r.payload(), r.vectors()),
                  deadline));
      case ReadRequest.Retrieve r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.Retrieve(r.ids(), r.payload(), r.vectors()),
                  deadline));
      case ReadRequest.Scroll r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.Scroll(
                      r.from(), r.limit(), r.filter(), r.payload(), r.vectors()),
                  deadline));
      case ReadRequest.Ordered r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.OrderedScrollRead(
                      r.order(), r.limit(), r.filter(), r.payload(), r.vectors()),
                  deadline));
      case ReadRequest.Sample r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.Sample(r.seed(), r.filter(), r.limit(), r.mayDraw()),
                  deadline));
      case ReadRequest.ByExamples r ->
          r.respond(read(target, new ShardReadRequest.ByExamples(r.search()), deadline));
      case ReadRequest.Ranked r ->
          r.respond(read(target, new ShardReadRequest.SearchText(r.search()), deadline));
      case ReadRequest.Evaluate r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.EvaluateFormula(
                      r.formula(), r.defaults(), r.candidates(), r.scoreThreshold(), r.limit()),
                  deadline));
      case ReadRequest.Facet r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.Facet(r.key(), r.filter(), r.limit(), r.page()),
                  deadline));
      case ReadRequest.Count r ->
          r.respond(read(target, new ShardReadRequest.Count(r.filter(), r.exact()), deadline));
      case ReadRequest.Matching r ->
          r.respond(read(target, new ShardReadRequest.MatchingIds(r.filter()), deadline));
      case ReadRequest.States r when r.stampsOf() != null ->
          r.respond(stamps(target, Objects.requireNonNull(r.stampsOf()), deadline));
      case ReadRequest.States r -> {
        // Bypass the request memory budget, so that memory pressure cannot fail a shard transfer.
        var unreserved = deadline.reserving(Reservation.UNLIMITED);
        var states = new ShardReadRequest.ReadPointStates(r.after(), r.limit());
        yield r.respond(readInTurn(replica.reads().data(), states, unreserved));
      }
      case ReadRequest.StatesAmong r ->
          r.respond(
              read(
                  target,
                  new ShardReadRequest.ReadPointStates(r.after(), r.limit(), r.among()),
                  deadline));
      case ReadRequest.GetDigest r ->
          r.respond(
              readInTurn(replica.reads().data(), new ShardReadRequest.ComputeDigest(), deadline));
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
            handle(target, r.read(), deadline.chargedTo(usage))
                .thenApply(response -> new ShardResponse.Metered(response, usage.sums())));
      }
    };
  }

  /** Returns a state without content for each id, even for those that the replica never saw. */
  private CompletionStage<List<ReplicatedPoint>> stamps(
      Target target, List<PointId> ids, Deadline deadline) {
    return read(target, ShardReadRequest.ReadPointStates.of(ids), deadline)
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
  private <A> CompletionStage<A> read(Target target, ShardReadRequest<A> read, Deadline deadline) {
    var arrival = target.replica().reads().arrival().toCompletableFuture();
    if (arrival.isDone()) {
      return readNow(target, read, deadline);
    }
    // Wait for the new replica: the sender learned that it is Active before this peer did.
    return replicas
        .scheduler()
        .within(deadline.allowed(), arrival)
        .exceptionally(_ -> null)
        .thenComposeAsync(_ -> readNow(target, read, deadline), reads);
  }

  private <A> CompletionStage<A> readNow(
      Target target, ShardReadRequest<A> read, Deadline deadline) {
    var replica = target.replica();
    var lease = target.lease();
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
