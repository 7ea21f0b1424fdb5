package io.sampo.cluster.control.job;

import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Hosts work that one peer owns at a time, and that needs no supervisor. Every peer repeats a task
 * that commits the claims it should take, and keeps a worker for each that it holds. The feature
 * stores the owner and the term, which fences a former owner's worker. There is no timer while
 * there is nothing to claim. Thread-safe.
 *
 * @param <K> identifies what is claimed
 * @param <W> does the owner's work
 */
public final class ClaimedJob<K, W extends ClaimedJob.Worker> {
  /** The work under one claim. No method blocks. */
  public interface Worker {
    /** Starts the work that is due. */
    void tick();

    /** Stops all further work, because the claim is lost. */
    void close();
  }

  private final Scheduler scheduler;
  private final Duration tick;
  private final BooleanSupplier hasClaims;
  private final RepeatedTask claiming;
  private final Map<K, W> workers = new ConcurrentHashMap<>();
  private boolean isTicking;
  private boolean isStopped;

  /**
   * Creates a job that is idle until {@link #resume} or {@link #wake}.
   *
   * @param tick how often the claiming task and the workers are asked for due work
   * @param hasClaims true while there is something to own, for any peer
   */
  public ClaimedJob(
      Scheduler scheduler, Duration tick, BooleanSupplier hasClaims, RepeatedTask claiming) {
    this.scheduler = scheduler;
    this.tick = tick;
    this.hasClaims = hasClaims;
    this.claiming = claiming;
  }

  /** Starts the timer, if it is off and there is something to own. */
  public synchronized void resume() {
    if (!isTicking && isNeeded()) {
      wake();
    }
  }

  /** Starts what is due now, and the claiming task unless it is running or backing off. */
  public synchronized void wake() {
    claiming.hurry();
    startDue();
  }

  /** Creates the worker for a claim that this peer holds, unless it has one. */
  public synchronized void acquire(K key, Supplier<W> worker) {
    workers.computeIfAbsent(key, _ -> worker.get());
  }

  /** Closes the worker of a claim, and returns false if this peer had none. */
  public synchronized boolean release(K key) {
    var former = workers.remove(key);
    if (former != null) {
      former.close();
    }
    return former != null;
  }

  public Optional<W> find(K key) {
    return Optional.ofNullable(workers.get(key));
  }

  /** Returns the number of claims that this peer holds. */
  public int size() {
    return workers.size();
  }

  /** Starts nothing from now on, and returns the workers for the caller to finish and close. */
  public synchronized List<W> stop() {
    isStopped = true;
    return List.copyOf(workers.values());
  }

  private boolean isNeeded() {
    return !workers.isEmpty() || hasClaims.getAsBoolean();
  }

  private void startDue() {
    if (isStopped) {
      return;
    }
    claiming.startIfDue();
    workers.values().forEach(Worker::tick);
    if (!isTicking && isNeeded()) {
      isTicking = true;
      scheduler.later(tick, this::onTick);
    }
  }

  private synchronized void onTick() {
    isTicking = false;
    startDue();
  }
}
