package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides the catalog's restore commands, and what must wait while a restore runs. */
public final class RestoreRules {
  private static final String FAILED =
      " is incomplete, because its restore failed; repeat or abort the restore";

  private RestoreRules() {}

  /**
   * Returns the error for a request that needs the whole collection, if a restore is unfinished.
   */
  public static Optional<Rejection> unfinished(CollectionEntry entry) {
    var restore = entry.restore();
    if (restore == null || !restore.needsAttention()) {
      return describeMissing(entry).map(Rejection.Precondition::new);
    }
    return Optional.of(
        restore.stage().isRunning()
            ? busy(entry)
            : new Rejection.Precondition("collection " + entry.name() + FAILED));
  }

  /**
   * Returns the error for a client's read or write of a collection that a restore has created and
   * not filled yet. A read would miss points, and the restore would erase a write.
   */
  public static Optional<Rejection> unfilled(CollectionEntry entry) {
    var restore = entry.restore();
    return restore != null && restore.fillsCollection()
        ? Optional.of(unfilled("collection " + entry.name(), restore))
        : Optional.empty();
  }

  /** Returns the same for a shard key that a restore has added to an existing collection. */
  public static Optional<Rejection> unfilled(CollectionEntry entry, ShardKey key) {
    var restore = entry.restore();
    return restore != null
            && !restore.newShards().isEmpty()
            && entry.key(key).filter(restore::fills).isPresent()
        ? Optional.of(
            unfilled("shard key %s of collection %s".formatted(key.shown(), entry.name()), restore))
        : Optional.empty();
  }

  /**
   * Returns the same for a shard that no snapshot has filled. The shards of a key wait for each
   * other, because a restore may spread the points of one over all.
   */
  public static Optional<Rejection> unfilled(CollectionEntry entry, ShardId shard) {
    var restore = entry.restore();
    if (restore == null || restore.missing().isEmpty()) {
      return Optional.empty();
    }
    var shards =
        entry
            .keyOf(shard)
            .flatMap(entry::key)
            .map(ShardKeyEntry::shards)
            .orElse(List.of(shard.value()));
    return shards.stream().anyMatch(restore.missing()::contains)
        ? describeMissing(entry).map(Rejection.ShardUnavailable::new)
        : Optional.empty();
  }

  /** Returns the shards that wait for a snapshot, without those of deleted keys. */
  public static List<Integer> missing(CollectionEntry entry) {
    var restore = entry.restore();
    return restore == null
        ? List.of()
        : restore.missing().stream().filter(entry.shards()::containsKey).toList();
  }

  /** Names the {@linkplain #missing missing shards} and the remedy, if there are any. */
  public static Optional<String> describeMissing(CollectionEntry entry) {
    return Optional.of(missing(entry))
        .filter(shards -> !shards.isEmpty())
        .map(shards ->
            "collection %s lacks shards %s; restore snapshots that have them, such as those of the other peers, or give up their points with 'sampo restore --abort %1$s'"
                .formatted(entry.name(), shards));
  }

  /**
   * Names the cause and the remedy if shards reject requests, and no running restore fills them.
   */
  public static Optional<String> describeLeftUnfilled(CollectionEntry entry) {
    var restore = entry.restore();
    if (restore == null || restore.stage().isRunning()) {
      return Optional.empty();
    }
    return restore.fillsCollection() || entry.keys().stream().anyMatch(restore::fills)
        ? Optional.of("collection " + entry.name() + FAILED)
        : describeMissing(entry);
  }

  private static Rejection unfilled(String subject, RestoreEntry restore) {
    return new Rejection.ShardUnavailable(
        subject
            + (restore.stage().isRunning()
                ? restore
                    .liveFork()
                    .map(source -> " is being filled as a fork of " + source.name())
                    .orElse(" is being restored")
                : FAILED));
  }

  private static Rejection busy(CollectionEntry entry) {
    return new Rejection.Precondition(
        "collection %s is being %s; try again when that is over"
            .formatted(
                entry.name(),
                entry.runningRestore().flatMap(RestoreEntry::liveFork).isPresent()
                    ? "filled as a fork"
                    : "restored"));
  }

  /**
   * Starts a restore in one change with the creation of its collection, and with the end of the
   * job's previous collection.
   */
  static void start(CatalogDraft draft, CatalogCommand.StartRestore start, long maxCollections) {
    var creation = start.creation();
    var entry =
        creation == null
            ? draft.collection(start.collection())
            : CatalogStateMachine.newEntry(draft.state(), creation, maxCollections);
    if (entry.runningRestore().isPresent()) {
      throw new RejectedException(busy(entry));
    }
    if (entry.resharding() != null) {
      throw new RejectedException(resharding(entry));
    }
    var previous = start.previous();
    var finished = previous == null ? null : current(draft, previous);
    if (previous != null && finished == null) {
      return;
    }
    if (creation != null) {
      draft.add(new CatalogEvent.CollectionCreated(draft.next(), entry));
    }
    long index = draft.next();
    // What a failed restore has created stays closed to clients while this one repeats it.
    var failed = Optional.ofNullable(entry.restore()).filter(RestoreEntry::needsAttention);
    boolean incomplete = start.step().stage() != RestoreStage.VALIDATING || failed.isPresent();
    boolean created = creation != null || failed.filter(RestoreEntry::created).isPresent();
    var newShards = failed.map(RestoreEntry::newShards).orElse(List.of());
    var restore =
        new RestoreEntry(
            start.job(),
            start.step(),
            index,
            index,
            created,
            incomplete,
            null,
            newShards,
            created,
            missing(entry));
    draft.add(new CatalogEvent.RestoreChanged(index, entry.name(), restore));
    if (previous != null && finished != null) {
      setStep(draft, finished, previous.next(), null, previous.missing());
    }
  }

  /** Returns the error for a restore into a collection that is being resharded. */
  public static Rejection resharding(CollectionEntry entry) {
    return new Rejection.Precondition(
        "the number of shards of collection %s changes just now; try again when that is over, or abort it with 'sampo reshard %1$s --abort'"
            .formatted(entry.name()));
  }

  /** Commits the next step. A repeated or outdated command yields false and has no effect. */
  static void advance(CatalogDraft draft, CatalogCommand.AdvanceRestore advance) {
    var entry = current(draft, advance);
    if (entry == null) {
      return;
    }
    var restore = entry.runningRestore().orElseThrow();
    if (restore.stage() == RestoreStage.DISCARDING) {
      discard(draft, entry, restore);
      return;
    }
    var next = advance.next();
    boolean isUseless = restore.job().makesCopy() || (restore.created() && !restore.incomplete());
    if (next.stage() == RestoreStage.FAILED && isUseless) {
      next = next.at(RestoreStage.DISCARDING, next.done());
    }
    ForkRules.exclude(draft, entry, advance.failed());
    var installation = next.installation();
    if (installation != null && !restore.installs(installation.shard())) {
      isolate(draft, entry, installation.shard(), installation.holder());
    }
    setStep(draft, entry, next, advance.error(), advance.missing());
    var fork = restore.fork().orElse(null);
    if (next.stage() == RestoreStage.FINISHED && fork != null) {
      if (fork.deletion() == 0) {
        ForkRules.addUnfilledKeys(draft, entry, fork);
      } else {
        UndoRules.finish(draft, entry, fork.deletion());
      }
    }
  }

  /** Deletes what a restore has created: its collection, or the shard key of a fork. */
  private static void discard(CatalogDraft draft, CollectionEntry entry, RestoreEntry restore) {
    if (restore.created() || restore.fork().isEmpty()) {
      draft.add(new CatalogEvent.CollectionDeleted(draft.next(), entry.name()));
    } else {
      var key = entry.keyOf(restore.forkedShards(entry).getFirst()).orElseThrow();
      setStep(draft, entry, restore.step().at(RestoreStage.ABORTED, 0), restore.error(), null);
      draft.add(new CatalogEvent.ShardKeyDropped(draft.next(), entry.name(), key));
    }
  }

  /**
   * Leaves the holder's replica as the only one in sync. Replicas cannot replace their files at the
   * same moment, and one with the old points would merge them back.
   */
  private static void isolate(
      CatalogDraft draft, CollectionEntry entry, ShardId shard, PeerId holder) {
    if (!entry.stateAt(holder, shard).equals(Optional.of(ReplicaState.ACTIVE))) {
      throw RejectedException.precondition(
          "shard %s is not active on peer %s".formatted(shard, holder));
    }
    ReplicaCommandRules.leaveOnly(draft, entry, shard, holder);
    draft.setReplica(entry, shard, holder, ReplicaState.ACTIVE);
  }

  /** Ends a running restore, or accepts the collection as a failed or partial one has left it. */
  static void abort(CatalogDraft draft, CatalogCommand.AbortRestore abort) {
    var entry = draft.collection(abort.collection());
    var restore = entry.restore();
    if (restore == null || unfinished(entry).isEmpty()) {
      return;
    }
    var stage =
        switch (restore.stage()) {
          case VALIDATING, PREPARING, COPYING, INSTALLING, REPLAYING, DISCARDING ->
              restore.created() || restore.fork().isPresent()
                  ? RestoreStage.DISCARDING
                  : RestoreStage.ABORTED;
          // The collection has all its points, or clients may have used it since the failure.
          case REPLICATING, FINISHED, FAILED, ABORTED -> RestoreStage.ABORTED;
        };
    var error =
        new Rejection.BadRequest(
            "the %s of collection %s was aborted"
                .formatted(restore.liveFork().isPresent() ? "creation" : "restore", entry.name()));
    var step = restore.step().at(stage, restore.step().done());
    setStep(draft, entry, step, error, restore.needsAttention() ? null : List.of());
  }

  /** Deletes a named vector, unless a restore that may still write its values is running. */
  static CollectionConfig dropVector(CollectionEntry entry, String name) {
    // An archive's replay deletes vectors itself.
    if (entry.runningRestore().filter(restore -> !restore.replays()).isPresent()) {
      throw new RejectedException(busy(entry));
    }
    return ConfigChanges.dropVector(entry.config(), name);
  }

  /** Rejects a decision that would change the shards, or copy a replica, under a restore. */
  static CatalogCommandDecision guard(CatalogState state, CatalogCommandDecision decision) {
    for (var event : decision.events()) {
      if (event instanceof CatalogEvent.RestoreChanged(_, _, var restore)
          && !restore.stage().isRunning()) {
        break; // the following events are the restore's own
      }
      var name =
          event instanceof CatalogEvent.OfReplicas change
              ? Optional.of(change.collection())
              : keyedCollection(event);
      var entry = name.map(state.collections()::get);
      if (entry
          .flatMap(CollectionEntry::runningRestore)
          .filter(restore -> disturbs(event, restore))
          .isPresent()) {
        return CatalogCommandDecision.reject(busy(entry.orElseThrow()));
      }
      var missing = entry.filter(_ -> reshards(event)).flatMap(RestoreRules::describeMissing);
      if (missing.isPresent()) {
        return CatalogCommandDecision.reject(new Rejection.Precondition(missing.get()));
      }
    }
    return decision;
  }

  private static Optional<String> keyedCollection(CatalogEvent event) {
    if (event instanceof CatalogEvent.ShardKeyCreated created) {
      return Optional.of(created.collection());
    }
    return event instanceof CatalogEvent.ShardKeyDropped dropped
        ? Optional.of(dropped.collection())
        : Optional.empty();
  }

  private static boolean disturbs(CatalogEvent event, RestoreEntry restore) {
    if (keyedCollection(event).isPresent()) {
      return restore.fork().isPresent(); // its progress counts its shards
    }
    if (event instanceof CatalogEvent.TransferStarted(_, _, var transfer)) {
      return restore.installs(new ShardId(transfer.shard()))
          || restore.installs(new ShardId(transfer.target()));
    }
    return reshards(event);
  }

  private static boolean reshards(CatalogEvent event) {
    return event instanceof CatalogEvent.ReshardingStarted
        || event instanceof CatalogEvent.MultiShardReshardingStarted;
  }

  private static @Nullable CollectionEntry current(
      CatalogDraft draft, CatalogCommand.AdvanceRestore advance) {
    var entry = draft.state().collection(advance.collection());
    var restore = entry.flatMap(CollectionEntry::runningRestore).orElse(null);
    return restore != null && restore.since() == advance.since() ? entry.orElseThrow() : null;
  }

  /**
   * Moves to a step. One that only reports an error does not fence the current step.
   *
   * @param missing {@code null} if the same shards are missing as before
   */
  private static void setStep(
      CatalogDraft draft,
      CollectionEntry entry,
      RestoreEntry.Step next,
      @Nullable Rejection error,
      @Nullable List<Integer> missing) {
    var now = Objects.requireNonNull(entry.restore());
    boolean incomplete =
        switch (next.stage()) {
          case VALIDATING, DISCARDING, FAILED -> now.incomplete();
          case PREPARING, COPYING, INSTALLING, REPLAYING, REPLICATING -> true;
          case FINISHED, ABORTED -> false;
        };
    long since = next.equals(now.step()) ? now.since() : draft.next();
    var restore =
        new RestoreEntry(
            now.job(),
            next,
            now.started(),
            since,
            now.created(),
            incomplete,
            error,
            now.newShards(),
            now.keepsClosed(),
            Objects.requireNonNullElse(missing, now.missing()));
    draft.add(new CatalogEvent.RestoreChanged(draft.next(), entry.name(), restore));
  }
}
