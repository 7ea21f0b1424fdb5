package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.util.Objects;

/** Why a replica's files cannot be opened or its WAL cannot be replayed. */
record OpenFailure(Throwable cause) {
  /** A full disk says nothing about the replica's files. */
  boolean isDiskFull() {
    return cause instanceof StorageException e && e.failure() instanceof StorageFailure.DiskFull;
  }

  /** Whether a retry may succeed: space or file handles are freed, or a volume comes back. */
  boolean mayPass() {
    return cause instanceof StorageException e && !(e.failure() instanceof StorageFailure.Corrupt);
  }

  /** One line that names the file, if the cause does. */
  String reason() {
    return Objects.requireNonNullElse(cause.getMessage(), cause.toString())
        .replaceAll("\\R\\s*", " ");
  }

  /** The text for clients, the log and the list of issues. */
  String message(ReplicaId id) {
    return "shard %s is set aside because it cannot be opened: %s".formatted(id.shard(), reason());
  }
}
