package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One recorded request and its response: a line of an oracle file, in the format described in
 * {@code oracle/README.md}.
 *
 * @param file file name without extension
 * @param line 1-based line number
 * @param json the whole line, for protocol-specific fields
 */
public record OracleStep(String file, int line, JsonNode json) {

  /** The comparison mode for a response. */
  public enum Mode {
    EXACT,
    UNORDERED,
    SCORES,
    SHAPE,
    PREFIX,
    STATUS
  }

  public String scenario() {
    return json.path("scenario").asText();
  }

  /** Returns the priority: 1 for core single-node features, 2 for the rest. */
  public int tier() {
    return json.path("tier").asInt();
  }

  public Mode mode() {
    return Mode.valueOf(json.path("compare").asText().toUpperCase(Locale.ROOT));
  }

  /**
   * Returns the expected status: a numeric HTTP status, {@code 4xx} for any client error, or the
   * name of a gRPC code.
   */
  public String status() {
    return json.path("status").asText();
  }

  public JsonNode response() {
    return json.path("response");
  }

  /** Returns the step's name: file, scenario and step number. */
  public String name() {
    return "%s %s %s".formatted(file, scenario(), json.path("step").asText()).strip();
  }

  /**
   * Returns the dotted paths that are not compared; {@code *} matches one segment, {@code **} any
   * depth.
   */
  public List<String> ignored() {
    var ignored = new ArrayList<>(json.path("ignore").valueStream().map(JsonNode::asText).toList());
    ignored.add("result.created_at"); // added in 1.20, after the recording
    ignored.addAll(
        List.of("result.collections.**.rescoring_strategy", "**.local.history")); // added in 1.21
    ignored.addAll(
        List.of("result.changed", "result.*.changed", "result.index_check")); // only in Sampo
    return ignored;
  }

  /** Returns whether the response may have fields that the recorded one lacks. */
  public boolean isPartial() {
    return json.path("partial").asBoolean();
  }

  /** Returns whether the recorded response is valid only for a single shard. */
  public boolean singleShard() {
    return json.path("single_shard").asBoolean();
  }

  public boolean isGrpc() {
    return json.has("rpc");
  }

  public String method() {
    return json.path("method").asText();
  }

  public String path() {
    return json.path("path").asText();
  }

  public Map<String, String> headers() {
    var headers = new LinkedHashMap<String, String>();
    json.path("headers").forEachEntry((name, value) -> headers.put(name, value.asText()));
    return headers;
  }

  /** Returns the request body, or empty if the request has none. */
  public Optional<String> body() {
    if (!json.has("body")) {
      return Optional.empty();
    }
    var body = json.path("body");
    var text = body.isTextual() ? body.asText() : body.toString();
    return Optional.of(text + " ".repeat(json.path("body_pad").asInt()));
  }

  /** Returns the required response headers; a {@code null} value matches any value. */
  public JsonNode responseHeaders() {
    return json.path("response_headers");
  }

  public String service() {
    return json.path("service").asText();
  }

  public String rpc() {
    return json.path("rpc").asText();
  }

  public JsonNode request() {
    return json.path("request");
  }

  /** Returns the step's location in its file and its request. */
  @Override
  public String toString() {
    var what = isGrpc() ? service() + "/" + rpc() : method() + " " + path();
    return "%s:%d %s tier %d %s".formatted(file, line, scenario(), tier(), what);
  }
}
