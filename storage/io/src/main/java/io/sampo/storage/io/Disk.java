package io.sampo.storage.io;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The file system interface, through which tests inject disk faults. All methods are thread-safe
 * and throw {@link StorageException}.
 */
public interface Disk {
  /** Creates a file for reading and writing. Other links to a replaced file keep its content. */
  DiskFile create(Path file);

  /** Opens an existing file for reading and writing. */
  DiskFile open(Path file);

  /**
   * Makes a file safe to change. If it has other hard links, durably replaces it with a copy of its
   * first {@code lengthBytes}.
   */
  void unshare(Path file, long lengthBytes);

  /**
   * Reads a range of a file and passes it to {@code chunks}. Bypasses the page cache if the file
   * system allows. An unreadable range is reported as {@code Corrupt}.
   *
   * @param offsetBytes a multiple of 1 MiB
   */
  default void readUncached(
      Path file, long offsetBytes, long lengthBytes, Consumer<ByteBuffer> chunks) {
    DirectIoReader.read(file, offsetBytes, lengthBytes, chunks);
  }

  /**
   * Allocates zeroed memory backed by an unlinked temporary file, so that the OS can page it out.
   * The file is freed with the arena.
   *
   * @param file a temporary name, used only during creation
   */
  MemorySegment scratch(Path file, long bytes, Arena arena);

  /** Returns the budget of the node that stores a path. Reads no file. */
  default DiskBudget budget(Path path) {
    return DiskBudget.find(path).orElse(DiskBudget.UNLIMITED);
  }

  /** Returns true if this disk only serves to inspect files. */
  default boolean isReadOnly() {
    return false;
  }

  /** Returns false only if the file is known to be absent, and throws if that cannot be told. */
  boolean exists(Path file);

  /** Reads a small file in full. */
  byte[] read(Path file);

  /** Atomically and durably replaces a file's content. */
  void replace(Path file, byte[] content);

  /**
   * Atomically replaces a file's content without an fsync, so a machine crash may lose it. For
   * purely informational files.
   */
  void replaceWithoutSync(Path file, byte[] content);

  /** Durably creates a directory and any missing parents. */
  void createFolder(Path folder);

  /** Fsyncs a directory, making its entries durable. */
  void forceFolder(Path folder);

  /** Deletes a file or a directory tree, if it exists. */
  void delete(Path path);

  /**
   * Returns the present mappings of the files in a segment's directory, or in the subdirectories of
   * a shard's. No later call returns them again.
   */
  default Mappings detach(Path folder) {
    return Mappings.NONE;
  }

  /** Like {@link #detach(Path)}, for the mapping of one whole file in a segment's directory. */
  default Mappings detach(Path folder, MemorySegment whole) {
    return Mappings.NONE;
  }

  /** Returns the sorted names in a directory. */
  List<String> list(Path folder);

  /** Like {@link #list}, but an absent directory has no names. */
  default List<String> listIfExists(Path folder) {
    return exists(folder) ? list(folder) : List.of();
  }
}
