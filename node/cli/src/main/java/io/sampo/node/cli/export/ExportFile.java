package io.sampo.node.cli.export;

import io.sampo.node.cli.failure.CommandFailure;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.io.function.IOFunction;

/** The destination of an export. A regular file gets its name only when it is complete. */
public final class ExportFile {
  private static final int BUFFER_BYTES = 1 << 16;

  private ExportFile() {}

  /** Returns the format that a file's name stands for. */
  public static Optional<Exporter.Format> formatOf(String name) {
    if (name.matches("(?is).*\\.(parquet|pq)")) {
      return Optional.of(Exporter.Format.PARQUET);
    }
    return name.matches("(?is)-|.*\\.(jsonl|ndjson)(\\.gz)?")
        ? Optional.of(Exporter.Format.JSONL)
        : Optional.empty();
  }

  /** Exports to a file, or to standard output for "-". Returns the number of points. */
  public static long write(Exporter exporter, Exporter.Format format, String name) {
    return write(stream -> exporter.writeTo(stream, format), name);
  }

  /** {@code content} writes to a stream, closes it, and returns the number of items. */
  static long write(IOFunction<OutputStream, Long> content, String name) {
    try {
      if (name.equals("-")) {
        return write(content, name, new FileOutputStream(FileDescriptor.out));
      }
      var path = Path.of(name);
      if (Files.exists(path) && !Files.isRegularFile(path)) {
        return write(content, name, Files.newOutputStream(path));
      }
      var complete = Files.exists(path) ? path.toRealPath() : path;
      var partial =
          complete.resolveSibling(".sampo-export-" + ProcessHandle.current().pid() + ".tmp");
      partial.toFile().deleteOnExit();
      try {
        var replaced = attributes(complete);
        if (replaced.isPresent()) {
          Files.deleteIfExists(partial);
          Files.createFile(
              partial,
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        long points = write(content, name, Files.newOutputStream(partial));
        try (var channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
          channel.force(true);
        }
        if (replaced.isPresent()) {
          copyAccess(replaced.get(), partial);
        }
        Files.move(partial, complete, StandardCopyOption.ATOMIC_MOVE);
        return points;
      } finally {
        Files.deleteIfExists(partial);
      }
    } catch (IOException | InvalidPathException e) {
      throw CommandFailure.ofFile(
          "Cannot write " + (name.equals("-") ? "to standard output" : name),
          e,
          "Check the folder, its permissions and its free space.");
    }
  }

  private static Optional<PosixFileAttributes> attributes(Path file) throws IOException {
    var view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    return view != null && Files.exists(file)
        ? Optional.of(view.readAttributes())
        : Optional.empty();
  }

  /**
   * Gives a file the permissions, group and owner of the one that it replaces, as far as allowed.
   */
  private static void copyAccess(PosixFileAttributes replaced, Path file) throws IOException {
    var view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    var permissions = new HashSet<>(replaced.permissions());
    try {
      view.setGroup(replaced.group());
    } catch (FileSystemException _) {
      permissions.removeAll(PosixFilePermissions.fromString("---rwx---"));
    }
    try {
      view.setPermissions(permissions);
      view.setOwner(replaced.owner());
    } catch (FileSystemException _) {
      // Only root may give a file away, and some file systems have no permissions.
    }
  }

  private static long write(IOFunction<OutputStream, Long> content, String name, OutputStream file)
      throws IOException {
    try (file) {
      boolean compresses = name.toLowerCase(Locale.ROOT).endsWith(".gz");
      return content.apply(
          compresses
              ? new GZIPOutputStream(file, BUFFER_BYTES)
              : new BufferedOutputStream(file, BUFFER_BYTES));
    }
  }
}
