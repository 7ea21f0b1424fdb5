package io.sampo.cluster.snapshot;

import java.net.URI;
import java.util.Optional;

/**
 * A bucket of Amazon S3, or of what speaks its protocol.
 *
 * @param prefix the folder in it below which all files lie, with a slash at its end; may be empty
 * @param sessionToken of temporary credentials
 * @param endpoint of the service; empty = Amazon's in that region
 */
public record BucketSettings(
    String bucket,
    String prefix,
    String region,
    String accessKey,
    String secretKey,
    Optional<String> sessionToken,
    Optional<URI> endpoint) {
  public BucketSettings {
    var folder = prefix.replaceAll("^/+|/+$", "");
    prefix = folder.isEmpty() ? "" : folder + "/";
  }

  /** With permanent credentials. */
  public BucketSettings(
      String bucket,
      String prefix,
      String region,
      String accessKey,
      String secretKey,
      Optional<URI> endpoint) {
    this(bucket, prefix, region, accessKey, secretKey, Optional.empty(), endpoint);
  }

  /** Keys stay out of logs. */
  @Override
  public String toString() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
  }
}
