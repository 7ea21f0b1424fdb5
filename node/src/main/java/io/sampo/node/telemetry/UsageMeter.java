package io.sampo.node.telemetry;

import io.sampo.cluster.upkeep.ResourceUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * What part of memory and disk is in use, read anew each time. Mapped files do not count: the
 * kernel takes their memory back. Any thread.
 */
public final class UsageMeter implements Supplier<ResourceUsage> {
  private static final long BYTES_PER_KIB = 1024;

  private static final String V2_ROOT = "sys/fs/cgroup";
  private static final String V2_LIMIT = "/memory.max";
  private static final String V1_ROOT = "sys/fs/cgroup/memory";
  private static final String V1_LIMIT = "/memory.limit_in_bytes";

  private final SystemFiles files;
  private final Path storage;

  /**
   * Of this process and machine.
   *
   * @param storage a folder on the disk that counts
   */
  public UsageMeter(Path storage) {
    this(Path.of("/"), storage);
  }

  UsageMeter(Path root, Path storage) {
    this.files = new SystemFiles(root);
    this.storage = storage;
  }

  @Override
  public ResourceUsage get() {
    return new ResourceUsage(memory(), disk());
  }

  private OptionalInt memory() {
    var own = files.number("proc/self/status", "RssAnon", ":");
    return own.isEmpty()
        ? OptionalInt.empty()
        : ResourceUsage.percent(own.getAsLong() * BYTES_PER_KIB, memoryThere());
  }

  /** Of the machine, or of the container if that may use less; 0 if nobody says. */
  private long memoryThere() {
    var machine =
        files.number("proc/meminfo", "MemTotal", ":").stream().map(kib -> kib * BYTES_PER_KIB);
    return LongStream.concat(machine, cgroupLimits()).min().orElse(0);
  }

  /**
   * The limits of this process's cgroup and of all groups above it, under cgroup v1 and v2. A
   * container may see its group under the host's name while its files are at the top.
   */
  private LongStream cgroupLimits() {
    var limitFiles = new ArrayList<>(List.of(V2_ROOT + V2_LIMIT, V1_ROOT + V1_LIMIT));
    for (var line : files.lines("proc/self/cgroup")) {
      var fields = line.split(":", 3); // number, controllers, group
      boolean isV2 = line.startsWith("0::");
      if (isV2 || (fields.length == 3 && ("," + fields[1] + ",").contains(",memory,"))) {
        var group = fields[2];
        while (group.startsWith("/")) {
          limitFiles.add(isV2 ? V2_ROOT + group + V2_LIMIT : V1_ROOT + group + V1_LIMIT);
          group = group.substring(0, group.lastIndexOf('/'));
        }
      }
    }
    return limitFiles.stream()
        .flatMap(file -> files.lines(file).stream())
        .flatMapToLong(line -> SystemFiles.number(line).stream());
  }

  private OptionalInt disk() {
    try {
      var disk = Files.getFileStore(storage);
      return ResourceUsage.percent(
          disk.getTotalSpace() - disk.getUnallocatedSpace(), disk.getTotalSpace());
    } catch (IOException _) {
      return OptionalInt.empty();
    }
  }
}
