package io.sampo.storage.search;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Acts on the damage that has made a read fail, and repeats the read if it may now succeed. */
@FunctionalInterface
public interface ReadRecovery {
  /** Each attempt may find the index of another segment damaged. */
  int MAX_ATTEMPTS = 16;

  /**
   * Finds and reports the damage that may have caused an error. Blocks.
   *
   * @return true if it was in index files, which are no longer used
   * @throws io.sampo.storage.io.StorageException {@code Corrupt} if points are damaged
   */
  boolean recover(Throwable error);

  /** Runs a read on this thread. */
  default <T> T run(Supplier<T> read) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.get();
      } catch (RuntimeException | InternalError | AssertionError e) {
        if (!mayRepeat(e, attempt)) {
          throw e;
        }
      }
    }
  }

  /** Returns the result of a read that has started. {@code again} starts each further attempt. */
  default <T> CompletionStage<T> follow(
      CompletionStage<T> first, Supplier<CompletionStage<T>> again) {
    return follow(first, again, 1);
  }

  private <T> CompletionStage<T> follow(
      CompletionStage<T> read, Supplier<CompletionStage<T>> again, int attempt) {
    return read.exceptionallyCompose(failure ->
        mayRepeat(Futures.cause(failure), attempt)
            ? follow(again.get(), again, attempt + 1)
            : read);
  }

  /** The first attempt may have used an index that another thread has discarded since. */
  private boolean mayRepeat(Throwable error, int attempt) {
    return !(error instanceof RejectedException || error instanceof OutOfMemoryError)
        && attempt < (recover(error) ? MAX_ATTEMPTS : 2);
  }
}
