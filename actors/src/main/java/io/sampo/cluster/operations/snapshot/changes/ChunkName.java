package io.sampo.cluster.operations.snapshot.changes;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a listing tells of a chunk, so that ranges and restores read few chunks.
 *
 * @param number the position in the chain; two chunks may have the same after a failure
 * @param term a catalog index at which its writer had the claim, so a successor's is higher
 * @param completeMillis this and the earlier chunks have every write acknowledged before that time
 * @param oldestMillis the earliest time of anything in the chunk
 * @param parts a letter for each kind of content
 * @param checksum that of the content, which also tells chunks with the same number apart
 */
record ChunkName(
    long number, long term, long completeMillis, long oldestMillis, String parts, int checksum) {
  static final String OPERATIONS = "o";
  static final String DEFINITIONS = "d";
  static final String VECTOR_DROPS = "v";

  /** A former writer may store higher numbers than its successor. */
  static final Comparator<ChunkName> BY_WRITER =
      Comparator.comparingLong(ChunkName::term)
          .thenComparingLong(ChunkName::number)
          .thenComparingLong(ChunkName::completeMillis);

  private static final Pattern FORM =
      Pattern.compile(
          "(\\d{10})_(\\d{1,18})_(\\d{1,18})_(\\d{1,18})_([a-z]*)_([0-9a-f]{8})\\.chunk");

  /** Returns empty for another file, such as an unfinished one. */
  static Optional<ChunkName> parse(String file) {
    return Optional.of(FORM.matcher(file))
        .filter(Matcher::matches)
        .map(
            name ->
                new ChunkName(
                    Long.parseLong(name.group(1)),
                    Long.parseLong(name.group(2)),
                    Long.parseLong(name.group(3)),
                    Long.parseLong(name.group(4)),
                    name.group(5),
                    HexFormat.fromHexDigits(name.group(6))));
  }

  boolean has(String part) {
    return parts.contains(part);
  }

  String file() {
    return String.format(
        Locale.ROOT,
        "%010d_%d_%d_%d_%s_%08x.chunk",
        number,
        term,
        completeMillis,
        oldestMillis,
        parts,
        checksum);
  }
}
