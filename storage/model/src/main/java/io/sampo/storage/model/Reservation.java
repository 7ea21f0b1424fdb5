package io.sampo.storage.model;

import java.util.concurrent.CompletableFuture;

/**
 * The part of the node's memory budget that one owner, such as a request, has reserved. The owner
 * reserves bytes before it allocates them on the heap, and releases them when the objects become
 * garbage. Thread-safe.
 */
public interface Reservation extends AutoCloseable {
  /** A memory reservation that grants everything and counts nothing, for small bounded work. */
  Reservation UNLIMITED = new Unlimited();

  /**
   * Reserves more bytes, and may block briefly until other owners release them.
   *
   * @throws RejectedException with {@link Rejection.TooLarge} if the bytes can never fit, or with
   *     {@link Rejection.Overloaded} if they do not fit now or this reservation is closed
   */
  void grow(long bytes);

  /**
   * Like {@link #grow}, without blocking. The future may complete on the thread of the owner that
   * released memory, so the caller must continue heavy work on its own executor.
   */
  CompletableFuture<Void> growAsync(long bytes);

  /** Reserves more bytes if they are free now, without waiting. Returns true on success. */
  boolean tryGrow(long bytes);

  /** Reserves bytes that are already allocated, even if that exceeds the memory budget. */
  void force(long bytes);

  /** Releases bytes, at most as many as are reserved. */
  void shrink(long bytes);

  long bytes();

  /** Returns true once this reservation, or one that it draws from, has been closed. */
  boolean isClosed();

  /** Releases all bytes and closes the reservation. Idempotent. */
  @Override
  void close();

  /** A memory reservation that grants every request and counts nothing. */
  record Unlimited() implements Reservation {
    @Override
    public void grow(long bytes) {}

    @Override
    public CompletableFuture<Void> growAsync(long bytes) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean tryGrow(long bytes) {
      return true;
    }

    @Override
    public void force(long bytes) {}

    @Override
    public void shrink(long bytes) {}

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public void close() {}
  }
}
