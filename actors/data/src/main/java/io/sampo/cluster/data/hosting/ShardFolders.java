package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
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
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The folder layout of a node's shards: {@code collections/<folder>/<shard>}, where the folder is
 * the {@linkplain PortableFileNames#portable portable encoding} of the collection's name.
 */
public record ShardFolders(Path storage) {
  /** The file beside orphaned shards that has the name of their collection's former folder. */
  private static final String NAME = "name.txt";

  /** The file beside a salvaged shard that lists its lost points. */
  public static final String LOSSES = "losses.txt";

  public Path collections() {
    return storage.resolve("collections");
  }

  /** Returns the folder of temporary copies, which each start empties. */
  public Path frozen() {
    return storage.resolve("frozen");
  }

  public Path markers() {
    return storage.resolve("replicas");
  }

  /** Returns the file that shows that this peer has stored a replica. */
  public Path marker(ReplicaId id) {
    return markers().resolve(id.collection() + "-" + id.shard());
  }

  Path of(CollectionEntry entry) {
    return collections().resolve(PortableFileNames.portable(entry.name()));
  }

  public Path of(CollectionEntry entry, ShardId shard) {
    return of(entry).resolve(shard.toString());
  }

  /** Returns the collection in whose folder a shard's folder lies. */
  public Optional<CollectionEntry> collectionAt(Path shard, CatalogState catalog) {
    var parent = shard.resolveSibling("");
    return Optional.ofNullable(catalog.collections().get(PortableFileNames.name(parent)))
        .or(() ->
            catalog.collections().values().stream()
                .filter(entry -> of(entry).equals(parent))
                .findAny());
  }

  /** Returns true for a file that may lie beside shards, and holds no points. */
  public static boolean isDescription(String file) {
    return Stream.of(
            CollectionInfoFileWriter.CONFIG, CollectionInfoFileWriter.KEY_MAPPING, NAME, LOSSES)
        .anyMatch(file::startsWith);
  }

  /** Returns the folders in a folder, and none if it is absent. Throws if it cannot be read. */
  public static List<Path> subfolders(Path parent) {
    try {
      return ImmutableFileOperations.isFolder(parent)
          ? PortableFileNames.children(parent).stream()
              .filter(ImmutableFileOperations::isFolder)
              .sorted()
              .toList()
          : List.of();
    } catch (StorageException e) {
      if (LocalDisk.INSTANCE.exists(parent)) {
        throw e;
      }
      return List.of(); // it was deleted meanwhile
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

  private static Path nameFile(Path orphans) {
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
