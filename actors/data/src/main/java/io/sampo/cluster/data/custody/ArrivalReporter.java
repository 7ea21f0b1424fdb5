package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.Arrivals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits the reports of an {@link ArrivalFence}, one at a time and with retries. Thread-safe. */
final class ArrivalReporter {
  private static final Logger LOG = LoggerFactory.getLogger(ArrivalReporter.class);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final ArrivalFence fence;
  private final Custody.Dependencies dependencies;
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private volatile boolean hasPassedBarrier;

  ArrivalReporter(ArrivalFence fence, Custody.Dependencies dependencies) {
    this.fence = fence;
    this.dependencies = dependencies;
  }

  /** Reports what is pending now, and after each change of the catalog. */
  void start() {
    dependencies.catalog().listen(_ -> report());
    report();
  }

  private void report() {
    if (!fence.hasPending() || !isRunning.compareAndSet(false, true)) {
      return;
    }
    CompletableFuture.completedFuture(null)
        .thenComposeAsync(_ -> step(), dependencies.executor())
        .whenComplete((hasCommitted, failure) -> {
          isRunning.set(false);
          if (failure == null && hasCommitted) {
            report();
          } else if (fence.hasPending()) {
            LOG.debug("Cannot report all arrivals yet", failure);
            dependencies.scheduler().later(PAUSE, dependencies.executor(), this::report);
          }
        });
  }

  /** Completes with false if there was nothing to commit. */
  private CompletionStage<Boolean> step() {
    var commands = dependencies.commands();
    if (!hasPassedBarrier) {
      return commands
          .execute(Arrivals.barrier(), null)
          .thenApply(_ -> {
            hasPassedBarrier = true;
            return true;
          });
    }
    fence.follow(dependencies.catalog().state());
    return fence
        .advance()
        .map(report -> commands.execute(report, null))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }
}
