package io.sampo.cluster.collection.read;

import io.sampo.cluster.collection.routing.CollectionRoutes;
import io.sampo.cluster.collection.routing.ReadShard;
import io.sampo.cluster.query.Candidates;
import io.sampo.cluster.query.Merges;
import io.sampo.cluster.query.Question;
import io.sampo.cluster.query.Stage;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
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

/**
 * The shards that one query asks, those of this peer as they were when it began. Told apart by
 * identity: two are never equal, and to look into them for a hash takes long.
 */
record QueriedShards(CollectionRoutes collection, Scatter all, Deadline deadline) {

  /** The same shards for another step of the read. */
  QueriedShards with(Deadline other) {
    return new QueriedShards(collection, all, other);
  }

  /** What all shards answer together, with as much of the selection as costs no second message. */
  CompletionStage<List<ScoredPoint>> find(Question question, int limit, Selection selection) {
    return ask(all, _ -> question.filter(), question, limit, selection);
  }

  /** The same of nothing but these hits; only the shards that have them are asked. */
  CompletionStage<List<ScoredPoint>> rescore(
      List<List<ScoredPoint>> lists, Question question, int limit, Selection selection) {
    var byShard = new IdentityHashMap<Scatter.Source, Set<PointId>>();
    for (var hits : lists) {
      owners(hits)
          .forEach(
              (source, places) -> {
                var ids = byShard.computeIfAbsent(source, _ -> new HashSet<>());
                places.forEach(place -> ids.add(hits.get(place).id()));
              });
    }
    return ask(
        new Scatter(all.sources().stream().filter(byShard::containsKey).toList()),
        source -> Filter.must(new Condition.HasId(byShard.getOrDefault(source, Set.of()))),
        question,
        limit,
        selection);
  }

  private CompletionStage<List<ScoredPoint>> ask(
      Scatter shards,
      Function<Scatter.Source, Filter> filters,
      Question question,
      int limit,
      Selection selection) {
    var payload = selection.payload();
    var vectors = selection.vectors();
    return switch (question) {
      case Question.ById _ ->
          shards
              .ask(
                  source ->
                      new ShardRead.Scroll(null, limit, filters.apply(source), payload, vectors),
                  ReadShard::keyed,
                  deadline)
              .thenApply(
                  found ->
                      Merges.page(found, limit).points().stream()
                          .map(ScoredPoint::unscored)
                          .toList());
      case Question.Ordered(var order, _) ->
          shards
              .ask(
                  source ->
                      new ShardRead.Ordered(order, limit, filters.apply(source), payload, vectors),
                  ReadShard::keyed,
                  deadline)
              .thenApply(
                  found ->
                      Merges.ordered(found, order.direction(), limit).stream()
                          .map(ScoredPoint::unscored)
                          .toList());
      case Question.Sampled(var seed, _) ->
          shards
              .ask(
                  source -> new ShardRead.Sample(seed, filters.apply(source), limit),
                  ReadShard::keyedHits,
                  deadline)
              .thenApply(found -> Merges.sampled(found, seed, limit));
      case Question.Scored scored ->
          shards
              .ask(
                  source -> scored.read(filters.apply(source), limit),
                  ReadShard::keyedHits,
                  deadline)
              .thenApply(found -> Merges.best(found, true, limit));
      case Question.Nearest nearest ->
          shards
              .ask(
                  source -> {
                    // Hits of other peers come with all: to ask again would take another message.
                    var wanted = source.view().isRemote() ? selection : Selection.NONE;
                    return nearest.read(
                        filters.apply(source), limit, wanted.payload(), wanted.vectors());
                  },
                  ReadShard::keyedHits,
                  deadline)
              .thenApply(found -> nearest.merge(found, limit));
    };
  }

  /** What a formula makes of what inner stages have found. */
  CompletionStage<List<ScoredPoint>> compute(List<List<ScoredPoint>> lists, Stage.Compute stage) {
    var byShard = new IdentityHashMap<Scatter.Source, List<ShardRead.Candidate>>();
    Candidates.of(lists, deadline)
        .forEach(
            (id, found) ->
                byShard
                    .computeIfAbsent(owner(found.hit()), _ -> new ArrayList<>())
                    .add(new ShardRead.Candidate(id, found.scores())));
    return new Scatter(all.sources().stream().filter(byShard::containsKey).toList())
        .ask(
            source ->
                new ShardRead.Evaluate(
                    stage.formula(),
                    stage.defaults(),
                    byShard.getOrDefault(source, List.of()),
                    stage.scoreThreshold(),
                    stage.limit()),
            ReadShard::keyedHits,
            deadline)
        .thenApply(found -> Merges.best(found, true, stage.limit()));
  }

  /**
   * Loads the payloads and vectors of hits, as far as {@link Deadline#maxContentBytes} allows.
   *
   * @param found is given each hit that still exists and its copy, which lacks the content if the
   *     limit was reached; on any thread
   */
  CompletionStage<Void> load(
      List<ScoredPoint> hits, Selection selection, BiConsumer<ScoredPoint, ScoredPoint> found) {
    var parts = new ArrayList<CompletableFuture<?>>();
    owners(hits)
        .forEach(
            (source, places) -> {
              // A point may be a hit several times: in groups, in a batch, or once for each value.
              var distinct = new LinkedHashMap<PointId, ScoredPoint>();
              places.forEach(at -> distinct.putIfAbsent(hits.get(at).id(), hits.get(at)));
              var read =
                  new ShardRead.Complete(
                      List.copyOf(distinct.values()), selection.payload(), selection.vectors());
              parts.add(
                  source
                      .view()
                      .read(read, Scatter.share(deadline, places.size(), hits.size()))
                      .thenAccept(points -> match(hits, places, points, found))
                      .toCompletableFuture());
            });
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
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

  /** Which of the hits are in which shard. */
  private IdentityHashMap<Scatter.Source, List<Integer>> owners(List<ScoredPoint> hits) {
    var byShard = new IdentityHashMap<Scatter.Source, List<Integer>>();
    for (int i = 0; i < hits.size(); i++) {
      byShard.computeIfAbsent(owner(hits.get(i)), _ -> new ArrayList<>()).add(i);
    }
    return byShard;
  }

  private Scatter.Source owner(ScoredPoint hit) {
    if (all.sources().size() == 1) {
      return all.sources().getFirst();
    }
    var shard = collection.owner(hit.shardKey(), hit.id());
    return all.sources().stream()
        .filter(source -> source.shard().shard().equals(shard))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(hit.id() + " is of no shard that was asked"));
  }
}
