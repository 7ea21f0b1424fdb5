package io.sampo.node.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the text of a stored vector. It is a sparse vector itself, because only vectors can be
 * written in the same update, and because an upsert then drops both.
 */
public record TextHash(long bits) {
  private static final List<Integer> INDICES = List.of(0, 1, 2);

  /** A float holds this many bits exactly. */
  private static final int PART_BITS = 21;

  private static final long PART_MASK = (1L << PART_BITS) - 1;

  public static TextHash of(String text) {
    var digest = UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
    return new TextHash((digest.getMostSignificantBits() ^ digest.getLeastSignificantBits()) >>> 1);
  }

  /** Reads a sparse vector of a response. */
  public static Optional<TextHash> parse(@Nullable Object vector) {
    if (!(vector instanceof Map<?, ?> sparse && sparse.get("values") instanceof List<?> parts)) {
      return Optional.empty();
    }
    long bits = 0;
    for (var part : parts.reversed()) {
      bits = (bits << PART_BITS) | (part instanceof Number number ? number.longValue() - 1 : 0);
    }
    return Optional.of(new TextHash(bits));
  }

  /** Returns the sparse vector. Its values start at one, because a zero need not be stored. */
  public Map<String, List<? extends Number>> toVector() {
    var parts =
        IntStream.range(0, INDICES.size())
            .mapToObj(part -> ((bits >>> (part * PART_BITS)) & PART_MASK) + 1)
            .toList();
    return Map.of("indices", INDICES, "values", parts);
  }
}
