package io.sampo.cluster.operations.snapshot;

import io.sampo.cluster.operations.snapshot.download.HttpConnector;
import io.sampo.cluster.operations.snapshot.store.S3BucketSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The snapshot configuration.
 *
 * @param folder the folder for snapshots and temporary files
 * @param urlRecoveryEnabled true to allow recovery from a URL
 * @param bucket an S3 bucket that stores finished snapshots instead of the folder
 * @param linked true to create folders of hard links instead of archives; incompatible with a
 *     bucket
 * @param archiveInterval the time between two chunks of archived operations
 */
public record SnapshotSettings(
    Path folder,
    boolean urlRecoveryEnabled,
    Optional<S3BucketSettings> bucket,
    boolean linked,
    HttpConnector connector,
    Duration archiveInterval) {
  public static final Duration DEFAULT_ARCHIVE_INTERVAL = Duration.ofSeconds(5);

  public SnapshotSettings(
      Path folder, boolean urlRecoveryEnabled, Optional<S3BucketSettings> bucket, boolean linked) {
    this(
        folder,
        urlRecoveryEnabled,
        bucket,
        linked,
        HttpConnector.DEFAULT,
        DEFAULT_ARCHIVE_INTERVAL);
  }

  public SnapshotSettings(Path folder, boolean urlRecoveryEnabled) {
    this(folder, urlRecoveryEnabled, Optional.empty(), false);
  }
}
