package io.sampo.node.cli.collection;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.sampo.storage.model.PointId;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a scroll or a retrieval.
 *
 * @param next the id at which the next page of a scroll starts, or null after the last
 * @param bytes the size of the response
 */
public record PointPage<T>(List<T> points, @Nullable PointId next, int bytes) {
  /** Reads responses. Its nesting limit allows for a payload's levels and those around them. */
  public static final JsonFactory JSON =
      Payloads.JSON
          .rebuild()
          .streamReadConstraints(
              Payloads.JSON
                  .streamReadConstraints()
                  .rebuild()
                  .maxNestingDepth(2 * Payloads.MAX_DEPTH)
                  .build())
          .build();

  /** Reads the point that starts at the parser's current token, up to its last token. */
  @FunctionalInterface
  public interface Decoder<T> {
    T read(JsonParser parser, byte[] response) throws IOException;
  }

  static <T> PointPage<T> parse(byte[] response, Decoder<T> decoder) throws IOException {
    try (var parser = JSON.createParser(response)) {
      parser.nextToken();
      for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        var token = parser.nextToken();
        if (name.equals("result")) {
          return token == JsonToken.START_OBJECT
              ? readScroll(parser, response, decoder)
              : new PointPage<>(readPoints(parser, response, decoder), null, response.length);
        }
        parser.skipChildren();
      }
    }
    throw new IOException("it has no result");
  }

  private static <T> PointPage<T> readScroll(JsonParser parser, byte[] response, Decoder<T> decoder)
      throws IOException {
    List<T> points = null;
    PointId next = null;
    for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      var token = parser.nextToken();
      switch (name) {
        case "points" -> points = readPoints(parser, response, decoder);
        case "next_page_offset" -> next = token == JsonToken.VALUE_NULL ? null : readId(parser);
        default -> parser.skipChildren();
      }
    }
    if (points == null) {
      throw new IOException("it has no points");
    }
    return new PointPage<>(points, next, response.length);
  }

  private static <T> List<T> readPoints(JsonParser parser, byte[] response, Decoder<T> decoder)
      throws IOException {
    var points = new ArrayList<T>();
    while (parser.nextToken() == JsonToken.START_OBJECT) {
      points.add(decoder.read(parser, response));
    }
    if (!parser.hasToken(JsonToken.END_ARRAY)) {
      throw new IOException("its points are not a list of objects");
    }
    return points;
  }

  /** Reads the id at the parser's current token. */
  public static PointId readId(JsonParser parser) throws IOException {
    return parser.hasToken(JsonToken.VALUE_NUMBER_INT)
        ? PointId.num(parser.getBigIntegerValue().longValue())
        : PointId.parseUuid(parser.getText())
            .orElseThrow(() -> new IOException("an id is invalid"));
  }
}
