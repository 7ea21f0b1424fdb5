package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.BackupsApi.Backup;
import io.sampo.cluster.backup.restore.RestorePlan;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.schedule.BackupSchedules;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.backup.task.FailureLog;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.backup.task.Warnings;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerProtocolVersions;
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
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

  private final BackupContext context;
  private final BackupRepository repository;
  private final PeerTasks peers;
  private final LocalBackups local;
  private final Archives archives;
  private final RestoreService restores;

  public BackupService(
      BackupContext context, LocalBackups local, Archives archives, RestoreService restores) {
    this.context = context;
    this.local = local;
    this.archives = archives;
    this.restores = restores;
    repository = local.repository();
    peers = context.peers();
  }

  /** Starts serving the operations that are routed to this peer. */
  public void serve() {
    var tasks = context.shortTasks();
    var client = peers.client();
    peers.serve(BackupCalls.RESTORE, tasks, this::restoreHere);
    peers.serveAction(BackupCalls.RESTORE_PLAIN, tasks, this::restoreHere);
    client.serve(
        BackupCalls.VERIFY, verify -> local.exclusively(() -> verifyHere(verify.backup())));
    client.serve(
        BackupCalls.DELETE, delete -> local.runExclusively(() -> deleteHere(delete.backup())));
  }

  @Override
  public CompletionStage<Backup> create(List<String> collections) {
    return FailureLog.watch("create a backup", local.create(collections, Optional.empty()))
        .thenApply(StoredBackup::describe);
  }

  @Override
  public CompletionStage<List<Backup>> list(Consumer<String> warnings) {
    return context.async(() -> describeAll(warnings));
  }

  private List<Backup> describeAll(Consumer<String> warnings) {
    return listStored(warnings).stream().map(StoredBackup::describe).toList();
  }

  /** Lists the backups of all stores, oldest first. Blocks. */
  List<StoredBackup> listStored(Consumer<String> warnings) {
    var byName = new TreeMap<String, StoredBackup>();
    var damaged = new LinkedHashSet<String>(); // peers that share a store report the same
    repository.list(Set.of(), damaged::add).forEach(backup -> byName.put(backup.name(), backup));
    var responses = peers.askOthers(BackupCalls.LIST, new BackupCalls.ListBackups(byName.keySet()));
    responses
        .missing()
        .forEach(peer -> warnings.accept(PeerTasks.describeMissing(peer, "backups")));
    for (var listing : responses.byPeer().values()) {
      listing.backups().forEach(backup -> byName.put(backup.name(), backup));
      damaged.addAll(listing.warnings());
    }
    damaged.forEach(warnings);
    return byName.values().stream()
        .sorted(Comparator.comparingLong(StoredBackup::takenMillis))
        .toList();
  }

  @Override
  public CompletionStage<Boolean> restore(
      String backup, List<String> collections, @Nullable String copy, Consumer<String> warnings) {
    if (copy != null && !context.commands().allPeersSupport(PeerProtocolVersions.RELEASE_0_7)) {
      return RejectedException.failed(
          new Rejection.BadRequest(
              "A backup can be restored under a new name once all peers run 0.7.0"));
    }
    return run(
        "restore backup " + backup,
        () -> {
          var name = resolve(backup, collections);
          var request = new BackupCalls.Restore(name, collections, copy);
          route(name, BackupCalls.RESTORE, request).texts().forEach(warnings);
          return true;
        });
  }

  private String resolve(String backup, List<String> collections) {
    if (!backup.equals(LATEST)) {
      return backup;
    }
    var warnings = new ArrayList<String>();
    return BackupsApi.latest(describeAll(warnings::add), warnings, collections)
        .orElseThrow(() -> BackupRepository.notFound(backup))
        .name();
  }

  @Override
  public CompletionStage<Boolean> delete(String backup) {
    Supplier<Boolean> delete =
        () -> route(backup, BackupCalls.DELETE, new BackupCalls.OfBackup(backup));
    return run("delete backup " + backup, delete)
        // A drained peer that has returned has a second copy.
        .thenCompose(_ -> context.async(delete).exceptionally(_ -> true));
  }

  private Warnings restoreHere(BackupCalls.Restore request) {
    var copy = request.target();
    var backup = new RestoreEntry.Source.Backup(request.backup(), request.collections(), copy);
    var source = local.open(context.ids().get(), backup, archives::inspectBases);
    if (copy != null) {
      if (source.outline().plans().size() != 1) {
        throw RejectedException.badInput(
            "Name one of the backup's collections to restore as `" + copy + "`");
      }
      RestorePlan.requireNew(copy, context.state());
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
      throw RejectedException.badRequest(
          "Backup " + backup + " is being restored; abort that first");
    }
    var archive = repository.find(backup).flatMap(repository::archiveOf).orElse(null);
    if (archive != null && archives.needs(archive, backup)) {
      throw RejectedException.badRequest(
          "Backup %s is a base of archive %s, and expires with its retain_sec. To delete both now, use DELETE /archives/%s"
              .formatted(backup, archive, archive));
    }
    local.delete(backup);
  }

  @Override
  public CompletionStage<Verification> verify(String backup) {
    return run(
        "verify backup " + backup,
        () -> {
          var name = resolve(backup, List.of());
          var read = route(name, BackupCalls.VERIFY, new BackupCalls.OfBackup(name));
          return new Verification(read.shards(), read.files(), read.sizeBytes());
        });
  }

  @Override
  public BackupSchedules schedules() {
    return new BackupSchedules(
        context.catalog(),
        command -> context.commands().execute(command, null),
        context.clock(),
        context.ids());
  }

  /** Calls a peer whose store has the backup. Blocks. */
  <Q, R> R route(String backup, PeerCall<Q, R> call, Q request) {
    return peers.await(local.locate(backup), call, request);
  }

  private <T> CompletionStage<T> run(String action, Supplier<T> work) {
    return FailureLog.watch(action, context.async(work));
  }
}
