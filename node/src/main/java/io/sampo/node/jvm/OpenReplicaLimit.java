package io.sampo.node.jvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Estimates how many replicas this process can keep open. */
public final class OpenReplicaLimit {
  /** A small open replica takes about a quarter of this; the rest of the heap serves requests. */
  private static final long HEAP_BYTES_PER_REPLICA = 512 << 10;

  /** About twice the file descriptors and the mappings of a small replica. */
  private static final int HANDLES_PER_REPLICA = 16;

  private static final int MIN_LIMIT = 64;
  private static final Path MAX_MAP_COUNT = Path.of("/proc/sys/vm/max_map_count");

  private OpenReplicaLimit() {}

  public static int ofThisProcess() {
    long files = readLimit(Path.of("/proc/self/limits"), "Max open files");
    return of(Runtime.getRuntime().maxMemory(), files, readLimit(MAX_MAP_COUNT, ""));
  }

  static int of(long heapBytes, long files, long mappings) {
    long limit =
        Math.min(
            heapBytes / HEAP_BYTES_PER_REPLICA, Math.min(files, mappings) / HANDLES_PER_REPLICA);
    return Math.clamp(limit, MIN_LIMIT, Integer.MAX_VALUE);
  }

  /**
   * Returns the number that follows a line's prefix. There is no limit if the system has no such
   * file.
   */
  private static long readLimit(Path file, String prefix) {
    try (var lines = Files.lines(file)) {
      return lines
          .filter(line -> line.startsWith(prefix))
          .mapToLong(line -> Long.parseLong(line.substring(prefix.length()).strip().split(" ")[0]))
          .findFirst()
          .orElse(Long.MAX_VALUE);
    } catch (IOException | UncheckedIOException | NumberFormatException _) {
      return Long.MAX_VALUE;
    }
  }
}
