package io.sampo.cluster.remote;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.collection.routing.NotServedException;
import io.sampo.cluster.collection.routing.PointsMovedException;
import io.sampo.cluster.collection.routing.ShardFigures;
import io.sampo.cluster.collection.write.LocalUpdates;
import io.sampo.cluster.transfer.FrozenReplicas;
import io.sampo.cluster.transfer.PointMover;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.Service;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.model.Draft;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.Replication;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.ReservationScope;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.Failures;
import io.sampo.storage.shard.LocalView;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.UsageSums;
import io.sampo.transfer.files.FileCopy;
import io.sampo.transfer.points.ChosenPoints;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the shard requests of other peers, dispatches them by family and encodes the responses.
 */
public final class ShardServer {
  private static final Logger LOG = LoggerFactory.getLogger(ShardServer.class);

  /** Searches up to this size start on the event loop; the next limit does the same for upserts. */
  private static final int MOST_SEARCH_BYTES_HERE = 32 << 10;

  private static final int MOST_WRITE_BYTES_HERE = 256 << 10;

  private final ReplicaRegistry replicas;
  private final ReplicaAnswers among;
  private final Moves moves;
  private final LocalUpdates updates;
  private final Executor reads;
  private final Executor management;
  private final MemoryBudget budget;

  /**
   * The components that serve transfer requests.
   *
   * @param executor decodes points that migrate from other shards, so that searches do not queue
   *     behind them
   */
  public record Moves(
      FrozenReplicas frozen,
      FileCopy fileCopy,
      ChosenPoints points,
      PointMover mover,
      Executor executor) {}

  /**
   * Starts serving.
   *
   * @param management starts {@link ManagementQuestions}, which must not queue behind searches
   */
  public static void start(
      PeerNetwork network,
      ReplicaRegistry replicas,
      Catalog catalog,
      Replication replication,
      Moves moves,
      LocalUpdates updates,
      Executor reads,
      Executor management,
      MemoryBudget budget) {
    var server =
        new ShardServer(
            replicas,
            new ReplicaAnswers(
                replicas, catalog, replication, SystemScheduler.INSTANCE, management),
            moves,
            updates,
            reads,
            management,
            budget);
    network.onQuestion(Service.SHARD, server::answer);
  }

  private ShardServer(
      ReplicaRegistry replicas,
      ReplicaAnswers among,
      Moves moves,
      LocalUpdates updates,
      Executor reads,
      Executor management,
      MemoryBudget budget) {
    this.budget = budget;
    this.moves = moves;
    this.replicas = replicas;
    this.among = among;
    this.updates = updates;
    this.reads = reads;
    this.management = management;
  }

  private CompletionStage<byte[]> answer(byte[] body) {
    var come = CompletableFuture.completedFuture(body);
    // Searches and upserts continue on their own executors, so a thread hop here would only add
    // latency.
    boolean begunHere =
        (SearchForms.isQuestion(body) && body.length <= MOST_SEARCH_BYTES_HERE)
            || (WriteForms.isQuestion(body) && body.length <= MOST_WRITE_BYTES_HERE);
    var reservation = budget.open(MemoryBudget.Use.REQUEST);
    var memory = ReservationScope.buffered(reservation);
    var said =
        begunHere
            ? come.thenCompose(_ -> begin(body, memory))
            : come.thenComposeAsync(_ -> begin(body, memory), executor(body));
    return said.thenApply(answer -> encode(answer, memory))
        .exceptionally(failure -> ShardCodec.write(refused(failure), ShardAnswer.class))
        .whenComplete((_, _) -> reservation.close());
  }

  private static byte[] encode(ShardAnswer response, Reservation memory) {
    memory.grow(MessageSizes.toEncode(response));
    var bytes = ShardCodec.write(response, ShardAnswer.class);
    if (bytes.length > PeerNetwork.LARGEST_BYTES) {
      throw new RefusedException(
          new Refusal.TooLarge(
              "the result of one shard exceeds the %d MiB that a peer can send; lower the limit"
                  .formatted(PeerNetwork.LARGEST_BYTES >> 20)));
    }
    return bytes;
  }

  private Executor executor(byte[] body) {
    if (WriteForms.isMoved(body)) {
      return moves.executor();
    }
    return ManagementQuestions.isOne(body) ? management : reads;
  }

  private CompletionStage<ShardAnswer> begin(byte[] body, Reservation memory) {
    var request = ShardCodec.read(body, ShardQuestion.class);
    // Smaller requests may be on a network thread, which must not wait for memory.
    if (body.length > MOST_SEARCH_BYTES_HERE && request.ask().readsForClients()) {
      memory.grow(MessageSizes.ofRequest(body.length));
    }
    return answer(request, memory);
  }

  private static ShardAnswer refused(Throwable failure) {
    var cause = Failures.cause(failure);
    if (cause instanceof RefusedException refused) {
      return new ShardAnswer.Refused(refused.refusal());
    }
    if (cause instanceof PointsMovedException) {
      return new ShardAnswer.Moved();
    }
    LOG.error("another peer's question failed", cause);
    return new ShardAnswer.Refused(new Refusal.Internal(String.valueOf(cause.getMessage())));
  }

  private CompletionStage<ShardAnswer> answer(ShardQuestion question, Reservation memory) {
    var id = new ReplicaId(question.collection(), new ShardId(question.shard()));
    if (question.ask() instanceof ShardQuestion.Write ask) {
      return write(id, ask);
    }
    var limit = Duration.ofMillis(question.limitMillis());
    var amongReplicas = among.answer(id, question.ask(), limit);
    if (amongReplicas.isPresent()) {
      return amongReplicas.get();
    }
    if (question.ask() instanceof ShardQuestion.TakeFiles(var source, var transfer)) {
      return among
          .opened(id)
          .thenCompose(_ -> moves.fileCopy().from(new PeerId(source), id, transfer))
          .thenApply(ShardAnswer.Reached::new);
    }
    if (question.ask() instanceof ShardQuestion.Freeze(var transfer)) {
      return moves.frozen().freeze(id, transfer).thenApply(ShardAnswer.Frozen::new);
    }
    if (question.ask() instanceof ShardQuestion.Release(var transfer)) {
      return moves.frozen().release(transfer).thenApply(_ -> new ShardAnswer.Reached(true));
    }
    if (question.ask()
        instanceof ShardQuestion.SendChosen(var transfer, var into, var to, var filter)) {
      var target = new ReplicaId(id.collection(), new ShardId(into));
      return moves
          .points()
          .send(
              id,
              transfer,
              new ChosenPoints.Target(target, new PeerId(to)),
              FilterForm.read(filter))
          .thenApply(ShardAnswer.Reached::new);
    }
    if (question.ask() instanceof ShardQuestion.GivePoints(var resharding)) {
      return moves.mover().give(id, resharding).thenApply(ShardAnswer.Reached::new);
    }
    if (question.ask() instanceof ShardQuestion.Clean()) {
      return moves.mover().clean(id).thenApply(ShardAnswer.Reached::new);
    }
    if (question.ask() instanceof ShardQuestion.FilesHere()) {
      return done(PeerFiles.answer(moves.fileCopy().progress(id)));
    }
    var replica =
        replicas
            .find(id)
            .orElseThrow(
                () ->
                    new RefusedException(
                        new Refusal.Precondition("no local replica of shard " + id.shard())));
    var arrival = replica.arrival().toCompletableFuture();
    if (arrival.isDone() || !question.ask().readsForClients()) {
      return read(question, replica, memory);
    }
    // Whoever asks a new replica knows that all have agreed on it, and this peer will in a moment.
    return SystemScheduler.INSTANCE
        .within(limit, arrival)
        .exceptionally(_ -> null)
        .thenComposeAsync(_ -> read(question, replica, memory), reads);
  }

  private CompletionStage<ShardAnswer> read(
      ShardQuestion question, ReplicaHandle replica, Reservation memory) {
    var deadline =
        Deadline.in(question.operation(), Duration.ofMillis(question.limitMillis()))
            .reserving(memory)
            .loadingAtMost(
                Objects.requireNonNullElse(question.maxContentBytes(), Deadline.ALL_CONTENT));
    return read(question.ask(), replica, deadline);
  }

  private CompletionStage<ShardAnswer> read(
      ShardQuestion.Ask ask, ReplicaHandle replica, Deadline deadline) {
    return switch (ask) {
      case ShardQuestion.Metered(var read) -> {
        var usage = new UsageSums();
        yield read(read, replica, deadline.chargedTo(usage))
            .thenApply(answer -> new ShardAnswer.Metered(answer, usage.sums()));
      }
      case ShardQuestion.Figures() -> done(new ShardAnswer.Figured(ShardFigures.of(replica)));
      case ShardQuestion.HowVisible() -> done(new ShardAnswer.Visible(replica.data().visibility()));
      case ShardQuestion.Write _,
          ShardQuestion.Know _,
          ShardQuestion.Lacking _,
          ShardQuestion.Hold _,
          ShardQuestion.States _,
          ShardQuestion.Pull _,
          ShardQuestion.PointCopy _,
          ShardQuestion.PointJoin _,
          ShardQuestion.TakeFiles _,
          ShardQuestion.Freeze _,
          ShardQuestion.Release _,
          ShardQuestion.FilesHere _,
          ShardQuestion.SendChosen _,
          ShardQuestion.GivePoints _,
          ShardQuestion.Clean _ ->
          throw new IllegalStateException("answered before");
      case ShardQuestion.Merge(var points) ->
          replica
              .submit(new Draft.Resolved(new UpdateOperation.MergePoints(points)), true)
              .here()
              .applied()
              .thenApply(_ -> new ShardAnswer.Reached(true));
      case ShardQuestion.Search(var search) ->
          view(replica)
              .read(ShardRead.Search.bare(search), deadline)
              .thenApply(ShardAnswer.Hits::new);
      case ShardQuestion.Find(var search, var payload, var vectors) ->
          view(replica)
              .read(new ShardRead.Search(search, payload, vectors), deadline)
              .thenApply(ShardAnswer.Hits::new);
      case ShardQuestion.Points() ->
          done(
              new ShardAnswer.Amount(
                  view(replica).readHere(new ShardRead.Count(Filter.ALL, true), deadline)));
      case ShardQuestion.Retrieve(var ids, var payload, var vectors) ->
          records(replica, new ShardRead.Retrieve(ids, payload, vectors), deadline);
      case ShardQuestion.Scroll(var from, var limit, var filter, var payload, var vectors) ->
          records(replica, new ShardRead.Scroll(from, limit, filter, payload, vectors), deadline);
      case ShardQuestion.Ordered(var order, var limit, var filter, var payload, var vectors) ->
          records(replica, new ShardRead.Ordered(order, limit, filter, payload, vectors), deadline);
      case ShardQuestion.Sample(var seed, var filter, var limit) ->
          done(
              new ShardAnswer.Hits(
                  view(replica).readHere(new ShardRead.Sample(seed, filter, limit), deadline)));
      case ShardQuestion.ByExamples(var search) ->
          view(replica)
              .read(new ShardRead.ByExamples(search), deadline)
              .thenApply(ShardAnswer.Hits::new);
      case ShardQuestion.Ranked(var search) ->
          done(
              new ShardAnswer.Hits(view(replica).readHere(new ShardRead.Ranked(search), deadline)));
      case ShardQuestion.Evaluate(
              var formula,
              var defaults,
              var candidates,
              var threshold,
              var limit) ->
          done(
              new ShardAnswer.Hits(
                  view(replica)
                      .readHere(
                          new ShardRead.Evaluate(formula, defaults, candidates, threshold, limit),
                          deadline)));
      case ShardQuestion.Facet(var key, var filter, var limit) ->
          done(
              new ShardAnswer.Facets(
                  view(replica).readHere(new ShardRead.Facet(key, filter, limit), deadline)));
      case ShardQuestion.Count(var filter, var exact) ->
          done(
              new ShardAnswer.Amount(
                  view(replica).readHere(new ShardRead.Count(filter, exact), deadline)));
      case ShardQuestion.Resolve(var filter) ->
          done(
              new ShardAnswer.Ids(
                  view(replica).readHere(new ShardRead.Matching(filter), deadline)));
      case ShardQuestion.DigestOfAll() ->
          done(new ShardAnswer.Digested(replica.data().readHere(new ShardRead.Sum(), deadline)));
      case ShardQuestion.Complete(var hits, var payload, var vectors) ->
          done(
              new ShardAnswer.Hits(
                  view(replica)
                      .readHere(new ShardRead.Complete(hits, payload, vectors), deadline)));
    };
  }

  /** All but searches are begun on a thread for reads, and so are answered on it. */
  private static CompletionStage<ShardAnswer> records(
      ReplicaHandle replica, ShardRead.Direct<List<PointRecord>> request, Deadline deadline) {
    return done(new ShardAnswer.Records(view(replica).readHere(request, deadline)));
  }

  private CompletionStage<ShardAnswer> write(ReplicaId id, ShardQuestion.Write ask) {
    var timeout = ask.timeoutMillis();
    var options =
        new WriteOptions(
            ask.await(), ask.ordering(), timeout == null ? null : Duration.ofMillis(timeout));
    return updates
        .write(id, ask.write(), options, ask.hops(), Optional.ofNullable(ask.handover()))
        .thenApply(ShardAnswer.Updated::new);
  }

  private static CompletionStage<ShardAnswer> done(ShardAnswer answer) {
    return CompletableFuture.completedFuture(answer);
  }

  private static LocalView view(ReplicaHandle replica) {
    return replica
        .view()
        .or(() -> replica.damage().map(_ -> replica.data()))
        .orElseThrow(() -> NotServedException.of(replica));
  }
}
