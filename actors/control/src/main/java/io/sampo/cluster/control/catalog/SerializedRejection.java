package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/**
 * The wire format of an error.
 *
 * @param kind the name of the error type
 * @param what the message
 * @param more a second text, for the kinds that have one
 * @param millis a duration, for the kinds that have one
 */
record SerializedRejection(String kind, String what, String more, long millis) {
  static SerializedRejection of(Rejection rejection) {
    var kind = name(rejection.kind());
    if (rejection instanceof Rejection.ChecksumMismatch(var expected, var actual)) {
      return new SerializedRejection(kind, expected, actual, 0);
    }
    if (rejection instanceof Rejection.Timeout(var operation, var after)) {
      return new SerializedRejection(kind, operation, "", after.toMillis());
    }
    if (rejection instanceof Rejection.RateLimited(var what, var retryAfter)) {
      return new SerializedRejection(kind, what, "", retryAfter.toMillis());
    }
    return new SerializedRejection(
        kind, rejection instanceof Rejection.Standalone ? "" : rejection.what(), "", 0);
  }

  private static String name(Rejection.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  /** Decodes the error. An unknown kind from a newer release becomes an internal error. */
  Rejection rejection() {
    return switch (kind) {
      case "checksum_mismatch" -> new Rejection.ChecksumMismatch(what, more);
      case "standalone" -> new Rejection.Standalone();
      case "timeout" -> new Rejection.Timeout(what, Duration.ofMillis(millis));
      case "rate_limited" -> new Rejection.RateLimited(what, Duration.ofMillis(millis));
      default ->
          Arrays.stream(Rejection.Kind.values())
              .filter(known -> name(known).equals(kind))
              .findFirst()
              .flatMap(known -> known.withMessage(what))
              .orElseGet(() -> new Rejection.Internal(what));
    };
  }
}
