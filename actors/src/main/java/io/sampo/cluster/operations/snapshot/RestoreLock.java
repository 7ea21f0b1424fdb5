package io.sampo.cluster.operations.snapshot;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Serializes the restores and backups that one peer leads. Two concurrent restores of a collection
 * would mix their points. Thread-safe.
 */
final class RestoreLock {
  private final ReentrantLock lock = new ReentrantLock(true);
  private volatile boolean restoring;

  /** The part of a restore that changes collections. */
  interface Restore<E extends Exception> {
    void run() throws E;
  }

  <E extends Exception> void restore(Restore<E> work) throws E {
    lock.lock();
    try {
      restoring = true;
      work.run();
    } finally {
      restoring = false;
      lock.unlock();
    }
  }

  /** Runs work on the backups that must not overlap with a restore. */
  <T> T exclusively(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  boolean isRestoring() {
    return restoring;
  }
}
