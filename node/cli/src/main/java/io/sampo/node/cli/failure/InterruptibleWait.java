package io.sampo.node.cli.failure;

import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** A wait of a command. Its thread is interrupted only when its work is no longer wanted. */
@FunctionalInterface
public interface InterruptibleWait<T> {
  T get() throws InterruptedException;

  /** Waits. An interruption throws a {@link CancellationException}, and leaves its flag set. */
  static <T> T await(InterruptibleWait<T> wait) {
    try {
      return wait.get();
    } catch (InterruptedException e) {
      throw cancel();
    }
  }

  /** Returns the exception that takes the place of an {@link InterruptedException}. */
  static CancellationException cancel() {
    Thread.currentThread().interrupt();
    return new CancellationException("interrupted");
  }

  /** Waits for a task, and returns its result or throws its failure. */
  static <T> T resultOf(Future<T> task) {
    try {
      return task.get();
    } catch (InterruptedException e) {
      throw cancel();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }
}
