package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.runtime.Futures;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ReadRound;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Loads the payloads and vectors of ranked hits, in pages with a byte limit. Only one page may be
 * loading at a time.
 *
 * <p>Point sizes are not known in advance. The loader requests a range of hits (the window), and
 * each shard loads as many as fit into its share of the byte limit. The page ends before the first
 * hit that was not loaded. The observed point sizes determine the length of the next window. A
 * window of one hit is always loaded, so every page makes progress.
 */
final class HitPayloadAndVectorLoader {
  /** Heap budget for the hits of one page; the last hit may exceed it. */
  static final long PAGE_BYTES = 1 << 20;

  private static final int MAX_WINDOW = 4096;

  /** The number of hits whose payloads and vectors are requested for the first page. */
  private static final int FIRST_WINDOW = 1024;

  /**
   * If the byte limit leaves a page empty, the number of requested hits is divided by this factor
   * and the page is loaded again.
   */
  private static final int BACKOFF = 8;

  private final List<RankedHits> rankings;
  private final Supplier<Deadline> deadlines;

  /** The index of the hit list being loaded; {@link #position} is the next hit within it. */
  private int ranking;

  private int position;
  private int window = FIRST_WINDOW;
  private long reservedBytes;

  /**
   * One page of hits, which may span several consecutive result lists. It omits the hits of a shard
   * that a partial read has lost, and retrieved points that have been deleted since.
   *
   * @param first the index of the result list that contains the page's first hit
   */
  record Slices(int first, GroupOrBatchResultPage<List<ScoredPoint>> lists) {}

  private HitPayloadAndVectorLoader(List<RankedHits> rankings, Supplier<Deadline> deadlines) {
    this.rankings = rankings;
    this.deadlines = deadlines;
  }

  /** Loads the first page of a response, with the payloads and vectors of its hits. */
  static CompletionStage<ResultPage<Slices>> respond(
      List<RankedHits> rankings, StreamingReadResourceTracker read) {
    var loader = new HitPayloadAndVectorLoader(rankings, read::deadline);
    return loader
        .nextPage()
        .thenCompose(first ->
            first.next() != null && read.isStreamed()
                ? loader.prepareFailover().thenApply(_ -> first)
                : CompletableFuture.completedFuture(first));
  }

  /** Loads the first page of a response that is one hit list. */
  static CompletionStage<ResultPage<List<ScoredPoint>>> respond(
      RankedHits ranking, StreamingReadResourceTracker read) {
    return respond(List.of(ranking), read).thenApply(HitPayloadAndVectorLoader::onlyList);
  }

  /** Loads the first page of a hit list for a later stage of the read. */
  static CompletionStage<ResultPage<List<ScoredPoint>>> pages(
      RankedHits ranking, Deadline deadline) {
    return new HitPayloadAndVectorLoader(List.of(ranking), () -> deadline)
        .nextPage()
        .thenApply(HitPayloadAndVectorLoader::onlyList);
  }

  private static ResultPage<List<ScoredPoint>> onlyList(ResultPage<Slices> page) {
    return page.map(slices -> slices.lists().items().getFirst());
  }

  /** Loads the payloads and vectors of all hits and returns them as one list. */
  static CompletionStage<List<ScoredPoint>> all(RankedHits ranking, Deadline deadline) {
    return pages(ranking, deadline)
        .thenCompose(page -> ResultPageConcatenator.hits(page, deadline.memory()));
  }

  /** Once the client has the first page, the read cannot start again if a replica fails. */
  private CompletionStage<Void> prepareFailover() {
    var remaining = new IdentityHashMap<PerQueryShardReaders, List<ScoredPoint>>();
    for (int i = ranking, from = position; i < rankings.size(); i++, from = 0) {
      var hits = rankings.get(i).hits();
      var source = rankings.get(i).source();
      if (source.shards().mayFailOver()) {
        hits.subList(from, hits.size()).stream()
            .filter(source.selection()::isMissingIn)
            .forEach(remaining.computeIfAbsent(source.shards(), _ -> new ArrayList<>())::add);
      }
    }
    var parts = new ArrayList<CompletionStage<Void>>();
    remaining.forEach(
        (shards, hits) -> parts.add(shards.with(deadlines.get()).prepareFailover(hits)));
    return Futures.all(parts);
  }

  private CompletionStage<ResultPage<Slices>> nextPage() {
    var deadline = deadlines.get();
    deadline.memory().shrink(reservedBytes);
    reservedBytes = 0;
    return CompletableFuture.completedFuture(deadline).thenCompose(this::load);
  }

  private CompletionStage<ResultPage<Slices>> load(Deadline deadline) {
    var spans = window();
    var missing = new IdentityHashMap<RankedHits.Source, List<ScoredPoint>>(2);
    int count = 0;
    for (var span : spans) {
      for (var hit : span.hits()) {
        if (span.source().selection().isMissingIn(hit)) {
          missing.computeIfAbsent(span.source(), _ -> new ArrayList<>()).add(hit);
          count++;
        }
      }
    }
    if (count == 0) {
      return page(spans, Map.of(), deadline);
    }
    deadline.check();
    var scratch = ChildMemoryReservation.within(deadline.memory());
    var loaded = Collections.synchronizedMap(new IdentityHashMap<ScoredPoint, ScoredPoint>(count));
    var loads = new ArrayList<CompletionStage<Void>>();
    for (var entry : missing.entrySet()) {
      long share = count == 1 ? Deadline.ALL_CONTENT : PAGE_BYTES * entry.getValue().size() / count;
      var source = entry.getKey();
      var shards = source.shards().with(deadline.reserving(scratch).loadingAtMost(share));
      loads.add(
          ReadRound.collect(() -> shards.load(entry.getValue(), source.selection(), loaded::put)));
    }
    return Futures.all(loads)
        .whenComplete((_, _) -> scratch.close())
        .thenCompose(_ -> page(spans, loaded, deadline));
  }

  private List<RankedHits> window() {
    var spans = new ArrayList<RankedHits>();
    int left = window;
    for (int i = ranking, from = position; i < rankings.size() && left > 0; i++, from = 0) {
      var hits = rankings.get(i).hits();
      int count = Math.min(left, hits.size() - from);
      spans.add(new RankedHits(hits.subList(from, from + count), rankings.get(i).source()));
      left -= count;
    }
    return spans;
  }

  /**
   * Builds a page from the hits in {@code spans}. The page ends at the byte limit, or before the
   * first hit whose payload and vectors were not loaded.
   */
  private CompletionStage<ResultPage<Slices>> page(
      List<RankedHits> spans, Map<ScoredPoint, ScoredPoint> loaded, Deadline deadline) {
    int first = ranking;
    var lists = new ArrayList<List<ScoredPoint>>();
    int taken = 0;
    long bytes = 0;
    for (var span : spans) {
      var selection = span.source().selection();
      var hits = new ArrayList<ScoredPoint>(span.hits().size());
      int start = position;
      for (var hit : span.hits()) {
        var complete = selection.isMissingIn(hit) ? loaded.get(hit) : hit;
        if (bytes >= PAGE_BYTES || (complete != null && selection.isMissingIn(complete))) {
          break;
        }
        position++;
        if (complete != null) {
          hits.add(complete);
        }
        bytes += ResultHeapSizeEstimator.of(complete == null ? hit : complete);
      }
      taken += position - start;
      boolean isFinished = position == rankings.get(ranking).hits().size();
      if (isFinished || position > start) {
        lists.add(hits);
      }
      if (!isFinished) {
        break;
      }
      ranking++;
      position = 0;
    }
    if (lists.isEmpty() && ranking < rankings.size()) {
      window = Math.max(1, window / BACKOFF);
      return load(deadline);
    }
    if (taken > 0) {
      // Request enough hits to fill 3/4 of the next page, which leaves room for larger points.
      window = Math.clamp(taken * PAGE_BYTES * 3 / 4 / bytes, 1, MAX_WINDOW);
    }
    deadline.memory().grow(bytes);
    reservedBytes = bytes;
    var slices = new Slices(first, new GroupOrBatchResultPage<>(lists, position > 0));
    return CompletableFuture.completedFuture(
        new ResultPage<>(slices, ranking < rankings.size() ? this::nextPage : null));
  }
}
