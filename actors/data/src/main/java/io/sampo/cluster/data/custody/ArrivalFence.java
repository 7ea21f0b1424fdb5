package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.ArrivalRequest;
import io.sampo.cluster.control.catalog.ArrivalRules;
import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Takes the local replicas out of service that are *rolled back*: their volume is a copy from
/// before their last {@linkplain ArrivalRules arrival}, so they lack points that are older than the
/// copy. Thread-safe.
///
/// 1. The peer finds an arrival, or an {@link ArrivalRequest}, in a change of the catalog. It is
///    then *pending*.
/// 2. Once per process, the peer commits a barrier, so that it knows all its earlier reports.
/// 3. When the replica is open, the peer writes a catalog index into its record, as a *marker*.
/// 4. It *reports* that index in the catalog. A catch-up from a WAL is reported only when another
///    replica is removed. Otherwise a rolling restart would invalidate the copies of all volumes.
///
/// A replica is rolled back if its report is above its marker, or if it has a pending arrival and
/// no files. The second sign needs no report.
///
/// Invariant: an intact replica's marker is durable before it is reported, so no crash looks like a
/// rollback. {@link ArrivalReporter} runs steps 2 to 4.
final class ArrivalFence {
  private final PeerId self;
  private final ReplicaRegistry replicas;
  private final CopyRecords records;
  private final BooleanSupplier isSolePeer;
  private final Runnable onRollback;
  private final Map<ReplicaId, Pending> pending = new HashMap<>();

  private CatalogState state;

  /** The steps that remain for a replica since a catalog index. */
  private record Pending(long index, boolean needsMarker, boolean needsReport) {
    Pending followedBy(Pending next) {
      return new Pending(
          next.index, needsMarker || next.needsMarker, needsReport || next.needsReport);
    }
  }

  /**
   * Creates the fence.
   *
   * @param stored the catalog of the volume, before the peer has caught up
   * @param isSolePeer returns true if there is no other peer, whose catalog could outlast the
   *     volume's
   * @param onRollback called when a later catalog shows a rollback; must not block
   */
  ArrivalFence(
      CopyRecords records,
      PeerId self,
      ReplicaRegistry replicas,
      CatalogState stored,
      BooleanSupplier isSolePeer,
      Runnable onRollback) {
    this.onRollback = onRollback;
    this.self = self;
    this.replicas = replicas;
    this.isSolePeer = isSolePeer;
    this.records = records;
    state = stored;
    Arrivals.changed(CatalogState.EMPTY, stored, self).forEach(id -> check(id, true));
  }

  /** Takes note of a later catalog. Does not block. */
  synchronized void follow(CatalogState next) {
    var before = state;
    if (next.index() <= before.index()) {
      return;
    }
    state = next;
    for (var change : next.changesSince(before)) {
      ArrivalRules.find(change, self).forEach(this::add);
    }
    ArrivalRequest.findNew(before, next, self).forEach(id -> add(id, ArrivalRules.Change.FILLED));
    var reported = Arrivals.changed(before, next, self);
    reported.forEach(id -> check(id, true));
    if (reported.stream().anyMatch(replicas::isRolledBack)) {
      onRollback.run();
    }
  }

  private void add(ReplicaId id, ArrivalRules.Change change) {
    var steps =
        switch (change) {
          case CAUGHT_UP -> new Pending(state.index(), true, false);
          case FILLED -> new Pending(state.index(), true, true);
          case SOURCE_REMOVED -> new Pending(state.index(), false, true);
        };
    boolean hasArrived =
        steps.needsMarker() || pending.containsKey(id) || marker(id) > reported(id);
    if (hasArrived && (!isSolePeer.getAsBoolean() || reported(id) > 0)) {
      pending.merge(id, steps, Pending::followedBy);
    }
  }

  /** Checks a replica whose record is known. Call it before each opening. */
  synchronized void check(ReplicaId id, boolean hasFiles) {
    if (holdsData(id)
        && records.peek(state, id).isPresent()
        && (reported(id) > marker(id) || (!hasFiles && isPending(id)))) {
      replicas.markRolledBack(id);
    }
  }

  private synchronized long marker(ReplicaId id) {
    return records.peek(state, id).map(CopyRecord::arrival).orElse(0L);
  }

  synchronized boolean isPending(ReplicaId id) {
    return pending.containsKey(id);
  }

  synchronized boolean hasPending() {
    return !pending.isEmpty();
  }

  /**
   * Writes the markers that are due, and returns the next report. Blocks. The caller must have
   * committed a barrier, and calls again until nothing is pending.
   */
  Optional<CatalogCommand> advance() {
    var due = dueMarkers();
    due.forEach((id, index) -> records.markArrival(folderOf(id), index));
    return nextReport(due);
  }

  private synchronized Path folderOf(ReplicaId id) {
    return records.folders().of(state.require(id), id.shard());
  }

  private synchronized Map<ReplicaId, Long> dueMarkers() {
    pending.keySet().removeIf(id -> !holdsData(id));
    var due = new HashMap<ReplicaId, Long>();
    pending.forEach((id, steps) -> {
      if (steps.needsMarker() && !replicas.isRolledBack(id) && replicas.findOpen(id).isPresent()) {
        due.put(id, Math.max(steps.index(), Math.max(reported(id), marker(id)) + 1));
      }
    });
    return due;
  }

  private synchronized Optional<CatalogCommand> nextReport(Map<ReplicaId, Long> marked) {
    marked.forEach((id, index) ->
        pending.computeIfPresent(
            id,
            (_, steps) -> new Pending(steps.index(), steps.index() > index, steps.needsReport())));
    var reports = new HashMap<ReplicaId, Long>();
    String key = null;
    for (var id : List.copyOf(pending.keySet())) {
      var steps = Objects.requireNonNull(pending.get(id));
      boolean isRolledBack = replicas.isRolledBack(id);
      if ((steps.needsMarker() && !isRolledBack)
          || replicas.isDiverged(id)
          || (key != null && !key.equals(Arrivals.key(self, id)))) {
        continue;
      }
      // A report above the marker keeps a rolled-back replica out of service after a restart.
      long index = marker(id) + (isRolledBack ? 1 : 0);
      if ((steps.needsReport() || isRolledBack) && index > reported(id)) {
        key = Arrivals.key(self, id);
        reports.put(id, index);
      } else {
        pending.remove(id);
      }
    }
    return reports.isEmpty()
        ? Optional.empty()
        : Optional.of(Arrivals.report(state, self, reports));
  }

  private synchronized long reported(ReplicaId id) {
    return Arrivals.reported(state, self, id);
  }

  private synchronized boolean holdsData(ReplicaId id) {
    return state.stateAt(self, id).filter(ReplicaState::holdsData).isPresent();
  }
}
