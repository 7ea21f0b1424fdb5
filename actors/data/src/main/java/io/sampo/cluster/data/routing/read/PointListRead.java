package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.query.ShardQuery;
import io.sampo.cluster.data.query.ShardResultMerger;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A shard read that returns a list of points, in the form that replicas are compared in.
 *
 * @param returnsRecords true if the response holds records, and false if it holds hits
 * @param limit the most items in a response; unlimited for a read by id
 * @param order the exact order of a scroll's items, or {@code null} for other reads
 * @param variant creates the same read for other points or with another limit
 */
record PointListRead(
    ShardReadRequest<?> request,
    boolean returnsRecords,
    int limit,
    @Nullable Comparator<PointRecord> order,
    Variant variant) {
  /** Creates a variant of a read. */
  interface Variant {
    /** Returns the read with this limit, restricted to {@code ids} unless that is null. */
    ShardReadRequest<?> of(@Nullable Set<PointId> ids, int limit);
  }

  /** Describes a request, or returns empty if its response is not a list of points. */
  static Optional<PointListRead> of(ShardReadRequest<?> request) {
    return Optional.ofNullable(
        switch (request) {
          case ShardReadRequest.Retrieve(var all, var payload, var vectors) ->
              new PointListRead(
                  request,
                  true,
                  Integer.MAX_VALUE,
                  null,
                  (ids, _) ->
                      new ShardReadRequest.Retrieve(among(ids, all, id -> id), payload, vectors));
          case ShardReadRequest.Scroll(var from, var most, var filter, var payload, var vectors) ->
              new PointListRead(
                  request,
                  true,
                  most,
                  Comparator.comparing(PointRecord::id),
                  (ids, limit) ->
                      new ShardReadRequest.Scroll(
                          from, limit, among(ids, filter), payload, vectors));
          case ShardReadRequest.OrderedScrollRead read ->
              new PointListRead(
                  request,
                  true,
                  read.limit(),
                  ShardResultMerger.byValue(read.order().direction()),
                  (ids, limit) ->
                      new ShardReadRequest.OrderedScrollRead(
                          read.order(),
                          limit,
                          among(ids, read.filter()),
                          read.payload(),
                          read.vectors()));
          case ShardReadRequest.LoadContent(var hits, var payload, var vectors) ->
              ofHits(
                  request,
                  Integer.MAX_VALUE,
                  (ids, _) ->
                      new ShardReadRequest.LoadContent(
                          among(ids, hits, ScoredPoint::id), payload, vectors));
          case ShardReadRequest.Sample(var seed, var filter, var most, _) ->
              ofHits(
                  new ShardReadRequest.Sample(seed, filter, most, false),
                  most,
                  (ids, limit) ->
                      new ShardReadRequest.Sample(seed, among(ids, filter), limit, false));
          case ShardReadRequest.Search(var given, var payload, var vectors) -> {
            // Replicas could not be compared if the other shards of their peers pruned their hits.
            var search = given.share() == null ? given : given.withShare(given.share().alone());
            yield ofHits(
                new ShardReadRequest.Search(search, payload, vectors),
                search.limit(),
                (ids, limit) ->
                    new ShardReadRequest.Search(
                        (ids == null ? search : search.among(hasId(ids))).withLimit(limit),
                        payload,
                        vectors));
          }
          case ShardReadRequest.ByExamples(var search) ->
              ofHits(request, search.limit(), variant(new ShardQuery.ByExamples(search)));
          case ShardReadRequest.SearchText(var search) ->
              ofHits(request, search.limit(), variant(new ShardQuery.Ranked(search)));
          case ShardReadRequest.EvaluateFormula read ->
              ofHits(
                  request,
                  read.limit(),
                  (ids, limit) ->
                      new ShardReadRequest.EvaluateFormula(
                          read.formula(),
                          read.defaults(),
                          among(ids, read.candidates(), ShardReadRequest.Candidate::id),
                          read.scoreThreshold(),
                          limit));
          case ShardReadRequest.Count _,
              ShardReadRequest.MatchingIds _,
              ShardReadRequest.Facet _,
              ShardReadRequest.ReadPointStates _,
              ShardReadRequest.ComputeDigest _ ->
              null;
        });
  }

  private static PointListRead ofHits(ShardReadRequest<?> request, int limit, Variant variant) {
    return new PointListRead(request, false, limit, null, variant);
  }

  /** A text search keeps its corpus, because scores depend on it. */
  private static Variant variant(ShardQuery.Scored query) {
    return (ids, limit) -> query.read(among(ids, query.filter()), limit);
  }

  private static Filter among(@Nullable Set<PointId> ids, Filter filter) {
    return ids == null ? filter : filter.and(hasId(ids));
  }

  private static <T> List<T> among(
      @Nullable Set<PointId> ids, List<T> items, Function<T, PointId> id) {
    return items.stream().filter(item -> ids == null || ids.contains(id.apply(item))).toList();
  }

  private static Filter hasId(Set<PointId> ids) {
    return Filter.must(new Condition.HasId(ids));
  }

  /** Returns this read for some points only. Its limit leaves room for all of them. */
  PointListRead restrictedTo(Set<PointId> ids) {
    return of(variant.of(ids, saturated((long) limit + ids.size()))).orElseThrow();
  }

  /** Returns this read with twice the limit. */
  PointListRead widened() {
    return of(variant.of(null, saturated(2L * limit))).orElseThrow();
  }

  /** Returns a scroll by id that starts at {@code first}. Empty for other reads. */
  Optional<PointListRead> continuedAt(PointId first) {
    return request instanceof ShardReadRequest.Scroll(_, _, var filter, var payload, var vectors)
        ? of(new ShardReadRequest.Scroll(first, limit, filter, payload, vectors))
        : Optional.empty();
  }

  private static int saturated(long limit) {
    return (int) Math.min(limit, Integer.MAX_VALUE);
  }

  /** Runs this read on one replica. */
  CompletionStage<List<ScoredPoint>> run(ShardReader replica, Deadline deadline) {
    return replica.read(request, deadline).thenApply(this::toHits);
  }

  private List<ScoredPoint> toHits(Object response) {
    return ((List<?>) response)
        .stream()
            .map(item ->
                returnsRecords ? ScoredPoint.unscored((PointRecord) item) : (ScoredPoint) item)
            .toList();
  }

  /** Converts hits back to the request's response type. */
  List<?> toResponse(List<ScoredPoint> hits) {
    return returnsRecords ? hits.stream().map(ScoredPoint::toRecord).toList() : hits;
  }

  /** Returns true if the limit may have cut a response short. */
  boolean isFull(List<ScoredPoint> response) {
    return !response.isEmpty() && response.size() >= limit;
  }

  /**
   * Returns the last item of a scroll up to which all these responses are complete. Empty if none
   * was cut short, and for other reads.
   */
  Optional<ScoredPoint> horizon(Collection<List<ScoredPoint>> responses) {
    return order == null
        ? Optional.empty()
        : responses.stream().filter(this::isFull).map(List::getLast).min(this::compare);
  }

  /** Compares the items of a scroll. All items of other reads compare equal. */
  int compare(ScoredPoint one, ScoredPoint other) {
    return order == null ? 0 : order.compare(one.toRecord(), other.toRecord());
  }
}
