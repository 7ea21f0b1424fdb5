package io.sampo.http.json;

import java.util.List;
import java.util.Map;

/**
 * Estimates of the heap, in bytes, that each part of a JSON body occupies until its request ends.
 * They cover the parsed value, the request model and the WAL record.
 */
public final class JsonHeapCost {
  static final int OBJECT = 256;
  static final int MEMBER = 96;
  static final int ARRAY = 128;
  static final int NUMBER = 64;
  public static final int LITERAL = 16;
  static final int STRING = 64;

  /** Per byte of a string that is plain ASCII. */
  static final int ASCII_BYTE = 4;

  /** Per byte of any other string, which is decoded through two buffers of chars. */
  static final int UTF8_BYTE = 6;

  /** Per component of a vector: as parsed, normalised and logged. */
  static final int FLOAT = 3 * Float.BYTES;

  /** Per byte of an encoded payload. */
  public static final int PAYLOAD_BYTE = 3;

  /** Per point of an upload, or per entry of one of its columns. */
  public static final int POINT = 160;

  /** Per character of a text that is split into tokens, if every short word is distinct. */
  private static final int TOKENIZED_CHAR = 16;

  private static final List<String> TOKENIZED_MEMBERS = List.of("text", "text_any", "phrase");

  private JsonHeapCost() {}

  /** The tokens of a full-text condition or of a document for a model; 0 for other objects. */
  static long tokens(Map<String, Json> members) {
    if (members.get("match") instanceof Json.Obj(var match)) {
      return tokenized(match);
    }
    return members.containsKey("model") ? tokenized(members) : 0;
  }

  private static long tokenized(Map<String, Json> members) {
    long chars = 0;
    for (var name : TOKENIZED_MEMBERS) {
      chars += members.get(name) instanceof Json.Text(var text) ? text.length() : 0;
    }
    return TOKENIZED_CHAR * chars;
  }
}
