package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.snapshot.ShardCapture;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.KeptDeletion;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.UndoRules;
import io.sampo.cluster.data.salvage.ReplicaCopies;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaLog;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.replication.PerKeyTaskQueue;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Fills this peer's replicas of forks from its replicas of their sources, whose sealed files are
 * verified and then linked, or from the files that a deletion has left. Thread-safe.
 */
final class LocalForkReplicas {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(20);

  /** The size of one batch of operations from another peer's WAL. */
  private static final long BATCH_BYTES = 8L << 20;

  private final BackupContext context;
  private final SoleReplicaFiles files;

  /**
   * Numbers the merges of points. A repeated step has linked the files again, and must not resume
   * an earlier merge. The numbers are negative, unlike those of transfers.
   */
  private final AtomicLong merges = new AtomicLong();

  /** A repeated step may reach a replica while the earlier attempt is still at work. */
  private final PerKeyTaskQueue<ReplicaId> turns = new PerKeyTaskQueue<>();

  LocalForkReplicas(BackupContext context) {
    this.context = context;
    files = new SoleReplicaFiles(context);
  }

  /** Runs a task for all its shards in parallel. Blocks. */
  ForkTask.Result run(ForkTask task) {
    Futures.join(context.catalog().await(task.since(), TIMEOUT));
    var runs = new HashMap<ShardId, CompletionStage<Void>>();
    for (var shard : task.shards().keySet()) {
      var id = new ReplicaId(task.collection(), shard);
      runs.put(
          shard,
          turns.take(
              id, () -> CompletableFuture.runAsync(() -> run(task, id), context.shortTasks())));
    }
    var errors = new HashMap<ShardId, Rejection>();
    runs.forEach((shard, run) -> {
      try {
        Futures.join(run);
      } catch (CompletionException e) {
        errors.put(shard, RestoreJob.errorOf(e));
      }
    });
    return new ForkTask.Result(errors);
  }

  private void run(ForkTask task, ReplicaId id) {
    var fork =
        current(task)
            .orElseThrow(() -> RejectedException.precondition("this step of the fork is over"));
    boolean isDeleted = fork.deletion() != 0;
    var source = isDeleted ? id : new ReplicaId(fork.collection(), id.shard());
    switch (task.phase()) {
      case LINK -> {
        var opened = context.points().awaitLocalReplica(id).toCompletableFuture();
        context.scheduler().within(TIMEOUT, opened).join();
        if (isDeleted) {
          linkDeleted(task, fork.deletion(), id);
        } else {
          link(task, source, id);
        }
      }
      case ALIGN, MERGE ->
          task.shards().getOrDefault(id.shard(), List.of()).stream()
              .filter(peer -> !peer.equals(context.self()) && !isDead(id))
              .forEach(peer -> align(task, source, id, peer));
    }
  }

  private boolean isDead(ReplicaId id) {
    var state = context.state().stateAt(context.self(), id);
    return state.equals(Optional.of(ReplicaState.DEAD));
  }

  private Optional<RestoreEntry.Source.Fork> current(ForkTask task) {
    return context
        .state()
        .collection(task.collection())
        .flatMap(CollectionEntry::runningRestore)
        .filter(restore -> restore.since() == task.since())
        .flatMap(RestoreEntry::fork);
  }

  /** The replica becomes what the deleted one was, and so finds and repairs any damage itself. */
  private void linkDeleted(ForkTask task, long deletion, ReplicaId id) {
    var state = context.state();
    var kept =
        KeptDeletion.find(state, deletion)
            .orElseThrow(() -> new RejectedException(UndoRules.notKept(deletion)));
    var entry = kept.entry(state);
    Supplier<Optional<Path>> found = () -> context.custody().findDeleted(kept, entry, id.shard());
    context.scheduler().pollUntil(TIMEOUT, POLL, () -> found.get().isPresent());
    var folder = found.get().orElseThrow(() -> unavailable(id));
    try {
      files.install(id, folder, false, false, () -> current(task).isPresent());
      var replica = context.replicas().find(id).orElseThrow(() -> unavailable(id));
      ReplicaCopies.readSavedWal(
          LocalDisk.INSTANCE,
          folder,
          batch -> {
            append(task, replica, batch);
            Futures.join(replica.log().settled());
          });
    } catch (StorageException e) {
      throw e.isDamage() ? new DamagedReplicaException(id, e.failure().describe(), false) : e;
    }
  }

  private void link(ForkTask task, ReplicaId source, ReplicaId id) {
    var replica =
        context
            .replicas()
            .find(source)
            .filter(ReplicaFileSnapshotStore::isCurrentOrDamaged)
            .orElseThrow(() -> unavailable(source));
    var pinned = context.files().frozen().resolve(context.ids().get().toString());
    try {
      freezeVerified(source, replica, pinned);
      files.install(id, pinned, false, true, () -> current(task).isPresent());
    } finally {
      LocalDisk.INSTANCE.delete(pinned);
    }
  }

  /** Starts over after a damaged index, which the source has discarded by then. */
  private static void freezeVerified(ReplicaId id, ReplicaHandle source, Path folder) {
    for (int attempt = 1; ; attempt++) {
      var frozen = Futures.join(FrozenReplica.freeze(id, source, folder));
      try {
        frozen.files().forEach(frozen::verify);
        return;
      } catch (DamagedReplicaException e) {
        if (!e.isIndex() || attempt == ShardCapture.MAX_DAMAGED_ATTEMPTS) {
          throw e;
        }
        LocalDisk.INSTANCE.delete(folder);
      }
    }
  }

  /**
   * Adds the operations that only the fork's replica on {@code peer} has. They come from the WAL of
   * its source, where later writes follow them, or from its own if the source is deleted.
   *
   * @throws RejectedException a {@code Precondition} if this replica is intact, but cannot get them
   */
  private void align(ForkTask task, ReplicaId source, ReplicaId id, PeerId peer) {
    var replica = context.replicas().find(id).orElseThrow(() -> unavailable(id));
    var others = context.otherReplicas();
    var wanted = ask(peer, others.version(peer, id, TIMEOUT)).versionVector();
    for (var own = versionOf(replica.log()); !own.covers(wanted); own = versionOf(replica.log())) {
      var delta = ask(peer, others.missing(peer, source, own, BATCH_BYTES, TIMEOUT)).missing();
      var logged =
          (delta instanceof WalDelta.Operations(var operations, _)
                  ? operations
                  : List.<ReplicaEvent.OperationLogged>of())
              .stream().filter(operation -> wanted.has(operation.stamp())).toList();
      if (logged.isEmpty() && task.phase() == ForkTask.Phase.MERGE) {
        mergePoints(task, id, peer);
        if (versionOf(replica.log()).covers(wanted)) {
          break;
        }
      }
      if (logged.isEmpty()) {
        throw RejectedException.precondition(
            "the WAL of peer " + peer + " lacks writes to shard " + id.shard());
      }
      append(task, replica, logged);
    }
    Futures.join(replica.log().settled());
  }

  /** Merges the points of the replica on {@code peer}, unless the step ends first. */
  private void mergePoints(ForkTask task, ReplicaId id, PeerId peer) {
    long number = merges.decrementAndGet();
    boolean isDone = false;
    while (!isDone && current(task).isPresent()) {
      isDone = ask(peer, context.pointCopier().join(peer, id, number));
    }
  }

  /** Logs operations under their own stamps, and without their idempotency keys. */
  private void append(
      ForkTask task, ReplicaHandle replica, List<ReplicaEvent.OperationLogged> operations) {
    var terms = WriteTerms.when(() -> current(task).isPresent());
    boolean keepsVersions = current(task).filter(fork -> fork.deletion() != 0).isPresent();
    operations.stream()
        .map(operation ->
            replica
                .writes()
                .submit(
                    new ReplicaWriteRequest.Copied(operation.stamp(), operation.update()),
                    false,
                    terms.withTag(
                        WriteTag.NONE.withVectorVersion(
                            keepsVersions ? operation.tag().vectorVersion() : 0)))
                .here()
                .logged()
                .toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static <T> T ask(PeerId peer, CompletionStage<T> response) {
    try {
      return Futures.join(response);
    } catch (CompletionException e) {
      throw RejectedException.precondition(
          "peer " + peer + " has failed: " + RestoreJob.errorOf(e).text());
    }
  }

  private static VersionVector versionOf(ReplicaLog log) {
    return Futures.join(log.fsmState()).versionVector();
  }

  private RejectedException unavailable(ReplicaId id) {
    return RejectedException.shardUnavailable(
        "peer %s has no current replica of shard %s".formatted(context.self(), id.shard()));
  }
}
