package io.sampo.node.cli.importer;

import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import java.util.concurrent.Semaphore;

/** The state shared by all collections during one import pass over the source. Thread-safe. */
final class ImportPassSharedState {
  /** Held while a single large point is copied, because only one may fit into the heap. */
  final Semaphore largePoint = new Semaphore(1);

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
    poller.report(Progress.percent(points, expectedPoints, title + ": %d%% of %,d points"));
  }
}
