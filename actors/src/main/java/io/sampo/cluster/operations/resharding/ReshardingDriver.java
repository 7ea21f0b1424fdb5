package io.sampo.cluster.operations.resharding;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.storage.shard.Failures;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each committed stage of one resharding, and retries or aborts on failure. Its owner must
 * call it from one thread at a time.
 */
public final class ReshardingDriver {
  private static final Logger LOG = LoggerFactory.getLogger(ReshardingDriver.class);

  /** The actor or simulation that delivers events to {@link #handle} until it is stopped. */
  public interface Owner {
    /** Enqueues the event. Thread-safe. */
    void tell(ReshardingEvent event);

    /** Enqueues the event after a delay. Called on the owner's thread. */
    void tellAfter(Duration delay, ReshardingEvent event);

    /** Runs the transfer as a child, which stops with the owner. Called on the owner's thread. */
    void spawn(TransferActor transfer);
  }

  private final ReshardingPort port;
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
  public ReshardingDriver(CollectionEntry entry, ReshardingPort port, Owner owner) {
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
      workAfter(StageFailureAction.pause(failures));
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

  /** Reports failed work to the owner. Success shows up as the next stage in the catalog. */
  private void watch(CompletionStage<Void> work) {
    long since = rings.change().since();
    work.exceptionally(
        failure -> {
          owner.tell(new ReshardingEvent.StageFailed(since, Failures.cause(failure)));
          return null;
        });
  }

  private void failed(Throwable why) {
    var change = rings.change();
    var next = StageFailureAction.of(change.stage(), ++failures);
    if (!why.toString().equals(loggedFailure) || next instanceof StageFailureAction.Abort) {
      loggedFailure = why.toString();
      LOG.warn(
          "Resharding of collection {} failed in stage {} and will {}: {}",
          entry.name(),
          change.stage().label(),
          next instanceof StageFailureAction.Abort ? "be aborted" : "retry",
          Objects.requireNonNullElse(why.getMessage(), why.getClass().getSimpleName()));
    }
    switch (next) {
      case StageFailureAction.Retry(var pause) -> workAfter(pause);
      case StageFailureAction.ResumeMigration() ->
          watch(
              port.commit(
                  new CatalogCommand.AdvanceResharding(
                      entry.uuid(),
                      change.number(),
                      change.since(),
                      ReshardingStage.MIGRATING_POINTS)));
      case StageFailureAction.Abort() ->
          watch(
              port.commit(
                  new CatalogCommand.AbortResharding(
                      entry.uuid(), change.number(), String.valueOf(why.getMessage()))));
    }
  }
}
