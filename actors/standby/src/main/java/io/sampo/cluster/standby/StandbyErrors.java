package io.sampo.cluster.standby;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/** Creates the errors of standbys and sources, and describes them. */
final class StandbyErrors {
  private StandbyErrors() {}

  static RejectedException unavailable(String reason) {
    return new RejectedException(new Rejection.ShardUnavailable(reason));
  }

  static RejectedException rejected(String reason) {
    return new RejectedException(new Rejection.BadRequest(reason));
  }

  /** Returns an error's text for operators, without the prefix of its kind. */
  static String describe(RuntimeException failure) {
    if (!(failure instanceof RejectedException rejected)) {
      return failure.toString();
    }
    if (rejected.rejection() instanceof Rejection.ShardUnavailable(var what)) {
      return what;
    }
    return rejected.rejection() instanceof Rejection.BadRequest(var what)
        ? what
        : rejected.rejection().text();
  }
}
