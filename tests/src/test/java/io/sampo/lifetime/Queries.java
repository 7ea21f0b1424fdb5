package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.lifetime.Ranking.Order;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Draws one query of a {@link Race} with its prefetches, and states what it may find. */
final class Queries {
  /** The body of a query or prefetch, and its meaning. */
  record Drawn(ObjectNode body, Ranking ranking) {}

  /**
   * What the other parts of a request require of its queries.
   *
   * @param plain whether only what {@link GrpcReads} and the older routes can express may be used
   * @param reconciled whether several replicas respond, whose outdated vectors can hide a hit
   */
  record Needs(boolean plain, boolean reconciled) {}

  /** Two prefetches of about this size stay below the 1,000 candidates that a reranker takes. */
  private static final int MAX_RERANKED = 400;

  private static final int MAX_DEPTH = 2;
  private static final List<QueryKind> PREFETCHED =
      List.of(
          QueryKind.NEAREST_RESCORED,
          QueryKind.NEAREST_MMR,
          QueryKind.RECOMMEND,
          QueryKind.ORDERED,
          QueryKind.TEXT,
          QueryKind.FUSE,
          QueryKind.FORMULA);

  private final Dice dice;
  private final Versions versions;
  private final Needs needs;
  private final int depth;
  private final ObjectNode body = Json.object();
  private final List<Ranking> prefetches = new ArrayList<>();

  /** The points that are given as examples, and so cannot be hits. */
  private final Set<Integer> examples = new HashSet<>();

  private Order order = Order.SCORE;
  private boolean exact;

  private Queries(Dice dice, Versions versions, Needs needs, int depth) {
    this.dice = dice;
    this.versions = versions;
    this.needs = needs;
    this.depth = depth;
  }

  static Drawn draw(
      Dice dice, Versions versions, Needs needs, QueryKind kind, int offset, int limit) {
    return new Queries(dice, versions, needs, 0).draw(kind, offset, limit);
  }

  private Drawn draw(QueryKind kind, int offset, int limit) {
    var scorer = query(kind, offset + limit);
    var where = depth > 0 && dice.oneIn(2) ? Where.ALL : Where.draw(dice, versions.count());
    body.put("limit", limit).set("filter", where.json());
    if (offset > 0) {
      body.put("offset", offset);
    }
    if (depth == 0 && !prefetches.isEmpty() && !needs.plain() && dice.oneIn(2)) {
      body.put("with_prefetch_scores", true);
    }
    Predicate<Version> filter = where.matches().and(one -> !examples.contains(one.id()));
    return new Drawn(
        body,
        new Ranking(
            filter, scorer, order, exact && prefetches.isEmpty(), offset, limit, prefetches));
  }

  /** Sets the query and its prefetches, and returns the values that it gives a version. */
  private Function<Version, List<Double>> query(QueryKind kind, int wanted) {
    return switch (kind) {
      case NEAREST -> nearest();
      case NEAREST_MMR -> diverse(wanted);
      case NEAREST_RESCORED -> {
        prefetch(dice.between(1, 2), wanted);
        yield nearest();
      }
      case RECOMMEND -> recommend();
      case DISCOVER -> discover();
      case CONTEXT -> context();
      case RELEVANCE_FEEDBACK -> feedback();
      case ORDERED -> ordered(wanted);
      case TEXT -> text();
      case SAMPLE -> {
        prefetch(dice.below(2), wanted);
        body.set("query", Json.object("sample", "random"));
        yield byId(Order.NONE);
      }
      case FUSE -> fuse(Json.object("fusion", dice.pick(List.of("rrf", "dbsf"))), wanted);
      case RRF -> fuse(Json.quoted("{'rrf': {'k': 60, 'weights': [2, 1]}}"), wanted);
      case DBSF -> fuse(Json.quoted("{'dbsf': {'weights': [1, 3]}}"), wanted);
      case FORMULA -> formula(wanted);
      case RERANK -> {
        prefetch(dice.between(1, 2), Math.min(wanted, MAX_RERANKED));
        var options = Json.object("field", "text");
        body.set(
            "query", Json.object("text", "q", "model", RaceRunner.RERANKER, "options", options));
        yield version -> List.of((double) version.relevance());
      }
      case NONE -> byId(Order.ID);
    };
  }

  private void prefetch(int count, int wanted) {
    for (int i = 0; i < count; i++) {
      boolean simple = needs.plain() || depth + 1 == MAX_DEPTH || !dice.oneIn(3);
      prefetch(simple ? QueryKind.NEAREST : dice.pick(PREFETCHED), wanted);
    }
  }

  private Ranking prefetch(QueryKind kind, int wanted) {
    var drawn =
        new Queries(dice, versions, needs, depth + 1).draw(kind, 0, wanted + dice.below(60));
    body.withArrayProperty("prefetch").add(drawn.body());
    prefetches.add(drawn.ranking());
    return drawn.ranking();
  }

  private Function<Version, List<Double>> nearest() {
    var space =
        dice.pick(needs.plain() ? List.of(Space.DENSE, Space.SPARSE) : List.of(Space.values()));
    var target = example(space);
    var scorer = search(space, target.json(), target::similarity);
    if (depth > 0 || !dice.oneIn(6)) {
      return scorer;
    }
    double threshold = 0.1; // no score is this close to it, since all are multiples of 1/4096
    body.put("score_threshold", threshold);
    return scorer.andThen(scores -> scores.stream().filter(score -> score > threshold).toList());
  }

  private Function<Version, List<Double>> diverse(int wanted) {
    var target = example(Space.DENSE);
    var mmr = Json.object("diversity", 0.5, "candidates_limit", wanted + dice.below(40));
    order = Order.DIVERSE;
    return search(
        Space.DENSE, Json.object("nearest", target.json(), "mmr", mmr), target::similarity);
  }

  private Function<Version, List<Double>> recommend() {
    var liked = example(Space.DENSE);
    var loved = example(Space.DENSE);
    var disliked = example(Space.DENSE);
    var strategy = dice.pick(List.of("average_vector", "best_score", "sum_scores"));
    var input = Json.object("strategy", strategy, "negative", List.of(disliked.json()));
    input.putArray("positive").add(liked.json()).add(loved.json());
    return search(
        Space.DENSE,
        Json.object("recommend", input),
        point -> {
          double bad = disliked.similarity(point);
          double best = Math.max(liked.similarity(point), loved.similarity(point));
          if (strategy.equals("best_score")) {
            return best > bad ? squash(best) : -squash(bad);
          }
          // Twice the mean of two positives is their sum, so the other strategies agree.
          return liked.similarity(point) + loved.similarity(point) - bad;
        });
  }

  private Function<Version, List<Double>> discover() {
    var target = example(Space.DENSE);
    var pair = new Pair(example(Space.DENSE), example(Space.DENSE));
    var input = Json.object("target", target.json(), "context", List.of(pair.json()));
    return search(
        Space.DENSE,
        Json.object("discover", input),
        point -> Math.signum(pair.lead(point)) + squash(target.similarity(point)));
  }

  private Function<Version, List<Double>> context() {
    var pairs =
        Stream.generate(() -> new Pair(example(Space.DENSE), example(Space.DENSE)))
            .limit(4)
            .toList();
    return search(
        Space.DENSE,
        Json.object("context", pairs.stream().map(Pair::json).toList()),
        point ->
            pairs.stream().mapToDouble(one -> 2 * squash(Math.min(one.lead(point), 0)) - 1).sum());
  }

  private Function<Version, List<Double>> feedback() {
    var target = vector(Space.DENSE);
    var pair = new Pair(vector(Space.DENSE), vector(Space.DENSE));
    var input = Json.object("target", target.json());
    input
        .putArray("feedback")
        .add(Json.object("example", pair.positive().json(), "score", 1))
        .add(Json.object("example", pair.negative().json(), "score", 0.5));
    input.set("strategy", Json.quoted("{'naive': {'a': 1, 'b': 1, 'c': 1}}"));
    return search(
        Space.DENSE,
        Json.object("relevance_feedback", input),
        point -> target.similarity(point) + 0.5 * pair.lead(point));
  }

  private Function<Version, List<Double>> search(
      Space space, JsonNode query, ToDoubleFunction<Version> score) {
    body.put("using", space.json()).set("query", query);
    if (dice.oneIn(2)) {
      body.set("params", Json.object("exact", true));
      exact = !needs.reconciled();
    }
    return version ->
        version.stampOf(space) == Version.NONE ? List.of() : List.of(score.applyAsDouble(version));
  }

  private Function<Version, List<Double>> ordered(int wanted) {
    prefetch(depth == 0 && !needs.plain() ? dice.below(2) : 0, wanted);
    boolean rises = dice.oneIn(2);
    int from = dice.oneIn(2) ? dice.below(Version.RANKS) : rises ? 0 : Version.RANKS;
    var by = Json.object("key", "rank", "direction", rises ? "asc" : "desc", "start_from", from);
    body.set("query", Json.object("order_by", by));
    order = rises ? Order.ASCENDING : Order.DESCENDING;
    exact = true;
    return version ->
        (rises ? version.rank() >= from : version.rank() <= from)
            ? List.of((double) version.rank())
            : List.of();
  }

  /** The score depends on the frequency of the word in the point's shard. */
  private Function<Version, List<Double>> text() {
    var word = dice.pick(Version.WORDS);
    body.put("using", "text").set("query", Json.object("text", word));
    return version -> version.word().equals(word) ? Ranking.UNKNOWN : List.of();
  }

  private Function<Version, List<Double>> byId(Order listed) {
    order = listed;
    exact = true;
    return version -> List.of((double) version.id());
  }

  /** The score depends on the other hits, so only the scores of the prefetches can be checked. */
  private Function<Version, List<Double>> fuse(JsonNode query, int wanted) {
    prefetch(2, wanted);
    body.set("query", query);
    return _ -> Ranking.UNKNOWN;
  }

  /** A prefetch that has not found a point adds nothing to its score. */
  private Function<Version, List<Double>> formula(int wanted) {
    var first = prefetch(QueryKind.NEAREST, wanted);
    var second = prefetch(QueryKind.NEAREST, wanted);
    body.set(
        "query",
        Json.quoted("{'formula': {'sum': ['$score[0]', '$score[1]', {'mult': [0.001, 'rank']}]}}"));
    return version -> {
      var one = first.admits(version) ? first.scorer().apply(version) : List.<Double>of();
      var other = second.admits(version) ? second.scorer().apply(version) : List.<Double>of();
      var both = one.stream().flatMap(a -> other.stream().map(b -> a + b));
      return Stream.concat(both, Stream.concat(one.stream(), other.stream()))
          .map(sum -> sum + 0.001 * version.rank())
          .toList();
    };
  }

  /** Draws a vector, or for a query that stands alone sometimes the id of a stable point. */
  private Example example(Space space) {
    if (needs.plain() || depth > 0 || !prefetches.isEmpty() || !dice.oneIn(4)) {
      return vector(space);
    }
    int id = dice.pick(Stream.iterate(0, i -> i + 1).filter(Version::isStable).limit(20).toList());
    examples.add(id);
    return new Example(space, versions.latest(id).stampOf(space), Json.of(id));
  }

  private Example vector(Space space) {
    int stamp = RaceWriter.drawStamp(dice);
    return new Example(space, stamp, space.vector(stamp));
  }

  /** Maps a similarity into (0, 1), as Qdrant defines it. */
  private static double squash(double similarity) {
    return (similarity / (1 + Math.abs(similarity)) + 1) / 2;
  }

  private record Example(Space space, int stamp, JsonNode json) {
    double similarity(Version point) {
      return space.similarity(stamp, point.stampOf(space));
    }
  }

  private record Pair(Example positive, Example negative) {
    JsonNode json() {
      return Json.object("positive", positive.json(), "negative", negative.json());
    }

    double lead(Version point) {
      return positive.similarity(point) - negative.similarity(point);
    }
  }
}
