package io.sampo.storage.search;

import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.scheduling.ReadPool;
import io.sampo.storage.scheduling.ReadTask;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.shard.Deadline;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a top-k search over all segments in parallel. Threads pull small tasks from a shared list,
 * so a descheduled thread delays one task rather than a fixed share of the work.
 */
final class ParallelTopKSearch {
  /** Minimum work per thread for parallelism to pay off. */
  private static final long MIN_NANOS_PER_THREAD = 300_000;

  /** From this much work, a search reports its segments even if the client did not ask. */
  private static final long MIN_REPORTED_NANOS = 2_000_000;

  private final Supplier<List<SegmentView>> segments;
  private final TopKQuery query;
  private final ShardIoUsageMeter usage;
  private final CompletableFuture<List<ScoredPoint>> response = new CompletableFuture<>();

  /** The place of a search among those of other shards. The defaults are for a search alone. */
  interface Position {
    Position ALONE = new Position() {};

    /** Returns the score below which no hit is needed. */
    default float floor() {
      return Float.NEGATIVE_INFINITY;
    }

    /** Called before the first task. {@code isLong} means that the search is worth a thread. */
    default void onPlanned(boolean isLong) {}

    /** Called with the hits before the response completes, unless there are no tasks. */
    default void onFound(TopHits hits) {}
  }

  /** Creates a search. {@code segments} may take long, and is called once, on the executor. */
  ParallelTopKSearch(
      Supplier<List<SegmentView>> segments, TopKQuery query, ShardIoUsageMeter usage) {
    this.segments = segments;
    this.query = query;
    this.usage = usage;
  }

  CompletableFuture<List<ScoredPoint>> response() {
    return response;
  }

  CompletionStage<List<ScoredPoint>> run(Executor executor, int parallelism) {
    Runnable search =
        () -> {
          query.deadline().profile().dequeue();
          runHere(executor, parallelism, Position.ALONE);
        };
    query.deadline().submit(executor, ReadTask.Kind.READ, search, response::completeExceptionally);
    return response;
  }

  Deadline deadline() {
    return query.deadline();
  }

  /** Plans the search and works on it on this thread. Failures go to the {@link #response}. */
  void runHere(Executor executor, int parallelism, Position position) {
    try {
      long beganNanos = ReadPool.workNanos();
      query.deadline().check();
      var views = segments.get();
      var searchers = query.searchers(views);
      var parts = SegmentSearchTask.of(searchers);
      if (parts.isEmpty()) {
        response.complete(List.of());
        return;
      }
      long costNanos = 0;
      for (var searcher : searchers) {
        costNanos += searcher.costNanos();
      }
      position.onPlanned(costNanos >= MIN_NANOS_PER_THREAD);
      var times = new SearchTimes(searchers, parts, beganNanos);
      var workers = new Workers(views, times, parts, position);
      long threads = Math.min(parallelism, 1 + countHelpers(searchers));
      for (int i = 1; i < Math.min(threads, parts.size()); i++) {
        query.deadline().followingUp(executor).execute(workers::work);
      }
      workers.work();
    } catch (Throwable failure) {
      response.completeExceptionally(failure);
    }
  }

  /**
   * Returns how many further threads are worthwhile. They share all work except the longest task
   * that cannot be split. They lack the hits that prune the first thread's later tasks, so each
   * must save a good part of that task's time.
   */
  private static long countHelpers(List<SegmentSearchStrategy> searchers) {
    long all = 0;
    long longest = 0;
    for (var searcher : searchers) {
      long nanos = searcher.costNanos();
      all += nanos;
      longest = Math.max(longest, searcher.size() <= searcher.unitsPerTask() ? nanos : 0);
    }
    return (all - longest) / Math.max(MIN_NANOS_PER_THREAD, longest / 2);
  }

  /**
   * The state shared by the threads of one search. A thread that starts late may find no tasks
   * left, and the search does not wait for such a thread.
   */
  private final class Workers {
    private final List<SegmentView> views;
    private final SearchTimes times;
    private final List<SegmentSearchTask> parts;
    private final Position position;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger unfinished;
    private final AtomicBoolean isReported = new AtomicBoolean();
    private final Queue<TopHits> found = new ConcurrentLinkedQueue<>();

    Workers(
        List<SegmentView> views,
        SearchTimes times,
        List<SegmentSearchTask> parts,
        Position position) {
      this.views = views;
      this.times = times;
      this.parts = parts;
      this.position = position;
      unfinished = new AtomicInteger(parts.size());
    }

    /** Runs tasks until none remain. The thread that finishes the last one merges all hits. */
    void work() {
      int number = next.getAndIncrement();
      if (number >= parts.size()) {
        return;
      }
      try (var tally = usage.tally()) {
        var hits =
            new TopHits(
                views,
                query.limit(),
                query.scale(),
                Math.max(query.minScore(), position.floor()),
                query.deadline().memory());
        found.add(hits);
        for (; number < parts.size() && !response.isDone(); number = next.getAndIncrement()) {
          query.deadline().check();
          times.search(number, hits, tally);
          tally.publish(); // another thread may complete the search

          if (unfinished.decrementAndGet() == 0) {
            found.stream().filter(other -> other != hits).forEach(hits::addAll);
            times.finish(hits, tally);
            tally.publish();
            report(hits);
            position.onFound(hits);
            response.complete(hits.toPoints(query.scoreThreshold()));
          }
        }
      } catch (Throwable failure) {
        try {
          report(null);
        } finally {
          response.completeExceptionally(failure);
        }
      }
    }

    /** Adds the search to the profile, once. {@code best} is {@code null} if the search failed. */
    private void report(@Nullable TopHits best) {
      var step = query.deadline().profile();
      if (!step.isRecorded() || isReported.getAndSet(true)) {
        return;
      }
      long workNanos = times.reportWork(step);
      if (workNanos >= MIN_REPORTED_NANOS || step.level() != ProfileStep.Level.BASIC) {
        var report = new SegmentReport(views, query.deadline());
        times.reportSegments(report);
        report.describeGraphs(query.field());
        if (best != null) {
          report.countHits(best);
          report.countRows();
        }
      }
    }
  }
}
