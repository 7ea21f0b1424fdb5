package io.sampo.http.json;

import io.sampo.storage.memory.AllocationTracker;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Parses JSON string literals. Not thread-safe. */
final class JsonStringReader {
  private static final String UNTERMINATED = "EOF while parsing a string";

  private final JsonCursor text;
  private final AllocationTracker memory;

  JsonStringReader(JsonCursor text, AllocationTracker memory) {
    this.memory = memory;
    this.text = text;
  }

  /** Reads the string that starts at the current position. */
  String read() {
    int start = ++text.at;
    while (!text.isAtEnd()) {
      byte c = text.bytes[text.at];
      if (c == '"') {
        memory.charge(
            JsonHeapSizeEstimates.STRING
                + (long) JsonHeapSizeEstimates.ASCII_BYTE * (text.at - start));
        return new String(text.bytes, start, text.at++ - start, StandardCharsets.ISO_8859_1);
      }
      if (c == '\\' || c < ' ') {
        return readAny(start);
      }
      text.at++;
    }
    throw text.syntaxError(UNTERMINATED);
  }

  /** Slow path for a string with escapes or non-ASCII characters. */
  private String readAny(int start) {
    memory.charge(JsonHeapSizeEstimates.STRING);
    var string = new StringBuilder();
    int runStart = start;
    while (!text.isAtEnd()) {
      byte c = text.bytes[text.at];
      if (c == '"') {
        decode(string, runStart, text.at++);
        return string.toString();
      }
      if (c == '\\') {
        decode(string, runStart, text.at++);
        escape(string);
        runStart = text.at;
      } else if (c >= 0 && c < ' ') {
        throw text.syntaxError("control character (\\u0000-\\u001F) found while parsing a string");
      } else {
        text.at++;
      }
    }
    throw text.syntaxError(UNTERMINATED);
  }

  private void decode(StringBuilder string, int from, int to) {
    memory.charge(
        JsonHeapSizeEstimates.UTF8_BYTE * (to - from + 1L)); // includes the escape that may follow
    if (from == to) {
      return;
    }
    try {
      string.append(
          StandardCharsets.UTF_8
              .newDecoder()
              .onMalformedInput(CodingErrorAction.REPORT)
              .decode(ByteBuffer.wrap(text.bytes, from, to - from)));
    } catch (CharacterCodingException e) {
      throw text.syntaxError("the body is not UTF-8");
    }
  }

  private void escape(StringBuilder string) {
    if (text.isAtEnd()) {
      throw text.syntaxError(UNTERMINATED);
    }
    switch (text.bytes[text.at++]) {
      case '"' -> string.append('"');
      case '\\' -> string.append('\\');
      case '/' -> string.append('/');
      case 'b' -> string.append('\b');
      case 'f' -> string.append('\f');
      case 'n' -> string.append('\n');
      case 'r' -> string.append('\r');
      case 't' -> string.append('\t');
      case 'u' -> unicodeEscape(string);
      default -> throw text.syntaxError("invalid escape");
    }
  }

  private void unicodeEscape(StringBuilder string) {
    char first = hex4();
    if (Character.isLowSurrogate(first)) {
      throw text.syntaxError("lone leading surrogate in hex escape");
    }
    string.append(first);
    if (Character.isHighSurrogate(first)) {
      if (text.end - text.at < 2 || text.bytes[text.at] != '\\' || text.bytes[text.at + 1] != 'u') {
        throw text.syntaxError("unexpected end of hex escape");
      }
      text.at += 2;
      char second = hex4();
      if (!Character.isLowSurrogate(second)) {
        throw text.syntaxError("lone leading surrogate in hex escape");
      }
      string.append(second);
    }
  }

  private char hex4() {
    int value = 0;
    for (int i = 0; i < 4; i++) {
      if (text.isAtEnd()) {
        throw text.syntaxError(UNTERMINATED);
      }
      int digit = Character.digit(text.bytes[text.at], 16);
      if (digit < 0) {
        throw text.syntaxError("invalid escape");
      }
      value = (value << 4) | digit;
      text.at++;
    }
    return (char) value;
  }
}
