package io.sampo.peers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The outcome of an HTTP request: a response, a failure to connect, or no response. */
public sealed interface RequestOutcome {
  /** Name of the system property whose API key is sent with every request from this process. */
  String API_KEY_PROPERTY = "sampo.api-key";

  /** The server responded. */
  record Responded(int status, String text) implements RequestOutcome {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns the {@code result} field, or a missing node if there is none. */
    public JsonNode result() {
      try {
        return JSON.readTree(text).path("result");
      } catch (JsonProcessingException e) {
        throw new UncheckedIOException(text, e);
      }
    }
  }

  /** The connection failed, so the request was never sent. */
  record Unsent(String reason) implements RequestOutcome {}

  /** No response arrived, so it is unknown whether the server executed the request. */
  record Lost(String reason) implements RequestOutcome {}

  /** What a client can conclude about a write from its outcome. */
  enum Verdict {
    /** The write took effect. */
    ACKNOWLEDGED,
    /** The write did not take effect and never will. */
    REJECTED,
    /** The write may or may not take effect. */
    UNKNOWN
  }

  /** Sends one request, without retries. */
  static RequestOutcome to(
      URI server, String method, String path, Optional<String> body, Duration limit) {
    return to(server, method, path, Map.of(), body, limit);
  }

  /** Sends one request with additional headers, without retries. */
  static RequestOutcome to(
      URI server,
      String method,
      String path,
      Map<String, String> moreHeaders,
      Optional<String> body,
      Duration limit) {
    try {
      var headers = new HashMap<>(moreHeaders);
      headers.put("Content-Type", "application/json");
      Optional.ofNullable(System.getProperty(API_KEY_PROPERTY))
          .ifPresent(key -> headers.put("api-key", key));
      var response = ConnectionPool.send(server, method, path, headers, body, limit);
      InternalErrors.note(method + " " + path, response.status(), response.text());
      return new Responded(response.status(), response.text());
    } catch (ConnectException e) {
      return new Unsent(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return new Lost(e.toString());
    }
  }

  /** Returns whether the response has status 200. */
  default boolean isOk() {
    return this instanceof Responded(int status, _) && status == 200;
  }

  /**
   * Classifies the outcome. A no-leader error or a client error means that nothing was proposed;
   * any other server error leaves the outcome unknown.
   */
  default Verdict verdict() {
    return switch (this) {
      case Responded(int status, _) when status == 200 -> Verdict.ACKNOWLEDGED;
      case Responded(int status, _) when status >= 400 && status < 500 -> Verdict.REJECTED;
      case Responded(_, var text) when text.contains("leader is not established") ->
          Verdict.REJECTED;
      case Responded _, Lost _ -> Verdict.UNKNOWN;
      case Unsent _ -> Verdict.REJECTED;
    };
  }
}
