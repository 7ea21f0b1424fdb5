package io.sampo.cluster.api.points;

import static io.sampo.storage.model.RejectedException.catching;

import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the requests of a client whose token is bound to shard keys, and passes on all others.
 * Endpoints that admit tenant tokens must use this API.
 */
public record TenantPointsApi(PointsApi points, CollectionsApi collections) implements PointsApi {
  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, UpdateOptions options) {
    var scope = scope(options.context());
    return scope == null
        ? points.update(collection, request, options)
        : catching(() -> points.update(collection, scope.restrict(collection, request), options));
  }

  /** Checks all updates before the first one runs. */
  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, UpdateOptions options) {
    var scope = scope(options.context());
    if (scope == null) {
      return points.updateBatch(collection, requests, options);
    }
    return catching(() -> {
      var own = requests.stream().map(request -> scope.restrict(collection, request)).toList();
      return points.updateBatch(collection, own, options);
    });
  }

  @Override
  @SuppressWarnings("unchecked") // a group request determines R
  public <R> CompletionStage<R> read(String collection, PointRead<R> request, ReadOptions options) {
    var scope = scope(options.context());
    if (scope == null) {
      return points.read(collection, request, options);
    }
    return request instanceof GroupRequest groups && hasRestrictedLookup(groups, scope)
        ? (CompletionStage<R>) readAndLookUp(collection, groups, options)
        : catching(() -> points.read(collection, scope.restrictRead(collection, request), options));
  }

  @Override
  public <R> CompletionStage<ResultPage<R>> readPages(
      String collection, PointRead<R> request, ReadOptions options) {
    var scope = scope(options.context());
    if (scope == null) {
      return points.readPages(collection, request, options);
    }
    return request instanceof GroupRequest groups && hasRestrictedLookup(groups, scope)
        ? read(collection, request, options).thenApply(ResultPage::of)
        : catching(
            () -> points.readPages(collection, scope.restrictRead(collection, request), options));
  }

  private @Nullable TenantScope scope(RequestContext context) {
    var rights = context.rights();
    return rights.hasShardKeys() ? new TenantScope(rights, collections::activeShardKeys) : null;
  }

  private static boolean hasRestrictedLookup(GroupRequest request, TenantScope scope) {
    var lookup = request.lookup();
    return lookup != null && scope.rights().shardKeys(lookup.collection()).isPresent();
  }

  /** A {@code with_lookup} has no shard key selector, so a restricted one becomes a retrieve. */
  private CompletionStage<GroupOrBatchResultPage<PointGroup>> readAndLookUp(
      String collection, GroupRequest request, ReadOptions options) {
    var lookup = Objects.requireNonNull(request.lookup());
    var plain = new GroupRequest(request.query(), request.groupBy(), request.groupSize(), null);
    return read(collection, plain, options)
        .thenCompose(groups -> lookUp(groups.items(), lookup, options))
        .thenApply(groups -> new GroupOrBatchResultPage<>(groups, false));
  }

  private CompletionStage<List<PointGroup>> lookUp(
      List<PointGroup> groups, GroupRequest.WithLookup lookup, ReadOptions options) {
    var ids = groups.stream().flatMap(group -> group.id().point().stream()).toList();
    var request = new PointRead.Retrieve(ids, lookup.payload(), lookup.vectors(), null);
    // No partial results: the response cannot list missing shards of another collection.
    return read(lookup.collection(), request, options.partial(null))
        .thenApply(found -> withLookups(groups, found));
  }

  private static List<PointGroup> withLookups(List<PointGroup> groups, List<PointRecord> found) {
    var lookups = new GroupLookups(found.stream().map(ScoredPoint::unscored).toList());
    return groups.stream()
        .map(group ->
            new PointGroup(
                group.id(),
                group.hits(),
                lookups.of(group).map(ScoredPoint::toRecord).orElse(null)))
        .toList();
  }
}
