package io.sampo.cluster.recovery;

import io.sampo.cluster.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.catalog.TransferPolicy;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the Dead replicas of all shards brought back, one after the other, from complete ones. What
 * it remembers of a shard it forgets when all of the shard's replicas are complete. Any thread.
 */
public final class Recoveries {
  private static final Logger LOG = LoggerFactory.getLogger(Recoveries.class);

  private final Dependencies dependencies;
  private final Map<ReplicaId, ShardRecovery> shards = new HashMap<>();

  /** Collections for which the coordinator is being asked. */
  private final Set<UUID> asking = new HashSet<>();

  /** Metadata in which all replicas were complete. */
  private long completeAt = -1;

  /**
   * What it works with.
   *
   * @param silence how long ago that peer was heard; empty if that is too long to count as alive
   * @param propose asks the coordinator, which keeps the limits and refuses what is out of date
   */
  public record Dependencies(
      Supplier<TransferPolicy> policy,
      Function<PeerId, Optional<Duration>> silence,
      Function<RecoverReplica, CompletionStage<Boolean>> propose,
      LongSupplier nanoTime) {}

  /** Remembers nothing yet. */
  public Recoveries(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /** Does what can be done now; to be called several times a second. Does not block. */
  public synchronized void look(CatalogState state) {
    if (state.index() == completeAt) {
      return;
    }
    var incomplete = new HashSet<ReplicaId>();
    for (var entry : state.collections().values()) {
      for (var shard : entry.shardIds()) {
        if (!ShardRecovery.incomplete(entry, shard).isEmpty()) {
          incomplete.add(entry.replica(shard));
          next(entry, shard);
        }
      }
    }
    shards.keySet().retainAll(incomplete);
    completeAt = incomplete.isEmpty() ? state.index() : -1;
  }

  /** Each collection has limits for transfers, so it has one question at a time. */
  private void next(CollectionEntry entry, ShardId shard) {
    var recovery =
        shards.computeIfAbsent(
            entry.replica(shard),
            _ -> new ShardRecovery(shard, dependencies.silence(), dependencies.nanoTime()));
    recovery.follow(entry);
    if (!asking.contains(entry.uuid())) {
      recovery
          .next(entry, dependencies.policy().get())
          .ifPresent(recover -> ask(recover, recovery));
    }
  }

  private void ask(RecoverReplica recover, ShardRecovery recovery) {
    asking.add(recover.collection());
    dependencies
        .propose()
        .apply(recover)
        .whenComplete((_, failure) -> answered(recover, recovery, failure));
  }

  private synchronized void answered(
      RecoverReplica recover, ShardRecovery recovery, @Nullable Throwable failure) {
    asking.remove(recover.collection());
    if (failure == null) {
      recovery.begun(recover);
      LOG.info("{} begins", recover);
    } else {
      LOG.debug("{}: {}", recover, failure.getMessage());
    }
  }

  /** Shards of which it remembers something. */
  synchronized int remembered() {
    return shards.size();
  }
}
