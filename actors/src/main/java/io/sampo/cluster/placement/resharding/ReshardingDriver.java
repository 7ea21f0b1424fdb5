package io.sampo.cluster.placement.resharding;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.runtime.Futures;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one resharding through its stages. It runs each stage once the catalog has committed it,
 * and retries or aborts on failure. Not thread-safe.
 */
public final class ReshardingDriver {
  private static final Logger LOG = LoggerFactory.getLogger(ReshardingDriver.class);

  /**
   * The runtime that hosts the resharding driver: an actor in production, or a simulation in tests.
   * It delivers events to {@link #handle} until it is stopped.
   */
  public interface Owner {
    /** Enqueues the event. Thread-safe. */
    void tell(ReshardingEvent event);

    /** Delivers the event to the resharding driver after a delay. Called on the driver's thread. */
    void tellAfter(Duration delay, ReshardingEvent event);

    /**
     * Starts the transfer as a child actor, which stops when the resharding actor stops. Called on
     * the driver's thread.
     */
    void spawn(TransferActor transfer);
  }

  private final ReshardingClusterClient port;
  private final Owner owner;
  private CollectionEntry entry;
  private ReshardingHashRings rings;
  private int failures;

  /**
   * The most recently logged failure of the current stage. It is kept to suppress repeated log
   * messages, because the final stage may retry for hours.
   */
  private @Nullable String loggedFailure;

  /** Starts work on the current stage of the collection's resharding. */
  public ReshardingDriver(CollectionEntry entry, ReshardingClusterClient port, Owner owner) {
    this.port = port;
    this.owner = owner;
    this.entry = entry;
    this.rings = ReshardingHashRings.of(entry).orElseThrow();
    work();
  }

  /** Reacts to an event: starts a newly committed stage, spawns a transfer, retries or aborts. */
  public void handle(ReshardingEvent event) {
    long current = rings.change().since();
    switch (event) {
      case ReshardingEvent.CatalogUpdated(var next) -> follow(next);
      case ReshardingEvent.TransferRequested(var transfer) -> owner.spawn(transfer);
      case ReshardingEvent.StageFailed(var stage, var cause) when stage == current -> failed(cause);
      case ReshardingEvent.RetryDue(var stage) when stage == current -> work();
      case ReshardingEvent.StageFailed _, ReshardingEvent.RetryDue _ -> {}
    }
  }

  private void follow(CollectionEntry next) {
    long before = rings.change().since();
    entry = next;
    rings = ReshardingHashRings.of(entry).orElseThrow();
    if (rings.change().since() == before) {
      return;
    }
    loggedFailure = null;
    var stage = rings.change().stage();
    if (stage.readsUseNewRing()) {
      failures = 0;
    }
    if (failures > 0 && stage == ReshardingStage.MIGRATING_POINTS) {
      // Back off first. Each handover to the new shards blocks writes, so immediate retries would
      // block them almost continuously.
      workAfter(ReshardingFailureAction.pause(failures));
    } else {
      work();
    }
  }

  private void work() {
    if (loggedFailure == null) {
      LOG.info("resharding of {}: {}", entry.name(), rings.change().stage().label());
    }
    watch(
        new ReshardingStageRunner(
                entry,
                rings,
                port,
                transfer -> owner.tell(new ReshardingEvent.TransferRequested(transfer)))
            .run());
  }

  private void workAfter(Duration pause) {
    owner.tellAfter(pause, new ReshardingEvent.RetryDue(rings.change().since()));
  }

  /**
   * Sends a failure event to this driver if {@code work} fails. Success needs no event, because it
   * commits the next stage to the catalog.
   */
  private void watch(CompletionStage<Void> work) {
    long since = rings.change().since();
    work.exceptionally(
        failure -> {
          owner.tell(new ReshardingEvent.StageFailed(since, Futures.cause(failure)));
          return null;
        });
  }

  private void failed(Throwable why) {
    var change = rings.change();
    var next = ReshardingFailureAction.of(change.stage(), ++failures);
    if (!why.toString().equals(loggedFailure) || next instanceof ReshardingFailureAction.Abort) {
      loggedFailure = why.toString();
      LOG.warn(
          "Resharding of collection {} failed in stage {} and will {}: {}",
          entry.name(),
          change.stage().label(),
          next instanceof ReshardingFailureAction.Abort ? "be aborted" : "retry",
          Objects.requireNonNullElse(why.getMessage(), why.getClass().getSimpleName()));
    }
    switch (next) {
      case ReshardingFailureAction.Retry(var pause) -> workAfter(pause);
      case ReshardingFailureAction.ResumeMigration() ->
          watch(
              port.commit(
                  new CatalogCommand.AdvanceResharding(
                      entry.uuid(),
                      change.number(),
                      change.since(),
                      ReshardingStage.MIGRATING_POINTS)));
      case ReshardingFailureAction.Abort() ->
          watch(
              port.commit(
                  new CatalogCommand.AbortResharding(
                      entry.uuid(), change.number(), String.valueOf(why.getMessage()))));
    }
  }
}
