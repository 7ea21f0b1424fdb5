package io.sampo.lifetime;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * One state of a point in a {@link Race}. Its payload and each of its vectors follow from a
 * <i>stamp</i>, a number that their writer has drawn, so any of them tells the versions apart.
 *
 * @param stamp that of the payload, or {@link #NONE} if the point does not exist
 * @param vectors the stamp of each {@link Space}'s vector, or {@link #NONE}
 */
record Version(int id, int stamp, Map<Space, Integer> vectors) {
  static final int NONE = 0;
  static final List<String> OWNERS = List.of("ann", "bob");
  static final List<String> WORDS = List.of("red", "green", "blue");
  static final int GROUPS = 8;
  static final int RANKS = 1000;

  /** The first 240 points include 24 with this text, so that half of them exceed a 1 MiB page. */
  private static final String PADDING = "x".repeat(100_000);

  private static final int MAX_RELEVANCE = 30;

  static Version of(int id, int stamp) {
    return new Version(
        id, stamp, Map.of(Space.DENSE, stamp, Space.SPARSE, stamp, Space.MULTI, stamp));
  }

  static Version absent(int id) {
    return of(id, NONE);
  }

  /** Returns whether the point is one of the fifth that no writer changes. */
  static boolean isStable(int id) {
    return id % 5 == 4;
  }

  static String withoutPadding(String text) {
    return text.replace(PADDING, "…");
  }

  /** Returns a number below {@code bound} that depends only on a stamp and a purpose. */
  static int derive(int stamp, int purpose, int bound) {
    return new Dice(((long) purpose << Integer.SIZE) | stamp).below(bound);
  }

  boolean exists() {
    return stamp != NONE;
  }

  Version withPayload(int next) {
    return new Version(id, next, vectors);
  }

  Version withVector(Space space, int next) {
    var all = new EnumMap<>(vectors);
    all.put(space, next);
    return new Version(id, stamp, all);
  }

  int stampOf(Space space) {
    return vectors.getOrDefault(space, NONE);
  }

  String owner() {
    return OWNERS.get(derive(stamp, 1, OWNERS.size()));
  }

  int group() {
    return derive(stamp, 2, GROUPS);
  }

  int rank() {
    return derive(stamp, 3, RANKS);
  }

  String word() {
    return WORDS.get(derive(stamp, 4, WORDS.size()));
  }

  /** Returns the mock reranker's score, which is the number of exclamation marks in the text. */
  int relevance() {
    return derive(stamp, 5, MAX_RELEVANCE);
  }

  ObjectNode payload() {
    var payload = Json.object().put("stamp", stamp).put("owner", owner());
    payload.put("group", group()).put("rank", rank());
    payload.put("text", word() + " " + "!".repeat(relevance()));
    return id % 10 == 9 && id < 240 ? payload.put("padding", PADDING) : payload;
  }

  ObjectNode vector() {
    var named = Json.object();
    for (var space : Space.values()) {
      if (stampOf(space) != NONE) {
        named.set(space.json(), space.vector(stampOf(space)));
      }
    }
    return named;
  }

  ObjectNode json() {
    return Json.object("id", id, "payload", payload(), "vector", vector());
  }

  @Override
  public String toString() {
    return exists()
        ? "(stamp %d, vectors %s, %s, group %d, rank %d, %s)"
            .formatted(stamp, new EnumMap<>(vectors).values(), owner(), group(), rank(), word())
        : "(absent)";
  }
}
