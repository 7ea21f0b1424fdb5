package io.sampo.cluster.backup.store;

import io.sampo.runtime.Scheduler;
import io.sampo.runtime.http.HttpConnector;
import java.net.URI;

/**
 * A container in Azure Blob Storage.
 *
 * @param bucket the name of the container
 * @param endpoint the URL of the account
 */
public record AzureBucketSettings(
    String account, String bucket, String prefix, AzureCredentials credentials, URI endpoint)
    implements BucketSettings {
  public AzureBucketSettings {
    prefix = BucketSettings.toPrefix(prefix);
  }

  @Override
  public String scheme() {
    return "az";
  }

  @Override
  public SnapshotStore open(HttpConnector connector, Scheduler scheduler) {
    return new BucketSnapshotStore(
        this, new AzureClient(this, connector, BucketHttp.METADATA), scheduler::waitFor);
  }

  @Override
  public String toString() {
    return url();
  }
}
