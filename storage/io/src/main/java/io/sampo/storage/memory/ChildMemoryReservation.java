package io.sampo.storage.memory;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.util.concurrent.CompletableFuture;

/**
 * A memory reservation that draws from a parent reservation and returns its bytes on close. Bytes
 * that are released earlier stay reserved for reuse, so that a streamed response does not compete
 * for memory again on every page. Thread-safe.
 */
public final class ChildMemoryReservation implements Reservation {
  /** Minimum reservation step, so that a typical search locks the memory budget only once. */
  private static final long MIN_BUFFER_BYTES = 32 << 10;

  private static final long MAX_BUFFER_BYTES = 1 << 20;

  private final Reservation parent;
  private final boolean isBuffered;

  /** Bytes currently reserved from the parent. */
  private long heldBytes;

  /** The part of {@link #heldBytes} that is not in use. */
  private long spareBytes;

  private boolean isClosed;

  private ChildMemoryReservation(Reservation parent, boolean isBuffered) {
    this.parent = parent;
    this.isBuffered = isBuffered;
  }

  /** Returns a child memory reservation that takes from {@code parent} exactly what it needs. */
  public static Reservation within(Reservation parent) {
    return new ChildMemoryReservation(parent, false);
  }

  /** Returns a child memory reservation that takes from {@code parent} in large steps. */
  public static Reservation buffered(Reservation parent) {
    return new ChildMemoryReservation(parent, true);
  }

  @Override
  public void grow(long bytes) {
    if (!takeSpare(bytes)) {
      var loan = borrow(bytes);
      boolean granted = false;
      try {
        parent.grow(loan.bytes());
        granted = true;
      } finally {
        settle(loan, granted);
      }
    }
  }

  @Override
  public CompletableFuture<Void> growAsync(long bytes) {
    try {
      if (takeSpare(bytes)) {
        return CompletableFuture.completedFuture(null);
      }
    } catch (RejectedException e) {
      return CompletableFuture.failedFuture(e);
    }
    var loan = borrow(bytes);
    return parent.growAsync(loan.bytes()).whenComplete((_, error) -> settle(loan, error == null));
  }

  @Override
  public boolean tryGrow(long bytes) {
    var loan = borrow(bytes);
    return settle(loan, parent.tryGrow(loan.bytes()));
  }

  @Override
  public void force(long bytes) {
    var loan = borrow(bytes);
    parent.force(loan.bytes());
    settle(loan, true);
  }

  private synchronized boolean takeSpare(long bytes) {
    if (isClosed) {
      throw new RejectedException(new Rejection.Overloaded("the read has already ended"));
    }
    boolean suffices = bytes <= spareBytes;
    if (suffices) {
      spareBytes -= bytes;
    }
    return suffices;
  }

  /**
   * A pending growth of the parent memory reservation, made outside the lock as it may wait.
   *
   * @param bytes to take from the parent
   * @param claimedBytes already reserved, unused bytes that are set aside for the same caller
   * @param bufferBytes the part of {@code bytes} that is taken ahead for later use
   */
  private record Loan(long bytes, long claimedBytes, long bufferBytes) {}

  private synchronized Loan borrow(long bytes) {
    long claimed = Math.min(bytes, spareBytes);
    spareBytes -= claimed;
    long buffer =
        isBuffered && claimed < bytes
            ? Math.clamp(heldBytes / 8, MIN_BUFFER_BYTES, MAX_BUFFER_BYTES)
            : 0;
    return new Loan(bytes - claimed + buffer, claimed, buffer);
  }

  private boolean settle(Loan loan, boolean granted) {
    synchronized (this) {
      if (!isClosed) {
        heldBytes += granted ? loan.bytes() : 0;
        spareBytes += granted ? loan.bufferBytes() : loan.claimedBytes();
        return granted;
      }
    }
    if (granted) {
      parent.shrink(loan.bytes());
    }
    return false;
  }

  @Override
  public synchronized void shrink(long bytes) {
    spareBytes += Math.min(bytes, heldBytes - spareBytes);
  }

  @Override
  public synchronized long bytes() {
    return heldBytes - spareBytes;
  }

  @Override
  public boolean isClosed() {
    synchronized (this) {
      if (isClosed) {
        return true;
      }
    }
    return parent.isClosed();
  }

  @Override
  public void close() {
    long released;
    synchronized (this) {
      isClosed = true;
      released = heldBytes;
      heldBytes = 0;
      spareBytes = 0;
    }
    parent.shrink(released);
  }
}
