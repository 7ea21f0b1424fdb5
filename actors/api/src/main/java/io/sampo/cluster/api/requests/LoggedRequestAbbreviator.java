package io.sampo.cluster.api.requests;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.runtime.ErrorTextTruncator;
import java.util.Set;

/**
 * Shortens a REST or gRPC request body for the slow request log. Filters and parameters are kept,
 * vectors, payloads and what an update embeds are omitted, and long lists and strings are
 * truncated. Use one instance per request, because it tracks the size of the output and its place
 * in the body.
 */
public final class LoggedRequestAbbreviator {
  /**
   * The maximum number of list elements shown in the slow request log. Longer lists are truncated.
   */
  public static final int MAX_ELEMENTS = 8;

  /**
   * The placeholder that the slow request log shows for a value that is sensitive or exceeds the
   * size limit.
   */
  public static final JsonNode OMITTED = TextNode.valueOf("<omitted>");

  private static final int MAX_DEPTH = 24;
  private static final int MAX_TEXT_BYTES = 128;
  private static final int MAX_CHARACTERS = 4096;

  /**
   * The estimated number of characters that each value adds to a logged request body. It covers the
   * digits of a number, or the punctuation around another value.
   */
  private static final int VALUE_CHARACTERS = 8;

  /**
   * Fields that are never logged: payloads, the condition of a compare-and-set, which repeats a
   * stored payload, and inference options, which may hold an API key.
   */
  private static final Set<String> PRIVATE_FIELDS =
      Set.of("payload", "payloads", "update_filter", "options");

  /** The fields that hold the points of an update. */
  private static final Set<String> POINTS_FIELDS = Set.of("points", "batch");

  /** The fields that hold a model's input. In a query or filter, they are logged. */
  private static final Set<String> INPUT_FIELDS = Set.of("text", "image", "object");

  private int remaining = MAX_CHARACTERS;

  /** The depth of the field of points that contains the current value; the maximum if none does. */
  private int pointsDepth = Integer.MAX_VALUE;

  /**
   * Returns true if the field's value may appear in the slow request log, and counts the value
   * toward the size limit. Call it for each value before those inside it.
   */
  public boolean admits(String field, int depth) {
    remaining -= VALUE_CHARACTERS;
    if (depth <= pointsDepth) {
      pointsDepth = POINTS_FIELDS.contains(field) ? depth : Integer.MAX_VALUE;
    }
    boolean isPrivate =
        PRIVATE_FIELDS.contains(field) || (depth > pointsDepth && INPUT_FIELDS.contains(field));
    return hasRoom() && depth < MAX_DEPTH && !isPrivate;
  }

  public boolean hasRoom() {
    return remaining > 0;
  }

  /**
   * Truncates a string or field name for the slow request log, and counts it toward the size limit
   * of the logged body.
   */
  public String text(String text) {
    var shown = ErrorTextTruncator.abbreviate(text, MAX_TEXT_BYTES);
    remaining -= shown.length();
    return shown;
  }

  /**
   * Returns the placeholder that is logged instead of a list of {@code count} numbers, such as a
   * vector.
   */
  public static JsonNode numbers(int count) {
    return TextNode.valueOf("<" + count + " numbers>");
  }

  /**
   * Returns the placeholder that is logged instead of the last {@code count} elements of a
   * truncated list.
   */
  public static JsonNode more(int count) {
    return TextNode.valueOf("<" + count + " more>");
  }
}
