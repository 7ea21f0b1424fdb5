package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.ShardId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * The folder layout of a node's shards: {@code collections/<folder>/<shard>}, where the folder is
 * the {@linkplain PortableFileNames#portable portable encoding} of the collection's name.
 */
public record ShardFolders(Path storage) {
  /** The file beside orphaned shards that has the name of their collection's former folder. */
  static final String NAME = "name.txt";

  Path collections() {
    return storage.resolve("collections");
  }

  /** Returns the folder of the shards that the catalog lacks. */
  Path orphans() {
    return storage.resolve("orphans");
  }

  /** Returns the folder of temporary copies, which each start empties. */
  public Path frozen() {
    return storage.resolve("frozen");
  }

  /** Returns the folder of the replicas that a repair is replacing. */
  public Path replaced() {
    return storage.resolve("replaced");
  }

  /**
   * Returns the folder of the damaged files that stay until the user deletes or restores their
   * shard.
   */
  public Path salvaged() {
    return storage.resolve("salvaged");
  }

  /** Returns the folder of the {@link ReshardingCopies}. */
  Path resharded() {
    return storage.resolve("resharded");
  }

  Path markers() {
    return storage.resolve("replicas");
  }

  /** Returns the file that shows that this peer has stored a replica. */
  Path marker(ReplicaId id) {
    return markers().resolve(id.collection() + "-" + id.shard());
  }

  Path of(CollectionEntry entry) {
    return collections().resolve(PortableFileNames.portable(entry.name()));
  }

  public Path of(CollectionEntry entry, ShardId shard) {
    return of(entry).resolve(shard.toString());
  }

  /** Returns the folders in a folder, and none if it is deleted or cannot be read. */
  public static List<Path> subfolders(Path parent) {
    try {
      return ImmutableFileOperations.isFolder(parent)
          ? PortableFileNames.children(parent).stream()
              .filter(ImmutableFileOperations::isFolder)
              .sorted()
              .toList()
          : List.of();
    } catch (StorageException _) {
      return List.of();
    }
  }

  /** Returns the folders of the shards in a collection's folder. */
  public static List<Path> shardsIn(Path collection) {
    return subfolders(collection).stream()
        .filter(folder -> String.valueOf(folder.getFileName()).matches("\\d{1,9}"))
        .toList();
  }

  /** Copies the name and the files that describe a shard's collection to another folder. */
  public static void describe(Disk disk, Path shard, Path into) {
    disk.replace(
        nameFile(into),
        PortableFileNames.name(shard.resolveSibling("")).getBytes(StandardCharsets.UTF_8));
    for (var name :
        List.of(CollectionInfoFileWriter.CONFIG, CollectionInfoFileWriter.KEY_MAPPING)) {
      if (disk.exists(shard.resolveSibling(name)) && !disk.exists(into.resolve(name))) {
        ImmutableFileOperations.link(shard.resolveSibling(name), into.resolve(name));
      }
    }
  }

  static Path nameFile(Path orphans) {
    return orphans.resolve(NAME);
  }

  /** Returns the name of the collection whose shards a folder holds, as far as it is known. */
  public static String collectionIn(Path folder) {
    return ImmutableFileOperations.isFile(nameFile(folder))
        ? new String(LocalDisk.INSTANCE.read(nameFile(folder)), StandardCharsets.UTF_8)
        : PortableFileNames.name(folder);
  }

  /** Returns the shard that a shard's folder belongs to. */
  public static ShardId shardOf(Path folder) {
    return new ShardId(Integer.parseUnsignedInt(String.valueOf(folder.getFileName())));
  }
}
