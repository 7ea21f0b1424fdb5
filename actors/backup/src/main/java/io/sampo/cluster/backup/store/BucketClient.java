package io.sampo.cluster.backup.store;

import io.sampo.cluster.backup.store.SnapshotStore.Removal;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The requests that a {@link BucketSnapshotStore} needs of a cloud. The store repeats a call that
 * throws an {@link IOException}, unless that is a final {@link BucketException}. Keys include the
 * prefix; the names of results do not. Thread-safe.
 */
interface BucketClient {
  /** The usual size of a part of an upload: small enough that resending it is cheap. */
  long PART_BYTES = 16L << 20;

  /**
   * A page of a listing, which may be empty although others follow.
   *
   * @param folders the key prefixes of the folders, with their last slash
   * @param next identifies the next page; null or empty after the last
   */
  record Page(List<StoredFile> files, List<String> folders, @Nullable String next) {}

  /**
   * A download that has begun.
   *
   * @param lengthBytes negative if unknown
   * @param isRange false if the response has the whole object
   */
  record Download(InputStream content, long lengthBytes, boolean isRange, @Nullable String tag) {}

  /** Lists what is directly below a key prefix. */
  Page list(String prefix, @Nullable String page) throws IOException;

  Optional<StoredFile> find(String key) throws IOException;

  /** Starts a download, which fails if the object's tag is not {@code tag}. */
  Download get(String key, @Nullable String range, @Nullable String tag) throws IOException;

  /** Writes an object in one request, which gets status 412 if its tag is not {@code tag}. */
  void put(String key, UploadContent content, @Nullable String tag) throws IOException;

  /** Writes a large object, which appears only once it is complete. */
  void putInParts(String key, Path file, long sizeBytes, BucketRetrier retrier);

  /** Deletes an object if it exists. */
  void delete(String key) throws IOException;

  /**
   * Sends one request to delete an object, and returns its outcome. A client whose {@link #delete}
   * can send several must override it.
   *
   * @throws BucketException if the error is final
   */
  default Removal tryDelete(String key) throws BucketException {
    try {
      delete(key);
      return Removal.DONE;
    } catch (BucketException e) {
      if (!e.isTransient()) {
        throw e;
      }
      // If a gateway gave up, the service behind it may have the request.
      return e.status() <= 500 || e.status() == 503 ? Removal.FAILED : Removal.UNKNOWN;
    } catch (IOException _) {
      return Removal.UNKNOWN;
    }
  }

  /** Deletes an empty folder, in a bucket that has real folders. */
  default void deleteEmptyFolder(String key) throws IOException {}
}
