package io.sampo.cluster.backup.store;

import java.io.IOException;

/**
 * The error of a request that was rejected, or that could not be sent. Any other {@link
 * IOException} means that the response is missing. The message continues the name of the bucket.
 */
final class BucketException extends IOException {
  private static final long serialVersionUID = 1;
  private static final int NOT_SENT = 0;

  private final int status;
  private final boolean isTransient;

  private BucketException(int status, boolean isTransient, String message) {
    super(message);
    this.status = status;
    this.isTransient = isTransient;
  }

  static BucketException ofResponse(int status, String reason) {
    var hint =
        status == 401 || status == 403 ? " (check the credentials and their permissions)" : "";
    return new BucketException(
        status, isTransient(status), "answers with status " + status + ": " + reason + hint);
  }

  /** Returns the error of a conditional write that met another, and may be repeated as it is. */
  static BucketException ofConcurrentWrite() {
    return new BucketException(409, true, "answers with status 409: another write is in progress");
  }

  /** Returns an error that only a change of the settings can remedy. */
  static BucketException ofSettings(String reason) {
    return new BucketException(NOT_SENT, false, "cannot be reached: " + reason);
  }

  /** Returns the error of a request that was not sent, because its token service is unavailable. */
  static BucketException ofLoginOutage(String reason) {
    return new BucketException(NOT_SENT, true, "cannot be reached: " + reason);
  }

  int status() {
    return status;
  }

  boolean isTransient() {
    return isTransient;
  }

  static boolean isTransient(int status) {
    return status == 408 || status == 429 || (status >= 500 && status != 501);
  }
}
