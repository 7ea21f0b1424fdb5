package io.sampo.shard.actor;

import io.sampo.shard.handle.ReplicaFreshness;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.residency.ResidentEngine;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Whether a local replica serves, and in which state. The actor's thread publishes the state, or
 * the host's while the replica is closed. The host's thread pauses and ends the service, and any
 * thread may mark the replica stale or caught up.
 */
final class LocalReplicaStatus implements ReplicaFreshness {
  static final Rejection CLOSED =
      new Rejection.ShardUnavailable("the shard is not open, or is being closed");

  private final ResidentEngine engine;
  private final Runnable onNeeded;
  private final CompletableFuture<Void> active = new CompletableFuture<>();
  private final CompletableFuture<Void> arrived = new CompletableFuture<>();
  private final AtomicInteger demotions = new AtomicInteger();
  private volatile ReplicaState state = ReplicaState.INITIALIZING;
  private volatile boolean served;
  private volatile boolean paused;
  private volatile boolean closed;
  private volatile boolean confirmed;

  LocalReplicaStatus(ResidentEngine engine, Runnable onNeeded) {
    this.engine = engine;
    this.onNeeded = onNeeded;
  }

  ReplicaState state() {
    return state;
  }

  int demotions() {
    return demotions.get();
  }

  boolean isOpen() {
    return !closed && !paused && served;
  }

  boolean isPaused() {
    return paused;
  }

  /** Returns true if the replica has been taken out of service for good. */
  boolean isClosed() {
    return closed;
  }

  boolean isCaughtUp() {
    return confirmed;
  }

  boolean servesReads() {
    return !closed && confirmed && state.servesReads();
  }

  boolean leads() {
    return !closed && confirmed && served && state.mayLeadWrites();
  }

  CompletionStage<Void> active() {
    return active.minimalCompletionStage();
  }

  CompletionStage<Void> arrival() {
    return !served ? CompletableFuture.completedStage(null) : arrived.minimalCompletionStage();
  }

  /** Notes that the replica is not new, so that no read waits for its arrival. */
  void skipArrival() {
    arrived.complete(null);
  }

  void serve() {
    paused = false;
    served = true;
  }

  void pause() {
    paused = true;
  }

  void close() {
    closed = true;
  }

  /** Releases those who wait for a replica that has been closed. */
  void endWaits(Rejection cause) {
    arrived.complete(null);
    active.completeExceptionally(new RejectedException(cause));
  }

  void become(ReplicaState now) {
    if (!now.mayLeadWrites()) {
      demotions.incrementAndGet();
    }
    state = now;
    arrive();
    if (now.isActive()) {
      active.complete(null);
    }
  }

  private void arrive() {
    if (state != ReplicaState.INITIALIZING && (confirmed || !state.servesReads())) {
      arrived.complete(null);
    }
  }

  @Override
  public void markCaughtUp() {
    confirmed = true;
    arrive();
  }

  @Override
  public boolean markCaughtUp(int seen) {
    if (!confirmed) {
      engine.revealUnindexed();
    }
    synchronized (demotions) {
      if (demotions.get() != seen) {
        return false;
      }
      confirmed = true;
    }
    arrive();
    return true;
  }

  @Override
  public void markStale() {
    synchronized (demotions) {
      demotions.incrementAndGet();
      confirmed = false;
    }
  }

  @Override
  public void markNeeded() {
    if (!confirmed) {
      onNeeded.run();
    }
  }
}
