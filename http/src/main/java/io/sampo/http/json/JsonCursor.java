package io.sampo.http.json;

/** The read position in a JSON text, shared by the readers of its tokens. Not thread-safe. */
final class JsonCursor {
  final byte[] bytes;
  final int end;
  int at;

  JsonCursor(byte[] bytes, int start, int end) {
    this.bytes = bytes;
    this.at = start;
    this.end = end;
  }

  void skipSpace() {
    while (at < end) {
      byte c = bytes[at];
      if (c != ' ' && c != '\n' && c != '\r' && c != '\t') {
        return;
      }
      at++;
    }
  }

  boolean isAtEnd() {
    return at == end;
  }

  /** Returns true if the next byte is {@code c}. */
  boolean isAt(char c) {
    return at < end && bytes[at] == c;
  }

  /** Fast path for number arrays: skips a comma and an optional space if a number follows them. */
  boolean skipToNumber() {
    int next = at + 1 < end && bytes[at + 1] == ' ' ? at + 2 : at + 1;
    if (next >= end || bytes[at] != ',' || !NumberReader.startsNumber(bytes[next])) {
      return false;
    }
    at = next;
    return true;
  }

  /** Returns a syntax error with the current line and column. */
  JsonFormatException syntaxError(String what) {
    int line = 1;
    int column = 0;
    for (int i = 0; i < Math.min(at + 1, end); i++) {
      if (bytes[i] == '\n') {
        line++;
        column = 0;
      } else {
        column++;
      }
    }
    return new JsonFormatException(what + " at line " + line + " column " + column);
  }
}
