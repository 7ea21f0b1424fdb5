package io.sampo.cluster.operations.snapshot.restore;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Serializes the restores and backups that one peer leads. Two concurrent restores of a collection
 * would mix their points. Thread-safe.
 */
public final class RestoreLock {
  private final ReentrantLock lock = new ReentrantLock(true);
  private volatile boolean restoring;

  /** The part of a restore that changes collections. */
  public interface Restore<E extends Exception> {
    void run() throws E;
  }

  public <E extends Exception> void restore(Restore<E> work) throws E {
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
  public <T> T exclusively(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  public boolean isRestoring() {
    return restoring;
  }
}
