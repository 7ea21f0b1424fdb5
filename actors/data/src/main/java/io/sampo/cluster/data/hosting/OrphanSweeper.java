package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.Deletion;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.WalTruncator;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.journal.ClosedWalEraser;
import io.sampo.storage.model.ShardKey;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Disposes of the files of shards that the catalog lacks. Not thread-safe; blocks.
///
/// | The shard | Its files |
/// |---|---|
/// | Has a {@linkplain DeletionTracker proven} deletion | Are deleted, with its WAL and its copies |
/// | Was removed by a resharding | Likewise, once its {@linkplain HeirProbe heirs} are confirmed |
/// | Is unknown, or has an heir that is lost | Move to `orphans/` |
///
/// Every step can be repeated, so the sweep after each start finishes what a crash has left.
final class OrphanSweeper {
  private final Dependencies dependencies;
  private final ShardFolders folders;
  private final CollectionInfoFileWriter copies;
  private final ShardFolderOwnerMarker owners;
  private final Map<Deletion, CompletableFuture<HeirProbe.Verdict>> verdicts = new HashMap<>();

  /** The persistence ids in each former WAL, so that it is read once and not at each sweep. */
  private final Map<Path, Set<String>> formerlyLogged = new HashMap<>();

  /** False until a sweep has left nothing to do in {@code collections/}. */
  private boolean isSwept;

  /**
   * What a sweeper uses.
   *
   * @param logged returns the replicas of which the WAL retains events
   * @param isHosted tests whether a replica is open, or still being removed
   * @param onDeleted called for a replica whose files and WAL are gone
   */
  record Dependencies(
      Disk disk,
      ShardFolders folders,
      CollectionInfoFileWriter copies,
      WalTruncator wal,
      Supplier<List<ReplicaId>> logged,
      Supplier<CatalogState> catalog,
      DeletionTracker deletions,
      Function<Deletion, CompletionStage<HeirProbe.Verdict>> heirs,
      Predicate<ReplicaId> isHosted,
      Consumer<ReplicaId> onDeleted) {}

  OrphanSweeper(Dependencies dependencies) {
    this.dependencies = dependencies;
    folders = dependencies.folders();
    copies = dependencies.copies();
    owners = new ShardFolderOwnerMarker(dependencies.disk(), folders);
  }

  /** Returns false if it must be repeated. No peer may have a later catalog. */
  boolean sweep() {
    var deferred = new HashSet<>(dependencies.deletions().deferred());
    // A shard is in the catalog before it has a folder or a WAL, so those are listed first.
    var stored = isSwept && deferred.isEmpty() ? Map.<Path, ReplicaId>of() : owners.stored();
    var logged = dependencies.logged().get();
    var state = dependencies.catalog().get();
    var proofs = dependencies.deletions().proofs(state);
    var waiting = new HashSet<ReplicaId>();
    stored.forEach((folder, id) -> {
      if (lacks(state, id) && !sweep(folder, id, state, proofs.apply(id))) {
        waiting.add(id);
      }
    });
    Predicate<ReplicaId> isDeleted =
        id -> lacks(state, id) && proofs.apply(id).filter(proof -> !proof.resharded()).isPresent();
    logged.stream()
        .filter(isDeleted)
        .filter(dependencies.isHosted().negate())
        .forEach(this::forget);
    sweepSalvaged(state, isDeleted);
    Function<ReplicaId, Optional<Deletion>> deletions =
        id -> proofs.apply(id).filter(_ -> isDeleted.test(id));
    findDeleted(folders.orphans(), deletions).keySet().forEach(copies::remove);
    verdicts
        .values()
        .removeIf(verdict ->
            waiting.isEmpty() || (verdict.isDone() && verdict.join() == HeirProbe.Verdict.UNKNOWN));
    deferred.removeAll(waiting);
    dependencies.deletions().settle(deferred);
    isSwept = waiting.isEmpty();
    // These come last, because they fail while an operator runs a node on such a folder.
    for (var former : ShardFolders.subfolders(folders.storage().resolve("former"))) {
      sweepFormer(former, deletions);
    }
    return isSwept;
  }

  /** Returns false if the folder must stay for now. */
  private boolean sweep(Path folder, ReplicaId id, CatalogState state, Optional<Deletion> proof) {
    if (dependencies.isHosted().test(id)) {
      return false;
    }
    // A resharding may have added the shard again, in a history that the cluster has lost.
    var verdict =
        proof
            .filter(deletion ->
                !deletion.resharded() || copies.markers().stored(folder) < deletion.index())
            .map(this::heirsOf)
            .orElse(HeirProbe.Verdict.LOST);
    switch (verdict) {
      case HELD -> {
        forget(id);
        copies.removeIfOwned(folder, id.collection());
      }
      case LOST -> moveAside(folder, id, state.collection(id.collection()).isEmpty());
      case UNKNOWN -> {}
    }
    return verdict != HeirProbe.Verdict.UNKNOWN;
  }

  private HeirProbe.Verdict heirsOf(Deletion deletion) {
    return deletion.resharded()
        ? verdicts
            .computeIfAbsent(
                deletion, _ -> dependencies.heirs().apply(deletion).toCompletableFuture())
            .getNow(HeirProbe.Verdict.UNKNOWN)
        : HeirProbe.Verdict.HELD;
  }

  /**
   * A collection's id is never reused, so its shards and their WALs may return with it. The id of a
   * shard may be, and the new shard must inherit nothing.
   */
  private void moveAside(Path folder, ReplicaId id, boolean mayReturn) {
    dependencies.deletions().markOrphaned(id);
    if (copies.moveAside(folder, id.collection(), mayReturn) && !mayReturn) {
      forget(id);
    }
  }

  private void forget(ReplicaId id) {
    dependencies.wal().truncate(id.persistenceId(), Long.MAX_VALUE);
    copies.markers().forget(id);
    dependencies.onDeleted().accept(id);
  }

  /**
   * Returns the deleted shards among kept ones. They may be from another history, in which a
   * shard's id means another key, so the key's name must match too.
   */
  private Map<Path, ReplicaId> findDeleted(
      Path collections, Function<ReplicaId, Optional<Deletion>> deletions) {
    var mappings = new HashMap<Path, Map<ShardKey, List<Integer>>>();
    var deleted = new HashMap<Path, ReplicaId>();
    owners
        .storedBelow(collections)
        .forEach((folder, id) ->
            deletions
                .apply(id)
                .filter(deletion ->
                    deletion.coversCollection()
                        || deletion.isOfKeyIn(
                            mappings.computeIfAbsent(
                                folder.resolveSibling(""),
                                parent -> ShardKeyMapping.read(dependencies.disk(), parent)),
                            id.shard()))
                .ifPresent(_ -> deleted.put(folder, id)));
    return deleted;
  }

  /** Sweeps the storage folder of a former membership, and deletes it with its last shard. */
  private void sweepFormer(Path former, Function<ReplicaId, Optional<Deletion>> deletions) {
    var wal = former.resolve("journal");
    var collections = new ShardFolders(former).collections();
    var deleted = findDeleted(collections, deletions);
    var kept = new HashSet<>(owners.storedBelow(collections).values());
    kept.removeAll(Set.copyOf(deleted.values()));
    // The WAL may also have shards whose folders were deleted just before the peer left.
    Predicate<String> isDeleted =
        persistenceId ->
            ReplicaId.ofPersistenceId(persistenceId)
                .filter(id -> !kept.contains(id) && deletions.apply(id).isPresent())
                .isPresent();
    var logged = formerlyLogged.get(wal);
    if ((logged == null || logged.stream().anyMatch(isDeleted))
        && dependencies.disk().exists(wal)) {
      formerlyLogged.put(wal, ClosedWalEraser.erase(wal, isDeleted));
    }
    deleted.keySet().forEach(copies::remove);
    if (dependencies.disk().exists(collections)
        && ShardFolders.subfolders(collections).stream()
            .allMatch(collection -> ShardFolders.shardsIn(collection).isEmpty())) {
      dependencies.disk().delete(former);
    }
  }

  private void sweepSalvaged(CatalogState state, Predicate<ReplicaId> isDeleted) {
    for (var folder : ShardFolders.subfolders(folders.salvaged())) {
      NumberedName.parse(PortableFileNames.name(folder))
          .filter(
              name -> isDeleted.test(name.id()) || isRestoredSince(state, name.id(), name.number()))
          .ifPresent(_ -> dependencies.disk().delete(folder));
    }
  }

  private static boolean isRestoredSince(CatalogState state, ReplicaId id, long index) {
    return state
        .collection(id.collection())
        .filter(entry -> {
          var restore = entry.restore();
          return restore != null
              && restore.stage() == RestoreStage.FINISHED
              && restore.started() > index
              && entry.epochsOf(id.shard()).incarnation() >= restore.started()
              && entry.epochsOf(id.shard()).incarnation() <= restore.since();
        })
        .isPresent();
  }

  static boolean lacks(CatalogState state, ReplicaId id) {
    return state.collection(id.collection()).filter(entry -> entry.hasShard(id.shard())).isEmpty();
  }
}
