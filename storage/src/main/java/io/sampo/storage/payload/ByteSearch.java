package io.sampo.storage.payload;

import java.util.Arrays;

/** Substring search on UTF-8 bytes, where a byte match is also a character match. */
public final class ByteSearch {
  private ByteSearch() {}

  /** Returns true if {@code bytes[from..to)} contains {@code part}. */
  public static boolean contain(byte[] bytes, int from, int to, byte[] part) {
    for (int start = from; start <= to - part.length; start++) {
      if (part.length == 0
          || (bytes[start] == part[0]
              && Arrays.equals(bytes, start, start + part.length, part, 0, part.length))) {
        return true;
      }
    }
    return false;
  }
}
