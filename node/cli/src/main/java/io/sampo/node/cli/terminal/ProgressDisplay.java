package io.sampo.node.cli.terminal;

import io.sampo.node.cli.admin.Progress;
import io.sampo.runtime.Ticker;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shows progress on standard error. On a terminal, it redraws a progress bar. Otherwise, it prints
 * one line per change of the summary. Both show the rate and the time left. Thread-safe.
 */
public final class ProgressDisplay implements AutoCloseable {
  private static final String ERASE_TO_END = "\033[K";
  private static final long FRAME_MILLIS = 200;
  private static final int BAR_WIDTH = 20;
  private static final String SLIDER = "<=>";

  private final Terminal terminal;
  private final Ticker ticker;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private @Nullable Progress current;
  private boolean started;
  private long startNanos;
  private Progress last = Progress.indeterminate("");

  /** The first progress of the current count, and its time. The rate is measured from there. */
  private Progress first = last;

  private long firstNanos;

  public ProgressDisplay(Terminal terminal, Ticker ticker) {
    this.terminal = terminal;
    this.ticker = ticker;
    this.startNanos = ticker.nanoTime();
  }

  /** Restarts the clock for another operation. */
  public synchronized void restart() {
    startNanos = ticker.nanoTime();
    last = Progress.indeterminate("");
    first = last;
  }

  public synchronized void show(Progress progress) {
    if (progress.total() != last.total() || progress.done() < last.done()) {
      first = progress;
      firstNanos = ticker.nanoTime();
    }
    boolean isNew = !progress.summary().equals(last.summary());
    last = progress;
    if (terminal.columns() == 0) {
      if (isNew) {
        terminal.note(describe(progress));
      }
    } else if (!timer.isShutdown()) {
      if (!started) {
        started = true;
        timer.scheduleWithFixedDelay(this::draw, FRAME_MILLIS, FRAME_MILLIS, TimeUnit.MILLISECONDS);
      }
      current = progress;
      draw();
    }
  }

  /** Shows progress only on a terminal, which erases it again. */
  public void showOnTerminal(Progress progress) {
    if (terminal.columns() != 0) {
      show(progress);
    }
  }

  private synchronized void draw() {
    if (current != null) {
      var elapsed = Duration.ofNanos(ticker.nanoTime() - startNanos);
      var line =
          String.format(
              Locale.ROOT,
              "[%-" + BAR_WIDTH + "s] %s %s",
              bar(current, elapsed),
              clock(elapsed.toSeconds()),
              TerminalTextFormatter.escape(describe(current)));
      // Truncate to the terminal's width, because a line that wraps cannot be redrawn in place.
      replaceLine(TerminalTextFormatter.truncate(line, terminal.columns() - 1));
    }
  }

  private String describe(Progress progress) {
    double seconds = (ticker.nanoTime() - firstNanos) / 1e9;
    if (seconds < 1 || progress.done() == first.done() || progress.done() >= progress.total()) {
      return progress.summary();
    }
    double rate = (progress.done() - first.done()) / seconds;
    var perTime =
        rate >= 1
            ? String.format(Locale.ROOT, "%,.0f/s", rate)
            : String.format(Locale.ROOT, "%.2g/min", 60 * rate);
    return "%s (%s, %s left)"
        .formatted(
            progress.summary(),
            perTime,
            clock(Math.round((progress.total() - progress.done()) / rate)));
  }

  private static String clock(long seconds) {
    return String.format(Locale.ROOT, "%d:%02d", seconds / 60, seconds % 60);
  }

  private static String bar(Progress progress, Duration elapsed) {
    if (progress.total() > 0) {
      return "#".repeat((int) (BAR_WIDTH * progress.done() / progress.total()));
    }
    int range = BAR_WIDTH - SLIDER.length();
    int phase = Math.floorMod(elapsed.toMillis() / FRAME_MILLIS, 2 * range);
    return " ".repeat(range - Math.abs(range - phase)) + SLIDER;
  }

  private void replaceLine(String line) {
    terminal.err().print("\r" + line + ERASE_TO_END);
    terminal.err().flush();
  }

  /** Erases the bar. Idempotent. */
  @Override
  public synchronized void close() {
    timer.shutdown();
    hide();
  }

  /** Erases the bar until the next progress is shown, so that other text can be printed. */
  public synchronized void hide() {
    if (current != null) {
      current = null;
      replaceLine("");
    }
  }
}
