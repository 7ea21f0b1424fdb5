package io.sampo.storage.model;

import org.jspecify.annotations.Nullable;

/**
 * The response to a write.
 *
 * @param operationId the position in the shard's WAL
 * @param changed how many points an update with a filter or an update mode changed; {@code null}
 *     for other updates, and if the count is unknown
 */
public record UpdateResult(@Nullable Long operationId, Status status, @Nullable Long changed) {

  public UpdateResult(@Nullable Long operationId, Status status) {
    this(operationId, status, null);
  }

  /** The progress of the write at the time of the response. */
  public enum Status {
    ACKNOWLEDGED,
    COMPLETED,
    WAIT_TIMEOUT
  }
}
