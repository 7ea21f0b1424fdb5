package io.sampo.storage.snapshot;

import io.sampo.storage.hash.Sha256;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /**
   * Name of the file with the SHA-256 of {@link #CONTENTS} and the first entry, which is the
   * header. The shards' manifests cover the other entries. Releases up to 0.5.0 neither write nor
   * read it.
   */
  private static final String CHECKSUM = "CHECKSUM";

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
    var contents = lines.getBytes(StandardCharsets.UTF_8);
    DISK.replace(folder.resolve(CHECKSUM), checksum(contents, names.stream()));
    DISK.replace(folder.resolve(CONTENTS), contents);
  }

  private byte[] checksum(byte[] contents, Stream<String> names) {
    var digest = Sha256.digest();
    digest.update(contents);
    names.findFirst().ifPresent(header -> digest.update(DISK.read(folder.resolve(header))));
    return Sha256.hex(digest).getBytes(StandardCharsets.US_ASCII);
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
    var contents = DISK.read(folder.resolve(CONTENTS));
    var entries = new String(contents, StandardCharsets.UTF_8).lines().map(this::entry).toList();
    var stored = folder.resolve(CHECKSUM);
    if (DISK.exists(stored)
        && !Arrays.equals(
            DISK.read(stored), checksum(contents, entries.stream().map(Tar.Entry::name)))) {
      throw StorageException.corrupt(
          folder, 0, "its header or its " + CONTENTS + " does not match its " + CHECKSUM);
    }
    return new SnapshotTarStream(folder, entries);
  }

  private Tar.Entry entry(String line) {
    if (!line.matches("\\d{1,18} \\w[\\w./-]{0,99}") || line.contains("..")) {
      throw StorageException.corrupt(
          folder.resolve(CONTENTS), 0, "a line does not consist of a file length and name");
    }
    int blank = line.indexOf(' ');
    return new Tar.Entry(line.substring(blank + 1), Long.parseLong(line.substring(0, blank)));
  }
}
