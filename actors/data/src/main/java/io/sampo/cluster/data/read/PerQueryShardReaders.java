package io.sampo.cluster.data.read;

import io.sampo.cluster.data.query.ExcludedPoints;
import io.sampo.cluster.data.query.MergedPrefetchHits;
import io.sampo.cluster.data.query.QueryStage;
import io.sampo.cluster.data.query.ShardQuery;
import io.sampo.cluster.data.query.ShardResultMerger;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.cluster.data.routing.read.PinnedShardReader;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ViewLostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The shards that one query reads. All its steps see the same version of each point, because the
 * shards are {@linkplain ScatterGather#pinned pinned}. Use identity maps for instances of this
 * record, because distinct instances are never equal and hashCode is expensive.
 */
record PerQueryShardReaders(CollectionRouting collection, ScatterGather all, Deadline deadline) {

  /** Returns the same shards with another deadline, for a later step of the read. */
  PerQueryShardReaders with(Deadline other) {
    return new PerQueryShardReaders(collection, all, other.keptBy(deadline.views()));
  }

  /**
   * Runs a query on all shards and merges the hits. Payloads and vectors are included if that saves
   * a round trip.
   *
   * @param skipped the number of best hits that the caller will drop
   */
  CompletionStage<List<ScoredPoint>> find(
      ShardQuery request,
      int limit,
      int skipped,
      ExcludedPoints without,
      PayloadAndVectorSelector selection) {
    return ask(
        all,
        source -> without.narrow(source.shard().key(), request.filter()),
        collection::fraction,
        request,
        limit,
        skipped,
        selection);
  }

  /** Rescores the given hits, querying only the shards that own them. */
  CompletionStage<List<ScoredPoint>> rescore(
      List<List<ScoredPoint>> lists,
      ShardQuery request,
      int limit,
      int skipped,
      PayloadAndVectorSelector selection) {
    var byShard = new IdentityHashMap<ScatterGather.Source, Set<PointId>>();
    for (var hits : lists) {
      owners(hits)
          .forEach((source, places) -> {
            var ids = byShard.computeIfAbsent(source, _ -> new HashSet<>());
            places.forEach(place -> ids.add(hits.get(place).id()));
          });
    }
    return ask(
        new ScatterGather(all.sources().stream().filter(byShard::containsKey).toList()),
        source -> Filter.must(new Condition.HasId(byShard.getOrDefault(source, Set.of()))),
        _ -> 1,
        request,
        limit,
        skipped,
        selection);
  }

  private CompletionStage<List<ScoredPoint>> ask(
      ScatterGather shards,
      Function<ScatterGather.Source, Filter> filters,
      ToDoubleFunction<ShardReadTarget> fractions,
      ShardQuery request,
      int limit,
      int skipped,
      PayloadAndVectorSelector selection) {
    if (request instanceof ShardQuery.Nearest(var search, _) && !search.using().isEmpty()) {
      deadline.profile().put(ProfileDetail.VECTOR, search.using());
    }
    var payload = selection.payload();
    var vectors = selection.vectors();
    return switch (request) {
      case ShardQuery.ById _ ->
          shards
              .ask(
                  source ->
                      new ShardReadRequest.Scroll(
                          null, limit, filters.apply(source), payload, vectors),
                  ShardReadTarget::keyed,
                  deadline)
              .thenApply(found ->
                  ShardResultMerger.byId(found, limit).stream()
                      .map(ScoredPoint::unscored)
                      .toList());
      case ShardQuery.Ordered(var order, _) ->
          shards
              .ask(
                  source ->
                      new ShardReadRequest.OrderedScrollRead(
                          order, limit, filters.apply(source), payload, vectors),
                  ShardReadTarget::keyed,
                  deadline)
              .thenApply(found ->
                  ShardResultMerger.ordered(found, order.direction(), limit).stream()
                      .map(ScoredPoint::unscored)
                      .toList());
      case ShardQuery.Sampled(var seed, _) ->
          shards
              .ask(
                  source ->
                      new ShardReadRequest.Sample(
                          ShardResultMerger.seedOf(source.shard().key(), seed),
                          filters.apply(source),
                          limit,
                          true),
                  ShardReadTarget::keyedHits,
                  deadline)
              .thenApply(found -> ShardResultMerger.drawn(found, seed, limit));
      case ShardQuery.Scored scored ->
          shards
              .ask(
                  source -> scored.read(filters.apply(source), limit),
                  ShardReadTarget::keyedHits,
                  deadline)
              .thenApply(found -> ShardResultMerger.best(found, true, limit));
      case ShardQuery.Nearest nearest ->
          new NearestSearch(nearest, limit, shards.sources(), filters, fractions, deadline)
              .run(selection, skipped);
    };
  }

  /** Rescores the prefetch results with a formula, on the shards that own the points. */
  CompletionStage<List<ScoredPoint>> compute(
      List<List<ScoredPoint>> lists, QueryStage.Compute stage) {
    var byShard = new IdentityHashMap<ScatterGather.Source, List<ShardReadRequest.Candidate>>();
    MergedPrefetchHits.of(lists, deadline)
        .forEach(found ->
            byShard
                .computeIfAbsent(owner(found.hit()), _ -> new ArrayList<>())
                .add(new ShardReadRequest.Candidate(found.hit().id(), found.scores())));
    return new ScatterGather(all.sources().stream().filter(byShard::containsKey).toList())
        .ask(
            source ->
                new ShardReadRequest.EvaluateFormula(
                    stage.formula(),
                    stage.defaults(),
                    byShard.getOrDefault(source, List.of()),
                    stage.scoreThreshold(),
                    stage.limit()),
            ShardReadTarget::keyedHits,
            deadline)
        .thenApply(found -> ShardResultMerger.best(found, true, stage.limit()));
  }

  /**
   * Loads the payloads and vectors of hits, up to {@link Deadline#maxContentBytes}.
   *
   * @param found called on any thread with each hit that still exists and its loaded copy, which
   *     lacks the content if the limit was reached
   */
  CompletionStage<Void> load(
      List<ScoredPoint> hits,
      PayloadAndVectorSelector selection,
      BiConsumer<ScoredPoint, ScoredPoint> found) {
    var parts = new ArrayList<CompletableFuture<?>>();
    owners(hits)
        .forEach((source, places) -> {
          // Load each point once, even if it is a hit in several groups or queries.
          var distinct = new LinkedHashMap<PointId, ScoredPoint>();
          places.forEach(at -> distinct.putIfAbsent(hits.get(at).id(), hits.get(at)));
          var read =
              new ShardReadRequest.LoadContent(
                  distinct.values().stream().map(hit -> hit.withPrefetch(null)).toList(),
                  selection.payload(),
                  selection.vectors());
          parts.add(
              source
                  .read(
                      read,
                      ScatterGather.share(deadline, places.size(), hits.size()),
                      points -> {
                        match(hits, places, points, found);
                        return points;
                      })
                  .toCompletableFuture());
        });
    return Futures.all(parts);
  }

  /** Lets later pages load these hits from other replicas, if their own ones fail. */
  CompletionStage<Void> prepareFailover(List<ScoredPoint> hits) {
    var parts = new ArrayList<CompletableFuture<?>>();
    owners(hits)
        .forEach((source, places) ->
            PinnedShardReader.within(source.view())
                .map(shard ->
                    shard.prepareFailover(
                        places.stream().map(at -> hits.get(at).id()).toList(), deadline))
                .ifPresent(part -> parts.add(part.toCompletableFuture())));
    // Any other failure is left to the page that needs the shard, since a partial read does not.
    return Futures.all(parts)
        .exceptionallyCompose(failure ->
            ViewLostException.matches(failure)
                ? CompletableFuture.failedFuture(failure)
                : CompletableFuture.completedFuture(null));
  }

  /** Returns true if any shard is read through replicas that may fail. */
  boolean mayFailOver() {
    return all.sources().stream()
        .anyMatch(source -> PinnedShardReader.within(source.view()).isPresent());
  }

  /** Lets the next query choose its replicas again. No earlier hit may be read after this. */
  void unpin() {
    all.sources()
        .forEach(
            source -> PinnedShardReader.within(source.view()).ifPresent(PinnedShardReader::unpin));
  }

  private static void match(
      List<ScoredPoint> hits,
      List<Integer> places,
      List<ScoredPoint> points,
      BiConsumer<ScoredPoint, ScoredPoint> found) {
    var byId = HashMap.<PointId, ScoredPoint>newHashMap(points.size());
    points.forEach(point -> byId.put(point.id(), point));
    for (int at : places) {
      var hit = hits.get(at);
      var point = byId.get(hit.id());
      if (point != null) {
        found.accept(hit, hit.withContent(point.payload(), point.vectors()));
      }
    }
  }

  /** Groups the hits' list indexes by the shard that holds each point. */
  private IdentityHashMap<ScatterGather.Source, List<Integer>> owners(List<ScoredPoint> hits) {
    var byShard = new IdentityHashMap<ScatterGather.Source, List<Integer>>();
    for (int i = 0; i < hits.size(); i++) {
      byShard.computeIfAbsent(owner(hits.get(i)), _ -> new ArrayList<>()).add(i);
    }
    return byShard;
  }

  private ScatterGather.Source owner(ScoredPoint hit) {
    var first = all.sources().getFirst();
    if (all.sources().size() == 1) {
      return first;
    }
    boolean isWarmUp = first.shard().equals(all.sources().getLast().shard());
    var shard = collection.owner(hit.shardKey(), hit.id());
    return all.sources().stream()
        .filter(source -> source.shard().shard().equals(shard) || isWarmUp)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(hit.id() + " is of no shard that was asked"));
  }
}
