package io.sampo.storage.io;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * Utilities for files that are written once and then streamed, linked or moved whole. Methods throw
 * {@link StorageException}; the returned streams throw {@link IOException}.
 */
public final class ImmutableFileOperations {
  private ImmutableFileOperations() {}

  /** Opens an unbuffered input stream; callers should read large chunks. */
  public static InputStream read(Path file) {
    return FileCalls.get(file, () -> Files.newInputStream(file));
  }

  /** Opens an input stream that deletes the file when it is closed. */
  public static InputStream readAndDelete(Path file) {
    return FileCalls.get(file, () -> Files.newInputStream(file, DELETE_ON_CLOSE));
  }

  /** Opens a stream over a range, which must be within the file. */
  public static InputStream read(Path file, long offsetBytes, long lengthBytes) {
    return part(read(file), file, offsetBytes, lengthBytes);
  }

  /** Restricts a file's stream to a range. Closes {@code in} on close or on failure. */
  public static InputStream part(InputStream in, Path file, long offsetBytes, long lengthBytes) {
    try {
      in.skipNBytes(offsetBytes);
      return BoundedInputStream.builder().setInputStream(in).setMaxCount(lengthBytes).get();
    } catch (IOException e) {
      FileCalls.run(file, in::close);
      throw StorageException.of(file, e);
    }
  }

  /** Maps a prefix, which must be within the file, until the result is garbage collected. */
  public static MemorySegment map(Path file, long lengthBytes) {
    return map(file, lengthBytes, Arena.ofAuto());
  }

  /** Maps a prefix, which must be within the file, until the arena closes. */
  public static MemorySegment map(Path file, long lengthBytes, Arena arena) {
    try (var channel = FileChannel.open(file)) {
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, lengthBytes, arena);
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  /** Creates a file and returns an unbuffered stream. Fails if the file exists. */
  public static OutputStream write(Path file) {
    return FileCalls.get(file, () -> Files.newOutputStream(file, CREATE_NEW, WRITE));
  }

  /**
   * Like {@link #write}, but blocks of zeros become holes. Not for content of unknown length, whose
   * zeros no full disk would stop.
   */
  public static OutputStream writeWithHoles(Path file) {
    return FileCalls.get(file, () -> FileHoles.stream(FileChannel.open(file, CREATE_NEW, WRITE)));
  }

  /** Hard-links {@code file} as {@code name}, or copies it if the file system cannot link. */
  public static void link(Path file, Path name) {
    try {
      Files.createLink(name, file);
    } catch (UnsupportedOperationException | IOException _) {
      copy(file, name);
    }
  }

  private static void copy(Path file, Path to) {
    FileCalls.run(to, () -> Files.copy(file, to, StandardCopyOption.REPLACE_EXISTING));
  }

  /** Copies a prefix, which must be within the file, to a new file. */
  public static void copy(Path file, long lengthBytes, Path to) {
    try (var in = read(file, 0, lengthBytes);
        var out = writeWithHoles(to)) {
      long copied = in.transferTo(out);
      if (copied < lengthBytes) {
        throw StorageException.corrupt(
            file, copied, "the file ends " + (lengthBytes - copied) + " bytes early");
      }
    } catch (IOException e) {
      throw StorageException.of(to, e);
    }
  }

  /** Renames a file atomically, without an fsync. */
  public static void rename(Path file, Path name) {
    FileCalls.run(name, () -> Files.move(file, name, StandardCopyOption.ATOMIC_MOVE));
  }

  /** Fsyncs a file and durably renames it. A directory's content must already be durable. */
  public static void publish(Path file, Path name) {
    if (!isFolder(file)) {
      try (var open = LocalDisk.INSTANCE.open(file)) {
        IncrementalFsync.force(open);
      }
    }
    rename(file, name);
    LocalDisk.INSTANCE.forceFolder(name.toAbsolutePath().resolveSibling(""));
  }

  /**
   * Returns true if all names in a directory match. It stops reading at the first that does not.
   */
  public static boolean containsOnly(Path folder, Predicate<String> names) {
    Predicate<Path> matches = child -> names.test(PortableFileNames.name(child));
    return FileCalls.get(
        folder, () -> PortableFileNames.list(folder, all -> all.allMatch(matches)));
  }

  /** Deletes a directory unless it has entries, which another thread may be adding. */
  public static void deleteIfEmpty(Path folder) {
    try {
      Files.deleteIfExists(folder);
    } catch (DirectoryNotEmptyException _) {
      // It is still in use.
    } catch (IOException e) {
      throw StorageException.of(folder, e);
    }
  }

  public static boolean isFile(Path path) {
    return attributes(path).filter(BasicFileAttributes::isRegularFile).isPresent();
  }

  /** Returns true if a file has further hard links. */
  public static boolean isLinked(Path file) {
    return isLinked(file, false);
  }

  static boolean isLinked(Path file, boolean ifUncounted) {
    try {
      return (int) Files.getAttribute(file, "unix:nlink") > 1;
    } catch (NoSuchFileException _) {
      return false;
    } catch (UnsupportedOperationException _) {
      return ifUncounted; // the file system does not count links
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  public static boolean isFolder(Path path) {
    return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  /** Returns empty only for an absent file, whereas {@link Files#exists} hides every error. */
  static Optional<BasicFileAttributes> attributes(Path path) {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      if (SystemError.behind(e).equals(Optional.of(SystemError.NAME_TOO_LONG))) {
        return Optional.empty();
      }
      throw StorageException.of(path, e);
    }
  }

  /** Returns the canonical path of an existing file, with symbolic links resolved. */
  public static Path real(Path path) {
    return FileCalls.get(path, path::toRealPath);
  }

  public static long size(Path file) {
    return FileCalls.get(file, () -> Files.size(file));
  }

  public static Instant modified(Path file) {
    return FileCalls.get(file, () -> Files.getLastModifiedTime(file).toInstant());
  }

  public static void setModified(Path file, Instant time) {
    FileCalls.run(file, () -> Files.setLastModifiedTime(file, FileTime.from(time)));
  }

  /**
   * Returns when a file was last written, linked or renamed. A new hard link has an old {@link
   * #modified} time.
   */
  public static Instant statusChanged(Path file) {
    return FileCalls.get(
        file, () -> ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant());
  }
}
