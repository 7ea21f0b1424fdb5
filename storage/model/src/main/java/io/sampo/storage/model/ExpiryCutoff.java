package io.sampo.storage.model;

import io.sampo.storage.schema.Expiry;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Selects the points that have expired at one moment: those whose latest datetime in {@code field}
 * is at or before {@code epochMicros}. A point without a datetime there never expires.
 */
public record ExpiryCutoff(JsonPath field, long epochMicros) {
  /** Returns the cutoff for the points that have expired at {@code now}. */
  public static ExpiryCutoff of(Expiry expiry, Instant now) {
    long millis = now.minus(expiry.after()).toEpochMilli();
    return new ExpiryCutoff(JsonPath.of(expiry.field()), TimeUnit.MILLISECONDS.toMicros(millis));
  }
}
