package io.sampo.storage.payload;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalInt;

/**
 * Normalizes user-supplied text to UTF-8. Editors and shells also write UTF-16 and UTF-32, with or
 * without a byte order mark. Without one, zero bytes reveal the encoding, since JSON and YAML start
 * with ASCII.
 */
public final class Utf8 {
  private Utf8() {}

  /** Returns true if the text starts with two ASCII bytes, so it needs no conversion to UTF-8. */
  public static boolean isPlain(byte[] text) {
    return text.length > 1 && text[0] > 0 && text[1] > 0;
  }

  /** Returns the text as UTF-8 without a byte order mark, or the same array if it already is. */
  public static byte[] of(byte[] text) {
    int a = at(text, 0);
    int b = at(text, 1);
    int c = at(text, 2);
    int d = at(text, 3);
    if (a == 0xEF && b == 0xBB && c == 0xBF) {
      return Arrays.copyOfRange(text, 3, text.length);
    }
    if (a == 0xFF && b == 0xFE) {
      return c == 0 && d == 0
          ? converted(text, 4, StandardCharsets.UTF_32LE)
          : converted(text, 2, StandardCharsets.UTF_16LE);
    }
    if (a == 0xFE && b == 0xFF) {
      return converted(text, 2, StandardCharsets.UTF_16BE);
    }
    if (a == 0 && b == 0) {
      return c == 0xFE && d == 0xFF
          ? converted(text, 4, StandardCharsets.UTF_32BE)
          : c == 0 && d > 0 ? converted(text, 0, StandardCharsets.UTF_32BE) : text;
    }
    if (a == 0 && b > 0) {
      return converted(text, 0, StandardCharsets.UTF_16BE);
    }
    if (a > 0 && b == 0) {
      return c == 0 && d == 0
          ? converted(text, 0, StandardCharsets.UTF_32LE)
          : converted(text, 0, StandardCharsets.UTF_16LE);
    }
    return text;
  }

  /** Returns the 1-based line of the first invalid UTF-8 byte, or empty if the text is valid. */
  public static OptionalInt brokenLine(byte[] text) {
    var in = ByteBuffer.wrap(text);
    var out = CharBuffer.allocate(1 << 12);
    // reports malformed input instead of replacing it
    var decoder = StandardCharsets.UTF_8.newDecoder();
    for (var result = decoder.decode(in, out, true); ; result = decoder.decode(in, out, true)) {
      if (result.isError()) {
        int line = 1;
        for (int i = 0; i < in.position(); i++) {
          line += text[i] == '\n' ? 1 : 0;
        }
        return OptionalInt.of(line);
      }
      if (result.isUnderflow()) {
        return OptionalInt.empty();
      }
      out.clear();
    }
  }

  private static int at(byte[] text, int index) {
    return index < text.length ? Byte.toUnsignedInt(text[index]) : -1;
  }

  private static byte[] converted(byte[] text, int from, Charset charset) {
    return new String(text, from, text.length - from, charset).getBytes(StandardCharsets.UTF_8);
  }
}
