package io.sampo.cluster.backup.task;

import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the failures of long operations, whose clients may have stopped waiting. */
public final class FailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
  private static final int MAX_LINE_BYTES = 4096;

  private FailureLog() {}

  /** Returns the operation's outcome once a failure is logged. {@code action} follows "Cannot". */
  public static <T> CompletionStage<T> watch(String action, CompletionStage<T> operation) {
    return operation.whenComplete((_, failure) -> {
      if (failure != null) {
        var cause = Futures.cause(failure);
        var line =
            action + ": " + (cause instanceof RejectedException ? cause.getMessage() : cause);
        // Names come from clients, and must not break the line.
        LOG.warn(
            "Cannot {}",
            ErrorTextTruncator.abbreviate(line, MAX_LINE_BYTES).replaceAll("\\p{Cntrl}", " "));
      }
    });
  }
}
