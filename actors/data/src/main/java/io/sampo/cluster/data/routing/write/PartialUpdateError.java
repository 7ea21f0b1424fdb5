package io.sampo.cluster.data.routing.write;

import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Rejection.Kind;
import java.util.Map;

/** Builds the error for an update that failed on some shards and succeeded on others. */
final class PartialUpdateError {
  /** The kinds that are reported as a more general one. */
  private static final Map<Kind, Kind> GENERAL =
      Map.of(
          Kind.ALREADY_EXISTS, Kind.BAD_INPUT,
          Kind.INFERENCE, Kind.BAD_REQUEST,
          Kind.CHECKSUM_MISMATCH, Kind.BAD_REQUEST,
          Kind.LOCKED, Kind.FORBIDDEN,
          Kind.STANDALONE, Kind.INTERNAL);

  private PartialUpdateError() {}

  /** Returns an error of the same kind as the first failure, with the number of failed shards. */
  static Rejection of(int failed, int total, Rejection first) {
    var text =
        failed
            + " out of "
            + total
            + " shards failed to apply operation. First error captured: "
            + first.text();
    if (first instanceof Rejection.RateLimited(_, var after)) {
      return new Rejection.RateLimited(text, after);
    }
    // These two build a sentence around their fields.
    if (first instanceof Rejection.Timeout || first instanceof Rejection.NotImplemented) {
      return first;
    }
    return GENERAL.getOrDefault(first.kind(), first.kind()).withMessage(text).orElse(first);
  }
}
