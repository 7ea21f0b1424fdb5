package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import java.util.Collection;
import java.util.List;

/** Identifies a point. A tenant's points have its key, also while they are in the shared one. */
record Place(String key, int id) implements Comparable<Place> {
  private static final String UUID_PREFIX = "00000000-0000-4000-8000-";

  /** Returns the id in the API, where every fifth is a UUID. */
  JsonNode json() {
    return id % 5 == 4 ? Json.of(UUID_PREFIX + (100_000_000_000L + id)) : Json.of(id);
  }

  static List<JsonNode> json(Collection<Place> places) {
    return places.stream().map(Place::json).toList();
  }

  static int idOf(JsonNode json) {
    return json.isTextual()
        ? Integer.parseInt(json.asText().substring(UUID_PREFIX.length() + 1))
        : json.asInt();
  }

  @Override
  public int compareTo(Place other) {
    return key.equals(other.key) ? Integer.compare(id, other.id) : key.compareTo(other.key);
  }

  @Override
  public String toString() {
    return key.isEmpty() ? json().asText() : key + "/" + json().asText();
  }
}
