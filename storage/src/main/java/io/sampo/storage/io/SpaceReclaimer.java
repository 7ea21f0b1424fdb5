package io.sampo.storage.io;

import io.sampo.storage.system.Ext4File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the space of large deleted files back in steps. With {@code discard}, ext4 has the disk
 * erase a whole file at once, and every log waits for that. Any thread.
 */
final class SpaceReclaimer {
  /** Smaller files hold a disk up for about a hundredth of a second. */
  static final long LARGE_BYTES = 24L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

  private static final Duration BETWEEN_STEPS = Duration.ofMillis(10);
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

  /** Three minutes. Mappings end with a garbage collection, and an idle node has one a minute. */
  private static final int MOST_LOOKS = 360;

  /** Further files go at once. */
  private static final int MOST_FILES = 64;

  /** With less free space, files go at once. */
  private static final long SCARCE_BYTES = 1L << 30;

  private final BiConsumer<Duration, Runnable> later;
  private final Semaphore places = new Semaphore(MOST_FILES);

  /**
   * Holds no file yet.
   *
   * @param later runs tasks after a pause, one at a time
   */
  SpaceReclaimer(BiConsumer<Duration, Runnable> later) {
    this.later = later;
  }

  /** One with a thread of its own, which begins with the first large file. */
  static SpaceReclaimer inBackground() {
    var thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("sampo-reclaims").factory());
    return new SpaceReclaimer(
        (pause, task) -> thread.schedule(task, pause.toNanos(), TimeUnit.NANOSECONDS));
  }

  /** Removes the name now. The content stays whole for its other names, readers and mappings. */
  void delete(Path path) throws IOException {
    var held = Ext4File.open(path);
    try {
      Files.deleteIfExists(path);
    } finally {
      held.ifPresent(this::keep);
    }
  }

  private void keep(Ext4File file) {
    if (isNameless(file) && !isScarce(file) && places.tryAcquire()) {
      later.accept(BETWEEN_STEPS, () -> look(file, MOST_LOOKS));
    } else {
      file.close();
    }
  }

  /** A file that has lost its last name never gets another. */
  private static boolean isNameless(Ext4File file) {
    try {
      return Files.getAttribute(file.path(), "unix:nlink").equals(0);
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean isScarce(Ext4File file) {
    return file.path().toFile().getUsableSpace() < SCARCE_BYTES;
  }

  private void look(Ext4File file, int looks) {
    boolean isUnused = file.isUnshared();
    if (isScarce(file) || (isUnused ? !shorten(file) : looks == 0)) {
      file.close();
      places.release();
    } else if (isUnused) {
      // The files share one pace, so that the disk is free between two steps.
      int files = MOST_FILES - places.availablePermits();
      later.accept(BETWEEN_STEPS.multipliedBy(files), () -> look(file, looks));
    } else {
      later.accept(BETWEEN_LOOKS, () -> look(file, looks - 1));
    }
  }

  /** Whether another step is to follow. */
  private static boolean shorten(Ext4File file) {
    try (var channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
      return channel.truncate(Math.max(0, channel.size() - WriteBehind.STEP_BYTES)).size() > 0;
    } catch (IOException e) {
      LOG.debug("a deleted file goes at once: {}", e.toString());
      return false;
    }
  }
}
