package io.sampo.http.json;

import java.util.List;
import java.util.Map;

/**
 * Estimates of the heap, in bytes, that each part of a JSON body occupies until its request ends.
 * They cover the parsed value, the request model and the WAL record.
 */
public final class JsonHeapSizeEstimates {
  static final int OBJECT = 256;
  static final int MEMBER = 96;
  static final int ARRAY = 128;
  static final int NUMBER = 64;
  public static final int LITERAL = 16;
  static final int STRING = 64;

  /** Estimated heap bytes per byte of an ASCII string. */
  static final int ASCII_BYTE = 4;

  /** Estimated heap bytes per byte of a string with escapes or non-ASCII characters. */
  static final int UTF8_BYTE = 6;

  /**
   * Estimated heap bytes per vector component. Covers three copies: the parsed vector, the
   * normalized vector and the WAL record.
   */
  static final int FLOAT = 3 * Float.BYTES;

  /** Estimated heap bytes per byte of a payload's JSON. */
  public static final int PAYLOAD_BYTE = 3;

  /** Estimated heap overhead in bytes per uploaded point, or per entry of a columnar batch. */
  public static final int POINT = 160;

  /** Estimated heap bytes per character of tokenized text, assuming short, distinct words. */
  private static final int TOKENIZED_CHAR = 16;

  private static final List<String> TOKENIZED_MEMBERS = List.of("text", "text_any", "phrase");

  private JsonHeapSizeEstimates() {}

  /**
   * Estimates the heap needed to tokenize the text in a JSON object. Returns 0 unless the object is
   * a full-text condition or a document to embed.
   */
  static long tokens(Map<String, Json> members) {
    if (members.get("match") instanceof Json.Obj match) {
      return tokenized(match.members());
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
