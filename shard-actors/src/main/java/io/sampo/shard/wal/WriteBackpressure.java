package io.sampo.shard.wal;

import io.sampo.runtime.Scheduler;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Applies backpressure to writes. It tracks the memory of the writes that this node's replicas have
 * accepted but not yet applied, and charges it to the memory budget. Thread-safe.
 *
 * <p>While the backlog is full, a client's write waits before it reaches any WAL, and is rejected
 * if the wait times out. A replicated write is not rejected, because this replica would then be
 * marked Dead. Its acknowledgement is delayed instead, which slows down the sending peer's clients.
 */
public final class WriteBackpressure {
  /**
   * How long a client's write waits under backpressure before it is rejected. This outlasts a short
   * burst of writes, but is below typical client timeouts.
   */
  static final Duration MAX_CLIENT_WAIT = Duration.ofSeconds(10);

  /**
   * The longest time that backpressure may delay the acknowledgement of a replicated write. This is
   * half of the sender's replication timeout.
   */
  static final Duration MAX_ACKNOWLEDGEMENT_DELAY = Duration.ofSeconds(30);

  /**
   * The upper limit on the bytes of accepted but unapplied writes. Allowing more would only
   * increase the time until writes become visible.
   */
  private static final long MAX_LIMIT_BYTES = 256L << 20;

  private static final CompletionStage<Void> ROOM = CompletableFuture.completedFuture(null);

  private final MemoryBudget budget;
  private final Reservation reservation;
  private final Scheduler scheduler;
  private final long limitBytes;
  private final Map<UUID, Long> bytesByCollection = new HashMap<>();
  private final Map<UUID, CompletableFuture<Void>> awaitedRoom = new HashMap<>();
  private long totalBytes;

  public WriteBackpressure(MemoryBudget budget, Scheduler scheduler) {
    this.budget = budget;
    this.reservation = budget.open(MemoryBudget.Use.WRITE_BACKLOG);
    this.scheduler = scheduler;
    this.limitBytes = Math.min(budget.limitBytes() / 4, MAX_LIMIT_BYTES);
  }

  /**
   * Completes when a client's write to the collection may begin, or fails with {@link
   * Rejection.Overloaded}.
   *
   * @param timeout the client's, {@code null} if it set none
   */
  public CompletionStage<Void> admit(UUID collection, @Nullable Duration timeout) {
    var room = room(collection);
    if (room == null) {
      return ROOM;
    }
    var wait =
        timeout == null || timeout.compareTo(MAX_CLIENT_WAIT) > 0 ? MAX_CLIENT_WAIT : timeout;
    return scheduler
        .within(wait, room)
        .exceptionallyCompose(_ ->
            RejectedException.failed(
                new Rejection.Overloaded(
                    "writes arrive faster than this node applies them (limit: %d MiB, half for one collection); retry later"
                        .formatted(limitBytes >> 20))));
  }

  /** Delays the ack of a replicated write until the backlog has room, for at most 30 s. */
  public CompletionStage<Long> acknowledge(UUID collection, CompletionStage<Long> logged) {
    var room = room(collection);
    return room == null
        ? logged
        : logged.thenCompose(operation ->
            scheduler.within(MAX_ACKNOWLEDGEMENT_DELAY, room).handle((_, _) -> operation));
  }

  /** Returns true if unapplied writes exceed the node's whole memory budget. */
  public synchronized boolean isExhausted() {
    return totalBytes > budget.limitBytes();
  }

  /** Adds an update's heap bytes to the backlog until {@code applied} completes or fails. */
  public void hold(UUID collection, long bytes, CompletionStage<?> applied) {
    reservation.force(bytes);
    synchronized (this) {
      totalBytes += bytes;
      bytesByCollection.merge(collection, bytes, Long::sum);
    }
    applied.whenComplete((_, _) -> release(collection, bytes));
  }

  /**
   * Opens a memory reservation for the ids of the points that match an update's filter. The caller
   * must close the reservation.
   */
  public Reservation openScratch() {
    return budget.open(MemoryBudget.Use.REQUEST);
  }

  private void release(UUID collection, long bytes) {
    var woken = new ArrayList<CompletableFuture<Void>>();
    synchronized (this) {
      totalBytes -= bytes;
      bytesByCollection.computeIfPresent(collection, (_, own) -> own == bytes ? null : own - bytes);
      awaitedRoom
          .entrySet()
          .removeIf(awaited -> !isFull(awaited.getKey()) && woken.add(awaited.getValue()));
    }
    reservation.shrink(bytes);
    woken.forEach(room -> room.complete(null));
  }

  /**
   * If the backlog is full, returns a new future that completes when there is room again. Otherwise
   * returns null.
   */
  private synchronized @Nullable CompletableFuture<Void> room(UUID collection) {
    return isFull(collection)
        ? awaitedRoom.computeIfAbsent(collection, _ -> new CompletableFuture<>()).copy()
        : null;
  }

  /**
   * Returns true if the collection's writes must wait. They wait if the collection's unapplied
   * bytes exceed half the limit, or if the node's total exceeds the limit. A collection with no
   * unapplied bytes waits only if the total exceeds twice the limit.
   */
  synchronized boolean isFull(UUID collection) {
    long own = bytesByCollection.getOrDefault(collection, 0L);
    return own > limitBytes / 2 || totalBytes > (own == 0 ? 2 * limitBytes : limitBytes);
  }
}
