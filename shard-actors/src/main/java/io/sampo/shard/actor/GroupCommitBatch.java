package io.sampo.shard.actor;

import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaCommand;
import io.sampo.shard.model.ReplicaCommandResult;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.port.Replicator;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A batch of updates that share one WAL write (group commit). The replica's actor sends the batch
 * to the other replicas, writes its events to the WAL, and then marks it as logged or failed. The
 * batch also tracks duplicates of updates that the replica already has. It excludes updates that
 * the state machine rejected.
 */
final class GroupCommitBatch {
  private final List<OperationLogged> events = new ArrayList<>();

  private final List<PendingUpdate> updates = new ArrayList<>();

  /**
   * Updates in this batch that the replica already has, and that are therefore not logged again.
   */
  private final List<PendingUpdate> known = new ArrayList<>();

  private final long bytes;
  private ReplicaFsmState last;

  private GroupCommitBatch(ReplicaFsmState state, long bytes) {
    this.last = state;
    this.bytes = bytes;
  }

  /**
   * Builds a batch by passing each waiting update to the replica state machine, which accepts it,
   * rejects it or detects a duplicate.
   */
  static GroupCommitBatch decide(
      ReplicaFsmState state,
      List<PendingUpdate> waiting,
      WriteTimestampAssigner clock,
      SchemaReconciler schema) {
    var group = new GroupCommitBatch(state, PendingUpdate.bytes(waiting));
    waiting.forEach(update -> group.decide(update, clock, schema));
    return group;
  }

  private void decide(PendingUpdate update, WriteTimestampAssigner clock, SchemaReconciler schema) {
    // The clock is read first, so that a pause after the check cannot make the timestamp later.
    long startMillis = Objects.requireNonNullElseGet(update.startMillis(), clock::millis);
    if (!update.checkMayBegin()) {
      return;
    }
    var terms = update.terms();
    var append = clock.take(last, update.draft(), Math.max(startMillis, terms.notBeforeMillis()));
    var effect =
        update.draft() instanceof ReplicaWriteRequest.Resolved resolved
            ? resolved.effect()
            : WriteEffect.NONE;
    var operation = append.update();
    var tag = terms.tag();
    if (terms.isTimed()) {
      tag = clock.addTime(tag, append.stamp(), startMillis);
    }
    var id = terms.id();
    if (id != null) {
      long millis = ReplicaStateMachine.millis(append.stamp().hlt());
      var first = last.receipts().find(id).orElse(null);
      if (first == null) {
        tag = tag.withReceipts(List.of(new Receipt(id, effect, millis)));
      } else if (first.id().request().hasSameUpdate(id.request())) {
        // The no-op takes the write's place, so that the response waits for the other replicas.
        operation = ReplicaWriteRequest.NO_OP;
        effect = first.effect();
      } else {
        update.fail(RequestId.KEY_REUSED);
        return;
      }
    }
    if (!(update.draft() instanceof ReplicaWriteRequest.Copied)) {
      try {
        tag = schema.admit(operation, tag);
      } catch (RejectedException e) {
        update.fail(e);
        return;
      }
    }
    update.effect().complete(effect);
    switch (ReplicaStateMachine.decide(
        last, new ReplicaCommand.Append(append.stamp(), operation, append.admission(), tag))) {
      case ReplicaCommandResult.Accepted(var event) -> {
        events.add((OperationLogged) event);
        clock.observe(append.stamp(), tag, startMillis);
        updates.add(update);
        last = ReplicaStateMachine.evolve(last, event);
      }
      case ReplicaCommandResult.Rejected(var rejection) -> update.fail(rejection);
      case ReplicaCommandResult.Ignored _ -> known.add(update);
    }
  }

  /** Returns the events to persist, which may be none. */
  List<ReplicaEvent> events() {
    return List.copyOf(events);
  }

  /** Estimates the WAL bytes of this group commit, including rejected updates. */
  long bytes() {
    return bytes;
  }

  /** Returns the sequence number at which the WAL will end after this batch is written. */
  long lastOperation() {
    return last.lastOperation();
  }

  /** Returns the replica's state once the events are persisted. */
  ReplicaFsmState lastState() {
    return last;
  }

  /** Sends the operations that originate at this replica to the shard's other replicas. */
  void send(ReplicaId replica, Replicator copying) {
    var fresh = new ArrayList<OperationLogged>();
    var askers = new ArrayList<PendingUpdate>();
    boolean await = false;
    for (int i = 0; i < events.size(); i++) {
      var update = updates.get(i);
      if (update.draft() instanceof ReplicaWriteRequest.Resolved) {
        fresh.add(events.get(i));
        askers.add(update);
        await |= update.await();
      } else {
        update.copies().complete(List.of());
      }
    }
    if (!fresh.isEmpty()) {
      var copies = copying.send(replica, fresh, await);
      for (int i = 0; i < fresh.size(); i++) {
        askers.get(i).copies().complete(copies.get(i));
      }
    }
  }

  /**
   * Reports that the updates are in the WAL, and queues them to be applied to the storage engine.
   */
  void logged(WalApplyWorker worker) {
    for (int i = 0; i < events.size(); i++) {
      worker.apply(events.get(i), updates.get(i));
      updates.get(i).logged().complete(events.get(i).operation());
    }
    long operation = lastOperation();
    for (var update : known) {
      update.copies().complete(List.of());
      update.logged().complete(operation);
      worker.runAfterPending(() -> update.applied().complete(operation));
    }
  }

  /** Fails all updates because the events could not be logged. */
  void fail(Rejection rejection) {
    updates.forEach(update -> update.fail(rejection));
    known.forEach(update -> update.fail(rejection));
  }
}
