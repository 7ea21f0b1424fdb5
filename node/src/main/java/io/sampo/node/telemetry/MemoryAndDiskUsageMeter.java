package io.sampo.node.telemetry;

import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.monitoring.overview.PeerResources.Capacity;
import io.sampo.storage.io.LinuxSystemFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Measures memory and disk usage in percent, for quotas. Mapped files do not count, because the
 * kernel can reclaim their pages. Thread-safe.
 */
public final class MemoryAndDiskUsageMeter implements Supplier<ResourceUsage> {
  private static final long BYTES_PER_KIB = 1024;

  /** The page cache that the server's own code takes. */
  private static final long CODE_BYTES = 48L << 20;

  /** One part in this many of the page cache is left to WALs, merges and single reads. */
  private static final int RESERVED_PART = 16;

  /**
   * The kernel reclaims pages and throttles a group above {@code memory.high}, so it counts as a
   * limit.
   */
  private static final List<String> LIMIT_FILES =
      List.of("memory.max", "memory.high", "memory.limit_in_bytes");

  private final LinuxSystemFileReader files;
  private final Path storage;

  /** Creates a meter for this process and the disk that holds {@code storage}. */
  public MemoryAndDiskUsageMeter(Path storage) {
    this(Path.of("/"), storage);
  }

  MemoryAndDiskUsageMeter(Path root, Path storage) {
    this.files = new LinuxSystemFileReader(root);
    this.storage = storage;
  }

  @Override
  public ResourceUsage get() {
    return new ResourceUsage(percent(memory()), percent(disk()));
  }

  private static OptionalInt percent(Capacity capacity) {
    return ResourceUsage.percent(capacity.usedBytes(), capacity.totalBytes());
  }

  Capacity memory() {
    var own = files.number("proc/self/status", "RssAnon", ":");
    return own.isEmpty()
        ? Capacity.UNKNOWN
        : new Capacity(own.getAsLong() * BYTES_PER_KIB, totalMemoryBytes());
  }

  /**
   * Returns how much of the page cache the shards' files may take: what other processes and the
   * container's limit leave, less a reserve. Without these figures there is no limit.
   */
  public long pageCacheBytes() {
    long unreclaimable = kibibytes("proc/self/status", "RssAnon", "VmLck", "VmPTE").sum();
    long bytes =
        LongStream.concat(
                kibibytes("proc/meminfo", "MemAvailable"),
                cgroupLimits().map(limit -> limit - unreclaimable))
            .min()
            .orElse(Long.MAX_VALUE / 2);
    return Math.max(0, bytes - bytes / RESERVED_PART - CODE_BYTES);
  }

  private LongStream kibibytes(String file, String... keys) {
    return Arrays.stream(keys)
        .flatMapToLong(key -> files.number(file, key, ":").stream())
        .map(kib -> kib * BYTES_PER_KIB);
  }

  /** Returns the machine's memory or the container's limit, whichever is smaller; 0 if unknown. */
  private long totalMemoryBytes() {
    return LongStream.concat(kibibytes("proc/meminfo", "MemTotal"), cgroupLimits()).min().orElse(0);
  }

  /** Returns the memory limits of this process's cgroup and its ancestors. */
  private LongStream cgroupLimits() {
    return files.controlGroups("memory").stream()
        .flatMap(group -> LIMIT_FILES.stream().map(name -> group + "/" + name))
        .flatMap(file -> files.lines(file).stream())
        .flatMapToLong(line -> LinuxSystemFileReader.number(line).stream());
  }

  Capacity disk() {
    try {
      var disk = Files.getFileStore(storage);
      return new Capacity(disk.getTotalSpace() - disk.getUnallocatedSpace(), disk.getTotalSpace());
    } catch (IOException _) {
      return Capacity.UNKNOWN;
    }
  }
}
