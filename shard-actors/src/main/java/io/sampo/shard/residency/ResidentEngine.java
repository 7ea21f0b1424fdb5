package io.sampo.shard.residency;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardStats;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The engine of a local replica, which exists only while the replica is open. All access to it
 * takes a lease from the {@link ResidencyGate}. Thread-safe.
 */
public final class ResidentEngine {
  /**
   * How long work without a deadline waits for the files, and for the scan that precedes closing.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Rejection LATE =
      new Rejection.ShardUnavailable("the shard is still opening");

  private final ResidencyGate gate;
  private final Scheduler scheduler;
  private final AtomicInteger closings = new AtomicInteger();
  private volatile @Nullable ShardEngine engine;
  private volatile @Nullable WalApplyWorker worker;

  /** The engine that serves reads. A reopened engine replaces it only after the WAL is replayed. */
  private volatile @Nullable ShardEngine readEngine;

  private volatile long usedNanos;

  /** The totals of the engines that have been closed. */
  private volatile ShardStats earlier = ShardStats.EMPTY;

  /** A flushed replica that may close, unless it is used after {@code usedNanos}. */
  public record Closable(ReplicaSummary summary, ShardStats totals, long usedNanos) {}

  public ResidentEngine(ResidencyGate gate, Scheduler scheduler) {
    this.gate = gate;
    this.scheduler = scheduler;
  }

  public ResidencyGate gate() {
    return gate;
  }

  public boolean isResident() {
    return gate.residency().isOpen();
  }

  public ShardEngine engine() {
    return Objects.requireNonNull(engine);
  }

  /** Returns true if the engine that serves reads has found its points damaged. */
  public boolean isDamaged() {
    var open = readEngine;
    return open != null && open.isDamaged();
  }

  public WalApplyWorker worker() {
    return Objects.requireNonNull(worker);
  }

  /** Installs an engine that has been opened, but has not replayed the WAL yet. */
  public void install(ShardEngine fresh, WalApplyWorker.Setup applying) {
    retireUnless(engine, readEngine);
    engine = fresh;
    worker = new WalApplyWorker(fresh, applying);
  }

  /** Lets reads use the installed engine. */
  public void publish() {
    var replaced = readEngine;
    readEngine = engine;
    retireUnless(replaced, engine);
    touch();
  }

  /** Lets the files of a closed replica go after their last reader, since it is out of service. */
  public void retire() {
    retireUnless(engine, null);
    retireUnless(readEngine, null);
  }

  private static void retireUnless(@Nullable ShardEngine closed, @Nullable ShardEngine used) {
    if (closed != null && !closed.equals(used)) {
      closed.retire();
    }
  }

  /** Records a client's request, which restarts the idle time. */
  public void touch() {
    usedNanos = scheduler.nanoTime();
  }

  public long usedNanos() {
    return usedNanos;
  }

  public long unusedNanos() {
    return scheduler.nanoTime() - usedNanos;
  }

  /** Summarizes the engine, which has flushed this state. May scan payloads. */
  public Closable summarize(
      ReplicaFsmState flushed, Optional<ExpiryCutoff> expiry, long settings, long used) {
    return describe(
        open -> {
          var deadline = Deadline.in("Closing", TIMEOUT);
          long earliest =
              expiry.map(cutoff -> open.earliestDatetime(cutoff, deadline)).orElse(Long.MAX_VALUE);
          var stats = open.stats();
          return new Closable(
              ReplicaSummary.of(flushed, earliest, open.info(), stats, open.schema(), settings),
              stats.after(earlier).totals(),
              used);
        },
        _ -> {
          throw new IllegalStateException("the replica is already closed");
        });
  }

  /** Stops granting leases if the engine is still unused and {@code detach} returns true. */
  public boolean tryClose(Closable prepared, BooleanSupplier detach) {
    return gate.close(
        prepared.summary(),
        () -> {
          if (usedNanos != prepared.usedNanos() || !engine().isIdle() || !detach.getAsBoolean()) {
            return false;
          }
          readEngine = null;
          closings.incrementAndGet(); // second, because reader() reads it first
          earlier = prepared.totals();
          return true;
        });
  }

  /** Drops the engine after it has been unloaded. */
  public void drop() {
    engine = null;
    worker = null;
  }

  public LocalShardReader reader() {
    int before = closings.get();
    var open = readEngine;
    var snapshot = new LeasedReader.Snapshot(open == null ? null : open.view(), before);
    return new LeasedReader(this, snapshot, UnaryOperator.identity());
  }

  int closings() {
    return closings.get();
  }

  /** Returns the engine's view. The caller must hold a lease. */
  LocalShardReader currentView() {
    return Objects.requireNonNull(readEngine).view();
  }

  /** Returns the number of operations that are logged but not applied. */
  public int backlog() {
    var applying = worker;
    return applying == null ? 0 : applying.backlog();
  }

  public ShardStats stats() {
    return describe(open -> open.stats().after(earlier), closed -> closed.stats().after(earlier));
  }

  public long searchedBytes() {
    return describe(ShardEngine::searchedBytes, _ -> 0L) + earlier.usage().of(Counter.CPU);
  }

  /**
   * Runs {@code work} under a lease. It waits for the files until the deadline, if there is one.
   */
  public <T> CompletionStage<T> whileOpen(
      @Nullable Deadline deadline, Supplier<CompletionStage<T>> work) {
    var ready = gate.acquire();
    CompletionStage<T> result = null;
    try {
      result =
          ready.state() == Future.State.SUCCESS
              ? work.get()
              : whenReady(ready, deadline).thenCompose(_ -> work.get());
      result.whenComplete((_, _) -> gate.release());
      return result;
    } finally {
      if (result == null) {
        gate.release();
      }
    }
  }

  /** Runs {@code work} under a lease, and blocks until the files are open. */
  <T> T callWhileOpen(Deadline deadline, Supplier<T> work) {
    var ready = gate.acquire();
    try {
      if (ready.state() != Future.State.SUCCESS) {
        whenReady(ready, deadline).join();
      }
      return work.get();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RejectedException rejected ? rejected : e;
    } finally {
      gate.release();
    }
  }

  private CompletableFuture<Void> whenReady(
      CompletableFuture<Void> ready, @Nullable Deadline deadline) {
    var limit =
        deadline == null ? TIMEOUT : Duration.ofNanos(Math.max(0, deadline.remainingNanos()));
    var late =
        deadline == null ? LATE : new Rejection.Timeout(deadline.operation(), deadline.allowed());
    var step = deadline == null ? ProfileStep.NONE : deadline.profile().begin("open_replica");
    return Futures.explainTimeout(
        step.endAfter(scheduler.within(limit, ready.copy())), () -> new RejectedException(late));
  }

  /**
   * Applies {@code open} under a lease, or {@code closed} to the summary. Never opens the replica.
   */
  public <T> T describe(Function<ShardEngine, T> open, Function<ReplicaSummary, T> closed) {
    var summary = gate.acquireIfOpen();
    if (summary != null) {
      return closed.apply(summary);
    }
    try {
      return open.apply(engine());
    } finally {
      gate.release();
    }
  }

  /** Runs {@code work} on the engine's view under a lease. Never opens the replica. */
  public void ifOpen(Consumer<LocalShardReader> work) {
    if (gate.acquireIfOpen() == null) {
      try {
        var view = currentView();
        try (var hold = view.tryEnter()) {
          if (hold != null) {
            work.accept(view);
          }
        }
      } finally {
        gate.release();
      }
    }
  }

  /** See {@link WalApplyWorker#revealUnindexed}. A closed replica hides no points. */
  public void revealUnindexed() {
    var applying = worker;
    if (applying != null) {
      applying.revealUnindexed();
    }
  }
}
