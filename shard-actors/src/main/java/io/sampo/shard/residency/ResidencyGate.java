package io.sampo.shard.residency;

import io.sampo.shard.model.Residency;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants leases on one replica's files according to its {@link Residency}, and holds the summary
 * that describes the replica while it is closed. Thread-safe.
 */
public final class ResidencyGate {
  private static final CompletableFuture<Void> READY = CompletableFuture.completedFuture(null);

  private final Runnable demand;
  private volatile Residency residency;
  private volatile @Nullable ReplicaSummary summary;

  /** Completes when the files are open; {@code null} while no lease waits for that. */
  private @Nullable CompletableFuture<Void> opening;

  /**
   * Creates the gate.
   *
   * @param summary describes a closed replica; {@code null} if it is open
   * @param demand asks for the closed files to be opened
   */
  public ResidencyGate(@Nullable ReplicaSummary summary, Runnable demand) {
    this.summary = summary;
    this.demand = demand;
    residency = summary == null ? Residency.OPEN : Residency.CLOSED;
  }

  public Residency residency() {
    return residency;
  }

  /** Returns the summary, or {@code null} if the replica is open. */
  public @Nullable ReplicaSummary summary() {
    return summary;
  }

  /** Takes a lease, which must be released. The shared result completes when the files are open. */
  public synchronized CompletableFuture<Void> acquire() {
    var before = residency;
    residency = before.acquire();
    if (before.isOpen()) {
      return READY;
    }
    if (opening == null) {
      opening = new CompletableFuture<>();
      demand.run();
    }
    return opening;
  }

  /**
   * Takes a lease and returns {@code null} if the replica is open; otherwise returns its summary.
   */
  synchronized @Nullable ReplicaSummary acquireIfOpen() {
    if (residency.isOpen()) {
      residency = residency.acquire();
    }
    return summary;
  }

  public synchronized void release() {
    residency = residency.release();
  }

  /**
   * Closes the gate if no lease is held and {@code detach} returns true. No lease is granted while
   * that runs.
   */
  synchronized boolean close(ReplicaSummary closed, BooleanSupplier detach) {
    if (!residency.mayClose() || !detach.getAsBoolean()) {
      return false;
    }
    summary = closed;
    residency = residency.close();
    return true;
  }

  /** Withdraws the demand and returns true if all the leases that waited have been released. */
  public synchronized boolean withdraw() {
    if (!residency.isAbandoned()) {
      return false;
    }
    residency = residency.close();
    opening = null;
    return true;
  }

  /** Lets the waiting leases proceed, on the calling thread. */
  public void open() {
    CompletableFuture<Void> waiting;
    synchronized (this) {
      residency = residency.open();
      summary = null;
      waiting = opening;
      opening = null;
    }
    if (waiting != null) {
      waiting.complete(null);
    }
  }

  /** Fails the leases that wait for a closed replica, now and later. */
  public void fail(Rejection rejection) {
    CompletableFuture<Void> waiting;
    synchronized (this) {
      if (residency.isOpen()) {
        return;
      }
      opening = opening == null ? new CompletableFuture<>() : opening;
      waiting = opening;
    }
    waiting.completeExceptionally(new RejectedException(rejection));
  }
}
