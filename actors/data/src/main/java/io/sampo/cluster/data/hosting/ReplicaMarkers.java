package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardEpochs;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty files that tell whether a replica's folder holds what the catalog expects.
 *
 * <ul>
 *   <li>{@code incarnation-<n>} in the folder names the shard incarnation in which its files were
 *       created. Without one, as with older releases, that is 0.
 *   <li>{@code replicas/<collection id>-<shard>} shows that the folder has held a shard, even after
 *       the folder and the WAL are gone.
 * </ul>
 */
public record ReplicaMarkers(
    Disk disk, ShardFolders folders, PeerId self, Supplier<CatalogState> catalog) {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMarkers.class);
  private static final String INCARNATION = "incarnation-";

  /** Returns the incarnation of the folder's files. An empty folder gets the current one. */
  long incarnation(ReplicaId id, Path folder) {
    return hasShard(folder) ? stored(folder) : mark(folder, epochs(id).incarnation());
  }

  /** Moves the files to the current incarnation unless they are outdated, and returns theirs. */
  long renew(ReplicaId id, Path folder) {
    var epochs = epochs(id);
    long stored = stored(folder);
    return stored < epochs.minIncarnation(self) ? stored : mark(folder, epochs.incarnation());
  }

  /** Returns true if a folder has segments that are not marked as the shard's present data. */
  public boolean isOutdated(ReplicaId id, Path folder) {
    return stored(folder) < epochs(id).minIncarnation(self)
        && !ShardFolders.subfolders(folder).isEmpty();
  }

  /** Moves the files to the current incarnation, even outdated ones. */
  public void markCurrent(ReplicaId id, Path folder) {
    mark(folder, epochs(id).incarnation());
  }

  private long mark(Path folder, long incarnation) {
    var earlier = markers(folder);
    long stored = stored(folder);
    if (incarnation <= stored) {
      return stored;
    }
    disk.createFolder(folder);
    disk.create(folder.resolve(INCARNATION + incarnation)).close();
    disk.forceFolder(folder);
    earlier.forEach(name -> disk.delete(folder.resolve(name)));
    return incarnation;
  }

  long stored(Path folder) {
    return markers(folder).stream()
        .mapToLong(name -> Long.parseLong(name.substring(INCARNATION.length())))
        .max()
        .orElse(0);
  }

  private List<String> markers(Path folder) {
    return ImmutableFileOperations.isFolder(folder)
        ? disk.list(folder).stream()
            .filter(name -> name.matches(INCARNATION + "\\d{1,18}"))
            .toList()
        : List.of();
  }

  private ShardEpochs epochs(ReplicaId id) {
    return catalog
        .get()
        .collection(id.collection())
        .map(entry -> entry.epochsOf(id.shard()))
        .orElse(ShardEpochs.NONE);
  }

  boolean hasVanished(ReplicaId id, Path folder) {
    return disk.exists(folders.marker(id)) && !hasShard(folder);
  }

  boolean hasShard(Path folder) {
    return disk.exists(folder.resolve(ShardSnapshotFileEntry.MANIFEST));
  }

  /** Needs no fsync and never fails, because each opening of the replica repeats it. */
  void remember(ReplicaId id) {
    var marker = folders.marker(id);
    try {
      if (!disk.exists(marker)) {
        disk.createFolder(marker.resolveSibling(""));
        disk.create(marker).close();
      }
    } catch (StorageException e) {
      LOG.warn("Cannot write {}: {}", marker, e.failure().describe());
    }
  }

  void forget(ReplicaId id) {
    disk.delete(folders.marker(id));
  }
}
