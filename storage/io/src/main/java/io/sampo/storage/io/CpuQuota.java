package io.sampo.storage.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The CPU limit of a process's control group. With a quarter of a core, each pause of the garbage
 * collector and each first run of some code takes four times as long. Timeouts that were chosen for
 * a whole core must grow likewise, or peers take each other for dead while their JVMs compile.
 *
 * @param cores infinite if there is no limit
 */
public record CpuQuota(double cores) {
  /** Bounds the time that a failure goes unnoticed. */
  private static final double MAX_STRETCH = 10;

  private static final String V2_ROOT = "sys/fs/cgroup";
  private static final String V1_ROOT = "sys/fs/cgroup/cpu";

  /** The quota of this process when it started. */
  public static final CpuQuota OWN = read(Path.of("/"));

  /** Returns the timeout under this quota, which is unchanged with a whole core or more. */
  public Duration stretch(Duration timeout) {
    return Duration.ofMillis(
        Math.round(timeout.toMillis() * Math.clamp(1 / cores, 1, MAX_STRETCH)));
  }

  /**
   * Returns the lowest limit of this process's group and its ancestors. The roots always count,
   * because a container may see the host's path although its own group is mounted at the root.
   */
  static CpuQuota read(Path root) {
    var groups = new ArrayList<>(List.of(V2_ROOT, V1_ROOT));
    for (var line : text(root.resolve("proc/self/cgroup")).lines().toList()) {
      var fields = line.split(":", 3); // hierarchy id, controllers, group path
      boolean isV2 = line.startsWith("0::");
      if (isV2 || (fields.length == 3 && ("," + fields[1] + ",").contains(",cpu,"))) {
        for (var group = fields[2];
            group.startsWith("/");
            group = group.substring(0, group.lastIndexOf('/'))) {
          groups.add((isV2 ? V2_ROOT : V1_ROOT) + group);
        }
      }
    }
    double cores = Double.POSITIVE_INFINITY;
    for (var group : groups) {
      var folder = root.resolve(group);
      var v1 =
          text(folder.resolve("cpu.cfs_quota_us"))
              + " "
              + text(folder.resolve("cpu.cfs_period_us"));
      cores = Math.min(cores, Math.min(cores(v1), cores(text(folder.resolve("cpu.max")))));
    }
    return new CpuQuota(cores);
  }

  /** Parses a quota and its period. The kernel writes "max" or -1 for no limit. */
  private static double cores(String limit) {
    if (!limit.matches("[1-9]\\d* [1-9]\\d*")) {
      return Double.POSITIVE_INFINITY;
    }
    int space = limit.indexOf(' ');
    return Double.parseDouble(limit.substring(0, space))
        / Double.parseDouble(limit.substring(space + 1));
  }

  private static String text(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException _) {
      return "";
    }
  }
}
