package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.BackupsApi.Backup;
import io.sampo.cluster.backup.restore.RestorePlan;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.schedule.BackupSchedules;
import io.sampo.cluster.backup.schedule.ScheduleSessions;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import io.sampo.cluster.backup.task.FailureLog;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.backup.task.Warnings;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Routes each operation on a whole backup to a peer whose store has it, and runs it there. */
public final class BackupService implements BackupsApi {
  /** The archives of operations, which build on backups. */
  public interface Archives {
    /** Returns true if a collection's archive has the backup as a base. Blocks. */
    boolean needs(UUID collection, String backup);

    /**
     * Reads the chunks that continue a base, and throws if one is missing or damaged. Blocks.
     *
     * @return their number and size
     */
    VerifiedContent verify(UUID collection, String base);

    /**
     * Has the archives record which of their bases are damaged: any backup may share its files with
     * them. Blocks, and never throws.
     */
    void inspectBases();
  }

  private final LocalBackups.Dependencies dependencies;
  private final BackupRepository repository;
  private final PeerTasks peers;
  private final LocalBackups local;
  private final Archives archives;
  private final RestoreService restores;

  /** Stands for this process in {@link ScheduleSessions}. */
  private final UUID session;

  public BackupService(
      LocalBackups.Dependencies dependencies,
      LocalBackups local,
      Archives archives,
      RestoreService restores) {
    this.dependencies = dependencies;
    this.local = local;
    this.archives = archives;
    this.restores = restores;
    repository = dependencies.repository();
    peers = dependencies.peers();
    session = dependencies.ids().get();
  }

  /** Starts serving the operations that are routed to this peer. */
  public void serve() {
    var tasks = dependencies.shortTasks();
    peers.serve(BackupCalls.RESTORE, tasks, this::restoreHere);
    peers.serveAction(BackupCalls.RESTORE_PLAIN, tasks, this::restoreHere);
    peers
        .client()
        .serve(BackupCalls.VERIFY, verify -> local.exclusively(() -> verifyHere(verify.backup())));
    peers
        .client()
        .serve(
            BackupCalls.DELETE, delete -> local.runExclusively(() -> deleteHere(delete.backup())));
  }

  @Override
  public CompletionStage<Backup> create(List<String> collections) {
    return FailureLog.watch("create a backup", local.create(collections, Optional.empty()))
        .thenApply(StoredBackup::describe);
  }

  CompletionStage<StoredBackup> create(StoredBackupSchedule stored) {
    return listStored(_ -> {})
        .thenCompose(all -> {
          var state = dependencies.catalog().state();
          long sequence =
              ScheduledBackups.nextSequence(all, stored.definition().id(), state.index());
          var listed =
              all.stream()
                  .flatMap(backup ->
                      Optional.ofNullable(backup.origin())
                          .map(StoredBackup.Origin::session)
                          .stream())
                  .collect(Collectors.toSet());
          var sessions = ScheduleSessions.of(state, stored.name()).with(session, sequence, listed);
          var run = new BackupCreator.ScheduledRun(stored, sequence, session);
          return dependencies
              .commands()
              .execute(sessions.toCommand(stored.name()), null)
              .thenCompose(_ -> local.create(collectionsOf(stored), Optional.of(run)));
        });
  }

  /**
   * Returns the collections of a scheduled run, or none for all. One that waits for further
   * snapshots is new and may wait for ever, so it must not stop the backups of all others.
   */
  private List<String> collectionsOf(StoredBackupSchedule stored) {
    var named = stored.schedule().collections();
    var all = dependencies.catalog().state().collections().values();
    var whole =
        all.stream()
            .filter(entry -> RestoreRules.missing(entry).isEmpty())
            .map(CollectionEntry::name)
            .toList();
    return named.isEmpty() && whole.size() < all.size() ? whole : named;
  }

  /**
   * Lists the backups, without those that the same schedule has taken in a copy of this cluster.
   */
  CompletionStage<List<StoredBackup>> listOwn(StoredBackupSchedule schedule) {
    var own = ScheduleSessions.of(dependencies.catalog().state(), schedule.name());
    return listStored(_ -> {})
        .thenApply(all -> all.stream().filter(backup -> !backup.isForeignTo(own)).toList());
  }

  ClusterClock clock() {
    return dependencies.clock();
  }

  @Override
  public CompletionStage<List<Backup>> list(Consumer<String> warnings) {
    return listStored(warnings).thenApply(all -> all.stream().map(StoredBackup::describe).toList());
  }

  private CompletionStage<List<StoredBackup>> listStored(Consumer<String> warnings) {
    return shortTask(() -> {
      var byName = new TreeMap<String, StoredBackup>();
      var damaged = new LinkedHashSet<String>(); // peers that share a store report the same
      repository.list(Set.of(), damaged::add).forEach(backup -> byName.put(backup.name(), backup));
      var responses =
          peers.askOthers(BackupCalls.LIST, new BackupCalls.ListBackups(byName.keySet()));
      responses
          .missing()
          .forEach(peer -> warnings.accept(PeerTasks.describeMissing(peer, "backups")));
      for (var listing : responses.byPeer().values()) {
        listing.backups().forEach(backup -> byName.put(backup.name(), backup));
        damaged.addAll(listing.warnings());
      }
      damaged.forEach(warnings);
      return byName.values().stream()
          .sorted(Comparator.comparingLong(BackupService::takenMillis))
          .toList();
    });
  }

  /** Prefers the time in the descriptor, because copying a store changes the times of its files. */
  static long takenMillis(StoredBackup backup) {
    return backup.origin() == null ? backup.createdMillis() : backup.origin().capturedMillis();
  }

  @Override
  public CompletionStage<Boolean> restore(
      String backup, List<String> collections, @Nullable String copy, Consumer<String> warnings) {
    if (copy != null
        && !dependencies.commands().allPeersSupport(PeerProtocolVersions.RELEASE_0_7)) {
      return RejectedException.failed(
          new Rejection.BadRequest(
              "A backup can be restored under a new name once all peers run 0.7.0"));
    }
    return FailureLog.watch(
        "restore backup " + backup,
        resolve(backup, collections)
            .thenCompose(name ->
                route(name, BackupCalls.RESTORE, new BackupCalls.Restore(name, collections, copy)))
            .thenApply(response -> {
              response.texts().forEach(warnings);
              return true;
            }));
  }

  private CompletionStage<String> resolve(String backup, List<String> collections) {
    var warnings = new ArrayList<String>();
    return backup.equals(LATEST)
        ? list(warnings::add)
            .thenApply(all ->
                BackupsApi.latest(all, warnings, collections)
                    .orElseThrow(() -> BackupRepository.notFound(backup))
                    .name())
        : CompletableFuture.completedStage(backup);
  }

  @Override
  public CompletionStage<Boolean> delete(String backup) {
    return FailureLog.watch(
            "delete backup " + backup,
            route(backup, BackupCalls.DELETE, new BackupCalls.Delete(backup)))
        // A drained peer that has returned has a second copy.
        .thenCompose(_ ->
            route(backup, BackupCalls.DELETE, new BackupCalls.Delete(backup))
                .exceptionally(_ -> true));
  }

  private Warnings restoreHere(BackupCalls.Restore request) {
    var copy = request.target();
    var backup = new RestoreEntry.Source.Backup(request.backup(), request.collections(), copy);
    var source = local.open(dependencies.ids().get(), backup, archives::inspectBases);
    if (copy != null) {
      if (source.plans().size() != 1) {
        throw new RejectedException(
            new Rejection.BadInput(
                "Name one of the backup's collections to restore as `" + copy + "`"));
      }
      RestorePlan.requireNew(copy, dependencies.catalog().state());
    }
    source.check();
    return Warnings.of(warnings -> restores.restore(source, warnings));
  }

  private VerifiedContent verifyHere(String backup) {
    try (var source = local.openToVerify(backup, archives::inspectBases)) {
      var verification = source.check();
      int validated = 0;
      while (validated < verification.shards()) {
        validated = source.validate(validated);
      }
      if (source.unmarkDamaged()) {
        archives.inspectBases();
      }
      return source
          .archive()
          .map(collection -> archives.verify(collection, backup))
          .map(verification::plus)
          .orElse(verification);
    }
  }

  private void deleteHere(String backup) {
    if (local.restoresOf(backup).anyMatch(restore -> restore.stage().isRunning())) {
      throw new RejectedException(
          new Rejection.BadRequest("Backup " + backup + " is being restored; abort that first"));
    }
    repository
        .find(backup)
        .flatMap(repository::archiveOf)
        .filter(collection -> archives.needs(collection, backup))
        .ifPresent(collection -> {
          throw new RejectedException(
              new Rejection.BadRequest(
                  "Backup %s is a base of archive %s, and expires with its retain_sec. To delete both now, use DELETE /archives/%s"
                      .formatted(backup, collection, collection)));
        });
    local.delete(backup);
  }

  /** Returns those of the backups that cannot be restored. */
  CompletionStage<Set<String>> findDamaged(List<String> backups, String fresh) {
    return shortTask(() -> backups.stream().collect(Collectors.groupingBy(local::locate)))
        .thenCompose(byPeer ->
            Futures.results(
                byPeer.entrySet().stream()
                    .map(store ->
                        peers.ask(
                            store.getKey(),
                            BackupCalls.FIND_DAMAGED,
                            new BackupCalls.FindDamaged(store.getValue(), fresh)))
                    .toList()))
        .thenApply(found ->
            found.stream()
                .flatMap(damaged -> damaged.names().stream())
                .collect(Collectors.toSet()));
  }

  CompletionStage<Boolean> expire(String backup) {
    return route(backup, BackupCalls.EXPIRE, new BackupCalls.Expire(backup));
  }

  @Override
  public CompletionStage<Verification> verify(String backup) {
    return FailureLog.watch(
            "verify backup " + backup,
            resolve(backup, List.of())
                .thenCompose(name -> route(name, BackupCalls.VERIFY, new BackupCalls.Verify(name))))
        .thenApply(read -> new Verification(read.shards(), read.files(), read.sizeBytes()));
  }

  @Override
  public BackupSchedules schedules() {
    return new BackupSchedules(
        dependencies.catalog(),
        command -> dependencies.commands().execute(command, null),
        dependencies.clock(),
        dependencies.ids());
  }

  private <Q, R> CompletionStage<R> route(String backup, PeerCall<Q, R> call, Q request) {
    return shortTask(() -> local.locate(backup))
        .thenCompose(peer -> peers.ask(peer, call, request));
  }

  private <T> CompletionStage<T> shortTask(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, dependencies.shortTasks());
  }
}
