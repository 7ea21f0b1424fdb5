package io.sampo.storage.payload;

import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * Finds a sequence of bytes or tokens in one pass, however often its parts repeat (Knuth, Morris
 * and Pratt 1977). Immutable.
 */
public final class SequenceSearch {
  private final int[] wanted;

  /** At {@code n}, the longest shorter match that a match of {@code n} elements ends with. */
  private final int[] fallbacks;

  public SequenceSearch(int[] wanted) {
    this.wanted = wanted;
    fallbacks = new int[wanted.length];
    for (int n = 2; n < wanted.length; n++) {
      fallbacks[n] = advance(fallbacks[n - 1], wanted[n - 1]);
    }
  }

  /** Returns a search of UTF-8 bytes, where a byte match is also a character match. */
  public static SequenceSearch of(String part) {
    byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
    return new SequenceSearch(IntStream.range(0, bytes.length).map(i -> bytes[i]).toArray());
  }

  public int length() {
    return wanted.length;
  }

  /** Returns the length of the match after one more element. The match must be incomplete. */
  public int advance(int matched, int element) {
    int length = matched;
    while (length > 0 && wanted[length] != element) {
      length = fallbacks[length];
    }
    return wanted[length] == element ? length + 1 : 0;
  }

  /** Returns true if {@code bytes[from..to)} contains the sequence. */
  public boolean occursIn(byte[] bytes, int from, int to) {
    int matched = 0;
    for (int at = from; at < to && matched < wanted.length; at++) {
      matched = advance(matched, bytes[at]);
    }
    return matched == wanted.length;
  }

  /** Returns true if the CBOR value at this offset is a string that contains the sequence. */
  public boolean occursInValue(byte[] bytes, int at) {
    return Cbor.isString(bytes, at)
        && occursIn(
            bytes, Cbor.content(bytes, at), Cbor.content(bytes, at) + Cbor.count(bytes, at));
  }
}
