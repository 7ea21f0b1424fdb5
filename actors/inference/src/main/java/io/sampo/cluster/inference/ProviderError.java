package io.sampo.cluster.inference;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.http.RetryAfter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An error response of a model server. Its translation tells the client what to do: 400 to change
 * the input, 429 to wait, and 503 for a fault that is not the client's.
 *
 * @param body the JSON of the response, or else its text
 * @param delay the time that the server wants to pass before the next call
 */
record ProviderError(int status, JsonNode body, Duration delay) {
  private static final Duration MIN_DELAY = Duration.ofSeconds(1);
  private static final int TOO_MANY_REQUESTS = 429;

  static ProviderError parse(int status, String text, @Nullable String retryAfter, Instant now) {
    var body = parse(text);
    // Gemini has the delay only in the body, such as "41.5s".
    var delay =
        RetryAfter.parse(retryAfter, now)
            .or(() -> RetryAfter.parse(body.findPath("retryDelay").asText().replace("s", ""), now))
            .filter(given -> given.compareTo(MIN_DELAY) > 0);
    return new ProviderError(status, body, delay.orElse(MIN_DELAY));
  }

  private static JsonNode parse(String text) {
    try {
      var json = JsonMappers.PLAIN.readTree(text);
      // Gemini wraps its error in a list.
      return json.path(0).has("error") ? json.path(0) : json;
    } catch (JsonProcessingException _) {
      return TextNode.valueOf(text);
    }
  }

  /**
   * Returns the error for the client.
   *
   * @param server the server's name in errors
   * @param sanitizer removes credentials from the server's message
   */
  RejectedException translate(String server, UnaryOperator<String> sanitizer) {
    if (rejectsCredentials()) {
      // Such a response often quotes a part of the key.
      return RejectedException.unavailable(
          server + " rejected the credentials with status " + status);
    }
    var detail = sanitizer.apply(message());
    var text =
        server + " responded with status " + status + (detail.isEmpty() ? "" : ": " + detail);
    return switch (status) {
      case 400, 413, 422 -> rejectInput(text);
      case 404 ->
          new RejectedException(
              new Rejection.Inference(
                  "Inference failed: " + text + "; check the model's name and the configured URL"));
      case TOO_MANY_REQUESTS -> translateLimit(text);
      // llama.cpp reports a text beyond its physical batch size as a fault of its own.
      case 500 ->
          message().contains("too large to process")
              ? rejectInput(text)
              : RejectedException.unavailable(text);
      default -> RejectedException.unavailable(text);
    };
  }

  /** OpenAI also uses 429 for two cases that no wait cures. */
  private RejectedException translateLimit(String text) {
    if (Stream.of("/error/code", "/error/type")
        .anyMatch(field -> body.at(field).asText().equals("insufficient_quota"))) {
      return RejectedException.unavailable(text);
    }
    // The call alone exceeds the allowance of a minute.
    return message().startsWith("Request too large")
        ? rejectInput(text)
        : new RejectedException(new Rejection.RateLimited(text, delay));
  }

  /** Gemini responds to a wrong key with 400. */
  private boolean rejectsCredentials() {
    return status == 401
        || status == 403
        || body.findValuesAsText("reason").contains("API_KEY_INVALID");
  }

  /** Returns the message in one of the usual JSON forms of an error, or else the whole body. */
  private String message() {
    return Stream.of("", "/error/message", "/error", "/message", "/detail")
        .map(body::at)
        .filter(JsonNode::isTextual)
        .map(JsonNode::textValue)
        .findFirst()
        .orElseGet(body::toString);
  }

  private static RejectedException rejectInput(String text) {
    return new InputRejectedException("Inference failed: " + text);
  }
}
