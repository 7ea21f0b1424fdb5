package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.ReplicaFolders;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the replica manager the folders of its replicas, and keeps their records in step with the
 * catalog. Thread-safe.
 */
final class HostedCopies implements ReplicaFolders {
  private static final Logger LOG = LoggerFactory.getLogger(HostedCopies.class);

  private final Custody.Dependencies dependencies;
  private final Custodian custodian;
  private final CopyStore store;
  private final CopyRecords records;
  private final ArrivalFence arrivals;
  private final ReplicaRegistry replicas;
  private final PeerId self;

  HostedCopies(
      Custody.Dependencies dependencies,
      Custodian custodian,
      CopyStore store,
      ArrivalFence arrivals) {
    this.dependencies = dependencies;
    this.custodian = custodian;
    this.store = store;
    this.arrivals = arrivals;
    records = dependencies.records();
    replicas = dependencies.probe().replicas();
    self = dependencies.probe().self();
  }

  @Override
  public long claim(LocalReplicaAssignment replica) {
    var id = replica.id();
    var folder = replica.folder();
    synchronized (records.lockOf(folder)) {
      var catalog = dependencies.catalog().state();
      var entry = catalog.require(id);
      var own = custodian.claim(id, folder).or(() -> takeBack(entry, id, folder));
      boolean hasShard = records.hasShard(folder);
      boolean hasVanished =
          replica.state() != ReplicaState.INITIALIZING && records.hasVanished(id, folder);
      if (own.isEmpty() || (!hasShard && !hasVanished)) {
        // A replica that starts over owes nothing to the arrivals of earlier ones.
        long arrival =
            replica.state().holdsData()
                ? records.lastArrival(id, folder)
                : Arrivals.reported(catalog, self, id);
        var fresh = CopyRecord.of(dependencies.lineage().cluster(), entry, id.shard());
        store.create(folder, fresh.withArrival(arrival));
      }
      var record = records.peek(folder).orElseThrow();
      if (record.isDivergedFrom(entry, self)) {
        replicas.markDiverged(id);
      }
      if (catalog.stateAt(self, id).isEmpty()) {
        custodian.watchIfNew(folder, Place.COLLECTIONS);
      }
      arrivals.check(id, hasShard || hasVanished);
      if (hasVanished) {
        throw vanished(id, folder);
      }
      fenceSpare(dependencies.catalog().state(), id);
      return record.incarnation();
    }
  }

  /** Returns a replica's own files from {@code orphans/}, if its collection is back. */
  private Optional<Copy> takeBack(CollectionEntry entry, ReplicaId id, Path folder) {
    return records
        .read(store.orphanOf(id), Place.ORPHANS)
        .filter(orphan -> orphan.isOf(id) && orphan.known().isShardOf(entry))
        .filter(_ -> !records.disk().exists(folder))
        .flatMap(orphan -> {
          LOG.warn("Moving {} back to {}, because its collection is back", orphan.folder(), folder);
          store.moveTo(orphan, folder);
          return records.read(folder, Place.COLLECTIONS);
        });
  }

  /** Also reports the damage, since no engine opens that would. An orphan is no damage. */
  private StorageException vanished(ReplicaId id, Path folder) {
    var orphan = records.list(Place.ORPHANS).stream().filter(copy -> copy.isOf(id)).findAny();
    if (orphan.isEmpty()) {
      var manifest = folder.resolve(ShardSnapshotFileEntry.MANIFEST);
      dependencies.onDamage().accept(new StorageFailure.Lost(manifest, "the file is missing"));
    }
    var detail =
        orphan
            .map(copy -> "a copy of it is in " + copy.parent())
            .orElse("there is no " + ShardSnapshotFileEntry.MANIFEST);
    return new StorageException(
        new StorageFailure.Lost(folder, "the shard's files have vanished: " + detail));
  }

  @Override
  public void opened(LocalReplicaAssignment replica) {
    dependencies.contents().dropSavedWal(replica.folder());
    records.amend(replica.folder(), replica.id(), this::asAssigned);
    dependencies.descriptions().refresh(replica.id());
  }

  private CopyRecord asAssigned(CopyRecord record) {
    var catalog = dependencies.catalog().state();
    return catalog
        .stateAt(self, record.id())
        .map(state -> record.assignedIn(catalog.require(record.id()), state))
        .orElse(record);
  }

  @Override
  public long adopt(
      LocalReplicaAssignment replica, Path frozen, BinaryOperator<byte[]> replicaState) {
    var folder = replica.folder();
    LOG.info("Replacing {}, because a transfer or a restore has verified its new files", folder);
    store.adopt(folder, frozen, replicaState);
    var entry = dependencies.catalog().state().require(replica.id());
    var record = records.peek(folder).orElseThrow();
    if (record.isCurrentIn(entry, self)) {
      records.write(
          folder, record.withIncarnation(entry.epochsOf(replica.id().shard()).incarnation()));
    }
    return records.peek(folder).orElseThrow().incarnation();
  }

  @Override
  public CompletionStage<Boolean> isReplaceable(LocalReplicaAssignment replica) {
    return custodian.isReplaceable(replica.id(), replica.folder());
  }

  @Override
  public boolean release(LocalReplicaAssignment replica) {
    return custodian.release(replica.id(), replica.folder());
  }

  /** Returns true if a replica may open before the peer has caught up with the catalog. Blocks. */
  boolean isSettled(LocalReplicaAssignment replica) {
    var id = replica.id();
    var folder = replica.folder();
    var entry = dependencies.catalog().state().collection(id.collection());
    var record = records.read(folder, Place.COLLECTIONS).map(Copy::record);
    boolean isOwn =
        record.isEmpty()
            || entry
                .filter(found ->
                    record.get().isShardOf(found) && !record.get().isDivergedFrom(found, self))
                .isPresent();
    return isOwn
        && !arrivals.isPending(id)
        && (records.hasShard(folder) || records.hasVanished(id, folder));
  }

  /**
   * Keeps a spare replica out of service while it is being filled, because a transfer begins by
   * merging its target's writes into the source. Does not block. Call it only in a claim or before
   * an assignment, because the replica manager looks for the fence only then.
   */
  void fenceSpare(CatalogState catalog, ReplicaId id) {
    boolean isSpare =
        records.peek(catalog, id).filter(record -> record.reason() == Reason.SPARE).isPresent();
    replicas.setOutdated(
        id, isSpare && catalog.stateAt(self, id).filter(CopyEvidence::isBeingFilled).isPresent());
  }

  /**
   * Records that a replica was assigned to this peer or has left it. Blocks.
   *
   * @param basis the last catalog that has described its files
   */
  void follow(CatalogState basis, ReplicaId id, Path folder) {
    records.amend(
        folder, id, record -> departed(basis, record).orElseGet(() -> asAssigned(record)));
  }

  /** Only a replica that has left in sync is retained, and may serve again by itself. */
  private Optional<CopyRecord> departed(CatalogState basis, CopyRecord record) {
    var id = record.id();
    var catalog = dependencies.catalog().state();
    return basis
        .collection(id.collection())
        .filter(entry -> record.isInSyncIn(basis, self) && catalog.stateAt(self, id).isEmpty())
        .filter(_ -> !replicas.isRolledBack(id))
        .map(entry -> record.departedFrom(entry, catalog.index()));
  }
}
