package io.sampo.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * How a request ended.
 *
 * @param status the HTTP status, {@link #LOST} or {@link #UNSENT}
 * @param headers with names in lower case
 * @param text the body, or the reason why there is no response
 * @param excused whether it failed during an outage, so that it may or may not have taken effect
 */
public record Response(
    Request request, int status, Map<String, String> headers, String text, boolean excused) {
  /** No response arrived, so it is unknown whether the server executed the request. */
  public static final int LOST = 0;

  /** The connection failed, so the request was never sent. */
  public static final int UNSENT = -1;

  /** What a client can conclude about a write from its response. */
  public enum Verdict {
    /** The write took effect. */
    ACKNOWLEDGED,
    /** The write did not take effect and never will. */
    REJECTED,
    /** The write may or may not take effect. */
    UNKNOWN
  }

  public Response(Request request, int status, String text) {
    this(request, status, Map.of(), text, false);
  }

  public Response excusedIf(boolean isExcused) {
    return new Response(request, status, headers, text, isExcused);
  }

  public boolean isOk() {
    return status == 200;
  }

  /** Returns whether the server responded at all. */
  public boolean hasArrived() {
    return status > LOST;
  }

  /** Returns whether there is no response, or a timeout or a server error. */
  public boolean isOutage() {
    return !hasArrived() || status == 408 || status >= 500;
  }

  /** Fails unless the status is one of these. */
  public Response require(int... allowed) {
    if (Arrays.stream(allowed).noneMatch(one -> one == status)) {
      var kind = "%s got %d, not %d".formatted(request.name(), status, allowed[0]);
      throw new Violation(kind, text + " for " + request.target());
    }
    return this;
  }

  public Response requireArrival() {
    Violation.require(
        hasArrived(), request.name() + " got no response", "%s for %s", text, request.target());
    return this;
  }

  /** Returns the whole body, whatever the status is. */
  public JsonNode json() {
    return Json.parse(requireArrival().text);
  }

  /** Returns the {@code result} of a response that must be a success. */
  public JsonNode result() {
    return require(200).json().path("result");
  }

  /** Returns the {@code result}, or empty if the request failed. */
  public Optional<JsonNode> ifOk() {
    return isOk() ? Optional.of(result()) : Optional.empty();
  }

  /**
   * Classifies the outcome. A no-leader error or a client error means that nothing was proposed;
   * any other server error leaves the outcome unknown.
   */
  public Verdict verdict() {
    if (isOk()) {
      return Verdict.ACKNOWLEDGED;
    }
    return status == UNSENT || status / 100 == 4 || text.contains("leader is not established")
        ? Verdict.REJECTED
        : Verdict.UNKNOWN;
  }

  @Override
  public String toString() {
    return (hasArrived() ? "status=" + status : "no response") + ", " + text;
  }
}
