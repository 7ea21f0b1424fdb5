package io.sampo.storage.model;

import java.util.Optional;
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

  public static RejectedException badInput(String what) {
    return new RejectedException(new Rejection.BadInput(what));
  }

  public static RejectedException badRequest(String what) {
    return new RejectedException(new Rejection.BadRequest(what));
  }

  public static RejectedException notFound(String what) {
    return new RejectedException(new Rejection.NotFound(what));
  }

  public static RejectedException forbidden(String what) {
    return new RejectedException(new Rejection.Forbidden(what));
  }

  public static RejectedException precondition(String what) {
    return new RejectedException(new Rejection.Precondition(what));
  }

  public static RejectedException shardUnavailable(String what) {
    return new RejectedException(new Rejection.ShardUnavailable(what));
  }

  public static RejectedException unavailable(String what) {
    return new RejectedException(new Rejection.Unavailable(what));
  }

  public static RejectedException insufficientStorage(String what) {
    return new RejectedException(new Rejection.InsufficientStorage(what));
  }

  public static RejectedException internal(String what) {
    return new RejectedException(new Rejection.Internal(what));
  }

  /** Throws the rejection that a check has found, if any. */
  public static void throwIfPresent(Optional<Rejection> rejection) {
    if (rejection.isPresent()) {
      throw new RejectedException(rejection.get());
    }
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
