package io.sampo.cluster.snapshot;

import java.net.URI;
import java.util.Optional;

/**
 * A bucket of Amazon S3, or of what speaks its protocol.
 *
 * @param prefix the folder in it below which all files lie, with a slash at its end; may be empty
 * @param endpoint of the service; empty = Amazon's in that region
 */
public record BucketSettings(
    String bucket,
    String prefix,
    String region,
    String accessKey,
    String secretKey,
    Optional<URI> endpoint) {
  public BucketSettings {
    var folder = prefix.replaceAll("^/+|/+$", "");
    prefix = folder.isEmpty() ? "" : folder + "/";
  }

  /** Keys stay out of logs. */
  @Override
  public String toString() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
  }
}
