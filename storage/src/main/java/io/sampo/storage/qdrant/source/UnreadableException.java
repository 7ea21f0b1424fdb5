package io.sampo.storage.qdrant.source;

import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Thrown for damaged input or an unknown format. In the message, "it" stands for the snapshot or
 * folder being read.
 */
public final class UnreadableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Limits how much of the input an error message quotes. */
  private static final int MAX_QUOTED_CHARS = 300;

  public UnreadableException(String message) {
    super(message);
  }

  /** Reports invalid content at {@code path}, which is empty for the source itself. */
  public static UnreadableException damaged(String path, String detail) {
    return new UnreadableException(subject(path) + " is damaged: " + printable(detail));
  }

  public static UnreadableException missing(String path) {
    return new UnreadableException(printable(path) + " is missing in it");
  }

  /**
   * Creates the error for an unsupported format. The message suggests importing from a running
   * Qdrant server instead.
   */
  public static UnreadableException unsupported(String path, String format) {
    return new UnreadableException(
        ("%s uses %s, which this version of Sampo does not read. Load the data in Qdrant, and copy"
                + " it from the running server with `sampo import URL`")
            .formatted(subject(path), printable(format)));
  }

  /**
   * Runs {@code reader} and converts an UnreadableException to the checked exception that callers
   * outside the Qdrant reader packages expect.
   */
  public static <T extends @Nullable Object> T checked(Supplier<T> reader)
      throws BadSnapshotException {
    try {
      return reader.get();
    } catch (UnreadableException e) {
      throw new BadSnapshotException(String.valueOf(e.getMessage()));
    }
  }

  private static String subject(String path) {
    return path.isEmpty() ? "it" : printable(path) + " in it";
  }

  private static String printable(String text) {
    var shown =
        text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text;
    return shown.replaceAll("[\\p{Cc}\\p{Cs}]", "?");
  }
}
