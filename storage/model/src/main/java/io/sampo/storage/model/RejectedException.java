package io.sampo.storage.model;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Carries a {@link Rejection} through a future or out of a parser. Has no stack trace. */
public class RejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Rejection rejection;

  public RejectedException(Rejection rejection) {
    super(rejection.text(), null, false, false);
    this.rejection = rejection;
  }

  public Rejection rejection() {
    return rejection;
  }

  /** Returns a future that has failed with the rejection. */
  public static <T> CompletableFuture<T> failed(Rejection rejection) {
    return CompletableFuture.failedFuture(new RejectedException(rejection));
  }

  /** Runs {@code work}, and returns a rejection that it throws as a failed stage. */
  public static <T> CompletionStage<T> catching(Supplier<CompletionStage<T>> work) {
    try {
      return work.get();
    } catch (RejectedException e) {
      return CompletableFuture.failedStage(e);
    }
  }
}
