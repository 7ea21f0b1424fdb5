package io.sampo.node.cli.importer;

import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import java.util.Locale;

/** The state shared by all collections during one import pass over the source. Thread-safe. */
final class ImportPassSharedState {
  /**
   * The number of progress updates per import pass. It is small because each update prints a new
   * line when the output is not a terminal.
   */
  private static final int PROGRESS_STEPS = 20;

  private final String title;
  private final boolean writes;
  private final long expectedPoints;
  private final Poller poller;
  private long points;

  ImportPassSharedState(int number, boolean writes, long expectedPoints, Poller poller) {
    this.title = writes ? "Pass " + number : "Comparing";
    this.writes = writes;
    this.expectedPoints = expectedPoints;
    this.poller = poller;
  }

  /** Returns true if this import pass writes to the target, and false if it only compares. */
  boolean writes() {
    return writes;
  }

  synchronized void advance(int count) {
    points += count;
    int step =
        (int) Math.min(PROGRESS_STEPS, PROGRESS_STEPS * points / Math.max(1, expectedPoints));
    poller.report(
        new Progress(
            step,
            PROGRESS_STEPS,
            String.format(
                Locale.ROOT,
                "%s: %d%% of %,d points",
                title,
                100 * step / PROGRESS_STEPS,
                expectedPoints)));
  }
}
