package io.sampo.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.cluster.api.requests.LoggedRequestAbbreviator;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Summarizes a JSON body for the slow request log, by the rules of {@link
 * LoggedRequestAbbreviator}.
 */
final class JsonRequestLogAbbreviator {
  /**
   * Maximum bytes of a request body to parse for its summary. This is enough for several vectors
   * and a filter.
   */
  private static final int MAX_PARSED_BYTES = 256 << 10;

  private static final JsonFactory JSON = new JsonFactory();
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final LoggedRequestAbbreviator summary = new LoggedRequestAbbreviator();
  private final JsonParser in;

  private JsonRequestLogAbbreviator(JsonParser in) {
    this.in = in;
  }

  /** Returns a JSON object. For a long or malformed body, it covers the part that was parsed. */
  static String of(byte[] body) {
    var root = NODES.objectNode();
    try (var in = JSON.createParser(body, 0, Math.min(body.length, MAX_PARSED_BYTES))) {
      if (in.nextToken() == JsonToken.START_OBJECT) {
        new JsonRequestLogAbbreviator(in).object(root, 0);
      }
    } catch (IOException _) {
      root.put("<truncated>", true);
    }
    return root.toString();
  }

  private void object(ObjectNode object, int depth) throws IOException {
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      var field = in.currentName();
      in.nextToken();
      if (summary.hasRoom()) {
        var name = summary.text(field);
        value(field, depth + 1, value -> object.set(name, value));
      } else {
        in.skipChildren();
      }
    }
  }

  /**
   * Summarizes the current JSON value and passes the result to {@code parent}. An object or array
   * is passed before it is filled, so that a parse error leaves a partial summary.
   */
  private void value(String field, int depth, Consumer<JsonNode> parent) throws IOException {
    var token = in.currentToken();
    if (!summary.admits(field, depth)) {
      parent.accept(LoggedRequestAbbreviator.OMITTED);
      in.skipChildren();
    } else if (token == JsonToken.START_OBJECT) {
      var object = NODES.objectNode();
      parent.accept(object);
      object(object, depth);
    } else if (token == JsonToken.START_ARRAY) {
      array(field, depth, parent);
    } else {
      parent.accept(scalar(token));
    }
  }

  private void array(String field, int depth, Consumer<JsonNode> parent) throws IOException {
    if (in.nextToken().isNumeric()) {
      parent.accept(LoggedRequestAbbreviator.numbers(skipElements()));
      return;
    }
    var array = NODES.arrayNode();
    parent.accept(array);
    while (!in.hasToken(JsonToken.END_ARRAY)
        && array.size() < LoggedRequestAbbreviator.MAX_ELEMENTS
        && summary.hasRoom()) {
      value(field, depth + 1, array::add);
      in.nextToken();
    }
    int skipped = skipElements();
    if (skipped > 0) {
      array.add(LoggedRequestAbbreviator.more(skipped));
    }
  }

  private int skipElements() throws IOException {
    int count = 0;
    for (; !in.hasToken(JsonToken.END_ARRAY); in.nextToken()) {
      in.skipChildren();
      count++;
    }
    return count;
  }

  private JsonNode scalar(JsonToken token) throws IOException {
    if (token.isBoolean()) {
      return NODES.booleanNode(in.getBooleanValue());
    }
    if (token == JsonToken.VALUE_NUMBER_FLOAT) {
      return NODES.numberNode(in.getDoubleValue());
    }
    if (token.isNumeric() && in.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
      return NODES.numberNode(in.getLongValue());
    }
    return token == JsonToken.VALUE_NULL
        ? NODES.nullNode()
        : NODES.textNode(summary.text(in.getText()));
  }
}
