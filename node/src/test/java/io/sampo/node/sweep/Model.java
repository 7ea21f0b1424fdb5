package io.sampo.node.sweep;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The points that a collection must have, with the requests that change and compare them. */
final class Model {
  static final int SEALED_POINTS = 200;
  static final int POINTS = 220;

  private static final int HITS = 5;
  private static final String WHOLE = "'with_payload': true, 'with_vector': true";

  private final String name;
  private final NavigableMap<Integer, Point> points = new TreeMap<>();

  /** Every version that was ever sent. */
  private final Set<Point> sent = new HashSet<>();

  /** The points of a write that has failed, and so may have been applied or not. */
  private final Set<Integer> undecided = new HashSet<>();

  private int aliases;

  Model(String name) {
    this.name = name;
  }

  String name() {
    return name;
  }

  String path() {
    return "/collections/" + name;
  }

  Model copy() {
    return copyAs(name);
  }

  Model copyAs(String other) {
    var copy = new Model(other);
    copy.points.putAll(points);
    copy.sent.addAll(sent);
    copy.aliases = aliases;
    return copy;
  }

  /** Creates the collection with settings under which a sealed segment has every kind of index. */
  void create(Client client, int replicas) {
    client.call(
        "PUT " + path(),
        """
        {'shard_number': 1, 'replication_factor': %d,
         'vectors': {
           'dense': {'size': %d, 'distance': 'Dot'},
           'multi': {'size': %d, 'distance': 'Dot', 'multivector_config': {'comparator': 'max_sim'},
                     'hnsw_config': {'payload_m': 2}, 'quantization_config': {'binary': {}}}},
         'sparse_vectors': {'sparse': {}},
         'hnsw_config': {'m': 2, 'ef_construct': 4, 'full_scan_threshold': 10},
         'optimizers_config': {'indexing_threshold': 12}}
        """
            .formatted(replicas, Point.DENSE_SIZE, Point.MULTI_SIZE));
  }

  void createIndexes(Client client) {
    var index = "PUT " + path() + "/index?wait=true";
    client.call(
        index, "{'field_name': 'tenant', 'field_schema': {'type': 'keyword', 'is_tenant': true}}");
    client.call(index, "{'field_name': 'rank', 'field_schema': 'integer'}");
  }

  /** Makes a change of the metadata. */
  void addAlias(Client client) {
    client.call(
        "POST /collections/aliases",
        "{'actions': [{'create_alias': {'collection_name': '%s', 'alias_name': '%s-%d'}}]}"
            .formatted(name, name, aliases));
    aliases++;
  }

  void checkAliases(Client client) {
    var found = client.call("GET " + path() + "/aliases").path("aliases");
    Violation.unless(
        found.size() == aliases, "of %d aliases, peer %d has %s", aliases, client.peer(), found);
  }

  void upsert(Client client, IntStream ids, int version) {
    var written = ids.mapToObj(id -> new Point(id, version, id)).toList();
    var body = "{'points': %s}".formatted(written.stream().map(Point::json).toList());
    write(client, "PUT %s/points", body, written, List.of());
  }

  void delete(Client client, IntStream ids) {
    var deleted = ids.boxed().toList();
    write(client, "POST %s/points/delete", "{'points': %s}".formatted(deleted), List.of(), deleted);
  }

  void deleteRanks(Client client, int from, int to) {
    var deleted =
        points.values().stream()
            .filter(point -> point.rank() >= from && point.rank() < to)
            .map(Point::id)
            .toList();
    write(client, "POST %s/points/delete", "{%s}".formatted(ranks(from, to)), List.of(), deleted);
  }

  void setRank(Client client, IntStream ids, int rank) {
    var changed =
        ids.mapToObj(points::get)
            .filter(Objects::nonNull)
            .map(old -> new Point(old.id(), old.version(), rank))
            .toList();
    if (!changed.isEmpty()) {
      var body =
          "{'points': %s, 'payload': {'rank': %d}}"
              .formatted(changed.stream().map(Point::id).toList(), rank);
      write(client, "POST %s/points/payload", body, changed, List.of());
    }
  }

  private void write(
      Client client, String route, String body, List<Point> written, List<Integer> deleted) {
    sent.addAll(written);
    written.forEach(point -> undecided.add(point.id()));
    undecided.addAll(deleted);
    client.call(route.formatted(path()) + "?wait=true", body);
    undecided.clear();
    written.forEach(point -> points.put(point.id(), point));
    deleted.forEach(points::remove);
  }

  /**
   * Takes over what a salvage has left, and returns the ids of the lost points.
   *
   * @param writesLost whether the salvage has reported lost writes, which leave older versions
   */
  Set<Integer> acceptLosses(Client client, boolean writesLost) {
    var left = scroll(client);
    for (var found : left) {
      int id = found.path("id").asInt(-1);
      if (writesLost || undecided.contains(id)) {
        sent.stream()
            .filter(point -> point.id() == id && point.matches(found))
            .forEach(point -> points.put(id, point));
      }
    }
    var lost = new TreeSet<>(points.keySet());
    lost.removeAll(checkEach("after the salvage, a scroll", left));
    lost.forEach(points::remove);
    lost.removeAll(undecided);
    return lost;
  }

  /** Returns ids from all over the collection. */
  static IntStream every(int step, int first) {
    return IntStream.iterate(first, id -> id < POINTS, id -> id + step);
  }

  void checkScroll(Client client) {
    checkAll("a scroll on peer " + client.peer(), scroll(client));
  }

  private JsonNode scroll(Client client) {
    return client
        .call("POST " + path() + "/points/scroll", "{'limit': 1000, %s}".formatted(WHOLE))
        .path("points");
  }

  void checkRetrieval(Client client) {
    checkAll(
        "a retrieval",
        client.call(
            "POST " + path() + "/points",
            "{'ids': %s, %s}".formatted(every(1, 0).boxed().toList(), WHOLE)));
  }

  void checkFilters(Client client) {
    checkFilter(client, ranks(1, 2000), point -> point.rank() >= 1);
    checkFilter(client, ranks(90, 120), point -> point.rank() >= 90 && point.rank() < 120);
    checkFilter(client, tenant("small"), point -> point.tenant().equals("small"));
    var counts = new HashMap<String, Long>();
    client
        .call("POST " + path() + "/facet", "{'key': 'tenant', 'exact': true}")
        .path("hits")
        .forEach(hit -> counts.put(hit.path("value").asText(), hit.path("count").asLong()));
    var expected =
        points.values().stream()
            .collect(Collectors.groupingBy(Point::tenant, Collectors.counting()));
    Violation.unless(counts.equals(expected), "a facet returns %s, not %s", counts, expected);
  }

  /**
   * Checks that each hit is a true point with its true score, and that an exact one misses none.
   */
  void checkSearches(Client client) {
    var vectors = new Point(0, 0, 0).json().path("vector");
    vectors.forEachEntry((using, query) -> checkSearch(client, using, query, WHOLE));
    checkSearch(client, "multi", vectors.path("multi"), WHOLE + ", " + tenant("small"));
    vectors.forEachEntry((using, query) -> {
      var found = search(client, using, query, "'params': {'exact': true}");
      var scores = found.valueStream().map(hit -> hit.path("score").floatValue()).toList();
      var best =
          points.values().stream()
              .map(point -> point.score(using, query))
              .sorted(Comparator.reverseOrder())
              .filter(score -> score > 0)
              .limit(HITS)
              .toList();
      Violation.unless(
          scores.equals(best), "an exact search of %s returns %s, not %s", using, scores, best);
    });
  }

  private void checkSearch(Client client, String using, JsonNode query, String options) {
    var found = search(client, using, query, "'params': {'hnsw_ef': 5}, " + options);
    checkEach("a search", found);
    for (var hit : found) {
      float score = Objects.requireNonNull(points.get(hit.path("id").asInt())).score(using, query);
      Violation.unless(
          hit.path("score").floatValue() == score,
          "a search of %s gives point %s the score %s, not %s",
          using,
          hit.path("id"),
          hit.path("score"),
          score);
    }
  }

  private JsonNode search(Client client, String using, JsonNode query, String options) {
    var body =
        "{'using': '%s', 'query': %s, 'limit': %d, %s}".formatted(using, query, HITS, options);
    return client.call("POST " + path() + "/points/query", body).path("points");
  }

  private void checkFilter(Client client, String filter, Predicate<Point> matches) {
    long count =
        client
            .call("POST " + path() + "/points/count", "{%s}".formatted(filter))
            .path("count")
            .asLong();
    long expected = points.values().stream().filter(matches).count();
    Violation.unless(
        count == expected, "a count with %s returns %d, not %d", filter, count, expected);
  }

  private void checkAll(String read, JsonNode returned) {
    var missing = new TreeSet<>(points.keySet());
    missing.removeAll(checkEach(read, returned));
    Violation.unless(
        missing.isEmpty(), "%s lacks %d points of %s: %s", read, missing.size(), name, missing);
  }

  private Set<Integer> checkEach(String read, JsonNode returned) {
    var ids = new HashSet<Integer>();
    for (var found : returned) {
      int id = found.path("id").asInt(-1);
      var point = points.get(id);
      Violation.unless(ids.add(id), "%s returns point %d twice", read, id);
      if (point == null) {
        throw new Violation(
            "%s returns the deleted or unknown point %s".formatted(read, found.path("id")));
      }
      Violation.unless(
          point.matches(found), "%s returns a wrong point: %s, not %s", read, found, point.json());
    }
    return ids;
  }

  private static String ranks(int from, int to) {
    return "'filter': {'must': {'key': 'rank', 'range': {'gte': %d, 'lt': %d}}}"
        .formatted(from, to);
  }

  private static String tenant(String tenant) {
    return "'filter': {'must': {'key': 'tenant', 'match': {'value': '%s'}}}".formatted(tenant);
  }
}
