package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.CatalogCommand.AbortTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.FinishTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.OpenTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CatalogCommand.ReplaceTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.cluster.control.catalog.CatalogEvent.ReplicaStateSet;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferAborted;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferFinished;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferStarted;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/// Decides the catalog's commands about shard transfers, and applies their events. Pure. The rules
/// for other commands share its helpers, such as {@link #next}.
///
/// ## Terms
///
/// - A transfer fills a *target* replica from a *source* replica. A *copy* (`sync`) keeps the
///   source, and a *move* removes it. A *point copy* fills a replica of another shard.
/// - A transfer's *number* is the catalog index of its start. Later commands name it by that.
///
/// ## States of the target
///
/// | from | to | when |
/// |---|---|---|
/// | any, or none | Recovery | A `snapshot` or `wal_delta` starts. |
/// | any, or none | Partial | A `stream_records` starts, or a point copy to an existing replica. |
/// | Recovery | Partial | The transfer is opened: the target receives new writes. |
/// | Partial, ActiveRead | Active | It finishes. For a move, the same event removes the source. |
/// | any | Dead | A copy is aborted, or a move to a replica that existed before. |
/// | any | none | Any other move is aborted. |
/// | any | Partial | A point copy is aborted. |
///
/// A point copy passes Recovery and ActiveRead by {@link ReplicaCommandRules}. {@link
/// ReplicaStateTransitionValidator} rejects any command that would make an illegal change, such as
/// finishing a transfer whose target is in Recovery. The drop of a replica is logged as a move to
/// it that is aborted at once, and is no transfer in the sense of these rules.
///
/// ## Steps
///
/// 1. An operator or the balancer starts a transfer, or the supervisor recovers a Dead replica
///    within the limits of {@link ShardTransferSettings}. If the target is already in sync, a move
///    only drops the source, and a copy uses `snapshot` in place of `stream_records`.
/// 2. The transfer's actor opens and finishes it. To change the method, one command aborts it and
///    starts another.
/// 3. It is aborted on request, after too many failures, and when either replica is marked Dead or
///    dropped.
///
/// ## Invariants
///
/// - A replica takes part in at most one transfer. So no source is overwritten while it is read.
/// - A transfer starts from an in-sync replica, and takes its target out of sync. So a copy or move
///   never overwrites its shard's last in-sync replica.
/// - A move removes its source only in the event that activates its target.
/// - Numbers are never reused. So a late command for a transfer that has ended changes nothing.
///
/// See `docs/contributing/protocols.md#replica-recovery` for the work between these commands.
final class TransferRules {
  private TransferRules() {}

  /** Adds events that abort every transfer from or to the replica. */
  static void abortAll(
      CatalogState state,
      CollectionEntry entry,
      ShardId shard,
      PeerId peer,
      List<CatalogEvent> events) {
    for (var transfer : entry.transfers()) {
      if (transfer.touches(shard.value(), peer.value())) {
        addAbort(state, entry, transfer, events);
      }
    }
  }

  /**
   * Adds the events that abort a transfer. {@link TransferAborted} removes the target of a move, so
   * a replica that existed before the move is put back as Dead.
   */
  static void addAbort(
      CatalogState state,
      CollectionEntry entry,
      TransferEntry transfer,
      List<CatalogEvent> events) {
    assert entry.transfers().contains(transfer) : transfer + " is not running";
    events.add(new TransferAborted(next(state, events), entry.name(), transfer.number()));
    if (transfer.replaces()) {
      events.add(targetIsDead(next(state, events), entry, transfer));
    }
  }

  /**
   * Returns the catalog index for the next event, counting the still uncommitted {@code events}.
   */
  static long next(CatalogState state, List<CatalogEvent> events) {
    assert events.isEmpty() || events.getLast().index() == state.index() + events.size()
        : "the events do not follow catalog index " + state.index() + ": " + events;
    return state.index() + events.size() + 1;
  }

  /** Returns a replica set that has only the shard's committed states, as seen by no peer. */
  static ReplicaSet set(CollectionEntry entry, ShardId shard) {
    var states = new TreeMap<PeerId, ReplicaState>(ReplicaSet.BY_ID);
    entry
        .shards()
        .getOrDefault(shard.value(), Map.of())
        .forEach((peer, replica) -> states.put(new PeerId(peer), replica));
    return new ReplicaSet(new PeerId(0), states, Set.of(), 1);
  }

  static CatalogCommandDecision start(CatalogState state, StartTransfer start) {
    var found = state.collection(start.collection());
    if (found.isEmpty()) {
      return gone();
    }
    var entry = found.get();
    var shard = start.shard();
    if (!entry.shards().containsKey(shard.value())) {
      return reject("Shard %s of %s does not exist".formatted(shard, entry.name()));
    }
    if (entry.stateAt(start.from(), shard).filter(ReplicaState::mayBeSource).isEmpty()) {
      return reject("Shard %s is not active on peer %s".formatted(shard, start.from()));
    }
    for (var other : entry.transfers()) {
      if (other.touches(shard.value(), start.from().value())
          || other.touches(shard.value(), start.to().value())) {
        return reject(
            "Shard %s is already involved in transfer %d -> %d"
                .formatted(shard, other.from(), other.to()));
      }
    }
    if (start.from().equals(start.to())) {
      return reject("Shard %s cannot be transferred to its own peer".formatted(shard));
    }
    assert !ReplicaRoutingAndConsistencyRules.isLastSource(set(entry, shard), start.to())
        : start + " would overwrite the last source";
    var target = entry.stateAt(start.to(), shard);
    if (target.filter(ReplicaState::isActive).isPresent()) {
      return startOverInSyncReplica(state, entry, start);
    }
    return CatalogCommandDecision.accept(
        true, started(state.index() + 1, entry, start, !start.sync() && target.isPresent()));
  }

  /**
   * Decides a transfer whose target is in sync, without emptying that target: the source may fail
   * at any moment, and the target would then have the last whole copy.
   */
  private static CatalogCommandDecision startOverInSyncReplica(
      CatalogState state, CollectionEntry entry, StartTransfer start) {
    if (!start.sync()) {
      return ReplicaCommandRules.drop(
          state, new CatalogCommand.DropReplica(entry.uuid(), start.shard(), start.from()));
    }
    // A stream of records begins by emptying the target, while files are replaced atomically.
    var method =
        start.method() == TransferMethod.STREAM_RECORDS ? TransferMethod.SNAPSHOT : start.method();
    var copy =
        new StartTransfer(
            entry.uuid(), start.shard(), start.from(), start.to(), true, method, start.requested());
    return CatalogCommandDecision.accept(true, started(state.index() + 1, entry, copy, false));
  }

  /**
   * Adds the events that mark the targets of a removed peer's transfers Dead. Its removal ends
   * these transfers, and nothing else would recover or activate their targets.
   */
  static void failTargetsOf(CatalogState state, PeerId removed, List<CatalogEvent> events) {
    for (var entry : state.busyCollections()) {
      for (var transfer : entry.transfers()) {
        if (transfer.from() == removed.value() && transfer.toShard() == null) {
          events.add(targetIsDead(next(state, events), entry, transfer));
        }
      }
    }
  }

  private static CatalogEvent targetIsDead(
      long index, CollectionEntry entry, TransferEntry transfer) {
    return new ReplicaStateSet(
        index, entry.name(), transfer.shard(), transfer.to(), ReplicaState.DEAD);
  }

  /** Starts a transfer that copies the points matching a filter into another shard. */
  static CatalogCommandDecision copyPoints(CatalogState state, CatalogCommand.CopyPoints copy) {
    var found = state.collection(copy.collection());
    if (found.isEmpty()) {
      return gone();
    }
    var entry = found.get();
    if (entry.stateAt(copy.from(), copy.shard()).filter(ReplicaState::mayBeSource).isEmpty()) {
      return reject("Shard %s is not active on peer %s".formatted(copy.shard(), copy.from()));
    }
    if (entry.stateAt(copy.to(), copy.toShard()).isEmpty()) {
      return reject("Peer %s has no replica of shard %s".formatted(copy.to(), copy.toShard()));
    }
    for (var other : entry.transfers()) {
      if (other.touches(copy.shard().value(), copy.from().value())
          || other.touches(copy.toShard().value(), copy.to().value())) {
        return reject(
            "Shard %s is already involved in transfer %d -> %d"
                .formatted(other.shard(), other.from(), other.to()));
      }
    }
    long index = state.index() + 1;
    return CatalogCommandDecision.accept(
        true,
        new TransferStarted(
            index,
            entry.name(),
            new TransferEntry(
                index,
                copy.shard().value(),
                copy.from().value(),
                copy.to().value(),
                true,
                TransferMethod.STREAM_RECORDS,
                copy.toShard().value(),
                copy.filter(),
                false,
                false)));
  }

  static CatalogCommandDecision gone() {
    return CatalogCommandDecision.reject(
        new Rejection.NotFound("there is no such collection any more"));
  }

  /** Starts a transfer that recovers a Dead replica; rejected if a transfer limit is reached. */
  static CatalogCommandDecision recover(CatalogState state, RecoverReplica recover) {
    var entry = state.collection(recover.collection()).orElse(null);
    if (entry != null
        && entry
            .stateAt(recover.to(), recover.shard())
            .filter(ReplicaState.DEAD::equals)
            .isEmpty()) {
      return reject(
          "The replica of shard %s on peer %s is not dead"
              .formatted(recover.shard(), recover.to()));
    }
    var policy = Objects.requireNonNullElse(recover.policy(), ShardTransferSettings.DEFAULT);
    if (entry != null && !policy.allows(entry.transfers(), recover.from(), recover.to())) {
      return reject(
          "Another transfer of %s from peer %s or to peer %s goes on"
              .formatted(entry.name(), recover.from(), recover.to()));
    }
    return start(
        state,
        new StartTransfer(
            recover.collection(),
            recover.shard(),
            recover.from(),
            recover.to(),
            true,
            Objects.requireNonNullElse(policy.method(), TransferMethod.WAL_DELTA)));
  }

  static TransferStarted started(
      long index, CollectionEntry entry, StartTransfer start, boolean replaces) {
    assert !start.method().targetState().isActive() : start + " leaves its target in sync";
    assert !(replaces && start.sync()) : "only a move replaces a replica: " + start;
    return new TransferStarted(
        index,
        entry.name(),
        new TransferEntry(
            index,
            start.shard().value(),
            start.from().value(),
            start.to().value(),
            start.sync(),
            start.method(),
            null,
            null,
            replaces,
            start.requested()));
  }

  static CatalogCommandDecision reject(String reason) {
    return CatalogCommandDecision.reject(new Rejection.BadRequest(reason));
  }

  private record Found(CollectionEntry entry, TransferEntry transfer) {
    Optional<ReplicaState> target() {
      return entry.stateAt(new PeerId(transfer.to()), new ShardId(transfer.target()));
    }
  }

  private static Optional<Found> find(CatalogState state, UUID collection, long number) {
    return state
        .collection(collection)
        .flatMap(entry ->
            entry.transfers().stream()
                .filter(transfer -> transfer.number() == number)
                .map(transfer -> new Found(entry, transfer))
                .findFirst());
  }

  /**
   * Returns a successful no-op decision, for a command whose transfer has already ended. This makes
   * retries idempotent.
   */
  private static CatalogCommandDecision unknown() {
    return CatalogCommandDecision.accept(false);
  }

  /** Makes a target in Recovery Partial, so that it receives new writes. */
  static CatalogCommandDecision open(CatalogState state, OpenTransfer open) {
    return find(state, open.collection(), open.number())
        .map(found ->
            found.target().filter(ReplicaState.RECOVERY::equals).isPresent()
                ? CatalogCommandDecision.accept(
                    true,
                    new ReplicaStateSet(
                        state.index() + 1,
                        found.entry().name(),
                        found.transfer().shard(),
                        found.transfer().to(),
                        ReplicaState.PARTIAL))
                : CatalogCommandDecision.accept(true))
        .orElseGet(TransferRules::unknown);
  }

  static CatalogCommandDecision finish(CatalogState state, FinishTransfer finish) {
    return find(state, finish.collection(), finish.number())
        .map(found ->
            CatalogCommandDecision.accept(
                true,
                new TransferFinished(state.index() + 1, found.entry().name(), finish.number())))
        .orElseGet(TransferRules::unknown);
  }

  static CatalogCommandDecision abort(CatalogState state, AbortTransfer abort) {
    return find(state, abort.collection(), abort.number())
        .map(found -> {
          var events = new ArrayList<CatalogEvent>();
          addAbort(state, found.entry(), found.transfer(), events);
          return new CatalogCommandDecision(events, true, Optional.empty());
        })
        .orElseGet(TransferRules::unknown);
  }

  /** Restarts a transfer with another method, and under a new number. */
  static CatalogCommandDecision replace(CatalogState state, ReplaceTransfer replace) {
    return find(state, replace.collection(), replace.number())
        .map(found -> {
          var old = found.transfer();
          assert old.toShard() == null : "a point copy would become a copy of the shard: " + old;
          var start =
              new CatalogCommand.StartTransfer(
                  replace.collection(),
                  new ShardId(old.shard()),
                  new PeerId(old.from()),
                  new PeerId(old.to()),
                  old.sync(),
                  replace.method(),
                  old.requested());
          return CatalogCommandDecision.accept(
              true,
              new TransferAborted(state.index() + 1, found.entry().name(), old.number()),
              started(state.index() + 2, found.entry(), start, old.replaces()));
        })
        .orElseGet(TransferRules::unknown);
  }

  static CollectionEntry started(CollectionEntry entry, TransferEntry transfer) {
    assert entry.transfers().stream()
            .noneMatch(other ->
                other.touches(transfer.shard(), transfer.from())
                    || other.touches(transfer.target(), transfer.to()))
        : transfer + " shares a replica with one of " + entry.transfers();
    var all = new ArrayList<>(entry.transfers());
    all.add(transfer);
    return entry
        .withReplica(transfer.target(), transfer.to(), transfer.method().targetState())
        .withTransfers(all);
  }

  static CollectionEntry finished(CollectionEntry entry, long number) {
    var transfer = transfer(entry, number);
    var to = new PeerId(transfer.to());
    var now = without(entry, number);
    if (now.stateAt(to, new ShardId(transfer.target())).isPresent()) {
      now = now.withReplica(transfer.target(), transfer.to(), ReplicaState.ACTIVE);
      if (!transfer.sync()) {
        now = now.withoutReplica(transfer.shard(), transfer.from());
      }
    }
    assert now.hasActive(new ShardId(transfer.shard()))
            || !entry.hasActive(new ShardId(transfer.shard()))
        : transfer + " has removed the last in-sync replica";
    return now;
  }

  static CollectionEntry aborted(CollectionEntry entry, long number) {
    var transfer = transfer(entry, number);
    var now = without(entry, number);
    if (now.stateAt(new PeerId(transfer.to()), new ShardId(transfer.target())).isEmpty()) {
      return now;
    }
    if (transfer.toShard() != null) {
      // Reset the target to Partial: requests use the fallback shard key until a retry succeeds.
      return now.withReplica(transfer.target(), transfer.to(), ReplicaState.PARTIAL);
    }
    return transfer.sync()
        ? now.withReplica(transfer.shard(), transfer.to(), ReplicaState.DEAD)
        : now.withoutReplica(transfer.shard(), transfer.to());
  }

  private static TransferEntry transfer(CollectionEntry entry, long number) {
    return entry.transfers().stream()
        .filter(transfer -> transfer.number() == number)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("the history knows no transfer " + number));
  }

  private static CollectionEntry without(CollectionEntry entry, long number) {
    var left = entry.transfers().stream().filter(transfer -> transfer.number() != number).toList();
    assert left.size() == entry.transfers().size() - 1 : "several transfers have number " + number;
    return entry.withTransfers(left);
  }
}
