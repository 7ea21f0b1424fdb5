package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.PortableFileNames;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates collection folders from the naming of older releases to that of {@link ShardFolders}.
 * Runs at every startup before shards are opened. Each step is one atomic rename, so it resumes
 * after a crash.
 */
public final class CollectionFolderMigration {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionFolderMigration.class);
  private static final Disk DISK = LocalDisk.INSTANCE;

  private final ShardFolders folders;
  private final CatalogState state;

  private CollectionFolderMigration(ShardFolders folders, CatalogState state) {
    this.folders = folders;
    this.state = state;
  }

  /** Renames collection folders of older releases durably, or throws a {@code StorageException}. */
  public static void run(ShardFolders folders, CatalogState state) {
    if (DISK.exists(folders.collections())) {
      var migration = new CollectionFolderMigration(folders, state);
      state.collections().values().forEach(migration::migrate);
      PortableFileNames.children(folders.collections()).forEach(migration::migrateUnknown);
    }
  }

  private void migrate(CollectionEntry entry) {
    if (entry.name().equals(".") || entry.name().equals("..")) {
      migrateShards(entry);
    } else if (isRenamed(entry.name()) && !DISK.exists(folders.of(entry))) {
      earlierFolder(entry)
          .filter(folder -> !belongsToAnother(folder, entry))
          .ifPresent(folder -> move(folder, folders.of(entry)));
    }
  }

  /** Returns false for a name that is its own folder's in every release. */
  private static boolean isRenamed(String name) {
    return !PortableFileNames.portable(name).equals(name);
  }

  private Optional<Path> earlierFolder(CollectionEntry entry) {
    var name = entry.name();
    if (name.getBytes(StandardCharsets.UTF_8).length > PortableFileNames.MAX_PLAIN_BYTES) {
      name = entry.uuid().toString();
    }
    try {
      var utf8 = PortableFileNames.resolve(folders.collections(), name);
      return Optional.of(DISK.exists(utf8) ? utf8 : folders.collections().resolve(name))
          .filter(DISK::exists);
    } catch (InvalidPathException _) {
      return Optional.empty(); // the file system's charset cannot encode the name
    }
  }

  /**
   * Returns true if another collection owns the folder. Compares the name in the directory listing,
   * because on a case-insensitive file system the path {@code Books} also resolves to {@code
   * books}.
   */
  private boolean belongsToAnother(Path folder, CollectionEntry entry) {
    return PortableFileNames.children(folders.collections()).stream()
        .filter(listed -> DISK.exists(listed) && PortableFileNames.isSameFile(listed, folder))
        .map(PortableFileNames::name)
        .anyMatch(listed ->
            state.collections().keySet().stream()
                .filter(other -> !other.equals(entry.name()))
                .anyMatch(other ->
                    other.equals(listed) || PortableFileNames.portable(other).equals(listed)));
  }

  /**
   * Migrates the shards of a collection named {@code .} or {@code ..}. Older releases used the name
   * as a path, which put these shards directly in the collections folder or its parent.
   */
  private void migrateShards(CollectionEntry entry) {
    for (var shard : entry.shardIds()) {
      var earlier = folders.collections().resolve(entry.name()).resolve(shard.toString());
      boolean isShared =
          entry.name().equals(".") && state.collections().containsKey(shard.toString());
      if (ImmutableFileOperations.isFolder(earlier)
          && !isShared
          && !DISK.exists(folders.of(entry, shard))) {
        DISK.createFolder(folders.of(entry));
        move(earlier, folders.of(entry, shard));
      }
    }
  }

  /**
   * Migrates the folder of a collection that is not in the local catalog yet, because this peer is
   * behind in the Raft log.
   */
  private void migrateUnknown(Path folder) {
    var name = PortableFileNames.name(folder);
    if (state.collections().containsKey(name) || PortableFileNames.isHashed(name)) {
      return;
    }
    var target = folders.collections().resolve(PortableFileNames.portable(name));
    if (!DISK.exists(target) && DISK.exists(folder.resolve(CollectionInfoFileWriter.CONFIG))) {
      move(folder, target);
    }
  }

  private static void move(Path from, Path to) {
    ImmutableFileOperations.publish(from, to);
    LOG.info("Renamed {} to {}, a name that is the same on every file system", from, to);
  }
}
