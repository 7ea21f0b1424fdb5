package io.sampo.node.cli.admin;

/**
 * The progress of an operation.
 *
 * @param done the number of finished steps
 * @param total the number of all steps, or 0 if it is unknown
 * @param summary a self-contained description of the progress; it should change rarely, because
 *     each change may print a line
 */
public record Progress(int done, int total, String summary) {
  /** Returns the progress of an operation whose steps cannot be counted. */
  public static Progress indeterminate(String summary) {
    return new Progress(0, 0, summary);
  }
}
