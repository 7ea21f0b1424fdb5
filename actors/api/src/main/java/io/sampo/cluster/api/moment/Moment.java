package io.sampo.cluster.api.moment;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;

/** What a typed time means. */
public sealed interface Moment {
  /** The newest moment that can be restored. */
  record Latest() implements Moment {}

  record At(Instant time) implements Moment {}

  /**
   * A time that its author has to confirm, even if there is only one choice.
   *
   * @param reason completes a sentence that begins with the time, such as "has no time zone"
   */
  record Unconfirmed(String reason, List<Choice> choices) implements Moment {}

  /** One reading of a time, and the zone that it assumes. */
  record Choice(OffsetDateTime time, String zone) {
    /** Returns a text that has only this reading. */
    public String text() {
      return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time);
    }

    /** Returns the time with the name of its zone. */
    public String label() {
      return text() + " (" + zone + ")";
    }
  }
}
