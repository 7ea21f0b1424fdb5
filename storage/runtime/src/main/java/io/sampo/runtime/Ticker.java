package io.sampo.runtime;

import java.time.Duration;

/** A monotonic clock with a sleep method. */
public interface Ticker {
  /** The implementation that uses the real system clock. */
  Ticker SYSTEM =
      new Ticker() {
        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
          Thread.sleep(duration);
        }
      };

  long nanoTime();

  void sleep(Duration duration) throws InterruptedException;
}
