package io.sampo.cluster.backup.store;

import io.sampo.runtime.Scheduler;
import io.sampo.runtime.http.HttpConnector;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The location and credentials of a bucket in Amazon S3 or a compatible service.
 *
 * @param prefix key prefix of all objects; empty or ending in a slash
 * @param endpoint the service URL; empty means Amazon's endpoint for the region
 * @param endpointHasBucket true if {@code endpoint} is the URL of the bucket itself, as for a
 *     service that takes the bucket only from the host name
 */
public record S3BucketSettings(
    String bucket,
    String prefix,
    String region,
    S3Credentials credentials,
    Optional<URI> endpoint,
    boolean endpointHasBucket,
    S3Encryption encryption)
    implements BucketSettings {
  public S3BucketSettings {
    prefix = BucketSettings.toPrefix(prefix);
  }

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public SnapshotStore open(HttpConnector connector, Scheduler scheduler) {
    return open(connector, S3ClientFactory.FIRST_BACKOFF, scheduler::waitFor);
  }

  /** {@code firstBackoff} applies to the SDK's retries, and {@code pause} to those of the store. */
  SnapshotStore open(HttpConnector connector, Duration firstBackoff, Consumer<Duration> pause) {
    var client = new S3BucketClient(this, S3ClientFactory.of(this, connector, firstBackoff));
    return new BucketSnapshotStore(this, client, pause);
  }

  @Override
  public String toString() {
    return url();
  }
}
