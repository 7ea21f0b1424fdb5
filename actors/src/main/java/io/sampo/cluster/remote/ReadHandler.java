package io.sampo.cluster.remote;

import io.sampo.cluster.collection.routing.NotServedException;
import io.sampo.cluster.collection.routing.ShardFigures;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.UsageSums;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Serves the {@link ReadRequest}s of other peers. Searches may start on any thread; all other reads
 * run on the calling thread.
 *
 * @param reads continues a read that had to wait for its replica
 */
record ReadHandler(ServedReplicas replicas, Executor reads) {
  CompletionStage<ShardResponse> handle(
      RequestEnvelope envelope, ReadRequest<?> request, Reservation memory) {
    var deadline =
        Deadline.in(envelope.operation(), envelope.timeout())
            .reserving(memory)
            .loadingAtMost(
                Objects.requireNonNullElse(envelope.maxContentBytes(), Deadline.ALL_CONTENT));
    return handle(replicas.get(envelope.replica()), request, deadline);
  }

  private CompletionStage<ShardResponse> handle(
      ReplicaHandle replica, ReadRequest<?> request, Deadline deadline) {
    return switch (request) {
      case ReadRequest.Search r ->
          r.respond(read(replica, ShardRead.Search.bare(r.search()), deadline));
      case ReadRequest.Find r ->
          r.respond(
              read(replica, new ShardRead.Search(r.search(), r.payload(), r.vectors()), deadline));
      case ReadRequest.Complete r ->
          r.respond(
              read(replica, new ShardRead.Complete(r.hits(), r.payload(), r.vectors()), deadline));
      case ReadRequest.Retrieve r ->
          r.respond(
              read(replica, new ShardRead.Retrieve(r.ids(), r.payload(), r.vectors()), deadline));
      case ReadRequest.Scroll r ->
          r.respond(
              read(
                  replica,
                  new ShardRead.Scroll(r.from(), r.limit(), r.filter(), r.payload(), r.vectors()),
                  deadline));
      case ReadRequest.Ordered r ->
          r.respond(
              read(
                  replica,
                  new ShardRead.Ordered(r.order(), r.limit(), r.filter(), r.payload(), r.vectors()),
                  deadline));
      case ReadRequest.Sample r ->
          r.respond(read(replica, new ShardRead.Sample(r.seed(), r.filter(), r.limit()), deadline));
      case ReadRequest.ByExamples r ->
          r.respond(read(replica, new ShardRead.ByExamples(r.search()), deadline));
      case ReadRequest.Ranked r ->
          r.respond(read(replica, new ShardRead.Ranked(r.search()), deadline));
      case ReadRequest.Evaluate r ->
          r.respond(
              read(
                  replica,
                  new ShardRead.Evaluate(
                      r.formula(), r.defaults(), r.candidates(), r.scoreThreshold(), r.limit()),
                  deadline));
      case ReadRequest.Facet r ->
          r.respond(read(replica, new ShardRead.Facet(r.key(), r.filter(), r.limit()), deadline));
      case ReadRequest.Count r ->
          r.respond(read(replica, new ShardRead.Count(r.filter(), r.exact()), deadline));
      case ReadRequest.Matching r ->
          r.respond(read(replica, new ShardRead.Matching(r.filter()), deadline));
      case ReadRequest.States r -> {
        // A transfer must not be rejected for lack of request memory.
        var unreserved = deadline.reserving(Reservation.UNLIMITED);
        yield r.respondNow(
            replica.data().readHere(new ShardRead.States(r.after(), r.limit()), unreserved));
      }
      case ReadRequest.GetDigest r ->
          r.respondNow(replica.data().readHere(new ShardRead.Sum(), deadline));
      case ReadRequest.GetStats r -> r.respondNow(ShardFigures.of(replica));
      case ReadRequest.GetVisibility r -> r.respondNow(replica.data().visibility());
      case ReadRequest.Metered r -> {
        var usage = new UsageSums();
        yield r.respond(
            handle(replica, r.read(), deadline.chargedTo(usage))
                .thenApply(response -> new ShardResponse.Metered(response, usage.sums())));
      }
    };
  }

  /** Runs a client's read, which only an in-sync replica may serve. */
  private <A> CompletionStage<A> read(ReplicaHandle replica, ShardRead<A> read, Deadline deadline) {
    var arrival = replica.arrival().toCompletableFuture();
    if (arrival.isDone()) {
      return readNow(replica, read, deadline);
    }
    // The sender has seen the new replica committed, and this peer is about to see it too.
    return replicas
        .scheduler()
        .within(deadline.allowed(), arrival)
        .exceptionally(_ -> null)
        .thenComposeAsync(_ -> readNow(replica, read, deadline), reads);
  }

  private static <A> CompletionStage<A> readNow(
      ReplicaHandle replica, ShardRead<A> read, Deadline deadline) {
    var view =
        replica
            .view()
            .or(() -> replica.damage().map(_ -> replica.data()))
            .orElseThrow(() -> NotServedException.of(replica));
    return read instanceof ShardRead.Direct<A> direct
        ? CompletableFuture.completedFuture(view.readHere(direct, deadline))
        : view.read(read, deadline);
  }
}
