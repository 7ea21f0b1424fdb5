package io.sampo.bench;

import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.IncrementalFsync;
import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;

/**
 * {@code ./dev bench fsync}: measures disk throughput and the latency of a small fsynced write next
 * to a large file write, once with a single fsync at the end and once with incremental syncs.
 */
final class FsyncLatencyBench {
  private static final int MEGABYTES = 500;
  private static final int ROUNDS = 3;
  private static final Duration BETWEEN = Duration.ofMillis(5);

  private FsyncLatencyBench() {}

  public static void main(String[] arguments) throws IOException {
    var folder = Files.createTempDirectory("sampo-fsync");
    for (int round = 0; round < ROUNDS; round++) {
      measure(folder, false);
      measure(folder, true);
    }
    LocalDisk.INSTANCE.delete(folder);
  }

  private static void measure(Path folder, boolean inSteps) throws IOException {
    var file = folder.resolve("large");
    var nanos = new ArrayList<Long>();
    Duration took;
    try (var log = LocalDisk.INSTANCE.create(folder.resolve("small"));
        var writer = new Workers()) {
      // Small fsynced writes, as a WAL makes them.
      writer.repeat(
          BETWEEN,
          turn -> {
            var entry = ByteBuffer.allocate(4096);
            long start = System.nanoTime();
            log.write(entry, 4096L * turn);
            log.force();
            nanos.add(System.nanoTime() - start);
          });
      took = writeLarge(file, inSteps);
    }
    System.out.printf(
        "%d MB forced %s: %.0f MB/s; the slowest of %d small writes took %.0f ms%n",
        MEGABYTES,
        inSteps ? "in steps" : "at the end",
        MEGABYTES / (took.toNanos() / 1e9),
        nanos.size(),
        Collections.max(nanos) / 1e6);
    Files.delete(file);
  }

  private static Duration writeLarge(Path file, boolean inSteps) throws IOException {
    var behind = new IncrementalFsync(LocalDisk.INSTANCE);
    var chunk = new byte[1_000_000];
    long start = System.nanoTime();
    try (var out = inSteps ? behind.write(file) : ImmutableFileOperations.write(file)) {
      for (int i = 0; i < MEGABYTES; i++) {
        out.write(chunk, 0, chunk.length);
      }
    }
    behind.await();
    try (var open = LocalDisk.INSTANCE.open(file)) {
      open.force();
    }
    return Waits.since(start);
  }
}
