package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.harness.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares one response with the versions that existed during its request.
 *
 * <ol>
 *   <li>All that it says about a hit is true of one of these versions.
 *   <li>A page is ordered and has no point twice. It is full if enough points matched all the time,
 *       and if its ranking is exact, it leaves out none of those that were always better.
 *   <li>A count lies between the points that always matched and those that ever did.
 * </ol>
 */
final class Judge {
  /** The servers compute scores in single precision. */
  private static final double TOLERANCE = 1e-4;

  private final Window window;
  private final List<Violation> violations = new ArrayList<>();

  Judge(Window window) {
    this.window = window;
  }

  List<Violation> violations() {
    return List.copyOf(violations);
  }

  void page(Ranking ranking, Content content, JsonNode hits) {
    hits.forEach(hit -> hit(ranking, content, hit));
    var ids = distinct(Json.elements(hits));
    size("page", hits.size(), ranking.fewestHits(window), ranking.limit());
    ordered(ranking.order(), Json.elements(hits));
    if (!hits.isEmpty()) {
      skipped(ranking, ids, place(ranking.order(), hits.path(hits.size() - 1)));
    }
  }

  /** Checks a scroll by id. No point may get lost between its page and the next one. */
  void scroll(Ranking ranking, Content content, JsonNode result) {
    var hits = result.path("points");
    page(ranking, content, hits);
    double next = result.path("next_page_offset").asDouble(Double.POSITIVE_INFINITY);
    var ids = hits.valueStream().map(Judge::id).collect(Collectors.toSet());
    skipped(ranking, ids, next);
    if (ids.stream().anyMatch(id -> id >= next)) {
      report("the next page repeats a point", "it begins at " + next);
    }
  }

  /** Checks hits by {@link Version#group}, which is looked up in the same collection. */
  void groups(Ranking ranking, int size, Content content, boolean looksUp, JsonNode groups) {
    var all = groups.valueStream().toList();
    for (var group : all) {
      int id = id(group);
      var hits = group.path("hits");
      var members = ranking.within(id, size);
      if (ranking.prefetches().isEmpty()) {
        page(members, content, hits);
      } else { // the rounds over a prefetch are limited, so its groups need not be full
        hits.forEach(hit -> hit(members, content, hit));
        size("page", hits.size(), 1, size);
        ordered(ranking.order(), Json.elements(hits));
      }
      if (looksUp) {
        var found = group.hasNonNull("lookup") ? List.of(group.path("lookup")) : List.of();
        page(Ranking.byId(one -> one.id() == id, Ranking.Order.NONE, 1), content, Json.of(found));
      }
    }
    if (all.stream().map(Judge::id).distinct().count() < all.size()) {
      report("a group is returned twice", all.stream().map(Judge::id).toList());
    }
    distinct(all.stream().flatMap(group -> group.path("hits").valueStream()).toList());
    ordered(ranking.order(), all.stream().map(group -> group.at("/hits/0")).toList());
    long fewest =
        ranking.prefetches().isEmpty()
            ? IntStream.range(0, Version.GROUPS)
                .filter(group -> ranking.within(group, 1).fewestHits(window) > 0)
                .count()
            : Math.min(1, ranking.fewestHits(window));
    size("list of groups", all.size(), Math.min(fewest, ranking.limit()), ranking.limit());
  }

  void count(Predicate<Version> filter, long count, String what) {
    int fewest = window.countAlways(filter);
    int most = window.countEver(filter);
    if (count < fewest || count > most) {
      report("a count is impossible", "%d %s, not %d to %d".formatted(count, what, fewest, most));
    }
  }

  /** Checks a facet whose limit exceeds the number of values. */
  void facet(Predicate<Version> filter, Function<Version, String> field, JsonNode hits) {
    var counts = new HashMap<String, Long>();
    for (var hit : hits) {
      if (counts.put(hit.path("value").asText(), hit.path("count").asLong()) != null) {
        report("a facet has a value twice", hit);
      }
    }
    window.always(filter).forEach(one -> counts.putIfAbsent(field.apply(one.getFirst()), 0L));
    counts.forEach((value, count) ->
        count(filter.and(one -> field.apply(one).equals(value)), count, "of " + value));
  }

  /** Checks a distance matrix of dense vectors, given as pairs. */
  void matrix(Predicate<Version> filter, int sample, int limit, List<JsonNode> pairs) {
    var possible = new HashMap<Integer, List<Version>>();
    var rows = new HashMap<Integer, Set<Integer>>();
    for (var pair : pairs) {
      int a = pair.path("a").asInt();
      int b = pair.path("b").asInt();
      if (a == b || !rows.computeIfAbsent(a, _ -> new HashSet<>()).add(b)) {
        report("a point is returned twice", pair);
      }
      for (int id : List.of(a, b)) {
        possible.computeIfAbsent(
            id, _ -> narrow(existing(id), filter, "does not match the filter"));
      }
    }
    int fewest = Math.min(sample, window.countAlways(filter));
    size("sample", rows.size(), fewest < 2 ? 0 : fewest, sample);
    int neighbors = Math.min(limit, rows.size() - 1);
    rows.values().forEach(row -> size("page", row.size(), neighbors, limit));
    // Each pair rules out versions of its points, which can rule out more in other pairs.
    for (var before = Map.<Integer, List<Version>>of(); !before.equals(possible); ) {
      before = Map.copyOf(possible);
      for (var pair : pairs) {
        narrowPair(possible, pair.path("a").asInt(), pair.path("b").asInt(), pair);
        narrowPair(possible, pair.path("b").asInt(), pair.path("a").asInt(), pair);
      }
    }
  }

  private void narrowPair(Map<Integer, List<Version>> possible, int id, int other, JsonNode pair) {
    var others = possible.getOrDefault(other, List.of());
    Function<Version, List<Double>> scores =
        one ->
            others.stream()
                .map(two ->
                    Space.DENSE.similarity(one.stampOf(Space.DENSE), two.stampOf(Space.DENSE)))
                .toList();
    if (!others.isEmpty()) {
      possible.computeIfPresent(
          id,
          (_, own) ->
              narrow(
                  own,
                  one -> allows(scores.apply(one), pair.path("score")),
                  "has the score of another version"));
    }
  }

  /** Rules out the versions of which some part of a hit is not true. One must remain. */
  private void hit(Ranking ranking, Content content, JsonNode hit) {
    var left = existing(id(hit));
    left =
        narrow(left, one -> content.hasPayloadOf(hit, one), "has a payload that it did not have");
    left =
        narrow(left, one -> content.hasVectorsOf(hit, one), "has the vectors of another version");
    left = narrow(left, ranking::matches, "does not match the filter");
    var value = hit.path(ranking.order().field);
    left =
        narrow(
            left,
            one -> allows(ranking.scorer().apply(one), value),
            "has the score of another version");
    narrow(left, one -> hasPrefetchScores(ranking, hit, one), "was prefetched as another version");
  }

  private static boolean hasPrefetchScores(Ranking ranking, JsonNode hit, Version version) {
    return IntStream.range(0, hit.path("prefetch").size())
        .allMatch(i -> {
          var found = hit.path("prefetch").path(i);
          var prefetch = ranking.prefetches().get(i);
          var values = prefetch.scorer().apply(version);
          return found.isNull()
              || (prefetch.admits(version)
                  && (!prefetch.order().field.equals("score")
                      || allows(values, found.path("score")))
                  && hasPrefetchScores(prefetch, found, version));
        });
  }

  private List<Version> existing(int id) {
    return narrow(window.of(id), Version::exists, "did not exist during the request");
  }

  /** Returns the versions that meet a condition, and reports it if that rules out the last one. */
  private List<Version> narrow(List<Version> versions, Predicate<Version> condition, String fault) {
    var left = versions.stream().filter(condition).toList();
    if (left.isEmpty() && !versions.isEmpty()) {
      int id = versions.getFirst().id();
      report("a hit " + fault, "point %d as %s, of %s".formatted(id, versions, window.of(id)));
    }
    return left;
  }

  private static boolean allows(List<Double> values, JsonNode actual) {
    return actual.isNumber()
        && values.stream()
            .anyMatch(value -> value.isNaN() || Math.abs(value - actual.asDouble()) <= TOLERANCE);
  }

  private Set<Integer> distinct(List<JsonNode> hits) {
    var ids = new HashSet<Integer>();
    for (var hit : hits) {
      if (!ids.add(id(hit))) {
        report("a point is returned twice", "point " + id(hit) + " of " + window.of(id(hit)));
      }
    }
    return ids;
  }

  private void size(String what, int size, long fewest, int most) {
    if (size < fewest) {
      report(
          "a " + what + " is short",
          size + ", although the points allowed " + fewest + " all the time");
    } else if (size > most) {
      report("a " + what + " exceeds its limit", size + " instead of " + most);
    }
  }

  private void ordered(Ranking.Order order, List<JsonNode> hits) {
    for (int i = 1; i < hits.size(); i++) {
      if (place(order, hits.get(i)) < place(order, hits.get(i - 1)) - TOLERANCE) {
        report("hits are out of order", "point " + id(hits.get(i)) + " at " + i);
      }
    }
  }

  /**
   * Requires that only the offset hides points that were before the place {@code end} throughout.
   */
  private void skipped(Ranking ranking, Set<Integer> returned, double end) {
    if (!ranking.exact() || ranking.order().sign == 0) {
      return;
    }
    Predicate<Version> isBefore =
        one ->
            ranking.scorer().apply(one).stream()
                .allMatch(value -> ranking.order().sign * value < end - TOLERANCE);
    var missing =
        window
            .always(
                one -> !returned.contains(one.id()) && ranking.admits(one) && isBefore.test(one))
            .toList();
    if (missing.size() > ranking.offset()) {
      report(
          "a page skips a point",
          missing.stream().map(one -> "point " + one.getFirst().id() + " of " + one).toList());
    }
  }

  /** Returns a number that rises from the first hit of a page to its last. */
  private static double place(Ranking.Order order, JsonNode hit) {
    return order.sign * hit.path(order.field).asDouble();
  }

  private static int id(JsonNode hit) {
    return hit.path("id").asInt(-1);
  }

  private void report(String kind, Object details) {
    violations.add(new Violation(kind, details.toString()));
  }
}
