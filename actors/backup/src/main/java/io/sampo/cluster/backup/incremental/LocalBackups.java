package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.restore.SoleReplicaFiles;
import io.sampo.cluster.backup.snapshot.ShardCapture;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.PerKeyTaskQueue;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups in this peer's store, and this peer's part in those of others. Archives and restores
 * build on it. Thread-safe.
 */
public final class LocalBackups {
  private static final Logger LOG = LoggerFactory.getLogger(LocalBackups.class);
  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(30);

  private final BackupContext context;
  private final BackupRepository repository;
  private final PeerTasks peers;
  private final BackupSweeper sweeper;
  private final BackupStaging staging;
  private final BackupCreator creator;
  private final BaseIndex bases;
  private final PoolVerifier verifier;
  private final LinkReplacer links;
  private final BackupUploader uploader;

  /** Creating, verifying and deleting backups take turns on this peer. */
  private final PerKeyTaskQueue<LocalBackups> turns = new PerKeyTaskQueue<>();

  /** A sweep reads all descriptors, so the bases that wait for a turn share one. */
  private final Set<String> expiredBases = ConcurrentHashMap.newKeySet();

  /** A repeated step of a restore may ask for a shard whose download is still running. */
  private final PerKeyTaskQueue<Path> downloads = new PerKeyTaskQueue<>();

  private volatile boolean isRetired;

  public LocalBackups(BackupContext context, ShardCapture captures) {
    this.context = context;
    repository = new BackupRepository(context.store(), context.temporary(), context.memory());
    peers = context.peers();
    sweeper = new BackupSweeper(repository, peers.scheduler(), context.ids());
    staging = new BackupStaging(context, repository);
    bases = new BaseIndex(repository);
    verifier = new PoolVerifier(repository, bases);
    links = new LinkReplacer(repository);
    uploader = new BackupUploader(repository, verifier, links, peers, context.files().frozen());
    creator = new BackupCreator(context, captures, repository, sweeper, uploader);
  }

  BackupRepository repository() {
    return repository;
  }

  /** Starts replacing the hard links of earlier releases, and repeats that while any remain. */
  public void replaceLinks(IssueRegistry issues) {
    context
        .fileTasks()
        .execute(
            () -> links.run(issues::setLinkedBackups, context.scheduler(), context.fileTasks()));
  }

  /** Starts serving the calls that concern only this peer's store and replicas. */
  public void serve(StoreCopier copier) {
    var shortTasks = context.shortTasks();
    var client = peers.client();
    peers.serve(
        BackupCalls.LIST,
        shortTasks,
        list -> {
          var warnings = new ArrayList<String>();
          var backups = repository.list(list.known(), warnings::add);
          return new BackupCalls.Listing(backups, warnings);
        });
    peers.serve(BackupCalls.HAS, shortTasks, has -> repository.find(has.backup()).isPresent());
    peers.serve(BackupCalls.CATALOG_INDEX, shortTasks, _ -> context.state().index());
    peers.serve(
        BackupCalls.UPLOAD,
        context.fileTasks(),
        upload -> sweeper.isPending(upload.pending()) && uploader.upload(upload));
    client.serve(
        BackupCalls.FIND_DAMAGED,
        find ->
            exclusively(() ->
                new BackupCalls.DamagedBackups(
                    verifier.findDamaged(find.backups(), find.fresh()))));
    peers.serve(BackupCalls.READ_CHUNK, shortTasks, staging::read);
    peers.serveAction(
        BackupCalls.DISCARD, shortTasks, discard -> staging.discard(discard.operation()));
    client.serve(BackupCalls.EXPIRE, expire -> runExclusively(() -> expire(expire.backup())));
    // In turn with the sweeps, which delete the data files whose descriptors have not arrived yet.
    client.serve(
        BackupCalls.OFFER, offer -> exclusively(() -> copier.select(offer, repository.isLocal())));
    peers.serveAction(BackupCalls.PIECE, context.fileTasks(), copier::receive);
    client.serve(BackupCalls.STAGE, this::stage);
    peers.serve(BackupCalls.INSTALL, shortTasks, this::install);
  }

  private CompletionStage<BackupCalls.DamagedFiles> stage(BackupCalls.Stage request) {
    return downloads.take(
        staging.folder(request.shard()),
        () ->
            CompletableFuture.supplyAsync(
                () -> staging.stage(request.shard(), request.retain()), context.fileTasks()));
  }

  private boolean install(BackupCalls.Install request) {
    var target = new ReplicaId(request.collection(), request.target());
    long index = request.catalogIndex();
    Futures.join(context.catalog().await(index, CATALOG_TIMEOUT));
    var files = new SoleReplicaFiles(context);
    return files.replace(target, staging.folder(request.shard()), request.keepsKeys(), index);
  }

  CompletionStage<StoredBackup> create(
      List<String> collections, Optional<BackupCreator.ScheduledRun> run) {
    return exclusively(() -> {
      if (isRetired) {
        throw RejectedException.shardUnavailable(
            "peer " + peers.self() + " is leaving; take the backup on another");
      }
      return creator.create(collections, run);
    });
  }

  /** Waits for the running backups. Later ones are rejected while this peer is retired. */
  public void setRetired(boolean retired) {
    PeerTasks.await(exclusively(() -> isRetired = retired));
  }

  /**
   * Backs up a collection for its archive. Blocks.
   *
   * @param check may reject the shards
   * @param room may reject the bytes that it would add to this peer's store
   */
  public StoredBackup createBase(
      CollectionEntry entry, Consumer<Map<Integer, VersionVector>> check, LongConsumer room) {
    return PeerTasks.await(exclusively(() -> creator.createBase(entry, check, room)));
  }

  /**
   * Opens the source of a restore. Blocks.
   *
   * @param onDamage runs before the first error that is due to the backup's files
   */
  public BackupSource open(UUID job, RestoreEntry.Source.Backup backup, Runnable onDamage) {
    return new BackupSource(context, staging, job, backup, true, onDamage);
  }

  /** Opens a whole backup, whose shards are deleted again once they are validated. Blocks. */
  BackupSource openToVerify(String backup, Runnable onDamage) {
    var all = new RestoreEntry.Source.Backup(backup, List.of(), null);
    return new BackupSource(context, staging, context.ids().get(), all, false, onDamage);
  }

  /** Deletes a backup. Call it only within {@link #exclusively}. */
  void delete(String backup) {
    sweeper.delete(backup);
  }

  /** Returns the index of the bases in this peer's store. */
  public BaseIndex bases() {
    return bases;
  }

  /** Deletes bases from this peer's store, unless a restore still needs them. Blocks. */
  public void deleteBases(Set<String> backups) {
    if (!backups.isEmpty()) {
      expiredBases.addAll(backups);
      PeerTasks.await(runExclusively(this::deleteExpiredBases));
    }
  }

  private void deleteExpiredBases() {
    expiredBases.removeIf(this::isKeptForRestore);
    var batch = Set.copyOf(expiredBases);
    if (!batch.isEmpty()) {
      sweeper.deleteBases(batch);
      expiredBases.removeAll(batch);
    }
  }

  /** Checks the content of a base in this peer's store, and marks its damaged files. Blocks. */
  public boolean isIntact(String base) {
    return verifier.findDamaged(List.of(base), null).isEmpty();
  }

  /** Returns the definition of the collection in a base, unless that cannot be read. Blocks. */
  public Optional<SnapshotHeader.Content> definitionIn(String base) {
    return collectionIn(base).map(BackupDescriptor.CollectionBackup::content);
  }

  /** Returns the shards whose files in a base hold deleted or overwritten data. Blocks. */
  public List<ShardId> shardsWithDeletedData(String base) {
    return collectionIn(base)
        .map(BackupDescriptor.CollectionBackup::shardsWithDeletedData)
        .orElse(List.of());
  }

  private Optional<BackupDescriptor.CollectionBackup> collectionIn(String base) {
    return repository
        .find(base)
        .flatMap(repository::readIfValid)
        .flatMap(descriptor -> descriptor.collections().stream().findFirst());
  }

  private void expire(String backup) {
    if (!isKeptForRestore(backup)) {
      sweeper.delete(backup);
    }
  }

  private boolean isKeptForRestore(String backup) {
    boolean isKept = restoresOf(backup).anyMatch(RestoreEntry::needsAttention);
    if (isKept) {
      LOG.warn("Keeping expired backup {}, whose restore has not finished", backup);
    }
    return isKept;
  }

  Stream<RestoreEntry> restoresOf(String backup) {
    return context.state().collections().values().stream()
        .flatMap(entry -> Stream.ofNullable(entry.restore()))
        .filter(restore ->
            restore.job().source() instanceof RestoreEntry.Source.Backup source
                && source.name().equals(backup));
  }

  /** Finds a live peer whose store has the backup. */
  public CompletionStage<Optional<PeerId>> find(String backup) {
    return context.async(() -> Optional.of(locate(backup))).exceptionally(_ -> Optional.empty());
  }

  /** Tells whether any store has the backup; empty if a silent peer may have it. Blocks. */
  public Optional<Boolean> exists(String backup) {
    var responses = askWhoHas(backup);
    return Optional.of(responses.byPeer().containsValue(true))
        .filter(found -> found || responses.missing().isEmpty());
  }

  /** Returns a peer whose store has the backup, preferably this one. Blocks. */
  PeerId locate(String backup) {
    var responses = askWhoHas(backup);
    for (var response : responses.byPeer().entrySet()) {
      if (response.getValue()) {
        return response.getKey();
      }
    }
    throw responses.missing().isEmpty()
        ? BackupRepository.notFound(backup)
        : RejectedException.notFound(
            "Backup %s not found; the peers %s are down".formatted(backup, responses.missing()));
  }

  private PeerClient.Responses<Boolean> askWhoHas(String backup) {
    return repository.find(backup).isPresent()
        ? new PeerClient.Responses<>(Map.of(peers.self(), true), List.of())
        : peers.askOthers(BackupCalls.HAS, new BackupCalls.OfBackup(backup));
  }

  <T> CompletionStage<T> exclusively(Supplier<T> work) {
    return turns.take(this, () -> CompletableFuture.supplyAsync(work, context.longTasks()));
  }

  CompletionStage<Boolean> runExclusively(Runnable work) {
    return exclusively(() -> {
      work.run();
      return true;
    });
  }
}
