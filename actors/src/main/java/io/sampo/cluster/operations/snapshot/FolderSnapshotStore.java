package io.sampo.cluster.operations.snapshot;

import io.sampo.cluster.operations.snapshot.SnapshotStore.StoredFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileNames;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WriteOnceFiles;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A snapshot store in a local folder. An {@link UnpackedSnapshot} counts as one file.
 *
 * <p>The first segment of a nested name is a collection, whose folder uses the {@linkplain
 * FileNames#portable portable encoding} of its name. Lookups also check a folder with the literal
 * collection name, where older releases wrote and operators may copy snapshots.
 */
record FolderSnapshotStore(Path folder) implements SnapshotStore {
  private static final Disk DISK = LocalDisk.INSTANCE;

  /**
   * Opens the store. On a case-insensitive file system, a folder such as {@code Books} is renamed
   * to its portable name so that it does not also match the collection {@code books}.
   */
  static FolderSnapshotStore open(Path folder) {
    for (var child : DISK.exists(folder) ? FileNames.children(folder) : List.<Path>of()) {
      var name = FileNames.name(child);
      var lowerCase = FileNames.resolve(folder, name.toLowerCase(Locale.ROOT));
      var portable = folder.resolve(FileNames.portable(name));
      if (!lowerCase.equals(child)
          && WriteOnceFiles.isFolder(child)
          && !name.endsWith(SnapshotNames.SUFFIX)
          && DISK.exists(lowerCase)
          && FileNames.isSameFile(child, lowerCase)
          && !DISK.exists(portable)) {
        WriteOnceFiles.publish(child, portable);
      }
    }
    return new FolderSnapshotStore(folder);
  }

  @Override
  public List<StoredFile> list(String below) {
    var prefix = below.isEmpty() ? "" : below + "/";
    return places(prefix).stream()
        .filter(DISK::exists)
        .flatMap(place -> DISK.list(place).stream())
        .distinct()
        .sorted()
        .flatMap(name -> find(prefix + name).stream())
        .toList();
  }

  /** Returns the candidate paths for a name. New files are written to the first. */
  private List<Path> places(String name) {
    int slash = name.indexOf('/');
    var collection = slash < 0 ? "" : name.substring(0, slash);
    var portable = collection.isEmpty() ? "" : FileNames.portable(collection);
    var current = FileNames.resolve(folder, portable + name.substring(collection.length()));
    return portable.equals(collection) || !hasFolder(collection)
        ? List.of(current)
        : List.of(current, FileNames.resolve(folder, name));
  }

  /**
   * Returns true if a folder has exactly this name. Checks the listing, because the file system may
   * match other spellings.
   */
  private boolean hasFolder(String collection) {
    return !FileNames.isHashed(collection)
        && DISK.exists(FileNames.resolve(folder, collection))
        && DISK.list(folder).contains(collection);
  }

  /** Returns the path of the named file, which may not exist. */
  private Path locate(String name) {
    var places = places(name);
    return places.size() == 1 || DISK.exists(places.getFirst())
        ? places.getFirst()
        : places.getLast();
  }

  @Override
  public Optional<StoredFile> find(String name) {
    var file = locate(name);
    try {
      return describe(name, file);
    } catch (StorageException e) {
      if (DISK.exists(file)) {
        throw e;
      }
      return Optional.empty(); // deleted meanwhile
    }
  }

  private static Optional<StoredFile> describe(String name, Path file) {
    return WriteOnceFiles.isFile(file)
        ? Optional.of(
            new StoredFile(name, WriteOnceFiles.size(file), WriteOnceFiles.modified(file)))
        : UnpackedSnapshot.at(file)
            .map(one -> new StoredFile(name, one.sizeBytes(), WriteOnceFiles.modified(file)));
  }

  @Override
  public InputStream read(String name) {
    return UnpackedSnapshot.open(locate(name));
  }

  @Override
  public void add(Path file, String name) {
    WriteOnceFiles.publish(file, place(name));
  }

  @Override
  public void write(String name, byte[] content) {
    DISK.replace(place(name), content);
  }

  private Path place(String name) {
    var file = places(name).getFirst();
    DISK.createFolder(file.resolveSibling(""));
    return file;
  }

  @Override
  public void remove(String name) {
    for (var file : places(name)) {
      UnpackedSnapshot.at(file).ifPresentOrElse(UnpackedSnapshot::delete, () -> DISK.delete(file));
    }
  }
}
