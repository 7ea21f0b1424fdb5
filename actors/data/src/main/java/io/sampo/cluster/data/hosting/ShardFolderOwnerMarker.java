package io.sampo.cluster.data.hosting;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a collection from opening the shard folders of a deleted collection with the same name.
 * A crash between the deletion and the removal of its files leaves such folders behind.
 *
 * <p>An empty file {@code collection-<uuid>} in a shard's folder names its owner. A folder from an
 * older release has none, and belongs to the first collection that claims it.
 */
record ShardFolderOwnerMarker(Disk disk, ShardFolders folders) {
  private static final Logger LOG = LoggerFactory.getLogger(ShardFolderOwnerMarker.class);

  private static final String MARKER = "collection-";

  /**
   * Marks the collection as the owner of a shard folder. If the folder holds another collection's
   * files, they are moved to {@code orphans/}. They are moved back if that collection claims the
   * folder again, which can happen during Raft log replay.
   */
  void claim(Path folder, UUID collection) {
    var own = MARKER + collection;
    if (disk.exists(folder.resolve(own))) {
      return;
    }
    marker(folder).ifPresent(other -> moveAside(folder, other));
    var orphan = orphan(folder, own);
    if (!disk.exists(folder) && disk.exists(orphan)) {
      disk.createFolder(folder.resolveSibling(""));
      ImmutableFileOperations.publish(orphan, folder);
      return;
    }
    try {
      disk.createFolder(folder);
      disk.create(folder.resolve(own)).close();
    } catch (StorageException e) {
      LOG.debug("Cannot write the owner marker in {}; opening the shard without it", folder, e);
    }
  }

  /** Returns the id of the collection that owns a shard folder, if it is marked. */
  Optional<UUID> owner(Path folder) {
    return marker(folder)
        .map(name -> name.substring(MARKER.length()))
        .filter(id -> id.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"))
        .map(UUID::fromString);
  }

  private Optional<String> marker(Path folder) {
    return ImmutableFileOperations.isFolder(folder)
        ? disk.list(folder).stream().filter(name -> name.startsWith(MARKER)).findFirst()
        : Optional.empty();
  }

  private void moveAside(Path folder, String marker) {
    var orphan = orphan(folder, marker);
    disk.createFolder(orphan.resolveSibling(""));
    ImmutableFileOperations.publish(folder, orphan);
    LOG.warn(
        "{} held a shard of another collection of the same name. It was moved to {}; delete it if"
            + " that collection was deleted",
        folder,
        orphan);
  }

  private Path orphan(Path folder, String marker) {
    return folders.storage().resolve("orphans").resolve(marker).resolve(folder.getFileName());
  }
}
