package io.sampo.storage.snapshot;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.io.WholeFiles;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A snapshot that lies in a folder file by file, so that its files can be hard links. It is read as
 * the archive of these files.
 */
public record UnpackedSnapshot(Path folder) {
  /**
   * Lengths and names of the files in the order of the archive, one a line. Without it a folder is
   * no snapshot.
   */
  private static final String CONTENTS = "CONTENTS";

  private static final Disk DISK = LocalDisk.INSTANCE;

  /** The one at that place, if there is one. */
  public static Optional<UnpackedSnapshot> at(Path place) {
    return Optional.of(new UnpackedSnapshot(place))
        .filter(_ -> WholeFiles.isFile(place.resolve(CONTENTS)));
  }

  /** Whether there is a file or an unpacked snapshot. */
  public static boolean canOpen(Path place) {
    return WholeFiles.isFile(place) || at(place).isPresent();
  }

  /** Reads either of the two. */
  public static InputStream open(Path place) {
    return at(place)
        .<InputStream>map(UnpackedSnapshot::archive)
        .orElseGet(() -> WholeFiles.read(place));
  }

  /** Makes these files of the folder a snapshot. Durable on return. */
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
            .map(name -> WholeFiles.size(folder.resolve(name)) + " " + name + "\n")
            .collect(Collectors.joining());
    DISK.replace(folder.resolve(CONTENTS), lines.getBytes(StandardCharsets.UTF_8));
  }

  /** What a crash leaves of it is no snapshot. */
  public void delete() {
    DISK.delete(folder.resolve(CONTENTS));
    DISK.forceFolder(folder);
    DISK.delete(folder);
  }

  /** The length of its archive. */
  public long sizeBytes() {
    return archive().sizeBytes();
  }

  private PackingStream archive() {
    var lines = new String(DISK.read(folder.resolve(CONTENTS)), StandardCharsets.UTF_8).lines();
    return new PackingStream(folder, lines.map(this::entry).toList());
  }

  private Tar.Entry entry(String line) {
    if (!line.matches("\\d{1,18} \\w[\\w./-]{0,99}") || line.contains("..")) {
      throw new StorageException(
          new StorageFailure.Corrupt(
              folder.resolve(CONTENTS), 0, "a line is no length and name of a file"));
    }
    int blank = line.indexOf(' ');
    return new Tar.Entry(line.substring(blank + 1), Long.parseLong(line.substring(0, blank)));
  }
}
