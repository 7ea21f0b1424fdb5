package io.sampo.storage.payload;

import static java.nio.charset.StandardCharsets.UTF_8;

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
    var charset = detect(text);
    var utf8 = charset.equals(UTF_8) ? text : new String(text, charset).getBytes(UTF_8);
    boolean hasMark = at(utf8, 0) == 0xEF && at(utf8, 1) == 0xBB && at(utf8, 2) == 0xBF;
    return hasMark ? Arrays.copyOfRange(utf8, 3, utf8.length) : utf8;
  }

  /** Returns the encoding of a text, for which its first four bytes suffice. */
  public static Charset detect(byte[] text) {
    if (isFirstCharacter(at(text, 0), at(text, 1))) {
      return at(text, 2) == 0 && at(text, 3) == 0
          ? StandardCharsets.UTF_32LE
          : StandardCharsets.UTF_16LE;
    }
    if (at(text, 0) == 0 && at(text, 1) == 0 && isFirstCharacter(at(text, 3), at(text, 2))) {
      return StandardCharsets.UTF_32BE;
    }
    return isFirstCharacter(at(text, 1), at(text, 0)) ? StandardCharsets.UTF_16BE : UTF_8;
  }

  /** Returns true if these are the two bytes of a byte order mark or of a Latin character. */
  private static boolean isFirstCharacter(int low, int high) {
    return (low == 0xFF && high == 0xFE) || (low > 0 && high == 0);
  }

  /** Returns the 1-based line of the first invalid UTF-8 byte, or empty if the text is valid. */
  public static OptionalInt brokenLine(byte[] text) {
    var valid = CharBuffer.allocate(text.length);
    // A new decoder stops at malformed input instead of replacing it.
    if (!UTF_8.newDecoder().decode(ByteBuffer.wrap(text), valid, true).isError()) {
      return OptionalInt.empty();
    }
    return OptionalInt.of(1 + (int) valid.flip().chars().filter(c -> c == '\n').count());
  }

  private static int at(byte[] text, int index) {
    return index < text.length ? Byte.toUnsignedInt(text[index]) : -1;
  }
}
