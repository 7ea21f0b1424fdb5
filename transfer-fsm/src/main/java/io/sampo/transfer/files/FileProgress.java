package io.sampo.transfer.files;

import java.util.Optional;

/**
 * How far a replica has come that takes over the files of another one.
 *
 * @param bytes that are here, also those that were here before
 * @param ofBytes of all files, 0 where nothing is known yet
 * @param failures steps that failed in this transfer
 * @param lastFailure why the last of them did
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
