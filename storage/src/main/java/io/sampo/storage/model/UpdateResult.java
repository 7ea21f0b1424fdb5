package io.sampo.storage.model;

import org.jspecify.annotations.Nullable;

/** The response to a write. The operation id is the position in the shard's WAL. */
public record UpdateResult(@Nullable Long operationId, Status status) {
  /** The progress of the write at the time of the response. */
  public enum Status {
    ACKNOWLEDGED,
    COMPLETED,
    WAIT_TIMEOUT
  }
}
