package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads a remote replica. Each read sees the current data, unless the sender holds a lease. */
record RemoteShardReader(Sender sender) implements ShardReader {
  /**
   * The minimum timeout sent with a remote read. If less time remains, this value is sent instead,
   * and the remote peer reports the timeout.
   */
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

  /** Sends a read request to the shard's peer. */
  interface Sender {
    CompletionStage<ShardResponse> ask(
        ReadRequest<?> request, String operation, Duration limit, RemoteReadLimits limits);
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    try {
      deadline.check();
    } catch (RejectedException e) {
      return CompletableFuture.failedFuture(e);
    }
    var left = Duration.ofNanos(deadline.atNanos() - System.nanoTime());
    var usage = deadline.usage();
    var call = request(request);
    var timeout = left.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : left;
    var limits = RemoteReadLimits.of(request, deadline);
    CompletionStage<ShardResponse> response;
    if (usage == null) {
      response = sender.ask(call, deadline.operation(), timeout, limits);
    } else {
      var metered = new ReadRequest.Metered(call);
      response =
          sender
              .ask(metered, deadline.operation(), timeout, limits)
              .thenApply(wire -> {
                var result = metered.responseType().decode(wire);
                result.usage().forEach(usage::add);
                return result.answer();
              });
    }
    return response.thenApply(wire -> request.respond(call.responseType().decode(wire)));
  }

  private static ReadRequest<?> states(ShardReadRequest.ReadPointStates read) {
    if (read.among().equals(Filter.ALL)) {
      return new ReadRequest.States(read.after(), read.limit());
    }
    var must = read.among().must();
    if (must != null
        && !must.isEmpty()
        && must.getFirst() instanceof Condition.HasId(var ids)
        && read.equals(ShardReadRequest.ReadPointStates.of(ids))) {
      return new ReadRequest.States(null, 0, List.copyOf(ids));
    }
    return new ReadRequest.StatesAmong(read.after(), read.limit(), read.among());
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  private static ReadRequest<?> request(ShardReadRequest<?> request) {
    return switch (request) {
      case ShardReadRequest.Retrieve(var ids, var payload, var vectors) ->
          new ReadRequest.Retrieve(ids, payload, vectors);
      case ShardReadRequest.Scroll(var from, var limit, var filter, var payload, var vectors) ->
          new ReadRequest.Scroll(from, limit, filter, payload, vectors);
      case ShardReadRequest.OrderedScrollRead(
              var order,
              var limit,
              var filter,
              var payload,
              var vectors) ->
          new ReadRequest.Ordered(order, limit, filter, payload, vectors);
      case ShardReadRequest.Sample(var seed, var filter, var limit, var mayDraw) ->
          new ReadRequest.Sample(seed, filter, limit, mayDraw);
      case ShardReadRequest.ByExamples(var search) -> new ReadRequest.ByExamples(search);
      case ShardReadRequest.SearchText(var search) -> new ReadRequest.Ranked(search);
      case ShardReadRequest.EvaluateFormula(
              var formula,
              var defaults,
              var candidates,
              var threshold,
              var limit) ->
          new ReadRequest.Evaluate(formula, defaults, candidates, threshold, limit);
      case ShardReadRequest.Facet(var key, var filter, var limit, var page) ->
          new ReadRequest.Facet(key, filter, limit, page);
      case ShardReadRequest.Count(var filter, var exact) -> new ReadRequest.Count(filter, exact);
      case ShardReadRequest.MatchingIds(var filter) -> new ReadRequest.Matching(filter);
      case ShardReadRequest.ReadPointStates states -> states(states);
      case ShardReadRequest.ComputeDigest() -> new ReadRequest.GetDigest();
      case ShardReadRequest.LoadContent(var hits, var payload, var vectors) ->
          new ReadRequest.Complete(hits, payload, vectors);
      case ShardReadRequest.Search search when search.isBare() ->
          new ReadRequest.Search(search.search());
      case ShardReadRequest.Search(var search, var payload, var vectors) ->
          new ReadRequest.Find(search, payload, vectors);
    };
  }
}
