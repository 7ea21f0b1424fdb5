package io.sampo.cluster.remote;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A view of a shard on another peer. Unlike a local view it is no snapshot: each read sees the
 * current data.
 */
record RemoteView(Asking asking) implements ShardView {
  /**
   * The minimum timeout. The request is sent even with less time left, and the peer reports the
   * timeout.
   */
  private static final Duration SHORTEST = Duration.ofMillis(1);

  /** Sends a read request to the shard's peer. */
  interface Asking {
    CompletionStage<ShardAnswer> ask(
        ShardQuestion.Ask question, String operation, Duration limit, ReadLimits limits);
  }

  @Override
  public <A> CompletionStage<A> read(ShardRead<A> request, Deadline deadline) {
    try {
      deadline.check();
    } catch (RefusedException e) {
      return CompletableFuture.failedFuture(e);
    }
    var left = Duration.ofNanos(deadline.atNanos() - System.nanoTime());
    var usage = deadline.usage();
    var question = question(request);
    return asking
        .ask(
            usage == null ? question : new ShardQuestion.Metered(question),
            deadline.operation(),
            left.compareTo(SHORTEST) < 0 ? SHORTEST : left,
            ReadLimits.of(request, deadline))
        .thenApply(
            answer -> {
              if (usage != null && answer instanceof ShardAnswer.Metered(_, var used)) {
                used.forEach(usage::add);
              }
              return request.answer(found(answer));
            });
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  private static ShardQuestion.Ask question(ShardRead<?> request) {
    return switch (request) {
      case ShardRead.Retrieve(var ids, var payload, var vectors) ->
          new ShardQuestion.Retrieve(ids, payload, vectors);
      case ShardRead.Scroll(var from, var limit, var filter, var payload, var vectors) ->
          new ShardQuestion.Scroll(from, limit, filter, payload, vectors);
      case ShardRead.Ordered(var order, var limit, var filter, var payload, var vectors) ->
          new ShardQuestion.Ordered(order, limit, filter, payload, vectors);
      case ShardRead.Sample(var seed, var filter, var limit) ->
          new ShardQuestion.Sample(seed, filter, limit);
      case ShardRead.ByExamples(var search) -> new ShardQuestion.ByExamples(search);
      case ShardRead.Ranked(var search) -> new ShardQuestion.Ranked(search);
      case ShardRead.Evaluate(
              var formula,
              var defaults,
              var candidates,
              var threshold,
              var limit) ->
          new ShardQuestion.Evaluate(formula, defaults, candidates, threshold, limit);
      case ShardRead.Facet(var key, var filter, var limit) ->
          new ShardQuestion.Facet(key, filter, limit);
      case ShardRead.Count(var filter, var exact) -> new ShardQuestion.Count(filter, exact);
      case ShardRead.Matching(var filter) -> new ShardQuestion.Resolve(filter);
      case ShardRead.States(var after, var limit, var among) -> {
        if (!among.equals(Filter.ALL)) {
          throw new IllegalArgumentException("other peers are asked for all states");
        }
        yield new ShardQuestion.States(after, limit);
      }
      case ShardRead.Sum() -> new ShardQuestion.DigestOfAll();
      case ShardRead.Complete(var hits, var payload, var vectors) ->
          new ShardQuestion.Complete(hits, payload, vectors);
      case ShardRead.Search search when search.isBare() ->
          new ShardQuestion.Search(search.search());
      case ShardRead.Search(var search, var payload, var vectors) ->
          new ShardQuestion.Find(search, payload, vectors);
    };
  }

  private static Object found(ShardAnswer answer) {
    return switch (answer) {
      case ShardAnswer.Metered(var inner, _) -> found(inner);
      case ShardAnswer.Amount(var value) -> value;
      case ShardAnswer.Records(var points) -> points;
      case ShardAnswer.Ids(var ids) -> ids;
      case ShardAnswer.States(var points) -> points;
      case ShardAnswer.Digested(var digest) -> digest;
      case ShardAnswer.Hits(var points) -> points;
      case ShardAnswer.Facets(var values) -> values;
      case ShardAnswer.Refused _,
          ShardAnswer.Figured _,
          ShardAnswer.Visible _,
          ShardAnswer.Updated _,
          ShardAnswer.Moved _,
          ShardAnswer.Offered _,
          ShardAnswer.Reached _,
          ShardAnswer.Held _,
          ShardAnswer.Frozen _,
          ShardAnswer.Come _ ->
          throw new IllegalStateException("no answer to a read: " + answer);
    };
  }
}
