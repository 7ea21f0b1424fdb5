package io.sampo.shard.port;

/** Reports the free space on the disk of the WAL and segments. Checked before each WAL write. */
public interface DiskSpace {
  /** Returns the free bytes above the reserve for flushes; may be negative. */
  long availableBytes();
}
