package io.sampo.runtime;

import java.util.concurrent.CompletionException;

/** Unwraps the exceptions of failed futures. */
public final class Futures {
  private Futures() {}

  /** Returns the cause of a {@code CompletionException}, or any other failure unchanged. */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
