package io.sampo.transfer.model;

/** The result of one transfer step. A long stage is split into time-limited, resumable steps. */
public enum StepResult {
  /** The stage is complete. */
  DONE,
  /** The step succeeded, but the stage has more work and needs another step. */
  MORE,
  /** The source's WAL does not retain all operations that the target lacks. */
  WAL_TRUNCATED,
  /** The step failed with an error or timed out. */
  FAILED
}
