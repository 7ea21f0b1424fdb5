package io.sampo.cluster.backup.archive;

import io.sampo.storage.hash.Crc32c;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a chunk's file name. They tell enough that ranges can be derived from a listing, and
 * that a restore reads only the chunks that it needs.
 *
 * @param number the position in the chain; two chunks may have the same after a failure
 * @param term a catalog index at which its writer had the claim, so a successor's is higher
 * @param completeMillis this and the earlier chunks have every write acknowledged before that time
 * @param oldestMillis the earliest time of anything in the chunk
 * @param parts a letter for each kind of content
 * @param checksum the checksum of the content, which also tells chunks with the same number apart
 * @param parent the {@link #id} of the chunk that it continues; absent in the first one, and in
 *     those that release 0.3.0 has written, or 0.4.0 beside it
 */
record ChunkName(
    long number,
    long term,
    long completeMillis,
    long oldestMillis,
    String parts,
    int checksum,
    @Nullable Integer parent) {
  static final String OPERATIONS = "o";
  static final String DEFINITIONS = "d";
  static final String VECTOR_DROPS = "v";

  /**
   * Orders chunks by their term first, because a former writer may go on to store higher numbers
   * than its successor.
   */
  static final Comparator<ChunkName> BY_WRITER =
      Comparator.comparingLong(ChunkName::term)
          .thenComparingLong(ChunkName::number)
          .thenComparingLong(ChunkName::completeMillis);

  private static final Pattern FORM =
      Pattern.compile(
          "(\\d{10})_(\\d{1,18})_(\\d{1,18})_(\\d{1,18})_([a-z]*)_([0-9a-f]{8})(?:x([0-9a-f]{8}))?\\.chunk");

  /** Returns empty for another file, such as an unfinished one. */
  static Optional<ChunkName> parse(String file) {
    return Optional.of(FORM.matcher(file))
        .filter(Matcher::matches)
        .map(name ->
            new ChunkName(
                Long.parseLong(name.group(1)),
                Long.parseLong(name.group(2)),
                Long.parseLong(name.group(3)),
                Long.parseLong(name.group(4)),
                name.group(5),
                HexFormat.fromHexDigits(name.group(6)),
                name.group(7) == null ? null : HexFormat.fromHexDigits(name.group(7))));
  }

  /** Returns the prefix of the file names with this number. Prefixes sort like their numbers. */
  static String prefix(long number) {
    return String.format(Locale.ROOT, "%010d", number);
  }

  boolean has(String part) {
    return parts.contains(part);
  }

  String file() {
    return String.format(
        Locale.ROOT,
        "%s_%d_%d_%d_%s_%08x%s.chunk",
        prefix(number),
        term,
        completeMillis,
        oldestMillis,
        parts,
        checksum,
        parent == null ? "" : "x" + HexFormat.of().toHexDigits(parent));
  }

  /**
   * Returns the checksum of the file name. The name has the content's checksum and the parent's id,
   * so this identifies the chunk with all its ancestors.
   */
  int id() {
    return Crc32c.of(file().getBytes(StandardCharsets.US_ASCII));
  }
}
