package io.sampo.node.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes the bodies of point requests. */
final class PointJsonCodec {
  /** The JSON nesting limit. It allows for a payload's 128 levels plus the enclosing response. */
  private static final int MAX_DEPTH = 256;

  private static final ObjectMapper MAPPER =
      new ObjectMapper(
          Payloads.JSON
              .rebuild()
              .streamReadConstraints(
                  Payloads.JSON
                      .streamReadConstraints()
                      .rebuild()
                      .maxNestingDepth(MAX_DEPTH)
                      .build())
              .build());

  private static final byte[] EMPTY_OBJECT = {'{', '}'};

  /** The points of a response, and the id at which the next scroll page starts, if any. */
  record Page(List<RawJsonPoint> points, @Nullable PointId next) {}

  private PointJsonCodec() {}

  /** Reads the response to a scroll or a retrieval. */
  static Page readResponse(byte[] body) throws IOException {
    try (var parser = MAPPER.createParser(body)) {
      parser.nextToken();
      for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        var token = parser.nextToken();
        if (name.equals("result")) {
          return token == JsonToken.START_OBJECT
              ? readScroll(parser, body)
              : new Page(readPoints(parser, body), null);
        }
        parser.skipChildren();
      }
    }
    throw new IOException("it has no result");
  }

  private static Page readScroll(JsonParser parser, byte[] body) throws IOException {
    List<RawJsonPoint> points = null;
    PointId next = null;
    for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      var token = parser.nextToken();
      switch (name) {
        case "points" -> points = readPoints(parser, body);
        case "next_page_offset" -> next = token == JsonToken.VALUE_NULL ? null : readId(parser);
        default -> parser.skipChildren();
      }
    }
    if (points == null) {
      throw new IOException("it has no points");
    }
    return new Page(points, next);
  }

  private static List<RawJsonPoint> readPoints(JsonParser parser, byte[] body) throws IOException {
    var points = new ArrayList<RawJsonPoint>();
    while (parser.nextToken() == JsonToken.START_OBJECT) {
      points.add(readPoint(parser, body));
    }
    if (!parser.hasToken(JsonToken.END_ARRAY)) {
      throw new IOException("its points are not a list of objects");
    }
    return points;
  }

  /**
   * Converts a point that was read from files to the JSON that the REST API would return for it.
   */
  static RawJsonPoint of(Point point) {
    var record = new PointRecord(point.id(), point.payload(), point.vectors(), null, null);
    JsonValueWriter writer = out -> PointJsonWriter.record(record, out);
    var json = writer.toBytes();
    try (var parser = MAPPER.createParser(json)) {
      parser.nextToken();
      return readPoint(parser, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RawJsonPoint readPoint(JsonParser parser, byte[] body) throws IOException {
    PointId id = null;
    String vectorHash = null;
    var vector = EMPTY_OBJECT;
    var payload = EMPTY_OBJECT;
    for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      switch (name) {
        case "id" -> id = readId(parser);
        case "vector" -> vector = readRaw(parser, body);
        case "vector_hash" -> vectorHash = parser.readValueAs(String.class);
        case "payload" -> payload = readRaw(parser, body);
        default -> parser.skipChildren();
      }
    }
    if (id == null) {
      throw new IOException("a point has no id");
    }
    return new RawJsonPoint(id, vector, payload, vectorHash);
  }

  private static byte[] readRaw(JsonParser parser, byte[] body) throws IOException {
    if (!parser.currentToken().isStructStart()) {
      return EMPTY_OBJECT;
    }
    int start = (int) parser.currentTokenLocation().getByteOffset();
    parser.skipChildren();
    return Arrays.copyOfRange(body, start, (int) parser.currentLocation().getByteOffset());
  }

  private static PointId readId(JsonParser parser) throws IOException {
    return parser.hasToken(JsonToken.VALUE_NUMBER_INT)
        ? PointId.num(parser.getBigIntegerValue().longValue())
        : PointId.parseUuid(parser.getText())
            .orElseThrow(() -> new IOException("an id is invalid"));
  }

  static JsonNode id(PointId id) {
    return switch (id) {
      case PointId.Num _ -> MAPPER.getNodeFactory().numberNode(new BigInteger(id.toString()));
      case PointId.Uuid _ -> MAPPER.getNodeFactory().textNode(id.toString());
    };
  }

  /** Returns the body of an upsert. */
  static byte[] upsert(List<RawJsonPoint> points, JsonNode shardKey) {
    var key = shardKey.isNull() ? "" : "\"shard_key\":" + shardKey + ",";
    var parts = new ArrayList<byte[]>();
    parts.add(utf8("{" + key + "\"points\":["));
    var separator = "";
    for (var point : points) {
      parts.add(utf8(separator + "{\"id\":" + id(point.id()) + ",\"vector\":"));
      parts.add(point.vector());
      parts.add(utf8(",\"payload\":"));
      parts.add(point.payload());
      parts.add(utf8("}"));
      separator = ",";
    }
    parts.add(utf8("]}"));
    var body = ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
    parts.forEach(body::put);
    return body.array();
  }

  /** Parses JSON that is known to be well-formed. */
  static JsonNode tree(byte[] json) {
    try {
      return MAPPER.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Converts plain Java values to a JSON tree. Numbers get the same node types as if they had been
   * parsed from JSON text.
   */
  static JsonNode asParsed(Object value) {
    return tree(utf8(MAPPER.valueToTree(value).toString()));
  }

  static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }
}
