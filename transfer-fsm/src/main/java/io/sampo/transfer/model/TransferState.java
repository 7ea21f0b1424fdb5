package io.sampo.transfer.model;

/**
 * The state of a running transfer.
 *
 * @param failures consecutive failed steps
 * @param truncations times that the source's WAL was truncated before the target had replayed it
 */
public record TransferState(TransferStage stage, int failures, int truncations) {
  /** Returns the state of a transfer that starts or resumes at {@code stage}. */
  public static TransferState at(TransferStage stage) {
    return new TransferState(stage, 0, 0);
  }
}
