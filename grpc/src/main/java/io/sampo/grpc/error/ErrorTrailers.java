package io.sampo.grpc.error;

import io.grpc.Status;
import io.sampo.runtime.ErrorTextTruncator;
import java.util.Map;

/** The status and trailers of a failed call. Trailer names are lower-case. */
public record ErrorTrailers(Status status, Map<String, String> metadata) {
  /**
   * The limit on a status message. Percent-encoding can triple its size, and clients reset the call
   * or the whole connection if the metadata exceeds 8 KiB.
   */
  private static final int MAX_MESSAGE_BYTES = 2 * 1024;

  public ErrorTrailers {
    var message = status.getDescription();
    if (message != null) {
      status = status.withDescription(ErrorTextTruncator.abbreviate(message, MAX_MESSAGE_BYTES));
    }
  }

  ErrorTrailers(Status status) {
    this(status, Map.of());
  }
}
