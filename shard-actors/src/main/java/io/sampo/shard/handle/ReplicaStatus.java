package io.sampo.shard.handle;

import io.sampo.shard.model.ReplicaState;
import java.util.Optional;

/**
 * Whether a local replica can serve and lead. Cheap and thread-safe, and never opens the replica.
 */
public interface ReplicaStatus {
  ReplicaState state();

  /**
   * Returns the error message if the replica could not be opened, and empty otherwise. Such a
   * replica rejects all requests.
   */
  Optional<String> damage();

  /**
   * Returns true if the cause of {@link #damage} says nothing about the replica's files, such as a
   * full disk or a lack of descriptors. The replica opens by itself once it has passed, and must be
   * neither replaced nor salvaged.
   */
  default boolean isBlocked() {
    return false;
  }

  /** Returns true if the replica is set aside, or has found damage and is about to be. */
  default boolean isDamaged() {
    return damage().isPresent();
  }

  /** Returns true if the replica has started and accepts commands, even if it is not resident. */
  boolean isOpen();

  /** Returns true if the replica's files are open. */
  boolean isResident();

  /** Returns true if no reachable replica is known to be ahead of this one. */
  boolean isCaughtUp();

  /**
   * Returns true if this replica may act as the leader for new writes. Such a replica has all
   * acknowledged writes, so it gives new writes later timestamps than any of them.
   */
  boolean leads();

  /**
   * Returns how often the replica has become ineligible to be the leader for writes. If the number
   * changes during a write, a newly recovered replica may have missed that write.
   */
  int demotions();
}
