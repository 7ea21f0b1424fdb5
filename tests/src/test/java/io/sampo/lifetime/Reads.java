package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.lifetime.Ranking.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws one {@link Read}. */
final class Reads {
  /** A step, and the kind of its query if it can have any. */
  record Card(ReadStep step, QueryKind kind) {}

  private static final List<QueryKind> KINDS = List.of(QueryKind.values());

  /** The kinds that can be grouped: they neither depend on the limit, nor leave hits unordered. */
  private static final List<QueryKind> GROUPED =
      KINDS.stream()
          .filter(kind -> !Set.of(QueryKind.NEAREST_MMR, QueryKind.SAMPLE).contains(kind))
          .toList();

  private final Dice dice;
  private final Versions versions;
  private final Card card;
  private final String consistency;
  private final boolean overGrpc;
  private final boolean large;
  private final Content content;
  private final ObjectNode body = Json.object();

  private Reads(Dice dice, Versions versions, int replicas, Card card) {
    this.dice = dice;
    this.versions = versions;
    this.card = card;
    var levels = List.of(Integer.toString(replicas), "quorum", "majority", "all");
    consistency = dice.oneIn(2) ? "1" : dice.pick(levels);
    overGrpc = GrpcReads.supports(card) && dice.oneIn(3);
    large = dice.oneIn(14);
    content = large ? Content.ALL : Content.draw(dice);
  }

  /** Returns every step, and every kind of query on its own, in a random order. */
  static List<Card> deck(Dice dice) {
    var cards = new ArrayList<Card>();
    KINDS.forEach(kind -> cards.add(new Card(ReadStep.QUERY, kind)));
    for (var step : ReadStep.values()) {
      var kind =
          switch (step) {
            case GROUP -> dice.oneIn(3) ? QueryKind.NEAREST : dice.pick(GROUPED);
            case QUERY_BATCH -> dice.oneIn(3) ? QueryKind.NEAREST : dice.pick(KINDS);
            case SCROLL_ORDERED -> QueryKind.ORDERED;
            case RECOMMEND, RECOMMEND_BATCH, RECOMMEND_GROUPS -> QueryKind.RECOMMEND;
            case DISCOVER, DISCOVER_BATCH -> QueryKind.DISCOVER;
            case QUERY, SEARCH, SEARCH_BATCH, SEARCH_GROUPS -> QueryKind.NEAREST;
            case RETRIEVE, RETRIEVE_ONE, SCROLL, COUNT, FACET, MATRIX, MATRIX_OFFSETS ->
                QueryKind.NONE;
          };
      cards.add(new Card(step, kind));
    }
    return dice.shuffled(cards);
  }

  static Read draw(Dice dice, String collection, Versions versions, int replicas, Card card) {
    return new Reads(dice, versions, replicas, card).draw(collection);
  }

  private Read draw(String collection) {
    int id = dice.below(versions.count());
    var check =
        switch (card.step()) {
          case RETRIEVE -> retrieve();
          case RETRIEVE_ONE -> retrieveOne(id);
          case SCROLL -> scroll(dice.oneIn(2) ? 0 : id);
          case SCROLL_ORDERED -> single(query(0), "/points");
          case COUNT -> count();
          case FACET -> facet();
          case MATRIX -> matrix(result -> Json.elements(result.path("pairs")));
          case MATRIX_OFFSETS -> matrix(Reads::pairs);
          case QUERY -> single(query(offset()), "/points");
          case SEARCH, RECOMMEND, DISCOVER -> single(query(offset()), "");
          case QUERY_BATCH -> batch("/points");
          case SEARCH_BATCH, RECOMMEND_BATCH, DISCOVER_BATCH -> batch("");
          case GROUP, SEARCH_GROUPS, RECOMMEND_GROUPS -> groups(collection);
        };
    var request = card.step().route.at(collection, id);
    boolean hasBody = card.step() != ReadStep.RETRIEVE_ONE;
    return new Read(hasBody ? request.body(body) : request, consistency, overGrpc, large, check);
  }

  private int limit() {
    return large ? versions.count() : dice.pick(List.of(1, 3, 10, 10, 30));
  }

  private int offset() {
    return dice.oneIn(3) ? dice.between(1, 60) : 0;
  }

  private Where where() {
    var where = Where.draw(dice, versions.count());
    body.set("filter", where.json());
    return where;
  }

  private BiConsumer<Judge, JsonNode> retrieve() {
    var all = dice.shuffled(IntStream.range(0, versions.count()).boxed().toList());
    var ids = all.subList(0, limit());
    var listed = Set.copyOf(ids);
    content.addTo(body).set("ids", Json.of(ids));
    var ranking = Ranking.byId(one -> listed.contains(one.id()), Order.NONE, ids.size());
    return (judge, result) -> judge.page(ranking, content, result);
  }

  /** The result is missing if the point was not found. */
  private static BiConsumer<Judge, JsonNode> retrieveOne(int id) {
    var ranking = Ranking.byId(one -> one.id() == id, Order.NONE, 1);
    return (judge, result) ->
        judge.page(ranking, Content.ALL, Json.of(result.isObject() ? List.of(result) : List.of()));
  }

  private BiConsumer<Judge, JsonNode> scroll(int from) {
    int limit = limit();
    content.addTo(body).put("limit", limit).put("offset", from);
    var ranking = Ranking.byId(where().matches().and(one -> one.id() >= from), Order.ID, limit);
    return (judge, result) -> judge.scroll(ranking, content, result);
  }

  private BiConsumer<Judge, JsonNode> count() {
    var where = where();
    body.put("exact", true);
    return (judge, result) -> judge.count(where.matches(), result.path("count").asLong(), "points");
  }

  private BiConsumer<Judge, JsonNode> facet() {
    var where = where();
    boolean byOwner = dice.oneIn(2);
    body.put("key", byOwner ? "owner" : "group").put("exact", dice.oneIn(2));
    Function<Version, String> field = byOwner ? Version::owner : one -> "" + one.group();
    return (judge, result) -> judge.facet(where.matches(), field, result.path("hits"));
  }

  private BiConsumer<Judge, JsonNode> matrix(Function<JsonNode, List<JsonNode>> pairs) {
    var where = where();
    int sample = dice.between(2, 40);
    int limit = dice.between(1, 4);
    body.put("using", Space.DENSE.json()).put("sample", sample).put("limit", limit);
    return (judge, result) -> judge.matrix(where.matches(), sample, limit, pairs.apply(result));
  }

  private static List<JsonNode> pairs(JsonNode offsets) {
    var ids = offsets.path("ids");
    var pairs = new ArrayList<JsonNode>();
    for (int i = 0; i < offsets.path("scores").size(); i++) {
      var a = ids.path(offsets.path("offsets_row").path(i).asInt());
      var b = ids.path(offsets.path("offsets_col").path(i).asInt());
      pairs.add(Json.object("a", a, "b", b, "score", offsets.path("scores").path(i)));
    }
    return pairs;
  }

  private BiConsumer<Judge, JsonNode> single(Queries.Drawn query, String hits) {
    body.setAll(query.body());
    return (judge, result) -> judge.page(query.ranking(), content, result.at(hits));
  }

  private BiConsumer<Judge, JsonNode> batch(String hits) {
    var queries = Stream.generate(() -> query(offset())).limit(large ? 2 : 3).toList();
    queries.forEach(query -> body.withArrayProperty("searches").add(query.body()));
    return (judge, result) -> {
      for (int i = 0; i < queries.size(); i++) {
        judge.page(queries.get(i).ranking(), content, result.path(i).at(hits));
      }
    };
  }

  private BiConsumer<Judge, JsonNode> groups(String collection) {
    var query = query(0, large ? Version.GROUPS : dice.between(1, Version.GROUPS + 1));
    // The group size multiplies the limits of prefetches, and a reranker takes few candidates.
    int size = large && card.kind() != QueryKind.RERANK ? versions.count() : dice.between(1, 5);
    boolean looksUp = dice.oneIn(2);
    body.setAll(query.body());
    body.put("group_by", "group").put("group_size", size).remove("with_prefetch_scores");
    if (looksUp) {
      var lookup = body.putObject("with_lookup").put("collection", collection);
      lookup.setAll(
          Json.object("with_payload", content.payload(), "with_vectors", content.vectors()));
    }
    return (judge, result) ->
        judge.groups(query.ranking(), size, content, looksUp, result.path("groups"));
  }

  private Queries.Drawn query(int offset) {
    return query(offset, limit());
  }

  private Queries.Drawn query(int offset, int limit) {
    boolean older =
        !Set.of(ReadStep.QUERY, ReadStep.QUERY_BATCH, ReadStep.GROUP).contains(card.step());
    var needs = new Queries.Needs(overGrpc || older, !consistency.equals("1"));
    var query = Queries.draw(dice, versions, needs, card.kind(), offset, limit);
    content.addTo(query.body());
    if (older) {
      rewriteForOlderRoute(query.body());
    }
    return query;
  }

  /** The routes that precede the query API have the members of the query in their bodies. */
  private void rewriteForOlderRoute(ObjectNode json) {
    var query = json.remove("query");
    if (card.kind() == QueryKind.NEAREST) {
      json.set("vector", Json.object("name", json.remove("using"), "vector", query));
    } else {
      var members = card.kind() == QueryKind.ORDERED ? query : query.elements().next();
      json.setAll((ObjectNode) members);
    }
  }
}
