package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Json;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The shard keys of a life. Two are plain. Two belong to tenants, which have their own ranges of
 * ids, and live in the shared key until they move.
 */
final class Keys {
  /** Stands for the key in a collection without shard keys. */
  static final String NONE = "";

  static final String SHARED = "shared";
  static final List<String> PLAIN = List.of("a", "7");
  static final List<String> TENANTS = List.of("t0", "t1");

  private static final int RANGE = 1_000;

  private Keys() {}

  static JsonNode json(String key) {
    return key.equals("7") ? Json.of(7) : Json.of(key);
  }

  static List<Place> places(String key, Traits traits) {
    int range = key.equals("7") && !traits.repeatsIds() ? 1 : 0;
    int first = RANGE * (TENANTS.contains(key) ? 2 + TENANTS.indexOf(key) : range);
    return IntStream.range(first, first + traits.idsPerKey())
        .mapToObj(id -> new Place(key, id))
        .toList();
  }

  /** Returns the tenant that owns an id in the shared key. */
  static String tenantOf(int id) {
    return TENANTS.get(Math.floorMod(id / RANGE, TENANTS.size()));
  }

  /** Directs a request to the key, and returns its body. */
  static ObjectNode select(String key, ObjectNode body) {
    if (!key.equals(NONE)) {
      var tiers = Json.object("target", key, "fallback", SHARED);
      body.set("shard_key", TENANTS.contains(key) ? tiers : json(key));
    }
    return body;
  }

  /** Keeps a tenant's filter from the points of the other tenant. */
  static JsonNode confine(String key, Traits traits, JsonNode filter) {
    return TENANTS.contains(key)
        ? Json.object("must", List.of(filter, Condition.among(places(key, traits)).json()))
        : filter;
  }
}
