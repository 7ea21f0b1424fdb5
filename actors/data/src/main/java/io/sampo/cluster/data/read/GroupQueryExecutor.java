package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.GroupLookups;
import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.data.query.GroupCollector;
import io.sampo.cluster.data.query.QueryPlan;
import io.sampo.cluster.data.read.QueryExecutor.Prepared;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs queries that group their hits by a payload field. Never blocks. */
record GroupQueryExecutor(QueryExecutor queries, RetrieveAndScrollExecutor records) {

  CompletionStage<ResultPage<GroupOrBatchResultPage<PointGroup>>> query(
      String collection, GroupRequest request, StreamingReadResourceTracker read) {
    var query = request.query();
    var deadline = read.deadline();
    var grouping =
        new GroupCollector(
            request.groupBy(),
            query.limit(),
            request.groupSize(),
            !query.prefetch().isEmpty(),
            deadline.memory());
    if (query.query() instanceof Query.Nearest) {
      var params = queries.routes().of(collection).entry().config().params();
      RequestVectorValidator.configured(params, query.using());
    }
    return queries
        .prepare(collection, query, read)
        .thenCompose(prepared ->
            gather(grouping, prepared, request, deadline)
                .thenCompose(groups -> pages(groups, prepared, request.lookup(), read)));
  }

  private CompletionStage<List<PointGroup>> gather(
      GroupCollector grouping, Prepared prepared, GroupRequest request, Deadline deadline) {
    // Load the whole top-level field, because selecting a nested path can change its shape.
    var key = request.groupBy().rootPath();
    var grouped =
        new PayloadAndVectorSelector(
            new PayloadSelector.Include(List.of(key)), VectorSelector.NONE);
    var stage =
        queries.plan(
            prepared.of(
                QueryPlan.round(
                    prepared.request(), grouping.filter(), grouping.limit(), request.groupSize()),
                grouping.seen()));
    var scratch = ChildMemoryReservation.within(deadline.memory());
    var round = deadline.reserving(scratch).loadingAtMost(HitPayloadAndVectorLoader.PAGE_BYTES);
    return queries
        .rank(stage, 0, new RankedHits.Source(prepared.shards(), grouped), round)
        .thenCompose(ranking ->
            HitPayloadAndVectorLoader.pages(ranking, round)
                .thenCompose(page -> page.forEach(grouping::add))
                .thenRun(() -> grouping.endRound(ranking.hits().size())))
        .whenComplete((_, _) -> scratch.close())
        .thenCompose(_ ->
            grouping.isDone()
                ? CompletableFuture.completedFuture(grouping.groups(stage.order()))
                : gather(grouping, prepared, request, deadline));
  }

  /** Loads the content of each group's hits and {@code with_lookup} point, page by page. */
  private CompletionStage<ResultPage<GroupOrBatchResultPage<PointGroup>>> pages(
      List<PointGroup> groups,
      Prepared prepared,
      GroupRequest.@Nullable WithLookup lookup,
      StreamingReadResourceTracker read) {
    var source = new RankedHits.Source(prepared.shards(), prepared.selection());
    return lookUp(groups, lookup, source, read)
        .thenCompose(found -> {
          var lookups = new GroupLookups(found.hits());
          var rankings = new ArrayList<RankedHits>(2 * groups.size());
          for (var group : groups) {
            rankings.add(new RankedHits(group.hits(), source));
            rankings.add(new RankedHits(lookups.of(group).stream().toList(), found.source()));
          }
          return HitPayloadAndVectorLoader.respond(rankings, read);
        })
        .thenApply(page -> page.map(slices -> parts(groups, slices)));
  }

  private CompletionStage<RankedHits> lookUp(
      List<PointGroup> groups,
      GroupRequest.@Nullable WithLookup lookup,
      RankedHits.Source hits,
      StreamingReadResourceTracker read) {
    if (lookup == null) {
      return CompletableFuture.completedFuture(new RankedHits(List.of(), hits));
    }
    var ids = groups.stream().flatMap(group -> group.id().point().stream()).toList();
    var request = new PointRead.Retrieve(ids, lookup.payload(), lookup.vectors(), null);
    return records.lookUp(lookup.collection(), request, read);
  }

  /**
   * Converts a page of hit lists to groups. List 2n holds the hits of group n, and list 2n + 1 its
   * {@code with_lookup} point.
   */
  private static GroupOrBatchResultPage<PointGroup> parts(
      List<PointGroup> groups, HitPayloadAndVectorLoader.Slices slices) {
    var lists = slices.lists().items();
    int first = slices.first();
    int end = first + lists.size();
    var parts = new ArrayList<PointGroup>();
    for (int at = first - first % 2; at < end; at += 2) {
      var hits = at < first ? List.<ScoredPoint>of() : lists.get(at - first);
      var found = at + 1 < end ? lists.get(at + 1 - first) : List.<ScoredPoint>of();
      parts.add(
          new PointGroup(
              groups.get(at / 2).id(), hits, found.isEmpty() ? null : found.getFirst().toRecord()));
    }
    return new GroupOrBatchResultPage<>(parts, end % 2 == 1);
  }
}
