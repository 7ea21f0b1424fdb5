package io.sampo.cluster.data.routing;

import io.sampo.storage.model.Rejection;

/** Builds the error for an update that failed on some shards and succeeded on others. */
final class PartialUpdateError {
  private PartialUpdateError() {}

  /** Returns an error of the same kind as the first failure, with the number of failed shards. */
  static Rejection of(int failed, int total, Rejection first) {
    var text =
        failed
            + " out of "
            + total
            + " shards failed to apply operation. First error captured: "
            + first.text();
    return switch (first) {
      case Rejection.BadInput _, Rejection.AlreadyExists _ -> new Rejection.BadInput(text);
      case Rejection.BadRequest _, Rejection.Inference _, Rejection.ChecksumMismatch _ ->
          new Rejection.BadRequest(text);
      case Rejection.NotFound _ -> new Rejection.NotFound(text);
      case Rejection.Forbidden _, Rejection.Locked _ -> new Rejection.Forbidden(text);
      case Rejection.ShardUnavailable _ -> new Rejection.ShardUnavailable(text);
      case Rejection.InsufficientStorage _ -> new Rejection.InsufficientStorage(text);
      case Rejection.RateLimited(_, var after) -> new Rejection.RateLimited(text, after);
      case Rejection.Overloaded _ -> new Rejection.Overloaded(text);
      case Rejection.TooLarge _ -> new Rejection.TooLarge(text);
      case Rejection.Precondition _ -> new Rejection.Precondition(text);
      case Rejection.ConditionNotMet _ -> new Rejection.ConditionNotMet(text);
      case Rejection.Gone _ -> new Rejection.Gone(text);
      case Rejection.Timeout timeout -> timeout;
      case Rejection.NotImplemented notImplemented -> notImplemented;
      case Rejection.Standalone _, Rejection.Internal _ -> new Rejection.Internal(text);
    };
  }
}
