package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private Due due = new Due(CatalogState.EMPTY.index(), ShardLoadStats.UNKNOWN, List.of());

  /** The splits that were due at a catalog index, with certain sizes. */
  private record Due(long index, ShardLoadStats sizes, List<ShardSplit> splits) {}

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
  synchronized void startNext(BalancerClusterSnapshot before, ShardLoadStats sizes, long nowNanos) {
    var collections = before.catalog().collections();
    if (!before.transfers().isEmpty()
        || before.catalog().busyCollections().stream().anyMatch(CollectionEntry::movesPoints)) {
      return;
    }
    attemptNanos.values().removeIf(nanos -> nowNanos - nanos >= COOLDOWN.toNanos());
    if (due.index() != before.catalog().index() || !due.sizes().equals(sizes)) {
      due = new Due(before.catalog().index(), sizes, plan(before.catalog(), sizes));
    }
    for (var split : due.splits()) {
      var entry = Objects.requireNonNull(collections.get(split.collection()));
      if (isHealthy(entry, before) && attemptNanos.putIfAbsent(entry.name(), nowNanos) == null) {
        start(entry, split);
        return;
      }
    }
  }

  private static boolean isHealthy(CollectionEntry entry, BalancerClusterSnapshot cluster) {
    return entry.peersWithDeadReplicas().isEmpty()
        && StandbyRules.role(cluster.catalog(), entry.uuid()).isEmpty()
        && cluster.catalog().hostingPeers().stream()
            .filter(entry::isOn)
            .allMatch(peer -> cluster.reachable().contains(new PeerId(peer)));
  }

  private void start(CollectionEntry entry, ShardSplit split) {
    var action =
        "split collection %s into %d shards (%s)"
            .formatted(entry.name(), split.shardNumber(), split.reason());
    CompletableFuture.completedStage(split)
        .thenCompose(_ -> starter.start(entry, split))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            LOG.info("Balancer: {}", action);
          } else {
            LOG.warn("Balancer could not {}: {}", action, Futures.cause(failure).getMessage());
          }
        });
  }
}
