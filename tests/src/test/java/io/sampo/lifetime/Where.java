package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A filter of a {@link Race}, and the versions that match it. */
record Where(JsonNode json, Predicate<Version> matches) {
  static final Where ALL = new Where(Json.object(), _ -> true);

  /** Draws a filter. Most of them depend on what the writers change. */
  static Where draw(Dice dice, int points) {
    return switch (dice.below(8)) {
      case 0 -> ALL;
      case 1 -> join("must", owner(dice), condition(dice, points));
      case 2 -> join("should", condition(dice, points), condition(dice, points));
      case 3 -> {
        var excluded = condition(dice, points);
        yield new Where(Json.object("must_not", List.of(excluded.json)), excluded.matches.negate());
      }
      default -> {
        var only = dice.oneIn(3) ? condition(dice, points) : owner(dice);
        yield new Where(Json.object("must", List.of(only.json)), only.matches);
      }
    };
  }

  private static Where join(String clause, Where one, Where other) {
    return new Where(
        Json.object(clause, List.of(one.json, other.json)),
        clause.equals("must") ? one.matches.and(other.matches) : one.matches.or(other.matches));
  }

  private static Where owner(Dice dice) {
    var owner = dice.pick(Version.OWNERS);
    return new Where(
        Json.object("key", "owner", "match", Json.object("value", owner)),
        version -> version.owner().equals(owner));
  }

  private static Where condition(Dice dice, int points) {
    return switch (dice.below(4)) {
      case 0 -> {
        int least = dice.below(Version.RANKS);
        yield new Where(
            Json.object("key", "rank", "range", Json.object("gte", least)),
            version -> version.rank() >= least);
      }
      case 1 -> {
        var groups = dice.some(IntStream.range(0, Version.GROUPS).boxed().toList(), 5);
        yield new Where(
            Json.object("key", "group", "match", Json.object("any", groups)),
            version -> groups.contains(version.group()));
      }
      case 2 -> {
        var ids = dice.some(IntStream.range(0, points).boxed().toList(), 100);
        var listed = Set.copyOf(ids);
        yield new Where(Json.object("has_id", ids), version -> listed.contains(version.id()));
      }
      default ->
          new Where(
              Json.object("has_vector", Space.MULTI.json()),
              version -> version.stampOf(Space.MULTI) != Version.NONE);
    };
  }
}
