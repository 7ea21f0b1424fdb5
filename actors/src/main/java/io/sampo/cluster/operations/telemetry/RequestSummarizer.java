package io.sampo.cluster.operations.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.cluster.data.access.ErrorTextTruncator;
import java.util.Set;

/**
 * The rules for summarizing a request body in the slow request log, whatever its format. A summary
 * keeps filters and parameters, and omits vectors, payloads and the tail of anything long. One
 * instance tracks the size of one summary.
 */
public final class RequestSummarizer {
  /** The number of elements that a summary shows of a list. */
  public static final int MAX_ELEMENTS = 8;

  /** Replaces a private value, or one for which the summary has no room. */
  public static final JsonNode OMITTED = TextNode.valueOf("<omitted>");

  private static final int MAX_DEPTH = 24;
  private static final int MAX_TEXT_BYTES = 128;
  private static final int MAX_CHARACTERS = 4096;

  /**
   * Estimated characters that a number, or the punctuation around any other value, adds to a
   * summary.
   */
  private static final int VALUE_CHARACTERS = 8;

  /** Fields that are never logged: payloads, and inference options, which may hold an API key. */
  private static final Set<String> PRIVATE_FIELDS = Set.of("payload", "payloads", "options");

  private int remaining = MAX_CHARACTERS;

  /** Counts a field's value against the summary's size limit; false if it must be omitted. */
  public boolean admits(String field, int depth) {
    remaining -= VALUE_CHARACTERS;
    return hasRoom() && depth < MAX_DEPTH && !PRIVATE_FIELDS.contains(field);
  }

  public boolean hasRoom() {
    return remaining > 0;
  }

  /** Abbreviates a string or field name, and counts it against the summary's size limit. */
  public String text(String text) {
    var shown = ErrorTextTruncator.abbreviate(text, MAX_TEXT_BYTES);
    remaining -= shown.length();
    return shown;
  }

  /** Returns the placeholder for a list of numbers. */
  public static JsonNode numbers(int count) {
    return TextNode.valueOf("<" + count + " numbers>");
  }

  /** Returns the placeholder for the tail of a list. */
  public static JsonNode more(int count) {
    return TextNode.valueOf("<" + count + " more>");
  }
}
