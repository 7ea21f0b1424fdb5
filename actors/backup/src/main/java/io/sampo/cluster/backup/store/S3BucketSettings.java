package io.sampo.cluster.backup.store;

import java.net.URI;
import java.util.Optional;

/**
 * The location and credentials of a bucket in Amazon S3 or a compatible service.
 *
 * @param prefix key prefix of all objects; empty or ending in a slash
 * @param endpoint the service URL; empty means Amazon's endpoint for the region
 */
public record S3BucketSettings(
    String bucket,
    String prefix,
    String region,
    S3Credentials credentials,
    Optional<URI> endpoint) {
  public S3BucketSettings {
    var folder = prefix.replaceAll("^/+|/+$", "");
    prefix = folder.isEmpty() ? "" : folder + "/";
  }

  /** Returns the S3 URL without credentials, so that it is safe to log. */
  @Override
  public String toString() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
  }
}
