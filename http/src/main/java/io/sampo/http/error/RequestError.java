package io.sampo.http.error;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.validation.ValidationErrors;

/** An error in an HTTP request that is detected before any data is accessed. */
public sealed interface RequestError {
  /** Returns the error message for the client, including its prefix. */
  String text();

  /** The part of the request that contains the error, as named in the message. */
  enum Part {
    PATH("path parameters"),
    QUERY("query parameters"),
    BODY("JSON body");

    private final String name;

    Part(String name) {
      this.name = name;
    }
  }

  /** The request part cannot be parsed, or has the wrong structure. */
  record Malformed(Part part, String reason) implements RequestError {
    @Override
    public String text() {
      return switch (part) {
        case PATH, QUERY -> "Deserialize error in " + part.name + ": " + reason;
        case BODY -> "Format error in " + part.name + ": " + reason;
      };
    }
  }

  /** The request part is well-formed, but fails validation. */
  record Invalid(Part part, ValidationErrors violations) implements RequestError {
    @Override
    public String text() {
      return "Validation error in " + part.name + ": " + violations;
    }
  }

  /** The {@code Content-Length} header exceeds the body limit. */
  record BodyTooLarge(long bytes, long limit) implements RequestError {
    @Override
    public String text() {
      return "JSON payload (%d bytes) is larger than allowed (limit: %d bytes)."
          .formatted(bytes, limit);
    }
  }

  /** A body without a declared length exceeded the limit while it was being read. */
  record BodyOverflow(long limit) implements RequestError {
    @Override
    public String text() {
      return "JSON payload has exceeded limit (" + limit + " bytes).";
    }
  }

  /** A large body was sent to an endpoint that needs no API key. */
  record BodyWithoutKey() implements RequestError {
    @Override
    public String text() {
      return "This endpoint accepts at most " + RequiredAccess.MAX_OPEN_REQUEST_BYTES + " bytes";
    }
  }

  /** The body is corrupt, or is not compressed as its header declares. */
  record CorruptEncoding(String encoding) implements RequestError {
    @Override
    public String text() {
      return "The body is not encoded as its header says: content-encoding: " + encoding;
    }
  }
}
