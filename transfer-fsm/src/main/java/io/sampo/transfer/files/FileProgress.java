package io.sampo.transfer.files;

import java.util.Optional;

/**
 * The progress of a file copy to a replica.
 *
 * @param bytes bytes present at the target, including those that it already had
 * @param ofBytes total size of all files; 0 if unknown
 * @param failures number of failed steps in this transfer
 * @param lastFailure the error message of the last failed step
 */
public record FileProgress(long bytes, long ofBytes, int failures, Optional<String> lastFailure) {
  static final FileProgress NONE = new FileProgress(0, 0, 0, Optional.empty());

  FileProgress at(long now, long of) {
    return new FileProgress(now, of, failures, lastFailure);
  }

  FileProgress failed(Throwable why) {
    return new FileProgress(
        bytes, ofBytes, failures + 1, Optional.of(String.valueOf(why.getMessage())));
  }
}
