package io.sampo.cluster.data.collection.read;

import io.sampo.cluster.data.collection.api.GroupOrBatchPage;
import io.sampo.cluster.data.collection.api.ResultPage;
import io.sampo.storage.memory.ChildReservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.HeapSizes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Loads the payloads and vectors of ranked hits in pages that are bounded by bytes.
 *
 * <p>The size of a point is not known in advance. The loader asks the shards for a window of hits,
 * each shard loads as many as fit its share of the page, and the page ends before the first hit
 * that was not loaded. The next window is sized by the points of this one. A window of one hit is
 * always loaded, so every page makes progress. One page at a time.
 */
final class HitLoader {
  /** Heap budget for the hits of one page; the last hit may exceed it. */
  static final long PAGE_BYTES = 1 << 20;

  private static final int MAX_WINDOW = 4096;

  /**
   * Number of hits whose content is requested for the first page. For older peers, which ignore
   * byte limits, this is the only bound.
   */
  private static final int FIRST_WINDOW = 1024;

  /** Divisor for the number of hits to request, applied when the byte limit left a page empty. */
  private static final int BACKOFF = 8;

  private final List<RankedHits> rankings;
  private final Supplier<Deadline> deadlines;

  /** The index of the hit list being loaded; {@link #position} is the next hit within it. */
  private int ranking;

  private int position;
  private int window = FIRST_WINDOW;
  private long reservedBytes;

  /**
   * One page of hits from consecutive result lists, without points deleted meanwhile.
   *
   * @param first the index, among all result lists, of the one that this page starts in
   */
  record Slices(int first, GroupOrBatchPage<List<ScoredPoint>> lists) {}

  private HitLoader(List<RankedHits> rankings, Supplier<Deadline> deadlines) {
    this.rankings = rankings;
    this.deadlines = deadlines;
  }

  /** Loads the first page of hits with payloads and vectors; each page gets a new deadline. */
  static CompletionStage<ResultPage<Slices>> pages(
      List<RankedHits> rankings, Supplier<Deadline> deadlines) {
    return new HitLoader(rankings, deadlines).nextPage();
  }

  /** Loads payloads and vectors for the first page of one hit list. */
  static CompletionStage<ResultPage<List<ScoredPoint>>> pages(
      RankedHits ranking, Supplier<Deadline> deadlines) {
    return pages(List.of(ranking), deadlines)
        .thenApply(page -> page.map(slices -> slices.lists().items().getFirst()));
  }

  /** Loads the payloads and vectors of all hits and returns them as one list. */
  static CompletionStage<List<ScoredPoint>> all(RankedHits ranking, Deadline deadline) {
    return pages(ranking, () -> deadline)
        .thenCompose(page -> ResultPageJoiner.hits(page, deadline.memory()));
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
    var scratch = ChildReservation.within(deadline.memory());
    var loaded = Collections.synchronizedMap(new IdentityHashMap<ScoredPoint, ScoredPoint>(count));
    var loads = new ArrayList<CompletionStage<Void>>();
    for (var entry : missing.entrySet()) {
      long share = count == 1 ? Deadline.ALL_CONTENT : PAGE_BYTES * entry.getValue().size() / count;
      var source = entry.getKey();
      loads.add(
          source
              .shards()
              .with(deadline.reserving(scratch).loadingAtMost(share))
              .load(entry.getValue(), source.selection(), loaded::put));
    }
    return CompletableFuture.allOf(
            loads.stream()
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture[]::new))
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

  /** Builds a page from the hits in {@code spans}, until it is full or a hit is not loaded. */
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
        bytes += HeapSizes.of(complete == null ? hit : complete);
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
      // Size the next window for three quarters of a page, since point sizes vary.
      window = Math.clamp(taken * PAGE_BYTES * 3 / 4 / bytes, 1, MAX_WINDOW);
    }
    deadline.memory().grow(bytes);
    reservedBytes = bytes;
    var slices = new Slices(first, new GroupOrBatchPage<>(lists, position > 0));
    return CompletableFuture.completedFuture(
        new ResultPage<>(slices, ranking < rankings.size() ? this::nextPage : null));
  }
}
