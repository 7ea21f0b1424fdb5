package io.sampo.shard.hosting;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import java.util.Objects;

/** Why a replica's files cannot be opened or its WAL cannot be replayed. */
record ReplicaOpenFailure(Throwable cause) {
  static final String SUPERSEDED =
      "its data predates a restore, a promotion or a re-creation of the shard, and will be replaced from another replica";

  /** Returns true if the failure says nothing about the replica's files. */
  boolean isBlocked() {
    return cause instanceof StorageException e ? !e.isDamage() : cause instanceof OutOfMemoryError;
  }

  /** Returns true if the failure may pass, as a lost file does when its volume comes back. */
  boolean mayBeTransient() {
    return cause instanceof StorageException e ? !e.isCorrupt() : isBlocked();
  }

  boolean isSuperseded() {
    return reason().equals(SUPERSEDED);
  }

  /** Returns the cause as one line. */
  String reason() {
    var text = cause instanceof RejectedException e ? e.rejection().what() : cause.getMessage();
    return Objects.requireNonNullElse(text, cause.toString()).replaceAll("\\R\\s*", " ");
  }

  /** Returns the message for clients, the log and {@code /issues}. */
  String message(ReplicaId id) {
    if (isBlocked()) {
      return "shard %s cannot be opened now: %s. It opens by itself once the cause has passed"
          .formatted(id.shard(), reason());
    }
    var text =
        "shard %s is set aside because it cannot be opened: %s".formatted(id.shard(), reason());
    if (reason().equals(ReplicaRegistry.ROLLED_BACK) || reason().equals(ReplicaRegistry.DIVERGED)) {
      return text
          + ". Without a healthy replica, restore it, or serve what it has with 'sampo salvage --keep-uncertain' and import any orphans";
    }
    return isSuperseded()
        ? text
        : text + ". Without a healthy replica, 'sampo salvage' saves its intact points";
  }
}
