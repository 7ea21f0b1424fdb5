package io.sampo.storage.qdrant.source;

import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a Qdrant snapshot or storage folder is damaged or has an unknown format. The
 * exception's message refers to that source as "it".
 */
public final class UnreadableQdrantDataException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Limits how much of the input an error message quotes. */
  private static final int MAX_QUOTED_CHARS = 300;

  public UnreadableQdrantDataException(String message) {
    super(message);
  }

  /** Reports invalid content at {@code path}, which is empty for the source itself. */
  public static UnreadableQdrantDataException damaged(String path, String detail) {
    return new UnreadableQdrantDataException(subject(path) + " is damaged: " + printable(detail));
  }

  public static UnreadableQdrantDataException missing(String path) {
    return new UnreadableQdrantDataException(printable(path) + " is missing in it");
  }

  /**
   * Creates the error for an unsupported format. The message suggests importing from a running
   * Qdrant server instead.
   */
  public static UnreadableQdrantDataException unsupported(String path, String format) {
    return new UnreadableQdrantDataException(
        ("%s uses %s, which this version of Sampo does not read. Load the data in the version of"
                + " Qdrant that wrote it, and copy it from the running server with `sampo import URL`")
            .formatted(subject(path), printable(format)));
  }

  /** Reports data in RocksDB, which current versions of Qdrant cannot load either. */
  public static UnreadableQdrantDataException rocksDb(String path) {
    return new UnreadableQdrantDataException(
        unsupported(path, "RocksDB").getMessage() + ". Qdrant 1.18 and later cannot load it");
  }

  /**
   * Runs {@code reader} and converts an UnreadableQdrantDataException to the checked exception that
   * callers outside the Qdrant reader packages expect.
   */
  public static <T extends @Nullable Object> T checked(Supplier<T> reader)
      throws BadSnapshotException {
    try {
      return reader.get();
    } catch (UnreadableQdrantDataException e) {
      throw new BadSnapshotException(String.valueOf(e.getMessage()));
    }
  }

  private static String subject(String path) {
    return path.isEmpty() ? "it" : printable(path) + " in it";
  }

  private static String printable(String text) {
    var shown = ErrorTextTruncator.start(text, MAX_QUOTED_CHARS);
    return shown.replaceAll("[\\p{Cc}\\p{Cs}]", "?");
  }
}
