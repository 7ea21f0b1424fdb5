package io.sampo.cluster.data.custody;

import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyEvidence.Health;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.custody.CopyFacts.Fit;
import io.sampo.cluster.data.custody.CopyFacts.Role;
import io.sampo.cluster.data.custody.CopyFacts.Shard;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.custody.CopyRule.Action;
import io.sampo.cluster.data.hosting.ReplicaAssignmentPublisher;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one loop that carries out {@link CopyRules}. Thread-safe.
///
/// ## Terms
///
/// - A copy is *watched* while its rule may change without a change of the catalog.
/// - A folder is *claimed* from the moment when the replica manager opens it, until the manager
///   *releases* it. No engine uses another folder.
///
/// ## Steps of a visit
///
/// 1. {@link CopyEvidence} derives the facts, and a dropped replica is opened as a Dead one.
/// 2. If the table asks for it, {@link HandOver} or {@link CopyProbe} gets the peers' answer. That
///    counts only if the other facts are still the same.
/// 3. The rule is carried out. A claimed copy is first dismissed, and leaves its folder when it is
///    released, unless the catalog has changed its role by then.
/// 4. A copy that stays is visited again after a pause, also after any failure.
///
/// ## Invariants
///
/// - No copy leaves a claimed folder, except when it is claimed or released.
/// - A copy leaves its folder only under that folder's lock, and by a rule of the table.
///
/// See `docs/contributing/protocols.md#copies`.
final class Custodian {
  private static final Logger LOG = LoggerFactory.getLogger(Custodian.class);
  private static final Backoff VISITS = Backoff.ofMillis(50, 1000);

  /** The pause for a copy that only the operator or a deletion removes. */
  private static final Duration IDLE_PAUSE = Duration.ofSeconds(30);

  /** A copy that has had no answer for this long is reported. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Custody.Dependencies dependencies;
  private final ReplicaRegistry replicas;
  private final CopyRecords records;
  private final Disposer disposer;
  private final CopyProbe probe;
  private final ReplicaAssignmentPublisher publisher;
  private final Repairs repairs;
  private final Map<Path, Watch> watches = new ConcurrentHashMap<>();
  private final Set<Path> claimed = ConcurrentHashMap.newKeySet();

  /** The evidence on which claimed copies are to leave their folders. */
  private final Map<Path, Verdict> verdicts = new ConcurrentHashMap<>();

  private volatile long caughtUpAt = CopyEvidence.NOT_CAUGHT_UP;

  private record Verdict(Health health, CopyFacts facts) {}

  /** A copy that waits for something, with the reason. */
  record Waiting(Copy copy, CopyFacts facts, String reason) {}

  /** The visits of one copy. Only the executor changes it. */
  private final class Watch {
    final Path folder;
    final Place place;
    final long index = dependencies.catalog().state().index();
    final long startNanos = dependencies.scheduler().nanoTime();
    long answeredNanos = startNanos;
    int visits;
    boolean wasCovered;
    boolean isIdle;
    volatile @Nullable Waiting waiting;
    volatile @Nullable String failure;

    Watch(Path folder, Place place) {
      this.folder = folder;
      this.place = place;
    }

    boolean isCurrent() {
      return equals(watches.get(folder));
    }
  }

  Custodian(
      Custody.Dependencies dependencies,
      Disposer disposer,
      CopyProbe probe,
      ReplicaAssignmentPublisher publisher,
      Repairs repairs) {
    this.dependencies = dependencies;
    this.disposer = disposer;
    this.probe = probe;
    this.publisher = publisher;
    this.repairs = repairs;
    replicas = dependencies.probe().replicas();
    records = dependencies.records();
  }

  CopyEvidence evidence() {
    if (caughtUpAt == CopyEvidence.NOT_CAUGHT_UP && dependencies.isCurrent().getAsBoolean()) {
      caughtUpAt = dependencies.catalog().state().index();
    }
    return new CopyEvidence(
        dependencies.catalog().state(),
        caughtUpAt,
        dependencies.probe().self(),
        dependencies.lineage(),
        dependencies.folders());
  }

  /** Visits a copy until it serves or is gone. Its retention and its answers start anew. */
  void watch(Path folder, Place place) {
    var watch = new Watch(folder, place);
    verdicts.remove(folder);
    watch.waiting =
        Optional.ofNullable(watches.put(folder, watch)).map(old -> old.waiting).orElse(null);
    visitLater(watch);
  }

  void watchIfNew(Path folder, Place place) {
    if (!watches.containsKey(folder)) {
      watch(folder, place);
    }
  }

  private void visitLater(Watch watch) {
    var pause = watch.isIdle ? IDLE_PAUSE : VISITS.after(++watch.visits);
    dependencies.scheduler().later(pause, dependencies.executor(), () -> visit(watch));
  }

  private void visit(Watch watch) {
    CompletableFuture.completedFuture(watch)
        .thenCompose(this::examine)
        .whenCompleteAsync(
            (isDone, failure) -> {
              var reason =
                  failure == null ? null : String.valueOf(Futures.cause(failure).getMessage());
              if (reason != null && watch.failure == null) {
                LOG.warn("Cannot decide about {} yet: {}", watch.folder, reason);
              }
              watch.failure = reason;
              if (failure == null && isDone) {
                watches.remove(watch.folder, watch);
              } else {
                visitLater(watch);
              }
            },
            dependencies.executor());
  }

  /** Completes with true if the watch has ended. */
  private CompletionStage<Boolean> examine(Watch watch) {
    if (!watch.isCurrent()) {
      return CompletableFuture.completedFuture(true);
    }
    var copy = records.read(watch.folder, watch.place).orElse(null);
    if (copy == null) {
      disposer.store().finishDeletion(watch.folder);
      return CompletableFuture.completedFuture(true);
    }
    var health = healthOf(copy);
    var facts = evidence().of(copy, health, null);
    var action = CopyRules.decide(facts).action();
    if (facts.isDropped() && !action.vacates() && facts.fit() != Fit.SUPERSEDED) {
      publisher.keep(copy.known().id());
    }
    var answer =
        action == Action.ASK
            ? ask(watch, copy, facts)
            : CompletableFuture.completedFuture(facts.answer());
    return answer.thenComposeAsync(
        given -> {
          if (!isUnchanged(watch, copy, facts)) {
            return CompletableFuture.completedFuture(false);
          }
          watch.wasCovered = given == Answer.COVERED;
          var all = facts.with(given).retained(isRetained(watch, copy));
          report(watch, copy, all);
          return act(copy, new Verdict(health, all));
        },
        dependencies.executor());
  }

  /** Returns true if an answer about these facts still counts. */
  private boolean isUnchanged(Watch watch, Copy copy, CopyFacts facts) {
    return watch.isCurrent() && evidence().of(copy, healthOf(copy), null).hasSameQuestion(facts);
  }

  private boolean isRetained(Watch watch, Copy copy) {
    return copy.record() != null
        && (copy.place() == Place.RESHARDED || copy.known().ringSize() != 0)
        && !dependencies.probe().peers().isRemoved()
        && dependencies.window().covers(watch.startNanos);
  }

  private Health healthOf(Copy copy) {
    return copy.record() == null ? Health.DAMAGED : healthOf(copy.known().id());
  }

  private Health healthOf(ReplicaId id) {
    var replica = replicas.find(id);
    if (replicas.isSuperseded(id)) {
      return replicas.isDiverged(id) ? Health.DIVERGED : Health.OUTDATED;
    }
    if (replica.filter(ReplicaStatus::isBlocked).isPresent()) {
      return Health.BLOCKED;
    }
    return replica.flatMap(ReplicaStatus::damage).isPresent() ? Health.DAMAGED : Health.SOUND;
  }

  private CompletionStage<Answer> ask(Watch watch, Copy copy, CopyFacts facts) {
    var id = copy.known().id();
    if (dependencies.probe().peers().isRemoved()) { // a removed peer gets no responses
      return CompletableFuture.completedFuture(watch.wasCovered ? Answer.COVERED : Answer.UNKNOWN);
    }
    if (copy.place() == Place.REPLACED) {
      return probe.askVerified(copy);
    }
    if (copy.place() == Place.RESHARDED || facts.shard() == Shard.RESHARDED) {
      return probe
          .askHeirs(evidence().heirsOf(copy))
          .thenComposeAsync(
              heirs ->
                  heirs == Answer.COVERED && facts.shard() == Shard.EXISTS
                      ? probe.askOwnShard(copy)
                      : CompletableFuture.completedFuture(heirs),
              dependencies.executor());
    }
    if (!facts.isDropped() || facts.fit() == Fit.UNUSABLE || facts.fit() == Fit.SUPERSEDED) {
      return probe.askSource(id);
    }
    boolean wasSpare = copy.known().reason() == Reason.SPARE;
    return new HandOver(dependencies.probe(), id, watch.index)
        .run(wasSpare)
        .thenComposeAsync(
            result -> {
              if (result.isSpare() && !wasSpare && isUnchanged(watch, copy, facts)) {
                records.amend(
                    copy.folder(), id, record -> record.withReason(Reason.SPARE, watch.index));
              }
              return result.answer() == Answer.UNKNOWN
                  ? probe.askAllPeers(id)
                  : CompletableFuture.completedFuture(result.answer());
            },
            dependencies.executor());
  }

  private void report(Watch watch, Copy copy, CopyFacts facts) {
    var rule = CopyRules.decide(facts);
    long nowNanos = dependencies.scheduler().nanoTime();
    if (rule != CopyRule.UNCONFIRMED || facts.role() == Role.FILLED) {
      watch.answeredNanos = nowNanos;
    }
    watch.isIdle = rule == CopyRule.KEPT;
    boolean isStuck =
        rule == CopyRule.UNIDENTIFIED
            || rule == CopyRule.CONTESTED
            || (rule == CopyRule.KEPT
                && (copy.record() == null || copy.known().reason() != Reason.SALVAGED))
            || nowNanos - watch.answeredNanos > PATIENCE.toNanos()
            || (rule == CopyRule.UNCONFIRMED
                && facts.isDropped()
                && dependencies.probe().isUnreachable(copy.known().id()));
    if (isStuck && watch.waiting == null) {
      LOG.info("Keeping {}, because {}. See 'sampo status'", copy.folder(), rule.reason());
    }
    watch.waiting = isStuck ? new Waiting(copy, facts, rule.reason()) : null;
  }

  /** Completes with true if the copy needs no further visit. */
  private CompletionStage<Boolean> act(Copy copy, Verdict verdict) {
    var rule = CopyRules.decide(verdict.facts());
    return switch (rule.action()) {
      case SERVE -> CompletableFuture.completedFuture(true);
      case WAIT, ASK, KEEP ->
          CompletableFuture.completedFuture(
              rule == CopyRule.UNFIT // the manager asks when a transfer needs the folder
                  || rule == CopyRule.RESTORABLE); // the survey finds it after a purge
      case ANNOUNCE ->
          CompletableFuture.runAsync(
                  () -> repairs.announceLoss(copy.known().id()), dependencies.blocking())
              .thenApply(_ -> false);
      case PROMOTE -> repairs.promote(copy, rule).thenApply(_ -> false);
      case REINSTALL -> repairs.reinstall(copy, rule).thenApply(_ -> false);
      case TO_REPLACED, TO_SALVAGED, TO_ORPHANS, TO_DELETED, DELETE ->
          CompletableFuture.completedFuture(dismiss(copy, verdict));
    };
  }

  /** Makes a copy leave its folder, now or when that is released. */
  private boolean dismiss(Copy copy, Verdict verdict) {
    boolean isDropped = verdict.facts().isDropped();
    synchronized (records.lockOf(copy.folder())) {
      if (!records.read(copy.folder(), copy.place()).equals(Optional.of(copy))) {
        return false;
      }
      if (!claimed.contains(copy.folder())) {
        carryOut(copy, verdict.facts(), null);
      } else if (isDropped) {
        verdicts.put(copy.folder(), verdict);
      }
    }
    if (isDropped) {
      publisher.dismiss(copy.known().id());
    }
    return true;
  }

  /**
   * Claims a folder for a replica, and removes any other shard's copy from it. The caller holds its
   * lock. Throws if the copy in it cannot be decided yet.
   *
   * @return the replica's own copy, if the folder has one
   */
  Optional<Copy> claim(ReplicaId id, Path folder) {
    claimed.add(folder);
    verdicts.remove(folder);
    var copy = records.read(folder, Place.COLLECTIONS).orElse(null);
    if (copy == null) {
      return Optional.empty();
    }
    if (copy.record() == null) {
      throw new StorageException(
          new StorageFailure.Corrupt(
              folder.resolve(CopyRecords.FILE),
              0,
              "nothing else shows to which collection these files belong"));
    }
    var facts = evidence().of(copy, Health.SOUND, id);
    var rule = CopyRules.decide(facts);
    if (rule == CopyRule.UNDECIDED) {
      throw new StorageException(new StorageFailure.Unavailable(folder, rule.reason()));
    }
    // The manager clears a replica's own files, once it has taken the replica out of service.
    boolean isInTheWay = facts.role() == Role.DISPLACED || rule == CopyRule.UNCLAIMED;
    return isInTheWay && carryOut(copy, facts, null) ? Optional.empty() : Optional.of(copy);
  }

  /** Completes with true if a replica that cannot be opened may be released. Does not block. */
  CompletionStage<Boolean> isReplaceable(ReplicaId id, Path folder) {
    var copy = new Copy(folder, Place.COLLECTIONS, records.peek(folder).orElse(null));
    var health = replicas.isSuperseded(id) ? healthOf(id) : Health.DAMAGED;
    var facts = evidence().of(copy, health, id);
    var answer =
        CopyRules.decide(facts).action() == Action.ASK
            ? probe.askSource(id)
            : CompletableFuture.completedFuture(Answer.UNKNOWN);
    return answer.thenApply(given -> {
      boolean vacates = CopyRules.decide(facts.with(given)).action().vacates();
      if (vacates) {
        verdicts.put(folder, new Verdict(health, facts.with(given)));
      }
      return vacates;
    });
  }

  /**
   * Decides about the folder of a closed replica, and returns true if its copy has left. Blocks.
   */
  boolean release(ReplicaId id, Path folder) {
    synchronized (records.lockOf(folder)) {
      claimed.remove(folder);
      var verdict = verdicts.remove(folder);
      watch(folder, Place.COLLECTIONS); // it takes over whatever stays
      var copy = records.read(folder, Place.COLLECTIONS).orElse(null);
      if (copy == null && evidence().isDeleted(id)) {
        disposer.erase(id);
      }
      if (copy == null || (copy.record() != null && !copy.isOf(id))) {
        return false;
      }
      var health = verdict == null ? Health.SOUND : verdict.health();
      var facts = evidence().of(copy, health, copy.record() == null ? id : null);
      if (verdict != null && facts.hasSameQuestion(verdict.facts())) {
        facts = verdict.facts();
      }
      boolean hasLeft = carryOut(copy, facts, id);
      if (hasLeft) {
        records.forget(id);
      }
      return hasLeft;
    }
  }

  /**
   * Has a copy leave its folder if its rule says so, and returns true if it has.
   *
   * @param user the replica that has used the folder, which names the WAL of a copy without a
   *     record
   */
  private boolean carryOut(Copy copy, CopyFacts facts, @Nullable ReplicaId user) {
    var rule = CopyRules.decide(facts);
    if (!rule.action().vacates()) {
      return false;
    }
    boolean hasOwnWal = copy.place() == Place.COLLECTIONS && facts.fit() != Fit.FOREIGN;
    var owner = hasOwnWal ? copy.known().id() : copy.record() == null ? user : null;
    var moved =
        rule == CopyRule.SHELVED
            ? disposer.shelve(copy, evidence().shelfOf(copy), owner)
            : disposer.dispose(copy, rule, owner);
    moved.ifPresent(found -> watch(found.folder(), found.place()));
    if (hasOwnWal && facts.shard() == Shard.RESHARDED) {
      records.forget(copy.known().id()); // a new shard with its number starts empty
    }
    return true;
  }

  /** Returns the copies that cannot be decided without a peer or the operator. */
  List<Waiting> waiting() {
    return watches.values().stream().map(watch -> watch.waiting).filter(Objects::nonNull).toList();
  }

  /** Returns why the last visit of a folder has failed, for each such folder. */
  Map<Path, String> failures() {
    var failures = new TreeMap<Path, String>();
    watches.forEach((folder, watch) ->
        Optional.ofNullable(watch.failure).ifPresent(why -> failures.put(folder, why)));
    return failures;
  }
}
