package io.sampo.cluster.peer;

import io.sampo.runtime.ClockHistory;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the node's {@link ClockHistory}, one span per line, so that a step of the clock across a
 * restart is noticed. Neither damage nor a failed write stops the node. Thread-safe.
 */
final class ClockFile {
  private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);

  /** A clock that only writes have read must be watched too. */
  private static final Duration READ_INTERVAL = Duration.ofSeconds(1);

  /** After a crash, the time since the last save counts as downtime. */
  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(5);

  private final CheckedFile file;
  private ClockHistory saved = ClockHistory.EMPTY;
  private boolean isClosed;

  ClockFile(Disk disk, Path storage) {
    file = new CheckedFile(disk, storage.resolve("clock_history"));
  }

  /** Returns an empty history if the file is missing or damaged. */
  ClockHistory read() {
    try {
      return file.read(text -> text.matches("[-\\d \n]+"))
          .map(text -> new ClockHistory(text.lines().map(ClockFile::parse).toList()))
          .orElse(ClockHistory.EMPTY);
    } catch (StorageException | IllegalArgumentException e) {
      if (e instanceof StorageException failure) {
        failure.throwUnlessDamage();
      }
      LOG.warn("Ignoring {}: {}", file.path(), e.getMessage());
      return ClockHistory.EMPTY;
    }
  }

  private static ClockHistory.Span parse(String line) {
    var fields = line.split(" ", -1);
    if (fields.length != 3) {
      throw new IllegalArgumentException("a line does not have three numbers");
    }
    return new ClockHistory.Span(
        Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]));
  }

  /** Saves the history now, after each step and periodically, until {@link #close}. */
  void follow(ClusterClock clock, Scheduler scheduler, Executor executor) {
    Runnable check = () -> check(clock);
    scheduler.later(Duration.ZERO, executor, check);
    scheduler.repeat(READ_INTERVAL, executor, check);
  }

  private synchronized void check(ClusterClock clock) {
    if (!isClosed) {
      var history = clock.history();
      if (isDue(history.spans())) {
        save(history);
      }
    }
  }

  private boolean isDue(List<ClockHistory.Span> spans) {
    if (saved.spans().size() != spans.size()) {
      return true;
    }
    var last = saved.spans().getLast();
    return last.minOffsetMillis() != spans.getLast().minOffsetMillis()
        || spans.getLast().untilMillis() - last.untilMillis() >= SAVE_INTERVAL.toMillis();
  }

  /** Saves the history for the last time. */
  synchronized void close(ClusterClock clock) {
    if (!isClosed) {
      isClosed = true;
      save(clock.history());
    }
  }

  private void save(ClockHistory history) {
    saved = history;
    var text =
        history.spans().stream()
            .map(span ->
                span.untilMillis() + " " + span.minOffsetMillis() + " " + span.maxOffsetMillis())
            .collect(Collectors.joining("\n", "", "\n"));
    try {
      file.write(text);
    } catch (StorageException e) {
      LOG.debug("Cannot save {}: {}", file.path(), e.getMessage());
    }
  }
}
