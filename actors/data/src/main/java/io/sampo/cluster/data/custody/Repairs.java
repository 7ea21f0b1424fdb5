package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.PossibleLoss;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.salvage.SalvageFiles;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts copies into service that may lack points: a last copy, one from before a resharding, or the
 * result of a salvage. Each of these records a {@link PossibleLoss}. Thread-safe.
 */
final class Repairs implements SalvageFiles {
  private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);

  private final Custody.Dependencies dependencies;
  private final CopyStore store;
  private final CopyRecords records;
  private final ReplicaRegistry replicas;
  private final CompletionStage<ShardIncarnations> incarnations;
  private final BiConsumer<Path, Place> watcher;

  /** Creates the repairs; {@code watcher} has the {@link Custodian} visit a copy. */
  Repairs(
      Custody.Dependencies dependencies,
      CopyStore store,
      CompletionStage<ShardIncarnations> incarnations,
      BiConsumer<Path, Place> watcher) {
    this.dependencies = dependencies;
    this.store = store;
    this.incarnations = incarnations;
    this.watcher = watcher;
    records = dependencies.records();
    replicas = dependencies.probe().replicas();
  }

  /** Makes a dropped replica the only Active one. The commit records the possible loss. */
  CompletionStage<?> promote(Copy copy, CopyRule rule) {
    var id = copy.known().id();
    long arrival = dependencies.catalog().state().index();
    records.markArrival(copy.folder(), arrival);
    LOG.warn("Promoting {}, because {}", copy.folder(), rule.reason());
    return incarnations.thenCompose(found ->
        found.promote(entry(id).name(), id.shard(), dependencies.probe().self(), arrival, null));
  }

  /**
   * Gives a diverged replica the files of an earlier copy. They stand for the whole WAL, so that
   * the resharding's writes are not replayed. The replica counts as diverged until they are
   * installed, so a crash only repeats this.
   */
  CompletionStage<?> reinstall(Copy earlier, CopyRule rule) {
    var id = earlier.known().id();
    var held = new CompletableFuture<Void>();
    dependencies.host().accept(new LocalReplicaManager.Command.Hold(id, held));
    return held.thenRunAsync(
        () -> {
          try {
            if (replicas.isDiverged(id)) {
              rewind(id, earlier);
              LOG.warn(
                  "Restored {} from {}, because {}", folder(id), earlier.folder(), rule.reason());
            }
          } finally {
            dependencies.host().accept(new LocalReplicaManager.Command.Release(id));
          }
        },
        dependencies.blocking());
  }

  private void rewind(ReplicaId id, Copy earlier) {
    var folder = folder(id);
    var contents = dependencies.contents();
    report(id, "it was rewound to before a resharding");
    if (records.hasShard(folder)) {
      publish(id, Place.ORPHANS, Reason.DIVERGED, copy -> contents.copyClosed(id, folder, copy));
    }
    var own = contents.stateOf(id, folder);
    var ownBytes = ReplicaStateCodec.write(own);
    store.rewind(
        folder, earlier, own.lastOperation(), other -> ReplicaStateCodec.adopted(ownBytes, other));
    dependencies.wal().truncate(id.persistenceId(), own.lastOperation());
    accept(id, Reason.NONE);
  }

  @Override
  public void install(ReplicaId id, Path built, long logged, boolean hasLoss) {
    var folder = folder(id);
    var before = records.peek(folder).map(CopyRecord::reason);
    var reason = hasLoss || before.equals(Optional.of(Reason.LOSSY)) ? Reason.LOSSY : Reason.NONE;
    if (hasLoss) {
      store.create(folder, record(id).withReason(reason, dependencies.catalog().state().index()));
      watcher.accept(folder, Place.COLLECTIONS);
    } else if (isOutdated(id)) {
      report(id, "its files were from another moment than the cluster's metadata");
    }
    store.replace(folder, built, logged);
    dependencies.wal().truncate(id.persistenceId(), logged);
    accept(id, reason);
  }

  /** Lets a replica serve with the points that it has. */
  private void accept(ReplicaId id, Reason reason) {
    var catalog = dependencies.catalog().state();
    records.write(
        folder(id),
        record(id)
            .withIncarnation(entry(id).epochsOf(id.shard()).incarnation())
            .withArrival(Arrivals.reported(catalog, dependencies.probe().self(), id))
            .withReason(reason, catalog.index()));
    replicas.clearRolledBack(id);
  }

  /**
   * Like a restore, a salvage with losses has changed the shard without an operation. So the shard
   * gets a new incarnation: readers of the feed must learn of it, and stale replicas must not hand
   * back old versions of the lost points. That outdates the donors, so it waits until the new files
   * are open.
   */
  @Override
  public synchronized void announceLoss(ReplicaId id) {
    var folder = folder(id);
    var record = records.peek(folder).filter(found -> found.reason() == Reason.LOSSY);
    if (record.isPresent() && replicas.findOpen(id).isPresent()) {
      if (entry(id).epochsOf(id.shard()).incarnation() <= record.get().since()) {
        report(id, "a salvage has given up damaged points");
        Futures.join(incarnations).beginRestore(id);
      }
      records.amend(folder, id, lossy -> lossy.withReason(Reason.NONE, 0));
    }
  }

  private void report(ReplicaId id, String cause) {
    Futures.join(dependencies.commands().execute(new PossibleLoss(id, cause).record(), null));
  }

  @Override
  public boolean isOutdated(ReplicaId id) {
    return replicas.isRolledBack(id)
        || records
            .read(folder(id), Place.COLLECTIONS)
            .filter(copy -> !isCurrent(copy, id))
            .isPresent();
  }

  private boolean isCurrent(Copy copy, ReplicaId id) {
    return copy.isCurrentIn(entry(id), id.shard(), dependencies.probe().self());
  }

  @Override
  public Optional<Path> findReplaced(ReplicaId id) {
    return replaced(id)
        .max(
            Comparator.comparingLong(
                copy -> dependencies.contents().operationsIn(copy.folder()).size()))
        .map(Copy::folder);
  }

  private Stream<Copy> replaced(ReplicaId id) {
    return records.list(Place.REPLACED).stream().filter(copy -> isCurrent(copy, id));
  }

  /**
   * Keeps a replica in {@code replaced/} before a transfer empties it, because the source may be
   * damaged without knowing it. The source has fetched its writes, so one copy serves all attempts.
   */
  void keepBeforeEmptying(ReplicaId id) {
    var replica = replicas.find(id).filter(found -> found.log().versionVector().size() > 0);
    if (replica.isPresent() && replaced(id).findAny().isEmpty()) {
      publish(
          id,
          Place.REPLACED,
          Reason.REPLACED,
          copy -> dependencies.contents().copyOpen(id, replica.get(), folder(id), copy));
    }
  }

  @Override
  public Path keep(ReplicaId id, Consumer<Path> copier) {
    return publish(id, Place.SALVAGED, Reason.SALVAGED, copier).parent();
  }

  /** Has {@code copier} fill a scratch folder, which then becomes a copy that is set aside. */
  private Copy publish(ReplicaId id, Place place, Reason reason, Consumer<Path> copier) {
    long index = dependencies.catalog().state().index();
    var scratch = dependencies.contents().newScratch();
    try {
      copier.accept(scratch);
      var copy = store.publish(scratch, record(id).withReason(reason, index), place, index);
      watcher.accept(copy.folder(), place);
      return copy;
    } finally {
      dependencies.contents().discard(scratch);
    }
  }

  /** Returns a replica's record, or a new one if the operator accepts files that have none. */
  private CopyRecord record(ReplicaId id) {
    return records
        .peek(dependencies.catalog().state(), id)
        .orElseGet(() -> CopyRecord.of(dependencies.lineage().cluster(), entry(id), id.shard()));
  }

  private CollectionEntry entry(ReplicaId id) {
    return dependencies.catalog().state().require(id);
  }

  private Path folder(ReplicaId id) {
    return dependencies.folders().of(entry(id), id.shard());
  }
}
