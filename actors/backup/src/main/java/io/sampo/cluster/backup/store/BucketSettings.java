package io.sampo.cluster.backup.store;

import io.sampo.runtime.Scheduler;
import io.sampo.runtime.http.HttpConnector;

/**
 * The location and credentials of a bucket in a cloud. {@code toString} returns its URL, which is
 * safe to log.
 */
public sealed interface BucketSettings
    permits S3BucketSettings, GcsBucketSettings, AzureBucketSettings {
  /** Returns the scheme of the URLs that name its objects. */
  String scheme();

  String bucket();

  /** Returns the prefix of all object keys, which is empty or ends in a slash. */
  String prefix();

  /** Opens the store without sending a request. Only this loads the cloud's libraries. */
  SnapshotStore open(HttpConnector connector, Scheduler scheduler);

  default String url() {
    return scheme() + "://" + bucket() + (prefix().isEmpty() ? "" : "/" + prefix());
  }

  /** Turns a configured folder into a {@link #prefix}. */
  static String toPrefix(String folder) {
    var trimmed = folder.replaceAll("^/+|/+$", "");
    return trimmed.isEmpty() ? "" : trimmed + "/";
  }
}
