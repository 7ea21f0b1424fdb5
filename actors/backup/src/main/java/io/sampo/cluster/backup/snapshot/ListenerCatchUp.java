package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.WalCatchUp;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a listener's replicas up to date for a snapshot. No write waits for them, so each may be
 * behind by another amount, and a point that a resharding has moved could be in neither of its
 * shards. A replica without a reachable in-sync one stays as it is. Methods block.
 */
public record ListenerCatchUp(BackupContext context) {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerCatchUp.class);

  /** Per shard. Longer than the failure detector needs to give up a source. */
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final int MAX_CONCURRENT_SHARDS = 16;

  /** Returns true if the shard has in-sync replicas, but none on a peer that is known to work. */
  boolean isCutOff(CollectionEntry entry, ShardId shard) {
    return listens(entry, shard) && entry.hasActive(shard) && sources(entry, shard).isEmpty();
  }

  /** Catches up those of the replicas that are Listeners, and returns one of them per source. */
  Map<PeerId, ReplicaId> run(List<ShardCapture.Part> parts) {
    var used = new HashMap<PeerId, ReplicaId>();
    parts.stream()
        .flatMap(part -> part.shards().stream().map(part.entry()::replica))
        .filter(id -> listening(id).isPresent())
        .gather(
            Gatherers.mapConcurrent(
                MAX_CONCURRENT_SHARDS, id -> fetch(id).map(peer -> Map.entry(peer, id))))
        .flatMap(Optional::stream)
        .forEach(source -> used.put(source.getKey(), source.getValue()));
    return used;
  }

  /**
   * Waits for the metadata that the sources have now. Their writes or files may be those of a
   * resharding or restore of which this peer has yet to learn.
   */
  void awaitCatalogOf(Map<PeerId, ReplicaId> sources) {
    sources.forEach((peer, id) -> {
      try {
        long index =
            Futures.join(context.otherReplicas().version(peer, id, CATALOG_TIMEOUT)).index();
        Futures.join(context.catalog().await(index, CATALOG_TIMEOUT));
      } catch (CompletionException e) {
        throw RejectedException.shardUnavailable(
            "this peer may lack the metadata of peer " + peer + "; try again");
      }
    });
  }

  /** Returns the source, or empty if there is none. */
  private Optional<PeerId> fetch(ReplicaId id) {
    var scheduler = context.scheduler();
    long startNanos = scheduler.nanoTime();
    for (int attempt = 0; ; attempt++) {
      var entry = listening(id).orElse(null);
      if (entry == null) {
        return Optional.empty(); // the snapshot notices the change, and starts over
      }
      var sources = sources(entry, id.shard());
      if (sources.isEmpty()) {
        LOG.warn(
            "No in-sync replica of shard {} of collection {} is reachable, so its snapshot may lack the latest writes",
            id.shard(),
            entry.name());
        return Optional.empty();
      }
      var source = sources.get(attempt % sources.size());
      var left = TIMEOUT.minusNanos(scheduler.nanoTime() - startNanos);
      if (!left.isPositive()) {
        throw behind(entry, id.shard());
      }
      var result =
          scheduler
              .within(left, context.catchUp().from(source, id).toCompletableFuture().copy())
              .handle((end, _) -> Optional.ofNullable(end))
              .join();
      if (result.filter(WalCatchUp.Result.CaughtUp.class::isInstance).isPresent()) {
        return Optional.of(source);
      }
      if (result.isPresent() && attempt + 1 >= sources.size()) {
        throw behind(entry, id.shard()); // only a recovery helps
      }
      scheduler.pause(RETRY_DELAY).join();
    }
  }

  private Optional<CollectionEntry> listening(ReplicaId id) {
    return context.state().collection(id.collection()).filter(entry -> listens(entry, id.shard()));
  }

  private boolean listens(CollectionEntry entry, ShardId shard) {
    return entry.stateAt(context.self(), shard).filter(ReplicaState.LISTENER::equals).isPresent();
  }

  private List<PeerId> sources(CollectionEntry entry, ShardId shard) {
    return entry
        .holders(shard, ReplicaState::mayLeadWrites)
        .filter(peer -> context.members().allows(PeerUse.WORK, peer))
        .toList();
  }

  private static RejectedException behind(CollectionEntry entry, ShardId shard) {
    return RejectedException.shardUnavailable(
        "this listener's replica of shard %s of %s has yet to catch up; try again"
            .formatted(shard, entry.name()));
  }
}
