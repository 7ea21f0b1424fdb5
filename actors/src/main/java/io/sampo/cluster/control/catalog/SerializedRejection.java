package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.Rejection;
import java.time.Duration;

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
    return switch (rejection) {
      case Rejection.BadInput(var what) -> text("bad_input", what);
      case Rejection.BadRequest(var what) -> text("bad_request", what);
      case Rejection.Inference(var what) -> text("inference", what);
      case Rejection.ChecksumMismatch(var expected, var actual) ->
          new SerializedRejection("checksum_mismatch", expected, actual, 0);
      case Rejection.NotFound(var what) -> text("not_found", what);
      case Rejection.AlreadyExists(var what) -> text("already_exists", what);
      case Rejection.Forbidden(var what) -> text("forbidden", what);
      case Rejection.Locked(var what) -> text("locked", what);
      case Rejection.Standalone() -> text("standalone", "");
      case Rejection.Timeout(var operation, var after) ->
          new SerializedRejection("timeout", operation, "", after.toMillis());
      case Rejection.RateLimited(var what, var retryAfter) ->
          new SerializedRejection("rate_limited", what, "", retryAfter.toMillis());
      case Rejection.Overloaded(var what) -> text("overloaded", what);
      case Rejection.TooLarge(var what) -> text("too_large", what);
      case Rejection.Internal(var what) -> text("internal", what);
      case Rejection.Precondition(var what) -> text("precondition", what);
      case Rejection.ConditionNotMet(var what) -> text("condition_not_met", what);
      case Rejection.Gone(var what) -> text("gone", what);
      case Rejection.ShardUnavailable(var what) -> text("shard_unavailable", what);
      case Rejection.InsufficientStorage(var what) -> text("insufficient_storage", what);
      case Rejection.NotImplemented(var what) -> text("not_implemented", what);
    };
  }

  private static SerializedRejection text(String kind, String what) {
    return new SerializedRejection(kind, what, "", 0);
  }

  /** Decodes the error. An unknown kind from a newer release becomes an internal error. */
  Rejection rejection() {
    return switch (kind) {
      case "bad_input" -> new Rejection.BadInput(what);
      case "bad_request" -> new Rejection.BadRequest(what);
      case "inference" -> new Rejection.Inference(what);
      case "checksum_mismatch" -> new Rejection.ChecksumMismatch(what, more);
      case "not_found" -> new Rejection.NotFound(what);
      case "already_exists" -> new Rejection.AlreadyExists(what);
      case "forbidden" -> new Rejection.Forbidden(what);
      case "locked" -> new Rejection.Locked(what);
      case "standalone" -> new Rejection.Standalone();
      case "timeout" -> new Rejection.Timeout(what, Duration.ofMillis(millis));
      case "rate_limited" -> new Rejection.RateLimited(what, Duration.ofMillis(millis));
      case "overloaded" -> new Rejection.Overloaded(what);
      case "too_large" -> new Rejection.TooLarge(what);
      case "precondition" -> new Rejection.Precondition(what);
      case "condition_not_met" -> new Rejection.ConditionNotMet(what);
      case "gone" -> new Rejection.Gone(what);
      case "shard_unavailable" -> new Rejection.ShardUnavailable(what);
      case "insufficient_storage" -> new Rejection.InsufficientStorage(what);
      case "not_implemented" -> new Rejection.NotImplemented(what);
      default -> new Rejection.Internal(what);
    };
  }
}
