package io.sampo.shard.port;

/** Reports the free space on the disk of the WAL and segments. Checked before each WAL write. */
public interface FreeDiskSpaceProvider {
  /** Returns the free disk space minus the space reserved for flushes. May be negative. */
  long availableBytes();
}
