package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The copy that a reader of the change stream keeps of one life's collection. */
final class StreamCopy {
  private static final int GONE = 410;

  private record Id(JsonNode key, JsonNode id) {}

  private final Map<Id, JsonNode> points = new HashMap<>();
  private @Nullable String cursor;
  private boolean mayHaveGap;

  /** Notes an event for which the manual announces a 410. */
  void allowGap() {
    mayHaveGap = true;
  }

  /** Reads all changes, and compares the copy with the model. */
  void check(Site site, Life life, Dice dice) {
    int limit = dice.pick(List.of(7, 100));
    Waits.until("a reader has all changes", () -> drain(site, life, limit));
    mayHaveGap = false;
    var found = new TreeMap<Place, JsonNode>();
    points.values().forEach(point -> found.put(life.placeOf(point), point));
    SiteLife.checking("a reader's copy", () -> Checker.withPoints(List.of(life.model), found));
  }

  private Optional<String> drain(Site site, Life life, int limit) {
    var path = "/collections/" + life.address() + "/changes";
    while (true) {
      var from = cursor == null ? Json.object("start", "scan") : Json.object("cursor", cursor);
      var response = site.send(Request.of("POST", path, "").body(from.put("limit", limit)));
      if (response.status() == GONE && mayHaveGap) {
        life.client.note("# the reader starts again: " + response.text());
        mayHaveGap = false;
        cursor = null;
        points.clear();
      } else if (response.status() == 503) {
        return Optional.of(response.text());
      } else if (!response.isOk()) {
        throw new Violation("a reader got " + response.status(), response.text());
      } else {
        var page = response.result();
        page.path("changes").forEach(this::apply);
        cursor = page.path("cursor").asText();
        if (!page.path("more").asBoolean()) {
          return Optional.empty();
        }
      }
    }
  }

  private void apply(JsonNode change) {
    var id = new Id(change.path("shard_key"), change.path("id"));
    switch (change.path("op").asText()) {
      case "upsert" -> points.put(id, change);
      case "delete" -> points.remove(id);
      case "delete_shard_key" -> points.keySet().removeIf(one -> one.key().equals(id.key()));
      default -> throw new Violation("a change is of an unknown kind", change.toString());
    }
  }
}
