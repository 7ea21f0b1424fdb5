package io.sampo.cluster.data.salvage;

import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.segment.Manifest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** What the unflushed events of a damaged replica add up to. Not thread-safe. */
final class WalScan {
  private final WalRemains wal;
  private final VersionVector flushed;
  private final Set<PointId> overwritten = new HashSet<>();
  private ReplicaFsmState state;
  private VersionVector logged = VersionVector.NONE;
  private long lostRecords;
  private boolean endsInGap;
  private boolean hasReset;

  /** Reads the events, and blocks. */
  WalScan(WalRemains wal) {
    this.wal = wal;
    state = ReplicaStateCodec.read(wal.manifest().map(Manifest::replicaState).orElse(new byte[0]));
    flushed = state.versionVector();
    state = state.after(wal.flushed(), state.state());
    wal.readUnflushed(this::add);
    skipTo(wal.lastLogged());
  }

  private void skipTo(long operation) {
    if (operation > state.lastOperation()) {
      lostRecords += operation - state.lastOperation();
      endsInGap = true;
    }
    state = state.after(operation, state.state());
  }

  private void add(ReplicaEvent event) {
    skipTo(event.operation() - 1);
    switch (event) {
      case ReplicaEvent.StateChanged(var operation, _, var to) ->
          state = state.after(operation, to);
      case ReplicaEvent.RestartedEmpty(var operation) -> {
        state = state.after(operation, state.state());
        lostRecords = 0;
      }
      case ReplicaEvent.Adopted adopted -> {
        state = ReplicaStateMachine.evolve(state, event);
        logged = logged.with(adopted.versionVector());
      }
      case ReplicaEvent.OperationLogged operation -> {
        state = ReplicaStateMachine.evolve(state, event);
        logged = logged.with(operation.stamp());
        endsInGap &= operation.stamp().isLocal();
        noteEffect(operation.update());
      }
    }
  }

  private void noteEffect(UpdateOperation update) {
    if (update instanceof UpdateOperation.Upsert(var points)) {
      points.forEach(point -> overwritten.add(point.id()));
    } else if (update instanceof UpdateOperation.DeletePoints(var ids)) {
      overwritten.addAll(ids);
    } else if (update instanceof UpdateOperation.Reset) {
      hasReset = true;
      logged = VersionVector.NONE;
    }
  }

  /** Returns the replica's state at the end of its WAL, without the effects of lost events. */
  ReplicaFsmState state() {
    return state;
  }

  boolean hasLostRecords() {
    return lostRecords > 0;
  }

  /** Returns true if an event has emptied the replica, so that its files no longer count. */
  boolean hasReset() {
    return hasReset;
  }

  boolean overwrites(PointId id) {
    return overwritten.contains(id);
  }

  /** Returns what the replica knows. The stamps of its WAL matter only beside other replicas. */
  SalvagePlan.Keeper toKeeper(boolean withStamps) {
    var files = hasReset ? Optional.of(VersionVector.NONE) : wal.manifest().map(_ -> flushed);
    return new SalvagePlan.Keeper(
        new SalvagePlan.Holding(files, logged, Optional.empty()),
        withStamps ? wal.stamps() : List.of(),
        wal.lastLogged() < wal.flushed() ? OptionalLong.empty() : OptionalLong.of(lostRecords),
        endsInGap);
  }
}
