package io.sampo.http.error;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.validation.ValidationErrors;

/** An error in an HTTP request that is detected before any data is accessed. Has no stack trace. */
public final class RequestErrorException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final String MALFORMED_BODY = "Format error in JSON body: ";

  /** The part of the request that contains the error, as named in the message. */
  public enum Part {
    PATH("path parameters"),
    QUERY("query parameters"),
    BODY("JSON body");

    private final String name;

    Part(String name) {
      this.name = name;
    }
  }

  private final int status;

  private RequestErrorException(int status, String text) {
    super(text, null, false, false);
    this.status = status;
  }

  /** The request part cannot be parsed, or has the wrong structure. */
  public static RequestErrorException malformed(Part part, String reason) {
    var prefix = part == Part.BODY ? MALFORMED_BODY : "Deserialize error in " + part.name + ": ";
    return new RequestErrorException(400, prefix + reason);
  }

  /** The request part is well-formed, but fails validation. */
  public static RequestErrorException invalid(Part part, ValidationErrors violations) {
    return new RequestErrorException(422, "Validation error in " + part.name + ": " + violations);
  }

  /** The {@code Content-Length} header exceeds the body limit. */
  public static RequestErrorException bodyTooLarge(long bytes, long limit) {
    return new RequestErrorException(
        400,
        "JSON payload (%d bytes) is larger than allowed (limit: %d bytes)."
            .formatted(bytes, limit));
  }

  /** A body without a declared length exceeded the limit while it was being read. */
  public static RequestErrorException bodyOverflow(long limit) {
    return new RequestErrorException(400, "JSON payload has exceeded limit (" + limit + " bytes).");
  }

  /** A large body was sent to an endpoint that needs no API key. */
  public static RequestErrorException bodyWithoutKey() {
    return new RequestErrorException(
        413, "This endpoint accepts at most " + RequiredAccess.MAX_OPEN_REQUEST_BYTES + " bytes");
  }

  /** The body is corrupt, or is not compressed as its header declares. */
  public static RequestErrorException corruptEncoding(String encoding) {
    return new RequestErrorException(
        415, "The body is not encoded as its header says: content-encoding: " + encoding);
  }

  /** Appends a likely cause to the error of a malformed body. Any other error stays as it is. */
  public RequestErrorException explainingMalformedBody(String note) {
    return text().startsWith(MALFORMED_BODY)
        ? new RequestErrorException(status, text() + note)
        : this;
  }

  int status() {
    return status;
  }

  String text() {
    return String.valueOf(getMessage());
  }
}
