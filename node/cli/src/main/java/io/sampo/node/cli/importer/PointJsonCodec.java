package io.sampo.node.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.node.cli.collection.PointPage;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.commons.io.function.Uncheck;

/** Reads and writes the bodies of point requests. */
final class PointJsonCodec {
  private static final ObjectMapper MAPPER = new ObjectMapper(PointPage.JSON.copy());

  private static final byte[] EMPTY_OBJECT = {'{', '}'};

  private PointJsonCodec() {}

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

  static RawJsonPoint readPoint(JsonParser parser, byte[] body) throws IOException {
    PointId id = null;
    String vectorHash = null;
    var vector = EMPTY_OBJECT;
    var payload = EMPTY_OBJECT;
    for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      switch (name) {
        case "id" -> id = PointPage.readId(parser);
        case "vector" -> vector = readRaw(parser, body);
        case "vector_hash" -> vectorHash = parser.getValueAsString();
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

  /** Returns the body of an upsert. */
  static byte[] upsert(List<RawJsonPoint> points, JsonNode shardKey) {
    var key = shardKey.isNull() ? "" : "\"shard_key\":" + shardKey + ",";
    var parts = new ArrayList<byte[]>();
    parts.add(utf8("{" + key + "\"points\":["));
    var separator = "";
    for (var point : points) {
      var id = point.id() instanceof PointId.Num ? point.id().toString() : "\"" + point.id() + "\"";
      parts.add(utf8(separator + "{\"id\":" + id + ",\"vector\":"));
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
    return Uncheck.get(() -> MAPPER.readTree(json));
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
