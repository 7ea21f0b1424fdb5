package io.sampo.storage.io;

import io.sampo.runtime.Futures;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Fsyncs large files incrementally while they are written. One large fsync at the end would stall
 * other fsyncs, such as the WAL's. Not thread-safe.
 */
public final class IncrementalFsync {
  /** Bytes per incremental fsync of a large file, chosen so that each takes under 100 ms. */
  static final int STEP_BYTES = 8 << 20;

  private final Disk disk;
  private CompletableFuture<Void> forced = CompletableFuture.completedFuture(null);
  private long waitingBytes;

  public IncrementalFsync(Disk disk) {
    this.disk = disk;
  }

  /**
   * Counts bytes written to a file, and starts a background fsync every 8 MiB, after waiting for
   * the previous one.
   *
   * @param file the file's current path
   * @throws StorageException if an earlier fsync failed, which a repeated one would not report
   */
  public void wrote(Path file, long bytes) {
    waitingBytes += bytes;
    if (waitingBytes >= STEP_BYTES) {
      await();
      waitingBytes = 0;
      var open = disk.open(file);
      forced =
          CompletableFuture.runAsync(
              () -> {
                try (open) {
                  open.force();
                }
              },
              Thread::startVirtualThread);
    }
  }

  /**
   * Creates a file and returns an unbuffered stream, which stops at the disk budget's floor for
   * bulk writers. Fails if the file exists.
   */
  public OutputStream write(Path file) {
    return write(file, ImmutableFileOperations::write);
  }

  /** Like {@link #write(Path)}, with {@link ImmutableFileOperations#writeWithHoles}. */
  public OutputStream writeWithHoles(Path file) {
    return write(file, ImmutableFileOperations::writeWithHoles);
  }

  private OutputStream write(Path file, Function<Path, OutputStream> create) {
    var meter = DiskBudget.meterBulk(file);
    return new FilterOutputStream(create.apply(file)) {
      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        meter.accept(length);
        out.write(bytes, from, length);
        wrote(file, length);
      }
    };
  }

  /** Fsyncs a large file 8 MiB at a time, so that other fsyncs are not stalled behind it. */
  public static void force(DiskFile file) {
    long end = file.size();
    for (long at = 0; at < end; at += STEP_BYTES) {
      file.force(at, Math.min(STEP_BYTES, end - at));
    }
    file.force();
  }

  /** Waits for the running fsync. The most recent writes may not be durable yet. */
  public void await() {
    Futures.joinUnwrapped(forced);
  }
}
