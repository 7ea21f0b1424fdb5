package io.sampo.transfer.model;

/** The action that the transfer state machine chooses after a step. */
public sealed interface TransferDecision {
  /** Runs the next step immediately. */
  record Run(TransferState next) implements TransferDecision {}

  /** Runs the next step after the retry delay. */
  record Retry(TransferState next) implements TransferDecision {}

  /** Replaces the transfer with one that uses {@code method}. */
  record FallBack(TransferMethod method) implements TransferDecision {}

  /** Aborts the transfer, because a step has used all its attempts. */
  record Abort() implements TransferDecision {}

  /** Ends the transfer, because its last stage is complete. */
  record Finish() implements TransferDecision {}
}
