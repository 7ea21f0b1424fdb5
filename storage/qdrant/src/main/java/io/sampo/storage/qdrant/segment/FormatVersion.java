package io.sampo.storage.qdrant.segment;

import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Checks the {@code version.info} of a segment or a collection. */
public final class FormatVersion {
  public static final String FILE = "version.info";

  private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.\\d+\\s*");
  private static final int MAX_BYTES = 32;

  private FormatVersion() {}

  /**
   * Rejects a format newer than 0.{@code minor}.x. Older versions pass this check, and are
   * validated when their files are read.
   */
  public static void requireAtMost(SourceFile file, String kind, int minor) {
    var bytes = file.read(0, (int) Math.min(file.size(), MAX_BYTES));
    var text = StandardCharsets.US_ASCII.decode(bytes).toString();
    var version = VERSION.matcher(text);
    file.require(version.matches(), "it holds no version");
    if (Integer.parseInt(version.group(1)) > 0 || Integer.parseInt(version.group(2)) > minor) {
      throw UnreadableQdrantDataException.unsupported(
          file.path(), "the newer " + kind + " format " + text.strip());
    }
  }

  /** Rejects a folder with a file that only Qdrant's serverless mode writes. */
  static void rejectServerless(SourceFolder folder, String file) {
    if (folder.has(file)) {
      throw UnreadableQdrantDataException.unsupported(
          folder.pathOf(file), "Qdrant's serverless format");
    }
  }
}
