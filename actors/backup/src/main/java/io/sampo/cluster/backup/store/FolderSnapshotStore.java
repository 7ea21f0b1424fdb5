package io.sampo.cluster.backup.store;

import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A snapshot store in a local folder. An {@link UnpackedSnapshot} is a directory, but is presented
 * as a single file.
 *
 * <p>In a name such as "books/one.snapshot", the first segment is a collection. Its folder is named
 * with the {@linkplain PortableFileNames#portable portable encoding} of the collection name.
 * Lookups also check a folder with the unencoded name, because older releases and operators may
 * have put snapshots there.
 */
public record FolderSnapshotStore(Path folder) implements SnapshotStore {
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** Allows for a pause of the process or of a shared volume. */
  private static final Duration MAX_REMOVAL_DELAY = Duration.ofSeconds(20);

  /**
   * Opens the store. On a case-insensitive file system, a folder such as {@code Books} is renamed
   * to its portable name so that it does not also match the collection {@code books}.
   */
  public static FolderSnapshotStore open(Path folder) {
    for (var child : DISK.exists(folder) ? PortableFileNames.children(folder) : List.<Path>of()) {
      var name = PortableFileNames.name(child);
      var lowerCase = PortableFileNames.resolve(folder, name.toLowerCase(Locale.ROOT));
      var portable = folder.resolve(PortableFileNames.portable(name));
      if (!lowerCase.equals(child)
          && ImmutableFileOperations.isFolder(child)
          && !name.endsWith(SnapshotNames.SUFFIX)
          && DISK.exists(lowerCase)
          && PortableFileNames.isSameFile(child, lowerCase)
          && !DISK.exists(portable)) {
        ImmutableFileOperations.publish(child, portable);
      }
    }
    return new FolderSnapshotStore(folder);
  }

  @Override
  public List<StoredFile> list(String below) {
    var prefix = below.isEmpty() ? "" : below + "/";
    return places(prefix).stream()
        .flatMap(place -> DISK.listIfExists(place).stream())
        .distinct()
        .sorted()
        .flatMap(name -> find(prefix + name).stream())
        .toList();
  }

  @Override
  public List<String> listFolders(String below) {
    return places(below + "/").stream()
        .filter(DISK::exists)
        .flatMap(place -> PortableFileNames.children(place).stream())
        .filter(ImmutableFileOperations::isFolder)
        .map(PortableFileNames::name)
        .distinct()
        .toList();
  }

  /**
   * Returns the paths at which the named file may be stored. New files are written to the first
   * path.
   */
  private List<Path> places(String name) {
    int slash = name.indexOf('/');
    var collection = slash < 0 ? "" : name.substring(0, slash);
    var portable = collection.isEmpty() ? "" : PortableFileNames.portable(collection);
    var current = PortableFileNames.resolve(folder, portable + name.substring(collection.length()));
    return portable.equals(collection) || !hasFolder(collection)
        ? List.of(current)
        : List.of(current, PortableFileNames.resolve(folder, name));
  }

  /**
   * Returns true if a folder with exactly this name exists. Compares against the directory listing,
   * because the file system may be case-insensitive.
   */
  private boolean hasFolder(String collection) {
    return !PortableFileNames.isHashed(collection)
        && DISK.exists(PortableFileNames.resolve(folder, collection))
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
    return ImmutableFileOperations.isFile(file)
        ? Optional.of(
            new StoredFile(
                name, ImmutableFileOperations.size(file), ImmutableFileOperations.modified(file)))
        : UnpackedSnapshot.at(file)
            .map(one -> new StoredFile(name, sizeOf(one), ImmutableFileOperations.modified(file)));
  }

  /** A damaged snapshot counts as empty, so that it can be listed and deleted. Reading it fails. */
  private static long sizeOf(UnpackedSnapshot snapshot) {
    try {
      return snapshot.sizeBytes();
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return 0;
    }
  }

  @Override
  public InputStream read(String name) {
    return UnpackedSnapshot.open(locate(name));
  }

  @Override
  public Optional<Path> localPath(String name) {
    return Optional.of(locate(name));
  }

  @Override
  public void add(Path file, String name) {
    ImmutableFileOperations.publish(file, place(name));
  }

  @Override
  public void write(String name, byte[] content) {
    DISK.replace(place(name), content);
  }

  @Override
  public void write(String name, ByteBuffer content) {
    LocalDisk.INSTANCE.replace(place(name), content);
  }

  /** Atomic only within this process. */
  @Override
  public synchronized boolean replace(StoredFile seen, byte[] content) {
    boolean isUnchanged = find(seen.name()).equals(Optional.of(seen));
    if (isUnchanged) {
      write(seen.name(), content);
    }
    return isUnchanged;
  }

  private Path place(String name) {
    var file = places(name).getFirst();
    DISK.createFolder(file.resolveSibling(""));
    return file;
  }

  @Override
  public Duration maxRemovalDelay() {
    return MAX_REMOVAL_DELAY;
  }

  @Override
  public void remove(String name) {
    for (var file : places(name)) {
      UnpackedSnapshot.at(file).ifPresentOrElse(UnpackedSnapshot::delete, () -> DISK.delete(file));
    }
  }

  @Override
  public void removeEmptyFolder(String name) {
    for (var place : places(name)) {
      ImmutableFileOperations.deleteIfEmpty(place);
    }
  }
}
