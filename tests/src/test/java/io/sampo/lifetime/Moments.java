package io.sampo.lifetime;

import io.sampo.harness.Json;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;

/** Finds moments that the archive can restore. */
final class Moments {
  /** Keeps the next write out of a moment's millisecond. */
  static final Duration MARGIN = Duration.ofMillis(5);

  private Moments() {}

  /** Returns a restorable moment at which the collection was as it is now. */
  static Instant mark(Life life) {
    while (true) {
      Waits.pause(MARGIN);
      var earliest = Instant.now();
      // A change of settings counts from when the archiving peer has learned of it.
      awaitRange(life, earliest);
      var moment = Instant.ofEpochMilli(System.currentTimeMillis());
      if (!awaitRange(life, moment).isAfter(moment)) {
        Waits.pause(MARGIN);
        return moment;
      }
    }
  }

  /** Waits for a range that reaches beyond the moment, and returns its start. */
  private static Instant awaitRange(Life life, Instant moment) {
    var starts = new ArrayList<Instant>();
    Waits.until(
        "the archive has a moment",
        () -> {
          var all = life.servers.archives.get(() -> life.client.read(Route.ARCHIVES.at()).result());
          var own =
              Json.elements(all).stream()
                  .filter(archive -> archive.path("collection").asText().equals(life.collection))
                  .filter(archive -> archive.path("active").asBoolean())
                  .toList();
          for (var range :
              own.stream().flatMap(a -> Json.elements(a.path("ranges")).stream()).toList()) {
            if (Instant.parse(range.path("to").asText()).isAfter(moment)) {
              starts.add(Instant.parse(range.path("from").asText()));
            }
          }
          return Waits.unless(!starts.isEmpty(), own + " lacks " + moment);
        });
    return Collections.min(starts);
  }
}
