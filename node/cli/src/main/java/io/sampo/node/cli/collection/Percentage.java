package io.sampo.node.cli.collection;

import io.sampo.node.cli.admin.Progress;
import java.util.Locale;

/** Turns a count of points or rows into progress. */
public final class Percentage {
  /** Few, because each step prints a new line when the output is not a terminal. */
  private static final int STEPS = 20;

  private Percentage() {}

  /** Returns progress whose summary is a format of the percentage and the total. */
  public static Progress of(long done, long total, String summary) {
    int step = (int) Math.min(STEPS, STEPS * done / Math.max(1, total));
    return new Progress(
        step, STEPS, String.format(Locale.ROOT, summary, 100 * step / STEPS, total));
  }
}
