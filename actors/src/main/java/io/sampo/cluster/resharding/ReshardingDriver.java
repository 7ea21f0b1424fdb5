package io.sampo.cluster.resharding;

import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.catalog.ReshardingStage;
import io.sampo.storage.shard.Failures;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the work of each agreed stage of one resharding, and what follows when that fails. Its owner
 * calls it from one thread at a time.
 */
public final class ReshardingDriver {
  private static final Logger LOG = LoggerFactory.getLogger(ReshardingDriver.class);

  /** Whoever has the driver: an actor, or a simulation. A stopped owner runs nothing. */
  public interface Owner extends Executor {
    /** Runs the task after that time; called on the owner's thread. */
    void later(Duration pause, Runnable task);
  }

  private final ReshardingPort port;
  private final Owner owner;
  private CollectionEntry entry;
  private Division division;
  private int failures;

  /**
   * The last one of this stage. The end may wait for hours, and its attempts are not to fill the
   * log.
   */
  private @Nullable String loggedFailure;

  /** Begins with the stage that the resharding of that collection is in. */
  public ReshardingDriver(CollectionEntry entry, ReshardingPort port, Owner owner) {
    this.port = port;
    this.owner = owner;
    this.entry = entry;
    this.division = Division.of(entry).orElseThrow();
    work();
  }

  /** The collection is like that now. */
  public void follow(CollectionEntry next) {
    long before = division.change().since();
    entry = next;
    division = Division.of(entry).orElseThrow();
    if (division.change().since() == before) {
      return;
    }
    loggedFailure = null;
    var stage = division.change().stage();
    if (stage.readsAnew()) {
      failures = 0;
    }
    if (failures > 0 && stage == ReshardingStage.MIGRATING_POINTS) {
      workAfter(AfterFailure.pause(failures)); // clients would wait all the time
    } else {
      work();
    }
  }

  private void work() {
    if (loggedFailure == null) {
      LOG.info("resharding of {}: {}", entry.name(), division.change().stage().label());
    }
    watch(new ReshardingWork(entry, division, port).go());
  }

  private void workAfter(Duration pause) {
    owner.later(pause, inStage(division.change().since(), this::work));
  }

  /** What succeeds leads to the next stage, of which the metadata tell. */
  private void watch(CompletionStage<Void> work) {
    long since = division.change().since();
    work.exceptionally(
        failure -> {
          owner.execute(inStage(since, () -> failed(Failures.cause(failure))));
          return null;
        });
  }

  private Runnable inStage(long since, Runnable task) {
    return () -> {
      if (division.change().since() == since) {
        task.run();
      }
    };
  }

  private void failed(Throwable why) {
    var change = division.change();
    var next = AfterFailure.of(change.stage(), ++failures);
    if (!why.toString().equals(loggedFailure) || next instanceof AfterFailure.GiveUp) {
      loggedFailure = why.toString();
      LOG.warn(
          "resharding of {}, {}: {}; {}",
          entry.name(),
          change.stage().label(),
          why.toString(),
          next);
    }
    switch (next) {
      case AfterFailure.Again(var pause) -> workAfter(pause);
      case AfterFailure.Back() ->
          watch(
              port.agree(
                  new CatalogCommand.AdvanceResharding(
                      entry.uuid(),
                      change.number(),
                      change.since(),
                      ReshardingStage.MIGRATING_POINTS)));
      case AfterFailure.GiveUp() ->
          watch(
              port.agree(
                  new CatalogCommand.AbortResharding(
                      entry.uuid(), change.number(), String.valueOf(why.getMessage()))));
    }
  }
}
