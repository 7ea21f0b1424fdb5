package io.sampo.cluster.backup.store;

import io.sampo.runtime.Scheduler;
import io.sampo.runtime.http.HttpConnector;
import java.net.URI;

/**
 * A bucket in Google Cloud Storage.
 *
 * @param endpoint the URL of the service, without the path of its API
 */
public record GcsBucketSettings(
    String bucket, String prefix, GcsCredentials credentials, URI endpoint)
    implements BucketSettings {
  public GcsBucketSettings {
    prefix = BucketSettings.toPrefix(prefix);
  }

  @Override
  public String scheme() {
    return "gs";
  }

  @Override
  public SnapshotStore open(HttpConnector connector, Scheduler scheduler) {
    return new BucketSnapshotStore(
        this, new GcsClient(this, connector, BucketHttp.METADATA), scheduler::waitFor);
  }

  @Override
  public String toString() {
    return url();
  }
}
