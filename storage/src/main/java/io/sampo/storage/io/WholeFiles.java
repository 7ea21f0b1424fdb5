package io.sampo.storage.io;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;

/**
 * Files that are written once, read from their beginning to their end and moved as a whole. All
 * methods throw {@link StorageException}; streams fail with {@link IOException}, as streams do.
 */
public final class WholeFiles {
  private WholeFiles() {}

  /** Reads without a buffer: to be asked for large pieces. */
  public static InputStream read(Path file) {
    try {
      return Files.newInputStream(file);
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  /** Reads a file that nobody needs afterwards: it is gone when the stream is closed. */
  public static InputStream readAndDelete(Path file) {
    try {
      return Files.newInputStream(file, StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  /** Reads a part of a file, which must have it. */
  public static InputStream read(Path file, long offsetBytes, long lengthBytes) {
    return part(read(file), file, offsetBytes, lengthBytes);
  }

  /** A part of the content of a file; closes {@code in} when it is closed or fails. */
  public static InputStream part(InputStream in, Path file, long offsetBytes, long lengthBytes) {
    try {
      in.skipNBytes(offsetBytes);
      return new FirstBytes(in, lengthBytes);
    } catch (IOException e) {
      try {
        in.close();
      } catch (IOException also) {
        e.addSuppressed(also);
      }
      throw StorageException.of(file, e);
    }
  }

  /**
   * Maps the beginning of a file, which must have it, for as long as something refers to the
   * result.
   */
  public static MemorySegment map(Path file, long lengthBytes) {
    try (var channel = FileChannel.open(file)) {
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, lengthBytes, Arena.ofAuto());
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  /** Writes a new file without a buffer; fails where there is one. */
  public static OutputStream write(Path file) {
    try {
      return Files.newOutputStream(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  /** Gives a file a second name; where the file system cannot, the name gets a copy. */
  public static void link(Path file, Path name) {
    try {
      Files.createLink(name, file);
    } catch (UnsupportedOperationException | IOException _) {
      copy(file, name);
    }
  }

  private static void copy(Path file, Path to) {
    try {
      Files.copy(file, to, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw StorageException.of(to, e);
    }
  }

  /** Writes the beginning of a file to a new one. */
  public static void copy(Path file, long lengthBytes, Path to) {
    try (var in = read(file, 0, lengthBytes);
        var out = write(to)) {
      in.transferTo(out);
    } catch (IOException e) {
      throw StorageException.of(to, e);
    }
  }

  /** Gives a file another name, which is not durable on return. */
  public static void rename(Path file, Path name) {
    try {
      Files.move(file, name, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw StorageException.of(name, e);
    }
  }

  /**
   * Makes a file durable and then gives it its name, which is durable on return. A folder must be
   * durable before.
   */
  public static void publish(Path file, Path name) {
    if (!isFolder(file)) {
      try (var open = LocalDisk.INSTANCE.open(file)) {
        WriteBehind.force(open);
      }
    }
    rename(file, name);
    LocalDisk.INSTANCE.forceFolder(name.toAbsolutePath().resolveSibling(""));
  }

  /** Whether there is a file, not a folder. */
  public static boolean isFile(Path path) {
    return Files.isRegularFile(path);
  }

  public static boolean isFolder(Path path) {
    return Files.isDirectory(path);
  }

  /** The path without links and detours; of a file that exists. */
  public static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      throw StorageException.of(path, e);
    }
  }

  public static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  /** When it was last written to. */
  public static Instant modified(Path file) {
    try {
      return Files.getLastModifiedTime(file).toInstant();
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }
}
