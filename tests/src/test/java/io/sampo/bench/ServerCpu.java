package io.sampo.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Reads another process's CPU time: user plus system, over all threads. */
record ServerCpu(ProcessHandle process) {
  /** Clock ticks per second (USER_HZ) on all current Linux kernels. */
  private static final double TICKS_PER_SECOND = 100;

  static ServerCpu of(long pid) {
    return new ServerCpu(ProcessHandle.of(pid).orElseThrow());
  }

  Duration total() {
    return process.info().totalCpuDuration().orElseThrow();
  }

  /** Returns the CPU-seconds used since {@link #total()} returned {@code start}. */
  double secondsSince(Duration start) {
    return total().minus(start).toNanos() / 1e9;
  }

  /**
   * Returns the CPU-seconds of background threads, nearly all spent on index builds. Linux
   * truncates thread names to fifteen characters.
   */
  double backgroundSeconds() throws IOException {
    return threadSeconds("sampo-backgroun");
  }

  /** Returns the CPU-seconds of the live threads whose names start with the prefix. */
  double threadSeconds(String prefix) throws IOException {
    double ticks = 0;
    try (var threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
      for (var thread : threads) {
        var stat = readStat(thread);
        if (stat.contains("(" + prefix)) {
          // utime and stime are the 12th and 13th fields after the name, which may contain spaces.
          var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
          ticks += Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
        }
      }
    }
    return ticks / TICKS_PER_SECOND;
  }

  /** Returns an empty text for a thread that has just ended. */
  private static String readStat(Path thread) {
    try {
      return Files.readString(thread.resolve("stat"));
    } catch (IOException _) {
      return "";
    }
  }
}
