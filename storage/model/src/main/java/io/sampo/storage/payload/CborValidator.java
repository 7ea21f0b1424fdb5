package io.sampo.storage.payload;

import java.util.Arrays;

/** Validates payloads that were encoded elsewhere, before {@link Cbor} trusts their lengths. */
public final class CborValidator {
  private static final int MALFORMED = -1;

  private CborValidator() {}

  /**
   * Returns the end offset of the CBOR map at the start of {@code bytes}, or -1 if it is malformed.
   */
  public static int objectEnd(byte[] bytes) {
    try {
      return Cbor.isMap(bytes, 0) ? end(bytes) : MALFORMED;
    } catch (IndexOutOfBoundsException | IllegalStateException _) {
      return MALFORMED;
    }
  }

  /** Finds the end without recursion, as a deep payload could overflow the stack. */
  private static int end(byte[] bytes) {
    // For each open container: the count of remaining items, and whether it is a map.
    var remaining = new long[] {1, 0, 0, 0};
    var keyed = new boolean[remaining.length];
    int depth = 0;
    int at = 0;
    while (depth >= 0) {
      if (remaining[depth] == 0) {
        depth--;
        continue;
      }
      var type = Cbor.type(bytes, at);
      if (keyed[depth] && remaining[depth] % 2 == 0 && type != CborReader.Type.STRING) {
        return MALFORMED;
      }
      remaining[depth]--;
      boolean container = type == CborReader.Type.MAP || type == CborReader.Type.ARRAY;
      boolean sized = container || type == CborReader.Type.STRING;
      long count = sized ? Cbor.argument(bytes, at) : 0;
      if (count < 0 || count > bytes.length - at) {
        return MALFORMED;
      }
      at = container ? Cbor.content(bytes, at) : Cbor.skip(bytes, at);
      if (container) {
        if (++depth == remaining.length) {
          remaining = Arrays.copyOf(remaining, 2 * depth);
          keyed = Arrays.copyOf(keyed, 2 * depth);
        }
        keyed[depth] = type == CborReader.Type.MAP;
        remaining[depth] = keyed[depth] ? 2 * count : count;
      }
    }
    return at <= bytes.length ? at : MALFORMED;
  }
}
