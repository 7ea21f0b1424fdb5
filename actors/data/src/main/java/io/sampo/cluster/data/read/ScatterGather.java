package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.cluster.data.routing.ShardRouter;
import io.sampo.cluster.data.routing.read.ReadScope;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ReadRound;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Sends a read to several shards in parallel. Each local shard is read from a snapshot taken when
 * the read started. A remote one is read from a snapshot only if it is {@linkplain #pinned pinned}.
 */
public record ScatterGather(List<Source> sources) {

  /** Estimated heap for the request, task and futures of one shard's read. */
  private static final long PENDING_READ_BYTES = 512;

  /**
   * The factor by which a shard may exceed its proportional share of a page's byte limit. It allows
   * for points being spread unevenly over the shards.
   */
  private static final int SHARE_SLACK = 4;

  /** A shard to query, and the interface for reading it. */
  public record Source(ShardReadTarget shard, ShardReader view) {
    /** Reads the shard as one step of the request's profile, and applies {@code next}. */
    <A> CompletionStage<A> read(
        ShardReadRequest<A> request, Deadline deadline, UnaryOperator<A> next) {
      var step = deadline.profile().begin("shard");
      step.set(ProfileDetail.SHARD, shard.shard().value()).put(ProfileDetail.READ, request.label());
      if (request instanceof ShardReadRequest.Search(var search, _, _) && search.share() != null) {
        step.set(ProfileDetail.LIMIT, search.limit());
      }
      return step.endThen(view.read(request, deadline.within(step)), next);
    }
  }

  public ScatterGather {
    sources = List.copyOf(sources);
  }

  /** Opens a view of each shard, for one step. Fails if a shard has no available replica. */
  public static ScatterGather over(Collection<ShardReadTarget> shards, ReadOptions options) {
    return open(shards, options, router -> router.retryingView(options));
  }

  /**
   * Like {@link #over}, for a read whose steps must all see the same version of each point. A step
   * for which that is impossible fails with {@link io.sampo.storage.shard.ViewLostException}.
   */
  static ScatterGather pinned(
      Collection<ShardReadTarget> shards, ReadOptions options, ReadScope scope) {
    return open(shards, options, router -> router.pinnedView(options, scope));
  }

  private static ScatterGather open(
      Collection<ShardReadTarget> shards,
      ReadOptions options,
      Function<ShardRouter, ShardReader> views) {
    var sources = new ArrayList<Source>();
    for (var shard : shards) {
      sources.add(new Source(shard, views.apply(shard.router())));
      if (options.local() instanceof ReadOptions.LocalShard(_, _, var echo) && echo != null) {
        sources.add(new Source(shard, echo.get()));
      }
    }
    return new ScatterGather(sources);
  }

  /**
   * Returns the request limits for a shard that holds {@code part} of {@code whole} hits. The
   * response byte limit is reduced in proportion, with some slack; the timeout is unchanged.
   */
  static Deadline share(Deadline deadline, int part, int whole) {
    long bytes = deadline.maxContentBytes();
    return bytes == Deadline.ALL_CONTENT || (long) SHARE_SLACK * part >= whole
        ? deadline
        : deadline.loadingAtMost(bytes * SHARE_SLACK * part / whole);
  }

  /**
   * Reads all shards concurrently and returns the results in shard order. Remote requests are sent
   * first, so that they overlap with local reads.
   *
   * @param named attaches the shard key to a shard's result
   */
  public <A> CompletionStage<List<A>> ask(
      Function<Source, ShardReadRequest<A>> request,
      BiFunction<ShardReadTarget, A, A> named,
      Deadline deadline) {
    return ReadRound.collect(() -> start(request, named, deadline));
  }

  /** Counts the matching points of all shards. */
  public CompletionStage<Long> count(Filter filter, boolean exact, Deadline deadline) {
    var count = new ShardReadRequest.Count(filter, exact);
    return ask(_ -> count, (_, points) -> points, deadline)
        .thenApply(counts -> counts.stream().mapToLong(Long::longValue).sum());
  }

  private <A> CompletionStage<List<A>> start(
      Function<Source, ShardReadRequest<A>> request,
      BiFunction<ShardReadTarget, A, A> named,
      Deadline deadline) {
    deadline.memory().grow(sources.size() * PENDING_READ_BYTES);
    var share = share(deadline, 1, sources.size());
    var responses = new TreeMap<Integer, CompletableFuture<A>>();
    for (boolean remote : new boolean[] {true, false}) {
      for (int i = 0; i < sources.size(); i++) {
        var source = sources.get(i);
        if (source.view().isRemote() == remote) {
          responses.put(
              i,
              source
                  .read(
                      source.shard().restrictToOwned(request.apply(source)),
                      share,
                      response -> named.apply(source.shard(), response))
                  .toCompletableFuture());
        }
      }
    }
    return Futures.results(responses.values());
  }
}
