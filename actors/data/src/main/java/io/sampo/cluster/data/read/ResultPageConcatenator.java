package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.data.query.DistanceMatrixComputer;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Concatenates the pages of a result for callers that cannot stream it, such as gRPC. The combined
 * result is charged to the request's memory reservation. A single-page result is already charged.
 */
final class ResultPageConcatenator {
  private ResultPageConcatenator() {}

  static CompletionStage<List<ScoredPoint>> hits(
      ResultPage<List<ScoredPoint>> first, Reservation memory) {
    return join(first, memory, ResultPageConcatenator::hitBytes, ResultPageConcatenator::concat);
  }

  static CompletionStage<List<PointRecord>> records(
      ResultPage<List<PointRecord>> first, Reservation memory) {
    return join(first, memory, ResultPageConcatenator::recordBytes, ResultPageConcatenator::concat);
  }

  static CompletionStage<ScrollPage> scroll(ResultPage<ScrollPage> first, Reservation memory) {
    return join(
        first,
        memory,
        page -> recordBytes(page.points()),
        pages ->
            new ScrollPage(
                concat(pages.stream().map(ScrollPage::points).toList()), pages.getLast().next()));
  }

  static CompletionStage<GroupOrBatchResultPage<QueryResult>> batch(
      ResultPage<GroupOrBatchResultPage<QueryResult>> first, Reservation memory) {
    return items(
        first,
        memory,
        result -> hitBytes(result.hits()),
        parts ->
            new QueryResult(
                concat(parts.stream().map(QueryResult::hits).toList()), parts.getLast().error()));
  }

  static CompletionStage<GroupOrBatchResultPage<PointGroup>> groups(
      ResultPage<GroupOrBatchResultPage<PointGroup>> first, Reservation memory) {
    return items(
        first,
        memory,
        group ->
            hitBytes(group.hits())
                + (group.lookup() == null ? 0 : ResultHeapSizeEstimator.of(group.lookup())),
        parts ->
            new PointGroup(
                parts.getLast().id(),
                concat(parts.stream().map(PointGroup::hits).toList()),
                parts.getLast().lookup()));
  }

  static CompletionStage<DistanceMatrix> matrix(
      ResultPage<DistanceMatrix> first, Reservation memory) {
    return join(
        first,
        memory,
        page -> page.cells().size() * DistanceMatrixComputer.CELL_BYTES,
        pages ->
            new DistanceMatrix(
                first.content().ids(), concat(pages.stream().map(DistanceMatrix::cells).toList())));
  }

  /**
   * Concatenates all pages into one list. An item that is split across pages is reassembled with
   * {@code joinParts}.
   */
  private static <T> CompletionStage<GroupOrBatchResultPage<T>> items(
      ResultPage<GroupOrBatchResultPage<T>> first,
      Reservation memory,
      ToLongFunction<T> size,
      Function<List<T>, T> joinParts) {
    return join(
        first,
        memory,
        page -> page.items().stream().mapToLong(size).sum(),
        pages -> {
          var items = new ArrayList<T>();
          var parts = new ArrayList<T>();
          for (var page : pages) {
            for (int i = 0; i < page.items().size(); i++) {
              parts.add(page.items().get(i));
              if (!page.continues() || i < page.items().size() - 1) {
                items.add(joinParts.apply(parts));
                parts.clear();
              }
            }
          }
          return new GroupOrBatchResultPage<>(items, false);
        });
  }

  private static <T> CompletionStage<T> join(
      ResultPage<T> first,
      Reservation memory,
      ToLongFunction<T> size,
      Function<List<T>, T> joinPages) {
    if (first.next() == null) {
      return CompletableFuture.completedFuture(first.content());
    }
    var pages = new ArrayList<T>();
    return first
        .forEach(page -> {
          memory.grow(size.applyAsLong(page));
          pages.add(page);
        })
        .thenApply(_ -> joinPages.apply(pages));
  }

  private static <T> List<T> concat(List<List<T>> lists) {
    var all = new ArrayList<T>(lists.stream().mapToInt(List::size).sum());
    lists.forEach(all::addAll);
    return all;
  }

  private static long hitBytes(List<ScoredPoint> hits) {
    return hits.stream().mapToLong(ResultHeapSizeEstimator::of).sum();
  }

  private static long recordBytes(List<PointRecord> points) {
    return points.stream().mapToLong(ResultHeapSizeEstimator::of).sum();
  }
}
