package io.sampo.cluster.operations.balance;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.FutureExceptionUnwrapper;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when the balancer starts a {@link ShardSplit}. Thread-safe. */
public final class ShardSplitter {
  private static final Logger LOG = LoggerFactory.getLogger(ShardSplitter.class);

  /** Minimum time between attempts on one collection, so that an aborted split does not loop. */
  private static final Duration COOLDOWN = Duration.ofMinutes(10);

  private final long maxShardBytes;
  private final Starter starter;
  private final Map<String, Long> attemptNanos = new HashMap<>();

  /** Starts the resharding for a split, as a client would. */
  @FunctionalInterface
  public interface Starter {
    /** Completes once the start is committed. A rejection may also be thrown. */
    CompletionStage<Boolean> start(CollectionEntry entry, ShardSplit split);
  }

  /** Creates the splitter; a limit of 0 disables it. */
  public ShardSplitter(long maxShardBytes, Starter starter) {
    this.maxShardBytes = maxShardBytes;
    this.starter = starter;
  }

  /**
   * Returns the due splits. The catalog must be older than the sizes, which count moving points
   * twice.
   */
  List<ShardSplit> plan(CatalogState catalog, ShardLoadStats sizes) {
    return ShardSplit.plan(catalog, sizes.bytes(), maxShardBytes);
  }

  /** Starts the first due split of a healthy collection, unless any data is already moving. */
  synchronized void startNext(BalancerClusterSnapshot before, ShardLoadStats sizes) {
    var collections = before.catalog().collections();
    if (!before.transfers().isEmpty()
        || before.catalog().busyCollections().stream().anyMatch(CollectionEntry::movesPoints)) {
      return;
    }
    attemptNanos.values().removeIf(nanos -> sizes.atNanos() - nanos >= COOLDOWN.toNanos());
    for (var split : plan(before.catalog(), sizes)) {
      var entry = Objects.requireNonNull(collections.get(split.collection()));
      if (isHealthy(entry, before.reachable())
          && attemptNanos.putIfAbsent(entry.name(), sizes.atNanos()) == null) {
        start(entry, split);
        return;
      }
    }
  }

  private static boolean isHealthy(CollectionEntry entry, Set<PeerId> reachable) {
    return entry.shards().values().stream()
        .flatMap(replicas -> replicas.entrySet().stream())
        .allMatch(
            replica ->
                replica.getValue() != ReplicaState.DEAD
                    && reachable.contains(new PeerId(replica.getKey())));
  }

  private void start(CollectionEntry entry, ShardSplit split) {
    var action =
        "split collection %s into %d shards (%s)"
            .formatted(entry.name(), split.shardNumber(), split.why());
    CompletableFuture.completedStage(split)
        .thenCompose(_ -> starter.start(entry, split))
        .whenComplete(
            (_, failure) -> {
              if (failure == null) {
                LOG.info("Balancer: {}", action);
              } else {
                LOG.warn(
                    "Balancer could not {}: {}",
                    action,
                    FutureExceptionUnwrapper.cause(failure).getMessage());
              }
            });
  }
}
