package io.sampo.cluster.operations.recovery;

import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts transfers that recover the Dead replicas of one collection from Active ones. Retains a
 * shard's backoff state until all of its replicas are in sync. Thread-safe.
 */
public final class RecoveryScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryScheduler.class);

  private final Dependencies dependencies;
  private final Map<ShardId, ShardRecoveryTracker> shards = new HashMap<>();

  /** True while a recovery command is in flight. A collection submits one at a time. */
  private boolean proposing;

  /**
   * The collaborators of replica recovery.
   *
   * @param silence returns the time since a peer's last heartbeat; empty if it is not alive
   * @param propose submits to the coordinator, which enforces the limits and rejects stale requests
   */
  public record Dependencies(
      Supplier<ShardTransferSettings> policy,
      Function<PeerId, Optional<Duration>> silence,
      Function<RecoverReplica, CompletionStage<Boolean>> propose,
      LongSupplier nanoTime) {}

  public RecoveryScheduler(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /** Proposes the next recovery, if one can start. Non-blocking; call several times a second. */
  public synchronized void check(CollectionEntry entry) {
    var incomplete = new HashSet<ShardId>();
    for (var shard : entry.unsettledShards()) {
      if (!ShardRecoveryTracker.incomplete(entry, shard).isEmpty()) {
        incomplete.add(shard);
        next(entry, shard);
      }
    }
    shards.keySet().retainAll(incomplete);
  }

  private void next(CollectionEntry entry, ShardId shard) {
    var recovery =
        shards.computeIfAbsent(
            shard,
            _ -> new ShardRecoveryTracker(shard, dependencies.silence(), dependencies.nanoTime()));
    recovery.follow(entry);
    if (!proposing) {
      recovery
          .next(entry, dependencies.policy().get())
          .ifPresent(recover -> ask(entry.name(), recover, recovery));
    }
  }

  private void ask(String collection, RecoverReplica recover, ShardRecoveryTracker recovery) {
    proposing = true;
    dependencies
        .propose()
        .apply(recover)
        .whenComplete((_, failure) -> responded(collection, recover, recovery, failure));
  }

  private synchronized void responded(
      String collection,
      RecoverReplica recover,
      ShardRecoveryTracker recovery,
      @Nullable Throwable failure) {
    proposing = false;
    if (failure == null) {
      recovery.started(recover);
      LOG.info(
          "Recovering shard {} of collection {} on peer {} from peer {}",
          recover.shard(),
          collection,
          recover.to(),
          recover.from());
    } else {
      LOG.debug(
          "Recovery of shard {} of collection {} on peer {} did not start: {}",
          recover.shard(),
          collection,
          recover.to(),
          failure.getMessage());
    }
  }

  /** Returns how many shards currently have recovery backoff state. */
  synchronized int remembered() {
    return shards.size();
  }
}
