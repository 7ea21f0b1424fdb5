package io.sampo.cluster.data.hosting;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.journal.JournalExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a volume from another moment than the catalog into line with it: replicas that lack an
 * {@linkplain ArrivalFence arrival} do not serve, {@linkplain LastCopyPromoter last copies} serve
 * again, and {@linkplain OrphanSweeper deleted shards} leave the disk. Thread-safe.
 */
public final class VolumeReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeReconciler.class);

  /** Collects the deletions of this time into one sweep, and lets their replicas close. */
  private static final Duration SWEEP_DELAY = Duration.ofSeconds(1);

  private static final Duration FAILED_SWEEP_DELAY = Duration.ofSeconds(30);

  private final Dependencies dependencies;
  private final Catalog catalog;
  private final ArrivalFence arrivals;
  private final AssignmentGate gate;
  private final DepartureTracker departures;
  private final DeletionTracker deletions = new DeletionTracker();
  private final AtomicBoolean isSweepDue = new AtomicBoolean();

  /** The catalog that the volume had at the start. */
  private final CatalogState stored;

  /** Null until {@link #start}. */
  private volatile @Nullable OrphanSweeper sweeper;

  /** Null until this peer has caught up. */
  private volatile @Nullable ReshardingCopies resharded;

  /**
   * What a reconciler uses.
   *
   * @param isCurrent returns true if no peer has a later catalog
   * @param executor runs one task at a time
   */
  public record Dependencies(
      ActorSystem<?> system,
      Disk disk,
      ShardFolders folders,
      CollectionInfoFileWriter copies,
      Catalog catalog,
      InSyncReplicaProbe probe,
      MetadataCommandClient commands,
      BooleanSupplier isCurrent,
      RetentionWindow window,
      Consumer<LocalReplicaManager.Command> host,
      Scheduler scheduler,
      Executor executor) {}

  /** Starts to follow the catalog, which must still be that of the volume. */
  public VolumeReconciler(Dependencies dependencies) {
    this.dependencies = dependencies;
    var probe = dependencies.probe();
    catalog = dependencies.catalog();
    stored = catalog.state();
    arrivals =
        new ArrivalFence(
            dependencies.disk(),
            dependencies.folders(),
            probe.self(),
            probe.replicas(),
            stored,
            () -> probe.peers().known().size() == 1,
            () -> dependencies.host().accept(new LocalReplicaManager.Command.Reconcile()));
    gate = new AssignmentGate(probe.peers(), arrivals, dependencies.copies(), dependencies.host());
    departures =
        new DepartureTracker(
            ArrivalMarkers.ofDepartures(dependencies.disk(), dependencies.folders()),
            dependencies.window(),
            probe.replicas(),
            stored,
            dependencies.executor());
    catalog.guardCollections(this::follow);
    catalog.listen(arrivals::follow);
  }

  /** Runs before {@code next} becomes visible. */
  private void follow(CatalogState next) {
    var before = catalog.state();
    arrivals.follow(next);
    departures.follow(before, next, gate.isOpen());
    var copies = resharded;
    if (copies != null && dependencies.probe().peers().known().size() > 1) {
      copies.follow(before, next);
    }
    boolean hasDeleted = deletions.follow(before, next, gate.isOpen());
    if (hasDeleted
        || next.changesSince(before).stream()
            .map(CollectionChange::before)
            .anyMatch(entry -> entry != null && entry.runningRestore().isPresent())) {
      requestSweep(SWEEP_DELAY);
    }
  }

  /** Starts the background work, before the first assignments are {@linkplain #assign sent}. */
  public void start(
      DeferredReplicaDeleter departing,
      ReplicaPromotionApi promotions,
      ReshardingCopies.Installer installer) {
    var probe = dependencies.probe();
    var scheduler = dependencies.scheduler();
    var executor = dependencies.executor();
    var heirs = new HeirProbe(probe, promotions);
    var copies = new ReshardingCopies(dependencies, arrivals, heirs, installer);
    var cleaner =
        new MovedPointCleaner(heirs, copies, dependencies.isCurrent(), scheduler, executor);
    gate.start(
        scheduler,
        executor,
        () -> {
          resharded = copies;
          copies.poll();
          cleaner.start(stored, catalog.state());
        });
    new ArrivalReporter(arrivals, catalog, dependencies.commands(), scheduler, executor).start();
    departing.watch(
        new LastCopyPromoter(probe, departures, promotions, scheduler, executor)::watch,
        departures::isRetained);
    sweeper =
        new OrphanSweeper(
            new OrphanSweeper.Dependencies(
                dependencies.disk(),
                dependencies.folders(),
                dependencies.copies(),
                new PekkoWalTruncator(dependencies.system()),
                this::logged,
                catalog::state,
                deletions,
                deletion -> heirs.ask(deletion.collection(), deletion.keyHash()),
                id -> probe.replicas().find(id).isPresent(),
                this::forget));
    requestSweep(SWEEP_DELAY);
  }

  /** A node without collections has not opened its WAL, which may hold those that were deleted. */
  private List<ReplicaId> logged() {
    var system = dependencies.system();
    var journal = JournalExtension.get(system);
    if (!journal.isStarted() && !dependencies.disk().exists(dependencies.folders().markers())) {
      return List.of();
    }
    Futures.join(JournalExtension.start(system));
    return journal.retainedIds().stream()
        .flatMap(id -> ReplicaId.ofPersistenceId(id).stream())
        .toList();
  }

  private void requestSweep(Duration delay) {
    var started = sweeper;
    if (started != null && isSweepDue.compareAndSet(false, true)) {
      dependencies.scheduler().later(delay, dependencies.executor(), () -> sweep(started));
    }
  }

  private void sweep(OrphanSweeper started) {
    isSweepDue.set(false);
    try {
      if (!dependencies.isCurrent().getAsBoolean() || !started.sweep()) {
        requestSweep(SWEEP_DELAY);
      }
    } catch (StorageException | CompletionException e) {
      LOG.warn("Cannot sweep the files of deleted shards: {}", e.getMessage());
      requestSweep(FAILED_SWEEP_DELAY);
    }
  }

  /** Sends assignments to the replica manager, through the {@link AssignmentGate}. */
  public void assign(LocalReplicaManager.Command.SetDesired change) {
    gate.pass(change);
  }

  public ArrivalFence arrivals() {
    return arrivals;
  }

  /** Deletes the markers of a replica whose files are gone. Blocks. */
  void forget(ReplicaId id) {
    arrivals.forget(id);
    departures.forget(id);
  }

  /** Returns true if a removed replica must leave its files and its WAL to the sweeper. */
  boolean keepsFiles(ReplicaId id) {
    return deletions.isDeferred(id) && OrphanSweeper.lacks(catalog.state(), id);
  }
}
