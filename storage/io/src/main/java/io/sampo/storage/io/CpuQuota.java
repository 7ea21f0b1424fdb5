package io.sampo.storage.io;

import java.nio.file.Path;
import java.time.Duration;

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

  /** The quota of this process when it started. */
  public static final CpuQuota OWN = read(Path.of("/"));

  /** Returns the timeout under this quota, which is unchanged with a whole core or more. */
  public Duration stretch(Duration timeout) {
    return Duration.ofMillis(
        Math.round(timeout.toMillis() * Math.clamp(1 / cores, 1, MAX_STRETCH)));
  }

  /** Returns the lowest limit of this process's group and its ancestors. */
  static CpuQuota read(Path root) {
    var files = new LinuxSystemFileReader(root);
    double cores = Double.POSITIVE_INFINITY;
    for (var group : files.controlGroups("cpu")) {
      var v1 =
          files.text(group + "/cpu.cfs_quota_us") + " " + files.text(group + "/cpu.cfs_period_us");
      cores = Math.min(cores, Math.min(cores(v1), cores(files.text(group + "/cpu.max"))));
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
}
