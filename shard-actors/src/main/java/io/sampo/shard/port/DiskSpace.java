package io.sampo.shard.port;

/**
 * Reports the free space of the disk that holds the WAL and segments. Checked before every WAL
 * write.
 */
public interface DiskSpace {
  /** Returns the free bytes above the reserve for flushes; may be negative. */
  long availableBytes();
}
