package io.sampo.cluster.collection.routing;

import io.sampo.storage.model.Refusal;

/** Builds the error for an update that failed on some shards and succeeded on others. */
final class PartialFailure {
  private PartialFailure() {}

  /** Returns an error of the same kind as the first failure, with the number of failed shards. */
  static Refusal of(int failed, int total, Refusal first) {
    var text =
        failed
            + " out of "
            + total
            + " shards failed to apply operation. First error captured: "
            + first.text();
    return switch (first) {
      case Refusal.BadInput _, Refusal.AlreadyExists _ -> new Refusal.BadInput(text);
      case Refusal.BadRequest _, Refusal.Inference _, Refusal.ChecksumMismatch _ ->
          new Refusal.BadRequest(text);
      case Refusal.NotFound _ -> new Refusal.NotFound(text);
      case Refusal.Forbidden _, Refusal.Locked _ -> new Refusal.Forbidden(text);
      case Refusal.ShardUnavailable _ -> new Refusal.ShardUnavailable(text);
      case Refusal.InsufficientStorage _ -> new Refusal.InsufficientStorage(text);
      case Refusal.RateLimited(_, var after) -> new Refusal.RateLimited(text, after);
      case Refusal.Overloaded _ -> new Refusal.Overloaded(text);
      case Refusal.TooLarge _ -> new Refusal.TooLarge(text);
      case Refusal.Precondition _ -> new Refusal.Precondition(text);
      case Refusal.Timeout timeout -> timeout;
      case Refusal.NotImplemented notImplemented -> notImplemented;
      case Refusal.Standalone _, Refusal.Internal _ -> new Refusal.Internal(text);
    };
  }
}
