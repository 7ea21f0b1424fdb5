package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.Deletion;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells shards that were deleted from those that the catalog merely lacks. Thread-safe.
 *
 * <p>A deletion is proven if the catalog records it, or if this process has <i>witnessed</i> it:
 * the catalog without the shard lists the last command of the one with it. Command ids are random,
 * so a history that has diverged proves nothing. A coordinator before 0.6.0 records no deletions.
 */
final class DeletionTracker {
  private final Deque<Deletion> witnessed = new ArrayDeque<>();

  /** The removed shards that are left to the {@link OrphanSweeper}, with their key hashes. */
  private final Map<ReplicaId, Integer> deferred = new HashMap<>();

  /** The shards that have moved to {@code orphans/}, whose replicas may still be closing. */
  private final Set<ReplicaId> orphaned = new HashSet<>();

  /**
   * Takes note of one step of the catalog, and returns true if it has removed shards.
   *
   * @param isLive false while the peer catches up. The shards that have taken a removed shard's
   *     points may have lost them since.
   */
  synchronized boolean follow(CatalogState before, CatalogState after, boolean isLive) {
    var deletions = Deletion.between(before, after);
    for (var deletion : deletions) {
      var commands = before.outcomes().latest();
      boolean isWitnessed =
          !commands.isEmpty() && after.outcomes().of(commands.getLast().command()).isPresent();
      if (isWitnessed) {
        witnessed.addLast(deletion);
      }
      if (witnessed.size() > Deletion.MAX_RECORDED) {
        witnessed.removeFirst();
      }
      if (!isWitnessed
          || orphaned.stream().anyMatch(deletion::covers)
          || (deletion.resharded() && !isLive)) {
        defer(before.collection(deletion.collection()).orElseThrow(), deletion);
      }
    }
    return !deletions.isEmpty();
  }

  private void defer(CollectionEntry entry, Deletion deletion) {
    var shards =
        deletion.coversCollection()
            ? entry.shardIds().stream()
            : deletion.shards().stream().map(ShardId::new);
    shards.forEach(shard -> deferred.put(entry.replica(shard), Deletion.keyHash(entry, shard)));
  }

  synchronized boolean isDeferred(ReplicaId id) {
    return deferred.containsKey(id) || orphaned.contains(id);
  }

  synchronized void markOrphaned(ReplicaId id) {
    orphaned.add(id);
  }

  synchronized Set<ReplicaId> deferred() {
    return Set.copyOf(deferred.keySet());
  }

  synchronized void settle(Set<ReplicaId> swept) {
    swept.forEach(deferred::remove);
  }

  /** Returns a lookup of the latest proven deletion of a shard that {@code state} lacks. */
  Function<ReplicaId, Optional<Deletion>> proofs(CatalogState state) {
    var byCollection =
        Stream.concat(Deletion.recordedIn(state).stream(), witnessed().stream())
            .collect(Collectors.groupingBy(Deletion::collection));
    return id ->
        byCollection.getOrDefault(id.collection(), List.of()).stream()
            .filter(deletion -> deletion.covers(id) && hasSameKey(deletion, id))
            .max(Comparator.comparingLong(Deletion::index));
  }

  private synchronized List<Deletion> witnessed() {
    return List.copyOf(witnessed);
  }

  private synchronized boolean hasSameKey(Deletion deletion, ReplicaId id) {
    return deletion.coversCollection()
        || deferred.getOrDefault(id, deletion.keyHash()) == deletion.keyHash();
  }
}
