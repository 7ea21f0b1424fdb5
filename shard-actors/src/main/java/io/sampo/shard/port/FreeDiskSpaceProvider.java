package io.sampo.shard.port;

import io.sampo.storage.io.DiskBudget;

/** Reports the free space on the disk of the WAL and segments. Checked before each WAL write. */
public interface FreeDiskSpaceProvider {
  /** Returns the bytes that a writer may add, as {@link DiskBudget#claim} does. */
  long claim(DiskBudget.Use use, long bytes);

  /** Returns true if a replica may log a change of its state or schema. */
  default boolean hasRoomForState() {
    return claim(DiskBudget.Use.DELETION, 0) > 0;
  }
}
