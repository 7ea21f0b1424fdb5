package io.sampo.cluster.standby;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/** Describes the errors of standbys and sources. */
final class StandbyErrors {
  private StandbyErrors() {}

  /** Returns an error's text for operators, without the prefix of its kind. */
  static String describe(RuntimeException failure) {
    if (!(failure instanceof RejectedException rejected)) {
      return failure.toString();
    }
    var error = rejected.rejection();
    return error instanceof Rejection.ShardUnavailable || error instanceof Rejection.BadRequest
        ? error.what()
        : error.text();
  }
}
