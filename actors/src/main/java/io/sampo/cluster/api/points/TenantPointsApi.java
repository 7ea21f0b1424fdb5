package io.sampo.cluster.api.points;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The points API for one request of a client whose token is bound to shard keys. */
public final class TenantPointsApi implements PointsApi {
  private final PointsApi points;
  private final TenantScope scope;

  private TenantPointsApi(PointsApi points, TenantScope scope) {
    this.points = points;
    this.scope = scope;
  }

  /**
   * Returns a function that gives the points API for a client's rights. Endpoints that admit tenant
   * tokens hold only this function, so they cannot omit the restriction.
   */
  public static Function<Rights, PointsApi> byRights(PointsApi points, CollectionsApi collections) {
    return rights ->
        rights.hasShardKeys()
            ? new TenantPointsApi(points, new TenantScope(rights, collections::activeShardKeys))
            : points;
  }

  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, WriteOptions options) {
    return catchingRejection(
        () -> points.update(collection, scope.restrict(collection, request), options));
  }

  /** Checks all updates before the first one runs. */
  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, WriteOptions options) {
    return catchingRejection(
        () -> {
          var own = requests.stream().map(request -> scope.restrict(collection, request)).toList();
          return points.updateBatch(collection, own, options);
        });
  }

  @Override
  public CompletionStage<List<PointRecord>> retrieve(
      String collection, PointRead.Retrieve request, ReadOptions options) {
    return catchingRejection(
        () -> points.retrieve(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<ResultPage<List<PointRecord>>> retrievePages(
      String collection, PointRead.Retrieve request, ReadOptions options) {
    return catchingRejection(
        () -> points.retrievePages(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<ScrollPage> scroll(
      String collection, PointRead.Scroll request, ReadOptions options) {
    return catchingRejection(
        () -> points.scroll(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<ResultPage<ScrollPage>> scrollPages(
      String collection, PointRead.Scroll request, ReadOptions options) {
    return catchingRejection(
        () -> points.scrollPages(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<List<ScoredPoint>> query(
      String collection, QueryRequest request, ReadOptions options) {
    return catchingRejection(
        () -> points.query(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<ResultPage<List<ScoredPoint>>> queryPages(
      String collection, QueryRequest request, ReadOptions options) {
    return catchingRejection(
        () -> points.queryPages(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<DistanceMatrix> matrix(
      String collection, MatrixRequest request, ReadOptions options) {
    return catchingRejection(
        () -> points.matrix(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<ResultPage<DistanceMatrix>> matrixPages(
      String collection, MatrixRequest request, ReadOptions options) {
    return catchingRejection(
        () -> points.matrixPages(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<Long> count(
      String collection, PointRead.Count request, ReadOptions options) {
    return catchingRejection(
        () -> points.count(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options) {
    return catchingRejection(
        () -> points.facet(collection, scope.restrict(collection, request), options));
  }

  @Override
  public CompletionStage<List<QueryResult>> queryBatch(
      String collection, QueryBatchRequest batch, ReadOptions options) {
    return catchingRejection(
        () -> points.queryBatch(collection, restrict(collection, batch), options));
  }

  @Override
  public CompletionStage<ResultPage<GroupOrBatchResultPage<QueryResult>>> queryBatchPages(
      String collection, QueryBatchRequest batch, ReadOptions options) {
    return catchingRejection(
        () -> points.queryBatchPages(collection, restrict(collection, batch), options));
  }

  private QueryBatchRequest restrict(String collection, QueryBatchRequest batch) {
    return new QueryBatchRequest(
        batch.queries().stream().map(query -> scope.restrict(collection, query)).toList(),
        batch.onError());
  }

  /** A {@code with_lookup} has no shard key selector, so a restricted one becomes a retrieve. */
  @Override
  public CompletionStage<List<PointGroup>> queryGroups(
      String collection, GroupRequest request, ReadOptions options) {
    var lookup = restrictedLookup(request);
    var groups =
        catchingRejection(
            () -> points.queryGroups(collection, restrict(collection, request), options));
    return lookup == null ? groups : groups.thenCompose(found -> lookUp(found, lookup, options));
  }

  @Override
  public CompletionStage<ResultPage<GroupOrBatchResultPage<PointGroup>>> queryGroupsPages(
      String collection, GroupRequest request, ReadOptions options) {
    return restrictedLookup(request) != null
        ? PointsApi.super.queryGroupsPages(collection, request, options)
        : catchingRejection(
            () -> points.queryGroupsPages(collection, restrict(collection, request), options));
  }

  private GroupRequest restrict(String collection, GroupRequest request) {
    return new GroupRequest(
        scope.restrict(collection, request.query()),
        request.groupBy(),
        request.groupSize(),
        restrictedLookup(request) == null ? request.lookup() : null);
  }

  private GroupRequest.@Nullable WithLookup restrictedLookup(GroupRequest request) {
    var lookup = request.lookup();
    return lookup != null && scope.rights().shardKeys(lookup.collection()).isPresent()
        ? lookup
        : null;
  }

  private CompletionStage<List<PointGroup>> lookUp(
      List<PointGroup> groups, GroupRequest.WithLookup lookup, ReadOptions options) {
    var ids = groups.stream().flatMap(group -> group.id().point().stream()).toList();
    var request = new PointRead.Retrieve(ids, lookup.payload(), lookup.vectors(), null);
    // No partial results: the response cannot list missing shards of another collection.
    return retrieve(lookup.collection(), request, options.partial(null))
        .thenApply(found -> withLookups(groups, found));
  }

  private static List<PointGroup> withLookups(List<PointGroup> groups, List<PointRecord> found) {
    var lookups = new GroupLookups(found.stream().map(ScoredPoint::unscored).toList());
    return groups.stream()
        .map(
            group ->
                new PointGroup(
                    group.id(),
                    group.hits(),
                    lookups.of(group).map(ScoredPoint::toRecord).orElse(null)))
        .toList();
  }

  private static <T> CompletionStage<T> catchingRejection(Supplier<CompletionStage<T>> work) {
    try {
      return work.get();
    } catch (RejectedException e) {
      return CompletableFuture.failedStage(e);
    }
  }
}
