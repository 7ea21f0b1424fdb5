package io.sampo.cluster.data.custody;

import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.KeptDeletion;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.hosting.CollectionInfoFileWriter;
import io.sampo.cluster.data.hosting.InSyncReplicaProbe;
import io.sampo.cluster.data.hosting.PekkoWalTruncator;
import io.sampo.cluster.data.hosting.ReplicaAssignmentPublisher;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.salvage.ReplicaCopies;
import io.sampo.cluster.data.salvage.SalvageFiles;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.hosting.ReplicaFolders;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Assembles this package for one peer, and tells its parts about each change of the catalog.
 * Thread-safe.
 */
public final class Custody {
  /** Bounds each kind in a report. The others appear as those listed are dealt with. */
  private static final int MAX_LISTED = 100;

  private final Dependencies dependencies;
  private final Catalog catalog;
  private final CompletableFuture<ShardIncarnations> incarnations = new CompletableFuture<>();
  private final ArrivalFence arrivals;
  private final AssignmentGate gate;
  private final ReplicaAssignmentPublisher publisher;
  private final CopyProbe probe;
  private final Repairs repairs;
  private final Custodian custodian;
  private final HostedCopies hosted;
  private final ReshardingCopier copier;
  private final CopySurvey survey;

  /** The catalog that the volume had at the start. */
  private final CatalogState stored;

  /** The last catalog whose changes of replicas are recorded. */
  private CatalogState followed;

  /** The names of the kept deletions in the last catalog. */
  private List<String> kept;

  /**
   * What this package uses.
   *
   * @param descriptions writes the files that describe collections
   * @param isCurrent returns true if no peer has a later catalog
   * @param optimizers this peer's overrides of the collections' optimizer settings
   * @param executor runs one task at a time
   * @param blocking runs tasks that wait for other peers, without a queue
   */
  public record Dependencies(
      ActorSystem<?> system,
      ShardFolders folders,
      CopyRecords records,
      ReplicaCopies contents,
      CollectionInfoFileWriter descriptions,
      PekkoWalTruncator wal,
      FreeDiskSpaceProvider space,
      Consumer<StorageFailure> onDamage,
      Catalog catalog,
      Lineage lineage,
      BooleanSupplier isCurrent,
      MetadataCommandClient commands,
      InSyncReplicaProbe probe,
      PeerClient calls,
      RetentionWindow window,
      OptimizersConfig optimizers,
      Consumer<LocalReplicaManager.Command> host,
      Scheduler scheduler,
      Executor executor,
      Executor blocking) {}

  /** Reads the replicas' records, and starts to follow the catalog, which must be the volume's. */
  public Custody(Dependencies dependencies) {
    this.dependencies = dependencies;
    catalog = dependencies.catalog();
    stored = catalog.state();
    followed = stored;
    var peers = dependencies.probe().peers();
    var store = new CopyStore(dependencies.records(), dependencies.descriptions());
    dependencies.records().readAhead();
    arrivals =
        new ArrivalFence(
            dependencies.records(),
            dependencies.probe().self(),
            dependencies.probe().replicas(),
            stored,
            () -> peers.known().size() == 1,
            () -> dependencies.host().accept(new LocalReplicaManager.Command.Reconcile()));
    gate = new AssignmentGate(dependencies, this::isSettled);
    publisher =
        new ReplicaAssignmentPublisher(
            catalog,
            dependencies.folders(),
            dependencies.probe().self(),
            dependencies.optimizers(),
            gate::pass);
    probe = new CopyProbe(dependencies);
    repairs = new Repairs(dependencies, store, incarnations, this::watch);
    var disposer = new Disposer(dependencies, store);
    custodian = new Custodian(dependencies, disposer, probe, publisher, repairs);
    hosted = new HostedCopies(dependencies, custodian, store, arrivals);
    copier = new ReshardingCopier(dependencies, custodian, disposer);
    survey = new CopySurvey(dependencies, custodian, disposer);
    catalog.guardCollections(this::guard);
    catalog.listen(arrivals::follow);
    catalog.listenToCollections(this::follow);
    kept = KeptDeletion.names(stored);
    catalog.listen(this::followPurges);
  }

  private synchronized void followPurges(CatalogState next) {
    var before = kept;
    kept = KeptDeletion.names(next);
    if (incarnations.isDone() && !kept.equals(before)) {
      survey.request();
    }
  }

  private boolean isSettled(LocalReplicaAssignment replica) {
    return hosted.isSettled(replica);
  }

  private void watch(Path folder, Place place) {
    custodian.watch(folder, place);
  }

  /** Runs before {@code next} becomes visible. */
  private void guard(CatalogState next) {
    arrivals.follow(next);
    for (var change : next.changesSince(catalog.state())) {
      forEachLocal(change, (id, _) -> hosted.fenceSpare(next, id));
      if (gate.isOpen() && dependencies.probe().peers().known().size() > 1) {
        copier.follow(change);
      }
    }
  }

  private synchronized void follow(CatalogState next) {
    // While a peer catches up, only its stored catalog describes its files.
    var basis = gate.isOpen() ? followed : stored;
    var self = dependencies.probe().self();
    for (var change : next.changesSince(followed)) {
      var before = change.before();
      forEachLocal(
          change,
          (id, folder) -> {
            var state = next.stateAt(self, id);
            if (state.equals(followed.stateAt(self, id))) {
              return;
            }
            // A peer that has joined again replays steps that its files have taken already.
            if (basis.index() > 0 && next.hasShard(id)) {
              dependencies
                  .scheduler()
                  .later(
                      Duration.ZERO,
                      dependencies.executor(),
                      () -> hosted.follow(basis, id, folder));
            }
            if (state.isEmpty() && incarnations.isDone()) {
              custodian.watch(folder, Place.COLLECTIONS);
            }
          });
      if (incarnations.isDone()
          && before != null
          && (before.runningRestore().isPresent()
              || change.shards().stream()
                  .anyMatch(shard -> !next.hasShard(before.replica(shard))))) {
        survey.request();
      }
    }
    followed = next;
  }

  /** Passes on the changed shards of which this peer is known to have a replica's folder. */
  private void forEachLocal(CollectionChange change, BiConsumer<ReplicaId, Path> action) {
    for (var shard : change.shards()) {
      var id = change.entry().replica(shard);
      var folder = dependencies.folders().of(change.entry(), shard);
      if (dependencies
          .records()
          .peek(folder)
          .filter(record -> record.id().equals(id))
          .isPresent()) {
        action.accept(id, folder);
      }
    }
  }

  /**
   * Opens the replicas that the catalog assigns to this peer, and follows it from then on.
   *
   * @param loaded completed when each of these replicas is serving or has failed to open
   */
  public void start(ShardIncarnations shardIncarnations, CompletableFuture<Void> loaded) {
    incarnations.complete(shardIncarnations);
    var cleaner = new MovedPointCleaner(dependencies, probe, copier);
    gate.start(() -> cleaner.start(stored, catalog.state()));
    new ArrivalReporter(arrivals, dependencies).start();
    dependencies
        .probe()
        .replicas()
        .beforeEmptying(id ->
            CompletableFuture.runAsync(
                () -> repairs.keepBeforeEmptying(id), dependencies.blocking()));
    publisher.follow();
    publisher.publish(loaded);
    survey.request(Duration.ZERO);
  }

  public ReplicaFolders folders() {
    return hosted;
  }

  /**
   * Returns the folder of a deleted shard's files, or empty while they are still on their way
   * there. Blocks.
   *
   * @param entry that of the deletion
   * @throws RejectedException if this peer has no files from the moment of the deletion
   */
  public Optional<Path> findDeleted(KeptDeletion deletion, CollectionEntry entry, ShardId shard) {
    var records = dependencies.records();
    var self = dependencies.probe().self();
    if (records
        .peek(dependencies.folders().of(entry, shard))
        .filter(record -> record.isCurrentIn(entry, self))
        .isPresent()) {
      return Optional.empty();
    }
    var folder = CopyEvidence.shelf(dependencies.folders(), deletion, shard);
    if (records
        .read(folder, Place.DELETED)
        .map(Copy::record)
        .filter(record -> record.isCurrentIn(entry, self) && records.hasShard(folder))
        .isEmpty()) {
      throw RejectedException.notFound(
          "Peer %s no longer has the files of shard %s of %s".formatted(self, shard, entry.name()));
    }
    return Optional.of(folder);
  }

  public SalvageFiles salvageFiles() {
    return repairs;
  }

  /** Returns, by folder, why copies are kept that need the operator's attention. */
  public Map<String, String> reports() {
    var reports = new TreeMap<String, String>();
    Stream.of(survey.failures(), custodian.failures())
        .forEach(
            failures -> failures.forEach((folder, reason) -> reports.put(path(folder), reason)));
    for (var waiting : custodian.waiting()) {
      var copy = waiting.copy();
      reports.putIfAbsent(
          path(copy.place() == Place.COLLECTIONS ? copy.folder() : copy.parent()),
          waiting.reason());
    }
    return reports;
  }

  /** Returns the shard files that this peer keeps although it does not serve them. Blocks. */
  public List<UnusedData> unusedData() {
    return Stream.of(
            custodian.waiting().stream().flatMap(waiting -> unused(waiting).stream()),
            unusedIn(Place.ORPHANS, UnusedData.ORPHAN),
            unusedIn(Place.SALVAGED, UnusedData.SALVAGED),
            unusedIn(Place.FORMER, UnusedData.FORMER))
        .flatMap(kind -> kind.limit(MAX_LISTED))
        .toList();
  }

  /** A replaced replica is listed like an orphan while no replica in sync confirms its writes. */
  private Optional<UnusedData> unused(Custodian.Waiting waiting) {
    var copy = waiting.copy();
    if (!waiting.facts().isDropped() && copy.place() != Place.REPLACED) {
      return Optional.empty();
    }
    return catalog
        .state()
        .collection(copy.known().collection())
        .map(entry ->
            copy.place() == Place.REPLACED
                ? new UnusedData(UnusedData.ORPHAN, path(copy.parent()), entry.name(), null)
                : new UnusedData(
                    UnusedData.DROPPED, path(copy.folder()), entry.name(), copy.known().shard()));
  }

  private Stream<UnusedData> unusedIn(Place place, String kind) {
    try {
      return ShardFolders.subfolders(place.in(dependencies.folders())).stream()
          .filter(folder -> place == Place.FORMER || !ShardFolders.shardsIn(folder).isEmpty())
          .limit(MAX_LISTED)
          .map(folder ->
              new UnusedData(
                  kind,
                  path(folder),
                  place == Place.FORMER ? null : ShardFolders.collectionIn(folder),
                  null))
          .toList()
          .stream();
    } catch (StorageException _) {
      survey.request(); // it reports the error
      return Stream.empty();
    }
  }

  private static String path(Path folder) {
    return folder.toAbsolutePath().normalize().toString();
  }
}
