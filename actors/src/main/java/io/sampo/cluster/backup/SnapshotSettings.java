package io.sampo.cluster.backup;

import io.sampo.cluster.backup.store.S3BucketSettings;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.io.FileSystemSpaceProbe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The snapshot configuration.
 *
 * @param folder the folder for snapshots and temporary files
 * @param urlRecoveryEnabled true to allow recovery from a URL
 * @param bucket an S3 bucket that stores finished snapshots instead of the folder
 * @param linked true to create folders of hard links instead of archives; incompatible with a
 *     bucket
 * @param archiveInterval the time between two chunks of archived operations
 * @param archiveRoom returns the bytes that archives may still add to the disk of a folder
 */
public record SnapshotSettings(
    Path folder,
    boolean urlRecoveryEnabled,
    Optional<S3BucketSettings> bucket,
    boolean linked,
    HttpConnector connector,
    Duration archiveInterval,
    ToLongFunction<Path> archiveRoom) {
  public static final Duration DEFAULT_ARCHIVE_INTERVAL = Duration.ofSeconds(5);

  /** Archives leave this much of their disk free, or a twentieth of a smaller one. */
  private static final long ARCHIVE_RESERVE_BYTES = 1L << 30;

  public static final ToLongFunction<Path> FREE_SPACE =
      folder -> {
        var space = FileSystemSpaceProbe.of(folder);
        return space.usableBytes() - Math.min(ARCHIVE_RESERVE_BYTES, space.totalBytes() / 20);
      };

  public SnapshotSettings(
      Path folder, boolean urlRecoveryEnabled, Optional<S3BucketSettings> bucket, boolean linked) {
    this(
        folder,
        urlRecoveryEnabled,
        bucket,
        linked,
        HttpConnector.DEFAULT,
        DEFAULT_ARCHIVE_INTERVAL,
        FREE_SPACE);
  }

  public SnapshotSettings(Path folder, boolean urlRecoveryEnabled) {
    this(folder, urlRecoveryEnabled, Optional.empty(), false);
  }
}
