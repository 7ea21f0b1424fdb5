package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.apache.commons.io.function.Uncheck;

/**
 * The points that the primary lacks after a promotion or a rollback.
 *
 * @param life has their collection and their state, and takes no further steps
 */
record LostWrites(Life life, List<Place> places) {
  static LostWrites all(Life life) {
    return new LostWrites(life, List.copyOf(life.model.points.keySet()));
  }

  /** Finds the points that are new, or have another payload or a new vector. */
  static LostWrites since(Model earlier, Life life) {
    return new LostWrites(
        life,
        life.model.points.keySet().stream()
            .filter(place ->
                !earlier.points.containsKey(place)
                    || wasWritten(earlier.point(place), life.model.point(place)))
            .toList());
  }

  private static boolean wasWritten(Point before, Point after) {
    return !before.payload().equals(after.payload())
        || !before.vectors().entrySet().containsAll(after.vectors().entrySet());
  }

  /** Requires the files of {@code sampo follow --export} to have the points as they were. */
  void requireIn(Path folder) {
    var found = new TreeMap<Place, JsonNode>();
    for (var line : lines(folder.resolve(life.collection + "-1.jsonl"))) {
      var point = Json.parse(line);
      if (point.has("id") && !point.path("op").asText().equals("delete")) {
        found.put(life.placeOf(point), point);
      }
    }
    found.keySet().retainAll(places);
    var expected = life.model.with(model -> model.points.keySet().retainAll(places));
    SiteLife.checking("an export", () -> Checker.withPoints(List.of(expected), found));
  }

  private static List<String> lines(Path file) {
    return Uncheck.get(() -> Files.exists(file) ? Files.readAllLines(file) : List.of());
  }
}
