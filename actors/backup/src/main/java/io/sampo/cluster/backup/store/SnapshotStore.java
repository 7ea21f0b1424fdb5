package io.sampo.cluster.backup.store;

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores whole files under slash-separated names such as {@code c/one.snapshot}. Thread-safe;
 * methods block.
 */
public interface SnapshotStore {
  /**
   * The metadata of a stored file.
   *
   * @param archived true if the store reports a storage class that cannot be read directly, such as
   *     Glacier
   * @param tag differs for other content, if the store has such tags
   */
  public record StoredFile(
      String name, long sizeBytes, Instant written, boolean archived, @Nullable String tag) {
    public StoredFile(String name, long sizeBytes, Instant written) {
      this(name, sizeBytes, written, false, null);
    }

    /** Returns the file name without its folders. */
    public String shortName() {
      return name.substring(name.lastIndexOf('/') + 1);
    }
  }

  /** Lists the files directly in a folder, sorted by name. */
  List<StoredFile> list(String folder);

  /** Lists the short names of the folders directly in a folder, in no order. */
  List<String> listFolders(String folder);

  Optional<StoredFile> find(String name);

  /** Opens an existing file. The caller closes the stream. */
  InputStream read(String name);

  /**
   * Reads a small file in full.
   *
   * @throws BadSnapshotException if a local file opens but cannot be read, as with a bad sector
   */
  default byte[] readDescriptor(String name) throws BadSnapshotException {
    return drain(name, read(name));
  }

  /** Reads and closes a stream of a file. It fails like {@link #readDescriptor}. */
  default byte[] drain(String name, InputStream in) throws BadSnapshotException {
    try (in) {
      return in.readAllBytes();
    } catch (IOException e) {

      if (localPath(name).isPresent() && StorageException.isLoss(e)) {
        throw new BadSnapshotException(name + " cannot be read: " + e.getMessage());
      }
      throw StorageException.of(Path.of(name), e);
    }
  }

  /** Opens a byte range, which must be within the file. */
  default InputStream read(String name, long offsetBytes, long lengthBytes) {
    return ImmutableFileOperations.part(read(name), Path.of(name), offsetBytes, lengthBytes);
  }

  /** Returns the path that a name has or would have, if the store is in this peer's file system. */
  default Optional<Path> localPath(String name) {
    return Optional.empty();
  }

  /** Durably adds a local file to the store. The source file may be moved. */
  void add(Path file, String name);

  /** Durably writes a small file, replacing any file with that name. */
  void write(String name, byte[] content);

  /** Writes the remaining bytes of a buffer in the same way. */
  default void write(String name, ByteBuffer content) {
    var bytes = new byte[content.remaining()];
    content.get(bytes);
    write(name, bytes);
  }

  /**
   * Writes a small file, unless it has changed since {@link #find} described it. A store without
   * conditional writes may miss that change.
   *
   * @return false if it has changed, which may be due to an earlier attempt of this call
   */
  default boolean replace(StoredFile seen, byte[] content) {
    write(seen.name(), content);
    return true;
  }

  /** Deletes a file if it exists. */
  void remove(String name);

  /** Deletes a folder if it is empty. Only a file system has such folders. */
  default void removeEmptyFolder(String folder) {}

  /** The outcome of one attempt to delete a file. */
  enum Removal {
    DONE,
    /** The store reported a transient failure, so the attempt is over. */
    FAILED,
    /** The store did not respond, and may still delete the file. */
    UNKNOWN
  }

  /** Deletes a file without retrying. Throws if a retry would not help. */
  default Removal tryRemove(String name) {
    remove(name);
    return Removal.DONE;
  }

  /** Returns how long after its start a deletion can take effect. */
  Duration maxRemovalDelay();
}
