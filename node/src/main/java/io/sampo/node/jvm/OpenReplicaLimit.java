package io.sampo.node.jvm;

import io.sampo.storage.io.LinuxSystemFileReader;

/** Estimates how many replicas this process can keep open. */
public final class OpenReplicaLimit {
  /** A small open replica takes about a quarter of this; the rest of the heap serves requests. */
  private static final long HEAP_BYTES_PER_REPLICA = 512 << 10;

  /** About twice the file descriptors and the mappings of a small replica. */
  private static final int HANDLES_PER_REPLICA = 16;

  private static final int MIN_LIMIT = 64;

  private OpenReplicaLimit() {}

  public static int ofThisProcess() {
    var system = LinuxSystemFileReader.HOST;
    return of(
        Runtime.getRuntime().maxMemory(),
        system.maxFiles().orElse(Long.MAX_VALUE),
        system.maxMappings().orElse(Long.MAX_VALUE));
  }

  static int of(long heapBytes, long files, long mappings) {
    long limit =
        Math.min(
            heapBytes / HEAP_BYTES_PER_REPLICA, Math.min(files, mappings) / HANDLES_PER_REPLICA);
    return Math.clamp(limit, MIN_LIMIT, Integer.MAX_VALUE);
  }
}
