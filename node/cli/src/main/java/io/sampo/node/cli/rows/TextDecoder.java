package io.sampo.node.cli.rows;

import io.sampo.storage.payload.Utf8;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * Decodes text files. Invalid bytes become a marker, so that the error can name their row and
 * column.
 */
final class TextDecoder {
  /** A low surrogate, which no valid text has without a high one before it. */
  private static final String MARKER = "\uDFFF";

  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private TextDecoder() {}

  /**
   * Returns the text without its byte order mark. Without a {@code charset}, it is in some form of
   * Unicode.
   */
  static BufferedReader open(BufferedInputStream in, @Nullable Charset charset) throws IOException {
    var start = DataFile.peek(in, 4).getBytes(StandardCharsets.ISO_8859_1);
    var decoder =
        (charset == null ? Utf8.detect(start) : charset)
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE)
            .replaceWith(MARKER);
    var text = new BufferedReader(new InputStreamReader(in, decoder), 1 << 16);
    text.mark(1);
    if (text.read() != BYTE_ORDER_MARK) {
      text.reset();
    }
    return text;
  }

  /** Returns up to {@code limit} characters without consuming them. */
  static String peek(BufferedReader text, int limit) throws IOException {
    var chars = new char[limit];
    text.mark(limit + 1);
    int read = IOUtils.read(text, chars);
    text.reset();
    return new String(chars, 0, read);
  }

  /** Returns the row, with a fault if one of its texts is not valid Unicode. */
  static Row check(Row row) {
    for (var cell : row.values().entrySet()) {
      if (!isValid(cell.getKey()) || !isValid(cell.getValue())) {
        return row.withFault(
            cell.getKey(),
            "the text is not valid UTF-8; name the file's encoding, such as --encoding windows-1252");
      }
    }
    return row;
  }

  static boolean isValid(@Nullable Object value) {
    return switch (value) {
      case String text -> hasOnlyPairedSurrogates(text);
      case List<?> list -> list.stream().allMatch(TextDecoder::isValid);
      case Map<?, ?> map ->
          map.entrySet().stream()
              .allMatch(member -> isValid(member.getKey()) && isValid(member.getValue()));
      case null, default -> true;
    };
  }

  private static boolean hasOnlyPairedSurrogates(String text) {
    boolean afterHigh = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (afterHigh != Character.isLowSurrogate(c)) {
        return false;
      }
      afterHigh = Character.isHighSurrogate(c);
    }
    return !afterHigh;
  }
}
