package io.sampo.grpc.error;

import io.grpc.Status;
import io.sampo.cluster.access.ClientText;
import java.util.Map;

/**
 * How a call ends that failed.
 *
 * @param metadata sent along, names in lower case
 */
public record Ending(Status status, Map<String, String> metadata) {
  /**
   * Percent-encoding can triple a message, and clients reset the call or the whole connection if
   * its metadata exceeds 8 KiB.
   */
  private static final int MAX_MESSAGE_BYTES = 2 * 1024;

  public Ending {
    var message = status.getDescription();
    if (message != null) {
      status = status.withDescription(ClientText.abbreviate(message, MAX_MESSAGE_BYTES));
    }
  }

  Ending(Status status) {
    this(status, Map.of());
  }
}
