package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.control.catalog.CatalogCommand.AbortTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.FinishTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.OpenTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CatalogCommand.ReplaceTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferAborted;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferFinished;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferStarted;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Decides the catalog's commands about shard transfers, and applies their events. Pure.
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

  /** Aborts the collection's transfers that match. */
  static void abortAll(CatalogDraft draft, CollectionEntry entry, Predicate<TransferEntry> which) {
    for (var transfer : entry.transfers()) {
      if (which.test(transfer)) {
        draft.add(new TransferAborted(draft.next(), entry.name(), transfer.number()));
        // That event removes the target of a move, so one that existed before is put back.
        if (transfer.replaces()) {
          failTarget(draft, entry, transfer);
        }
      }
    }
  }

  /**
   * Returns true if the shard could not be recovered without the peer's replica: it is the only one
   * in sync, or none is and it is Initializing or a Listener.
   */
  static boolean isLastSource(CollectionEntry entry, ShardId shard, PeerId peer) {
    var active = entry.holders(shard, ReplicaState::isActive).toList();
    var state = entry.replicas(shard).get(peer.value());
    return active.isEmpty()
        ? state == ReplicaState.INITIALIZING || state == ReplicaState.LISTENER
        : active.equals(List.of(peer));
  }

  static void start(CatalogDraft draft, StartTransfer start) {
    var entry = draft.collection(start.collection());
    var shard = start.shard();
    if (!entry.hasShard(shard)) {
      throw badRequest("Shard %s of %s does not exist".formatted(shard, entry.name()));
    }
    checkSource(entry, shard, start.from());
    checkUnused(entry, shard, start.from(), shard, start.to());
    if (start.from().equals(start.to())) {
      throw badRequest("Shard %s cannot be transferred to its own peer".formatted(shard));
    }
    assert !isLastSource(entry, shard, start.to()) : start + " would overwrite the last source";
    var target = entry.stateAt(start.to(), shard);
    boolean isInSync = target.filter(ReplicaState::isActive).isPresent();
    if (isInSync && !start.sync()) {
      ReplicaCommandRules.drop(
          draft, new CatalogCommand.DropReplica(entry.uuid(), shard, start.from()));
      return;
    }
    // An in-sync target is never emptied: the source may fail at any moment, and the target would
    // then have the last whole copy. A stream of records empties it, while files are replaced
    // atomically.
    boolean empties = isInSync && start.method() == TransferMethod.STREAM_RECORDS;
    var method = empties ? TransferMethod.SNAPSHOT : start.method();
    var asked = TransferEntry.startedBy(start, !start.sync() && target.isPresent());
    addStart(draft, entry, asked.restarted(draft.next(), method));
  }

  private static void checkSource(CollectionEntry entry, ShardId shard, PeerId from) {
    if (entry.stateAt(from, shard).filter(ReplicaState::isActive).isEmpty()) {
      throw badRequest("Shard %s is not active on peer %s".formatted(shard, from));
    }
  }

  private static void checkUnused(
      CollectionEntry entry, ShardId shard, PeerId from, ShardId toShard, PeerId to) {
    for (var other : entry.transfers()) {
      if (other.touches(shard, from) || other.touches(toShard, to)) {
        int named = shard.equals(toShard) ? shard.value() : other.shard();
        throw badRequest(
            "Shard %s is already involved in transfer %d -> %d"
                .formatted(named, other.from(), other.to()));
      }
    }
  }

  /**
   * Marks the targets of a removed peer's transfers Dead. Its removal ends these transfers, and
   * nothing else would recover or activate their targets.
   */
  static void failTargetsOf(CatalogDraft draft, PeerId removed) {
    for (var entry : draft.state().busyCollections()) {
      for (var transfer : entry.transfers()) {
        if (transfer.from() == removed.value() && transfer.toShard() == null) {
          failTarget(draft, entry, transfer);
        }
      }
    }
  }

  private static void failTarget(
      CatalogDraft draft, CollectionEntry entry, TransferEntry transfer) {
    draft.setReplica(
        entry, new ShardId(transfer.shard()), new PeerId(transfer.to()), ReplicaState.DEAD);
  }

  /** Starts a transfer that copies the points matching a filter into another shard. */
  static void copyPoints(CatalogDraft draft, CatalogCommand.CopyPoints copy) {
    var entry = draft.collection(copy.collection());
    checkSource(entry, copy.shard(), copy.from());
    if (entry.stateAt(copy.to(), copy.toShard()).isEmpty()) {
      throw badRequest("Peer %s has no replica of shard %s".formatted(copy.to(), copy.toShard()));
    }
    checkUnused(entry, copy.shard(), copy.from(), copy.toShard(), copy.to());
    var transfer =
        new TransferEntry(
            draft.next(),
            copy.shard().value(),
            copy.from().value(),
            copy.to().value(),
            true,
            TransferMethod.STREAM_RECORDS,
            copy.toShard().value(),
            copy.filter(),
            false,
            false);
    draft.add(new TransferStarted(transfer.number(), entry.name(), transfer));
  }

  /** Starts a transfer that recovers a Dead replica; rejected if a transfer limit is reached. */
  static void recover(CatalogDraft draft, RecoverReplica recover) {
    var entry = draft.collection(recover.collection());
    var shard = recover.shard();
    var from = recover.from();
    var to = recover.to();
    if (entry.stateAt(to, shard).filter(ReplicaState.DEAD::equals).isEmpty()) {
      throw badRequest("The replica of shard %s on peer %s is not dead".formatted(shard, to));
    }
    var policy = Objects.requireNonNullElse(recover.policy(), ShardTransferSettings.DEFAULT);
    if (!policy.allows(entry.transfers(), from, to)) {
      throw badRequest(
          "Another transfer of %s from peer %s or to peer %s goes on"
              .formatted(entry.name(), from, to));
    }
    var method = Objects.requireNonNullElse(policy.method(), TransferMethod.WAL_DELTA);
    start(draft, new StartTransfer(entry.uuid(), shard, from, to, true, method));
  }

  static void addStart(CatalogDraft draft, CollectionEntry entry, TransferEntry transfer) {
    assert !transfer.method().targetState().isActive() : transfer + " leaves its target in sync";
    assert !(transfer.replaces() && transfer.sync())
        : "only a move replaces a replica: " + transfer;
    draft.add(new TransferStarted(transfer.number(), entry.name(), transfer));
  }

  /** Skips a command whose transfer has already ended, which makes retries idempotent. */
  private static void ifRunning(
      CatalogDraft draft,
      UUID collection,
      long number,
      BiConsumer<CollectionEntry, TransferEntry> rule) {
    draft
        .state()
        .collection(collection)
        .ifPresent(entry -> entry.transfer(number).ifPresent(found -> rule.accept(entry, found)));
  }

  /** Makes a target in Recovery Partial, so that it receives new writes. */
  static void open(CatalogDraft draft, OpenTransfer open) {
    ifRunning(
        draft,
        open.collection(),
        open.number(),
        (entry, transfer) -> {
          var to = new PeerId(transfer.to());
          if (entry.stateAt(to, new ShardId(transfer.target())).orElse(null)
              == ReplicaState.RECOVERY) {
            draft.setReplica(entry, new ShardId(transfer.shard()), to, ReplicaState.PARTIAL);
          }
          draft.confirm();
        });
  }

  static void finish(CatalogDraft draft, FinishTransfer finish) {
    ifRunning(
        draft,
        finish.collection(),
        finish.number(),
        (entry, _) -> draft.add(new TransferFinished(draft.next(), entry.name(), finish.number())));
  }

  static void abort(CatalogDraft draft, AbortTransfer abort) {
    ifRunning(
        draft,
        abort.collection(),
        abort.number(),
        (entry, transfer) -> abortAll(draft, entry, transfer::equals));
  }

  /** Restarts a transfer with another method, and under a new number. */
  static void replace(CatalogDraft draft, ReplaceTransfer replace) {
    ifRunning(
        draft,
        replace.collection(),
        replace.number(),
        (entry, old) -> {
          assert old.toShard() == null : "a point copy would become a copy of the shard: " + old;
          draft.add(new TransferAborted(draft.next(), entry.name(), old.number()));
          addStart(draft, entry, old.restarted(draft.next(), replace.method()));
        });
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
    return entry
        .transfer(number)
        .orElseThrow(() -> new IllegalStateException("the history knows no transfer " + number));
  }

  private static CollectionEntry without(CollectionEntry entry, long number) {
    var left = entry.transfers().stream().filter(transfer -> transfer.number() != number).toList();
    assert left.size() == entry.transfers().size() - 1 : "several transfers have number " + number;
    return entry.withTransfers(left);
  }
}
