package io.sampo.cluster.data.hosting;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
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
  private static final Pattern OWNER =
      Pattern.compile(MARKER + "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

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
    owner(folder).ifPresent(other -> moveAside(folder, other, true));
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

  /** Deletes a shard's folder. The marker goes last, so that what a crash leaves has an owner. */
  void delete(Path folder) {
    if (ImmutableFileOperations.isFolder(folder)) {
      disk.list(folder).stream()
          .filter(OWNER.asMatchPredicate().negate())
          .forEach(name -> disk.delete(folder.resolve(name)));
    }
    disk.delete(folder);
  }

  private Optional<String> marker(Path folder) {
    return ImmutableFileOperations.isFolder(folder)
        ? disk.list(folder).stream().filter(OWNER.asMatchPredicate()).findFirst()
        : Optional.empty();
  }

  /** Returns the collection that owns a shard's folder, unless an older release has left it. */
  Optional<UUID> owner(Path folder) {
    return marker(folder).map(marker -> UUID.fromString(marker.substring(MARKER.length())));
  }

  /** Returns the replica of each shard folder that names its owner. */
  Map<Path, ReplicaId> stored() {
    return storedBelow(folders.collections());
  }

  Map<Path, ReplicaId> storedBelow(Path collections) {
    var stored = new LinkedHashMap<Path, ReplicaId>();
    for (var collection : ShardFolders.subfolders(collections)) {
      for (var folder : ShardFolders.shardsIn(collection)) {
        owner(folder)
            .ifPresent(
                owner -> stored.put(folder, new ReplicaId(owner, ShardFolders.shardOf(folder))));
      }
    }
    return stored;
  }

  /**
   * Moves a shard's folder to {@code orphans/}, with copies of the files that describe it.
   *
   * @param mayReturn false if a later shard with its id must start empty
   */
  void moveAside(Path folder, UUID owner, boolean mayReturn) {
    int copy = mayReturn ? 0 : 1;
    while (disk.exists(orphan(folder, name(owner, copy)))) {
      copy++;
    }
    var orphan = orphan(folder, name(owner, copy));
    disk.createFolder(orphan.resolveSibling(""));
    ShardFolders.describe(disk, folder, orphan.resolveSibling(""));
    ImmutableFileOperations.publish(folder, orphan);
    LOG.warn(
        "{} held a shard that the cluster's metadata lack. It was moved to {}. See 'sampo status'",
        folder,
        orphan);
  }

  /** Returns true if files of this shard were moved to {@code orphans/} for good. */
  boolean isOrphaned(Path folder, UUID owner) {
    return disk.exists(orphan(folder, name(owner, 1)));
  }

  private static String name(UUID owner, int copy) {
    return MARKER + owner + (copy == 0 ? "" : "-" + copy);
  }

  private Path orphan(Path folder, String marker) {
    return folders.orphans().resolve(marker).resolve(folder.getFileName());
  }
}
