package io.sampo.cluster.backup;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.io.DiskBudget;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Where snapshots and backups are stored, and how other servers are reached.
 *
 * @param bucket stores finished snapshots instead of the folder
 * @param archiveRoom returns the bytes that archives may still add to the disk of a folder
 */
public record SnapshotSettings(
    NodeConfig config,
    Optional<BucketSettings> bucket,
    HttpConnector connector,
    ToLongFunction<Path> archiveRoom) {
  public static final ToLongFunction<Path> FREE_SPACE =
      folder -> DiskBudget.of(folder).room(DiskBudget.Use.ARCHIVE);

  /** Returns the folder for snapshots and temporary files. */
  public Path folder() {
    return config.path(StorageKeys.SNAPSHOTS_PATH);
  }
}
