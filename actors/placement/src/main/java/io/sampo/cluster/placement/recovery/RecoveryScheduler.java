package io.sampo.cluster.placement.recovery;

import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts transfers that recover the Dead replicas of one collection from Active ones. Shards that
 * requests need go first, and small ones are recovered in batches. Retains a shard's backoff state
 * until all of its replicas are in sync. Thread-safe.
 */
public final class RecoveryScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryScheduler.class);

  /** The most shards that one check examines. Further ones take turns. */
  private static final int MAX_EXAMINED = 256;

  private final Dependencies dependencies;

  /** The shards that have an incomplete replica, by number. */
  private final NavigableMap<Integer, ShardRecoveryTracker> shards = new TreeMap<>();

  private @Nullable CollectionEntry seen;

  /** The number of the shard at which the next check starts. */
  private int cursor;

  /** The number of recovery commands in flight. No more are submitted until all have returned. */
  private int proposing;

  /**
   * The collaborators of replica recovery.
   *
   * @param silence returns the time since a peer's last heartbeat; empty if it is not available
   * @param takes tests whether a peer may recover its replica now
   * @param wanted returns the shards of a collection that requests need
   * @param propose submits to the coordinator, which enforces the limits and rejects stale requests
   * @param isSmall tests whether a peer's replica is known to be small enough for a batch
   */
  public record Dependencies(
      Supplier<ShardTransferSettings> policy,
      Function<PeerId, Optional<Duration>> silence,
      BiPredicate<ReplicaId, PeerId> takes,
      Function<UUID, List<ShardId>> wanted,
      Function<RecoverReplica, CompletionStage<Boolean>> propose,
      LongSupplier nanoTime,
      BiPredicate<ReplicaId, PeerId> isSmall) {}

  public RecoveryScheduler(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /** Returns the job that recovers the Dead replicas of a collection. */
  public static CollectionJob supervised(Dependencies dependencies) {
    return _ -> {
      var scheduler = new RecoveryScheduler(dependencies);
      return entry -> entry.ifPresent(scheduler::check);
    };
  }

  /** Proposes the recoveries that can start. Non-blocking; call several times a second. */
  public synchronized void check(CollectionEntry entry) {
    var changed =
        seen == null ? entry.unsettledShards() : new CollectionChange(seen, entry).shards();
    seen = entry;
    changed.forEach(shard -> follow(entry, shard));
    if (proposing == 0
        && entry.peersWithDeadReplicas().stream()
            .anyMatch(peer -> dependencies.silence().apply(new PeerId(peer)).isPresent())) {
      proposeNext(entry);
    }
  }

  private void follow(CollectionEntry entry, ShardId shard) {
    if (ShardRecoveryTracker.incomplete(entry, shard).isEmpty()) {
      shards.remove(shard.value());
    } else {
      shards
          .computeIfAbsent(
              shard.value(),
              _ -> new ShardRecoveryTracker(shard, dependencies.silence(), dependencies.nanoTime()))
          .follow(entry);
    }
  }

  private void proposeNext(CollectionEntry entry) {
    var running = new ArrayList<>(entry.transfers());
    var examined = shards.tailMap(cursor).entrySet().stream().limit(MAX_EXAMINED).toList();
    cursor =
        examined.isEmpty()
            ? 0
            : Objects.requireNonNullElse(shards.higherKey(examined.getLast().getKey()), 0);
    var order = new LinkedHashSet<>(dependencies.wanted().apply(entry.uuid()));
    order.removeIf(shard -> !shards.containsKey(shard.value()));
    examined.forEach(one -> order.add(new ShardId(one.getKey())));
    for (var shard : order) {
      if (entry.runningRestore().filter(restore -> restore.installs(shard)).isPresent()) {
        continue; // the catalog would reject its recovery, and with it the whole batch
      }
      var recovery = Objects.requireNonNull(shards.get(shard.value()));
      recovery
          .next(entry, (from, to) -> admit(entry, shard, running, from, to))
          .ifPresent(recover -> {
            running.add(
                new TransferEntry(
                    0,
                    shard.value(),
                    recover.from().value(),
                    recover.to().value(),
                    true,
                    TransferMethod.WAL_DELTA));
            ask(entry.name(), recover, recovery);
          });
    }
  }

  /**
   * Returns the settings under which a recovery may start. Only the first one of a check may be of
   * any size; asking for the size of the others may make all peers measure their shards.
   *
   * @param running the collection's transfers, and those proposed in this check
   */
  private Optional<ShardTransferSettings> admit(
      CollectionEntry entry, ShardId shard, List<TransferEntry> running, PeerId from, PeerId to) {
    if (!dependencies.takes().test(entry.replica(shard), to)
        || running.stream().anyMatch(transfer -> transfer.touches(shard.value(), from.value()))) {
      return Optional.empty();
    }
    var policy = dependencies.policy().get();
    if (running.size() == entry.transfers().size() && policy.allows(running, from, to)) {
      return Optional.of(policy);
    }
    return Optional.of(policy.batched())
        .filter(batched -> batched.allows(running, from, to))
        .filter(_ -> dependencies.isSmall().test(entry.replica(shard), from));
  }

  private void ask(String collection, RecoverReplica recover, ShardRecoveryTracker recovery) {
    proposing++;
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
    proposing--;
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
