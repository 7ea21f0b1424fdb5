package io.sampo.transfer.files;

import io.sampo.storage.engine.ShardImage;
import java.util.Optional;

/**
 * The progress of a file copy to a replica.
 *
 * @param bytes bytes present at the target, including those that it already had
 * @param ofBytes total size of all files; 0 if unknown
 * @param failures number of failed steps in this transfer
 * @param lastFailure the error message of the last failed step
 */
public record FileTransferProgress(
    long bytes, long ofBytes, int failures, Optional<String> lastFailure) {
  static final FileTransferProgress NONE = new FileTransferProgress(0, 0, 0, Optional.empty());

  FileTransferProgress at(ShardImage image) {
    long total = image.totalBytes();
    return new FileTransferProgress(total - image.missingBytes(), total, failures, lastFailure);
  }

  FileTransferProgress failed(Throwable cause) {
    return new FileTransferProgress(
        bytes, ofBytes, failures + 1, Optional.of(String.valueOf(cause.getMessage())));
  }
}
