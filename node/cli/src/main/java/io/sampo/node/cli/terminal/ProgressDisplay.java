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
 * one line per change. Thread-safe.
 */
public final class ProgressDisplay implements AutoCloseable {
  private static final String ERASE_TO_END = "\033[K";
  private static final long FRAME_MILLIS = 200;
  private static final int BAR_WIDTH = 20;
  private static final String SLIDER = "<=>";

  private final Terminal terminal;
  private final Ticker ticker;
  private final long startNanos;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private @Nullable Progress current;
  private boolean started;

  public ProgressDisplay(Terminal terminal, Ticker ticker) {
    this.terminal = terminal;
    this.ticker = ticker;
    this.startNanos = ticker.nanoTime();
  }

  public synchronized void show(Progress progress) {
    if (terminal.columns() == 0) {
      terminal.note(progress.summary());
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
              "[%-" + BAR_WIDTH + "s] %d:%02d %s",
              bar(current, elapsed),
              elapsed.toMinutes(),
              elapsed.toSecondsPart(),
              TerminalTextFormatter.escape(current.summary()));
      // Truncate to the terminal's width, because a line that wraps cannot be redrawn in place.
      replaceLine(TerminalTextFormatter.truncate(line, terminal.columns() - 1));
    }
  }

  private static String bar(Progress progress, Duration elapsed) {
    if (progress.total() > 0) {
      return "#".repeat(BAR_WIDTH * progress.done() / progress.total());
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
