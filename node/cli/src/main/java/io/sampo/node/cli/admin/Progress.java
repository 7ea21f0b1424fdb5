package io.sampo.node.cli.admin;

import java.util.Locale;

/**
 * The progress of an operation.
 *
 * @param done the number of finished steps
 * @param total the number of all steps, or 0 if it is unknown
 * @param summary a self-contained description of the progress; it should change rarely, because
 *     each change may print a line
 */
public record Progress(long done, long total, String summary) {
  /** Few, because each step prints a new line when the output is not a terminal. */
  private static final int PERCENT_STEPS = 20;

  /** Returns the progress of an operation whose steps cannot be counted. */
  public static Progress indeterminate(String summary) {
    return new Progress(0, 0, summary);
  }

  /** Returns progress whose summary is a format of the percentage and the total. */
  public static Progress percent(long done, long total, String summary) {
    long step = Math.min(PERCENT_STEPS, PERCENT_STEPS * done / Math.max(1, total));
    return new Progress(
        Math.min(done, total),
        total,
        String.format(Locale.ROOT, summary, 100 * step / PERCENT_STEPS, total));
  }
}
