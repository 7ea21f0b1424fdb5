package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Has a collection's replicas vacuumed periodically while its bases hold deleted data. A base
 * copies whole segments, so data that a client has deleted would otherwise enter every new base,
 * and never leave the archive. The time of the last vacuum is in the catalog, so the period
 * continues across restarts, takeovers and chains. Methods block; one thread calls them.
 */
final class VacuumRunner {
  /**
   * The most replicas that are vacuumed at once. A vacuum keeps its replica open, and a collection
   * may have thousands of closed ones.
   */
  private static final int MAX_CONCURRENT_REPLICAS = 8;

  private record Replica(ShardId shard, PeerId peer) {}

  /** The shards that hold deleted data in a base. */
  private record Finding(String base, List<ShardId> shards) {}

  /** A vacuum that has not ended. A retry skips the replicas that are done. */
  private record Attempt(long startedMillis, Set<Replica> done) {}

  private final ArchiveContext context;
  private final UUID collection;
  private @Nullable Finding finding;
  private @Nullable Attempt attempt;

  VacuumRunner(ArchiveContext context, UUID collection) {
    this.context = context;
    this.collection = collection;
  }

  void runIfDue(Chain chain) {
    var base = chain.newestBase().orElse(null);
    var entry = context.archived(collection).filter(this::mayVacuum).orElse(null);
    if (base == null || entry == null || shardsToVacuum(base).isEmpty()) {
      return;
    }
    long now = context.nowMillis();
    var last = context.lastVacuum(collection).orElse(null);
    if (last == null) {
      commit(new ArchiveClaims.Vacuum(now, 0));
    } else if (!ArchivePolicy.precedes(base, last, now)
        && context.policy().isVacuumDue(chain, base, last.startedMillis(), now)) {
      if (attempt == null
          || context.policy().isVacuumDue(chain, base, attempt.startedMillis(), now)) {
        requireRoom(base);
        attempt = new Attempt(now, ConcurrentHashMap.newKeySet());
      }
      run(attempt, entry, shardsToVacuum(base));
      attempt = null;
    }
  }

  /**
   * Throws unless the store has room for a second copy of the collection. A local store has hard
   * links to the old files, so rewriting them frees nothing until their base expires.
   */
  private void requireRoom(Chain.Base base) {
    if (!context.repository().hasRoom(base.sizeBytes())) {
      throw RejectedException.insufficientStorage(
          "deleted data stay in the archive, because the disk of storage.snapshots_path has no"
              + " room for a second copy of the collection (%d bytes)".formatted(base.sizeBytes()));
    }
  }

  private boolean mayVacuum(CollectionEntry entry) {
    return entry.config().optimizers().hasThreads() && BaseTaker.isSettled(entry);
  }

  private List<ShardId> shardsToVacuum(Chain.Base base) {
    if (finding == null || !finding.base().equals(base.backup())) {
      finding = new Finding(base.backup(), context.backups().shardsWithDeletedData(base.backup()));
    }
    return finding.shards();
  }

  private void run(Attempt current, CollectionEntry entry, List<ShardId> shards) {
    var errors =
        shards.stream()
            .flatMap(shard -> replicas(entry, shard))
            .filter(replica -> !current.done().contains(replica))
            .gather(
                Gatherers.mapConcurrent(
                    MAX_CONCURRENT_REPLICAS, replica -> vacuum(replica, current.done())))
            .flatMap(Optional::stream)
            .toList();
    if (!errors.isEmpty()) {
      throw RejectedException.shardUnavailable(errors.getFirst());
    }
    commit(new ArchiveClaims.Vacuum(current.startedMillis(), context.nowMillis()));
  }

  /**
   * Returns a shard's active replicas, any of which the next base may copy. Those on peers that are
   * down are left out, unless there is no other.
   */
  private Stream<Replica> replicas(CollectionEntry entry, ShardId shard) {
    var active =
        entry.holders(shard, ReplicaState::isActive).map(peer -> new Replica(shard, peer)).toList();
    var alive =
        active.stream()
            .filter(replica -> context.members().allows(PeerUse.WORK, replica.peer()))
            .toList();
    return (alive.isEmpty() ? active : alive).stream();
  }

  /** Vacuums one replica, and returns the error if that fails. */
  private Optional<String> vacuum(Replica replica, Set<Replica> done) {
    var request = new ReplicaId(collection, replica.shard());
    var reason = "it has no such replica";
    try {
      if (context.peers().await(replica.peer(), ArchiveCalls.VACUUM, request)) {
        done.add(replica);
        return Optional.empty();
      }
    } catch (CompletionException e) {
      reason = Futures.cause(e).getMessage();
    }
    return Optional.of(
        "peer %s cannot vacuum the deleted data of shard %s: %s"
            .formatted(replica.peer(), replica.shard(), reason));
  }

  /**
   * Commits the state of the vacuum, unless the collection is no longer archived. A vacuum can take
   * hours, and a key that is set after the claim's release would never be removed.
   */
  private void commit(ArchiveClaims.Vacuum vacuum) {
    if (context.archived(collection).isPresent()) {
      context.commit(ArchiveClaims.setVacuum(collection, vacuum));
    }
  }
}
