package io.sampo.node.export;

import io.sampo.node.admin.AdminException;
import io.sampo.node.rows.DataException;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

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
  public static long write(Exporter exporter, Exporter.Format format, String name)
      throws DataException, AdminException, InterruptedException {
    return write(stream -> exporter.writeTo(stream, format), name);
  }

  /** Writes to a stream, closes it, and returns the number of items. */
  @FunctionalInterface
  interface Content {
    long writeTo(OutputStream stream) throws IOException, AdminException, InterruptedException;
  }

  static long write(Content content, String name)
      throws DataException, AdminException, InterruptedException {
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
        long points = write(content, name, Files.newOutputStream(partial));
        try (var channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
          channel.force(true);
        }
        Files.move(partial, complete, StandardCopyOption.ATOMIC_MOVE);
        return points;
      } finally {
        Files.deleteIfExists(partial);
      }
    } catch (IOException | InvalidPathException e) {
      throw DataException.of(
          "Cannot write " + (name.equals("-") ? "to standard output" : name),
          e,
          "Check the folder, its permissions and its free space.");
    }
  }

  private static long write(Content content, String name, OutputStream file)
      throws IOException, AdminException, InterruptedException {
    try (file) {
      boolean compresses = name.toLowerCase(Locale.ROOT).endsWith(".gz");
      return content.writeTo(
          compresses
              ? new GZIPOutputStream(file, BUFFER_BYTES)
              : new BufferedOutputStream(file, BUFFER_BYTES));
    }
  }
}
