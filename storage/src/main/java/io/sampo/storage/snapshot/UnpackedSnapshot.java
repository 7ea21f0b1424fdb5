package io.sampo.storage.snapshot;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A snapshot stored as a directory of individual files, so that they can be hard links. Readers see
 * it as a tar archive.
 */
public record UnpackedSnapshot(Path folder) {
  /**
   * Name of the file that lists each entry's length and name in archive order. Its presence marks
   * the directory as a snapshot.
   */
  private static final String CONTENTS = "CONTENTS";

  private static final Disk DISK = LocalDisk.INSTANCE;

  /** Returns the snapshot stored as a directory at this path, or empty if there is none. */
  public static Optional<UnpackedSnapshot> at(Path place) {
    return Optional.of(new UnpackedSnapshot(place))
        .filter(_ -> ImmutableFileOperations.isFile(place.resolve(CONTENTS)));
  }

  /** Returns true if the path is a regular file or a snapshot stored as a directory. */
  public static boolean canOpen(Path place) {
    return ImmutableFileOperations.isFile(place) || at(place).isPresent();
  }

  /** Opens the snapshot at this path, a tar file or a directory, as a tar stream. */
  public static InputStream open(Path place) {
    return at(place)
        .<InputStream>map(UnpackedSnapshot::tar)
        .orElseGet(() -> ImmutableFileOperations.read(place));
  }

  /** Fsyncs the named files and writes the list that marks their directory as a snapshot. */
  public void seal(List<String> names) {
    for (var name : names) {
      try (var file = DISK.open(folder.resolve(name))) {
        file.force();
      }
    }
    names.stream()
        .map(name -> folder.resolve(name).resolveSibling(""))
        .distinct()
        .forEach(DISK::forceFolder);
    var lines =
        names.stream()
            .map(name -> ImmutableFileOperations.size(folder.resolve(name)) + " " + name + "\n")
            .collect(Collectors.joining());
    DISK.replace(folder.resolve(CONTENTS), lines.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Deletes the snapshot. The marker file is deleted first, so that files left by a crash are never
   * mistaken for a snapshot.
   */
  public void delete() {
    DISK.delete(folder.resolve(CONTENTS));
    DISK.forceFolder(folder);
    DISK.delete(folder);
  }

  /** Returns the size of the snapshot as an archive. */
  public long sizeBytes() {
    return tar().sizeBytes();
  }

  private SnapshotTarStream tar() {
    var lines = new String(DISK.read(folder.resolve(CONTENTS)), StandardCharsets.UTF_8).lines();
    return new SnapshotTarStream(folder, lines.map(this::entry).toList());
  }

  private Tar.Entry entry(String line) {
    if (!line.matches("\\d{1,18} \\w[\\w./-]{0,99}") || line.contains("..")) {
      throw new StorageException(
          new StorageFailure.Corrupt(
              folder.resolve(CONTENTS), 0, "a line does not consist of a file length and name"));
    }
    int blank = line.indexOf(' ');
    return new Tar.Entry(line.substring(blank + 1), Long.parseLong(line.substring(0, blank)));
  }
}
