package io.sampo.cluster.data.read;

import io.sampo.runtime.Futures;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetPage;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.shard.TopFacets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Computes an exact facet over several shards in bounded memory. A value that is rare in each shard
 * may be frequent overall, so all values are merged in ascending order, one page per shard at a
 * time. Runs once.
 */
final class FacetMerger {
  private static final int MIN_PAGE_SIZE = 64;

  /** Reads a page of a shard's values, in ascending order. */
  interface Source {
    CompletionStage<List<FacetHit>> read(FacetPage page, Reservation memory);
  }

  private final List<Source> sources;
  private final int pageSize;
  private final Reservation reservation;
  private final Executor executor;
  private final TopFacets top;
  private final PriorityQueue<Cursor> cursors =
      new PriorityQueue<>(Comparator.comparing(Cursor::value));
  private final CompletableFuture<List<FacetHit>> result = new CompletableFuture<>();

  /** Creates a merger whose pages together hold about {@code maxValues} values. */
  FacetMerger(
      List<Source> sources, int maxValues, int limit, Reservation reservation, Executor executor) {
    this.sources = sources;
    this.reservation = reservation;
    this.executor = executor;
    pageSize = Math.max(MIN_PAGE_SIZE, maxValues / Math.max(1, sources.size()));
    top = new TopFacets(limit, reservation);
  }

  CompletionStage<List<FacetHit>> run() {
    load(sources, null);
    return result;
  }

  private void load(List<Source> exhausted, @Nullable FacetValue after) {
    var page = new FacetPage(after, pageSize);
    var loads = exhausted.stream().map(source -> open(source, page)).toList();
    Futures.all(loads)
        .thenRunAsync(
            () -> {
              loads.stream()
                  .map(CompletableFuture::join)
                  .filter(cursor -> !cursor.hits.isEmpty())
                  .forEach(cursors::add);
              merge();
            },
            executor)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          }
        });
  }

  private CompletableFuture<Cursor> open(Source source, FacetPage page) {
    var memory = ChildMemoryReservation.within(reservation);
    return source
        .read(page, memory)
        .thenApply(
            hits -> new Cursor(source, new ArrayDeque<>(hits), hits.size() == page.size(), memory))
        .toCompletableFuture();
  }

  /** Merges values until a shard needs its next page, or all have ended. */
  private void merge() {
    var exhausted = new ArrayList<Source>();
    while (!cursors.isEmpty()) {
      var value = cursors.element().value();
      long count = 0;
      while (!cursors.isEmpty() && cursors.element().value().equals(value)) {
        var cursor = cursors.remove();
        count += cursor.hits.remove().count();
        if (!cursor.hits.isEmpty()) {
          cursors.add(cursor);
        } else if (cursor.hasNextPage) {
          cursor.memory.close();
          exhausted.add(cursor.source);
        }
      }
      top.offer(new FacetHit(value, count));
      if (!exhausted.isEmpty()) {
        load(exhausted, value);
        return;
      }
    }
    result.complete(top.toList());
  }

  /** The rest of a shard's current page. */
  private record Cursor(
      Source source, Queue<FacetHit> hits, boolean hasNextPage, Reservation memory) {
    FacetValue value() {
      return hits.element().value();
    }
  }
}
