package io.sampo.node.cli.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import java.io.IOException;
import java.io.Writer;
import java.util.Optional;

/**
 * Requests pages of a collection's changes, and writes each change as a line of JSON.
 *
 * @param options the members that all its requests have
 */
public record ChangeReader(
    RestClient client, Poller poller, String collection, ObjectNode options) {
  private static final int MAX_RESPONSE_BYTES = 128 << 20;

  /** The longest wait that a request asks for, which common proxies tolerate. */
  private static final long MAX_WAIT_SECONDS = 20;

  /** Accepts every payload that the server does, and writes nothing that a terminal interprets. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
          .build();

  /** Where a page has ended. */
  public record Position(String cursor, boolean more) {}

  /** Writes and flushes the page after the cursor. With {@code waits}, the server waits for one. */
  public Position read(Optional<String> cursor, boolean waits, Writer out) {
    var request = options.deepCopy();
    cursor.ifPresent(text -> request.put("cursor", text));
    request.put(
        "timeout",
        waits ? Math.clamp(client.requestTimeout().toSeconds() / 2, 1, MAX_WAIT_SECONDS) : 0);
    var path = RestClient.collectionPath(collection) + "/changes";
    var body = request.toString().getBytes(UTF_8);
    var response = poller.retry(() -> client.exchange("POST", path, body, MAX_RESPONSE_BYTES));
    try (var in = JSON.createParser(response);
        var lines = JSON.createGenerator(out)) {
      lines.setRootValueSeparator(null);
      return copy(in, lines).orElseThrow(this::badResponse);
    } catch (IOException _) {
      throw badResponse();
    }
  }

  private AdminException badResponse() {
    return new AdminException(
        AdminException.Kind.BAD_RESPONSE, client.base() + " did not respond with changes");
  }

  private static Optional<Position> copy(JsonParser in, JsonGenerator lines) throws IOException {
    String cursor = null;
    boolean more = false;
    in.nextToken();
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      var name = in.currentName();
      in.nextToken();
      switch (name) {
        case "result" -> {} // its members follow
        case "changes" -> {
          while (in.nextToken() == JsonToken.START_OBJECT) {
            copyObject(in, lines);
            lines.writeRaw('\n');
          }
        }
        case "cursor" -> cursor = in.getText();
        case "more" -> more = in.getBooleanValue();
        default -> in.skipChildren();
      }
    }
    return cursor == null ? Optional.empty() : Optional.of(new Position(cursor, more));
  }

  /** Copies numbers as text, so that none is rounded. */
  private static void copyObject(JsonParser in, JsonGenerator out) throws IOException {
    out.writeStartObject();
    while (!out.getOutputContext().inRoot()) {
      if (in.nextToken().isNumeric()) {
        out.writeNumber(in.getText());
      } else {
        out.copyCurrentEvent(in);
      }
    }
  }
}
