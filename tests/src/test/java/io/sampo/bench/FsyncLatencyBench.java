package io.sampo.bench;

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
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * {@code ./dev bench fsync}: measures disk throughput and the latency of a small fsynced write next
 * to a large file write, once with a single fsync at the end and once with incremental syncs.
 */
final class FsyncLatencyBench {
  private static final int MEGABYTES = 500;
  private static final int ROUNDS = 3;
  private static final Duration BETWEEN = Duration.ofMillis(5);

  private FsyncLatencyBench() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var folder = Files.createTempDirectory("sampo-fsync");
    for (int round = 0; round < ROUNDS; round++) {
      measure(folder, false);
      measure(folder, true);
    }
    LocalDisk.INSTANCE.delete(folder);
  }

  private static void measure(Path folder, boolean inSteps)
      throws IOException, InterruptedException {
    var file = folder.resolve("large");
    var small = new SmallWriter(folder.resolve("small"));
    var writer = Thread.ofPlatform().start(small);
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
    double seconds = (System.nanoTime() - start) / 1e9;
    small.stopped = true;
    writer.join();
    System.out.printf(
        "%d MB forced %s: %.0f MB/s; the slowest of %d small writes took %.0f ms%n",
        MEGABYTES,
        inSteps ? "in steps" : "at the end",
        MEGABYTES / seconds,
        small.nanos.size(),
        Collections.max(small.nanos) / 1e6);
    Files.delete(file);
  }

  /** Makes small fsynced writes, as a WAL does. */
  private static final class SmallWriter implements Runnable {
    private final Path file;
    private final List<Long> nanos = new ArrayList<>();
    private volatile boolean stopped;

    SmallWriter(Path file) {
      this.file = file;
    }

    @Override
    public void run() {
      try (var log = LocalDisk.INSTANCE.create(file)) {
        for (int i = 0; !stopped; i++) {
          var entry = ByteBuffer.allocate(4096);
          long start = System.nanoTime();
          log.write(entry, 4096L * i);
          log.force();
          nanos.add(System.nanoTime() - start);
          LockSupport.parkNanos(BETWEEN.toNanos());
        }
      }
    }
  }
}
