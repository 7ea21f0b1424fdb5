package io.sampo.cluster.placement.resharding;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.job.StagedJob;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.runtime.Backoff;
import io.sampo.transfer.actor.TransferActor;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the stages of one resharding, and retries or aborts it after a failure. */
public final class ReshardingJob implements StagedJob<CollectionEntry> {
  private static final Logger LOG = LoggerFactory.getLogger(ReshardingJob.class);

  /**
   * The number of consecutive failures after which resharding is aborted. With backoff, reaching it
   * takes several minutes.
   */
  private static final int MAX_FAILURES = 40;

  private static final Backoff BACKOFF = Backoff.ofMillis(250, 10_000);

  /**
   * The retry interval after reads have switched to the new hash ring. It is short because writes
   * left on a partitioned source replica stay invisible until a retry migrates them.
   */
  private static final Duration FORWARDING_PAUSE = Duration.ofMillis(500);

  /** The retry interval while writes are blocked. */
  private static final Duration SHORT_PAUSE = Duration.ofMillis(50);

  private final ReshardingClusterClient client;

  /** Consecutive failures. Returning to an earlier stage does not reset the count. */
  private int failures;

  /**
   * The most recently logged failure of the current stage. It is kept to suppress repeated log
   * messages, because the final stage may retry for hours.
   */
  private @Nullable String loggedFailure;

  public ReshardingJob(ReshardingClusterClient client) {
    this.client = client;
  }

  /** Returns the job that runs each resharding of a collection. */
  public static CollectionJob supervised(ReshardingClusterClient client) {
    return host ->
        host.staged(
            entry -> Optional.of(entry).filter(_ -> entry.resharding() != null),
            entry -> "resharding-" + changeOf(entry).number(),
            _ -> new ReshardingJob(client));
  }

  private static ReshardingEntry changeOf(CollectionEntry entry) {
    return Objects.requireNonNull(entry.resharding());
  }

  @Override
  public long since(CollectionEntry entry) {
    return changeOf(entry).since();
  }

  @Override
  public Duration onNextStage(CollectionEntry entry) {
    loggedFailure = null;
    var stage = changeOf(entry).stage();
    if (stage.readsUseNewRing()) {
      failures = 0;
    }
    // Each handover to the new shards blocks writes, so immediate retries would block them almost
    // continuously.
    return failures > 0 && stage == ReshardingStage.MIGRATING_POINTS
        ? BACKOFF.after(failures)
        : Duration.ZERO;
  }

  @Override
  public CompletionStage<?> run(CollectionEntry entry, Consumer<TransferActor> transfers) {
    if (loggedFailure == null) {
      LOG.info("resharding of {}: {}", entry.name(), changeOf(entry).stage().label());
    }
    var rings = ReshardingHashRings.of(entry).orElseThrow();
    return new ReshardingStageRunner(entry, rings, client, transfers).run();
  }

  /** A resharding that can no longer be aborted is retried indefinitely. */
  @Override
  public Reaction onFailure(CollectionEntry entry, Throwable cause) {
    var change = changeOf(entry);
    failures++;
    boolean aborts = change.stage().mayAbort() && failures >= MAX_FAILURES;
    if (aborts || !cause.toString().equals(loggedFailure)) {
      loggedFailure = cause.toString();
      LOG.warn(
          "Resharding of collection {} failed in stage {} and will {}: {}",
          entry.name(),
          change.stage().label(),
          aborts ? "be aborted" : "retry",
          Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName()));
    }
    if (aborts) {
      var reason = String.valueOf(cause.getMessage());
      return leave(new CatalogCommand.AbortResharding(entry.uuid(), change.number(), reason));
    }
    return switch (change.stage()) {
      case MIGRATING_POINTS, ABORTING -> new Reaction.Retry(BACKOFF.after(failures));
      // Going back unblocks client writes. The handover is retried later.
      case HANDING_OVER ->
          leave(
              new CatalogCommand.AdvanceResharding(
                  entry.uuid(), change.number(), change.since(), ReshardingStage.MIGRATING_POINTS));
      case READ_HASH_RING_COMMITTED -> new Reaction.Retry(SHORT_PAUSE);
      case WRITE_HASH_RING_COMMITTED -> new Reaction.Retry(FORWARDING_PAUSE);
    };
  }

  private Reaction leave(CatalogCommand command) {
    return new Reaction.Leave(client.commit(command));
  }
}
