package io.sampo.cluster.backup.store;

import io.sampo.runtime.Backoff;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Repeats a request to a bucket after transient failures, as often as the S3 client does.
 *
 * @param pause blocks for a time, and leaves an interrupt set on the thread
 */
record BucketRetrier(BucketSettings bucket, Consumer<Duration> pause) {
  /** Their pauses add up to three minutes, or at least half of that with the S3 client's jitter. */
  static final int MAX_ATTEMPTS = 13;

  /** Each attempt of an upload in parts may send the whole file. */
  static final int MAX_UPLOADS = 4;

  private static final Backoff BACKOFF = Backoff.ofMillis(250, 30_000);
  private static final int MAX_ERROR_BYTES = 2048;

  /** One attempt of a request. */
  @FunctionalInterface
  interface Attempt<T> {
    T send() throws IOException;
  }

  /** One attempt of a request without a result. */
  @FunctionalInterface
  interface Action {
    void send() throws IOException;
  }

  <T> T call(Attempt<T> attempt) {
    for (int attempts = 1; ; attempts++) {
      try {
        return attempt.send();
      } catch (IOException e) {
        if (attempts == MAX_ATTEMPTS || (e instanceof BucketException it && !it.isTransient())) {
          throw toRejection(e);
        }
        backOff(attempts, e);
      }
    }
  }

  void run(Action action) {
    var _ =
        call(() -> {
          action.send();
          return true;
        });
  }

  /** Runs an upload in parts, and starts it again after a {@link LostUploadException}. */
  void upload(Runnable upload) {
    for (int attempts = 1; ; attempts++) {
      try {
        upload.run();
        return;
      } catch (LostUploadException e) {
        if (attempts == MAX_UPLOADS) {
          throw toRejection(e.response());
        }
        backOff(attempts, e.response());
      }
    }
  }

  private void backOff(int attempts, IOException error) {
    pause.accept(BACKOFF.after(attempts));
    if (Thread.currentThread().isInterrupted()) {
      throw toRejection(error);
    }
  }

  RejectedException toRejection(IOException error) {
    var reason =
        error instanceof BucketException ? error.getMessage() : "cannot be reached: " + error;
    return RejectedException.unavailable(
        ErrorTextTruncator.abbreviate(
            "The store of snapshots " + bucket + " " + reason, MAX_ERROR_BYTES));
  }
}
