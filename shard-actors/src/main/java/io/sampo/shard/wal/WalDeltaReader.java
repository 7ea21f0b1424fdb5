package io.sampo.shard.wal;

import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.storage.operation.OperationSizeEstimator;
import java.util.ArrayList;
import java.util.List;

/** Reads from a replica's WAL the operations that another replica is missing. Blocks. */
public record WalDeltaReader(RetainedWalReader history) {
  /** Twice the distance between the latest checkpoints. A longer WAL contains one of them. */
  private static final long MAX_SEARCHED_EVENTS = 512;

  /**
   * Reads the WAL operations that are not in the version vector {@code known}. Stops at {@code
   * maxBytes}, but the first operation is returned even if it is larger.
   */
  public WalDelta missing(
      String persistenceId, ReplicaFsmState replica, VersionVector known, long maxBytes) {
    if (known.covers(replica.versionVector())) {
      return new WalDelta.Operations(List.of(), false);
    }
    long from = replica.coverage().from(known, history.firstRetained(persistenceId));
    if (from < 0) {
      return searchRetained(persistenceId, replica, known, maxBytes);
    }
    var found = new Collector(maxBytes);
    boolean whole =
        history.read(
            persistenceId,
            from + 1,
            replica.lastOperation(),
            event ->
                !(event instanceof OperationLogged taken)
                    || taken.stamp().isLocal()
                    || known.has(taken.stamp())
                    || found.take(taken));
    if (!whole) {
      return new WalDelta.Truncated();
    }
    return new WalDelta.Operations(found.operations, found.full);
  }

  /**
   * Looks for the missing operations in what is left of the WAL. That may start after the last
   * usable checkpoint, even if the requester lacks only a write that is in flight.
   */
  private WalDelta searchRetained(
      String persistenceId, ReplicaFsmState replica, VersionVector known, long maxBytes) {
    var found = new Collector(maxBytes);
    long first = history.firstRetained(persistenceId);
    boolean whole =
        first <= replica.lastOperation()
            && known.covers(replica.coverage().merged())
            && history.read(
                persistenceId,
                first,
                Math.min(replica.lastOperation(), first + MAX_SEARCHED_EVENTS),
                event ->
                    !(event instanceof OperationLogged taken)
                        || !replica.versionVector().has(taken.stamp())
                        || known.has(taken.stamp())
                        || found.take(taken));
    var reached = known;
    for (var taken : found.operations) {
      reached = reached.with(taken.stamp());
    }
    return whole && reached.covers(replica.versionVector())
        ? new WalDelta.Operations(found.operations, false)
        : new WalDelta.Truncated();
  }

  /** Reads the operations after sequence number {@code operation}, up to about {@code maxBytes}. */
  public WalDelta loggedAfter(
      String persistenceId, ReplicaFsmState replica, long operation, long maxBytes) {
    var found = new Collector(maxBytes);
    long last = replica.lastOperation();
    boolean kept =
        operation == last
            || (operation < last
                && history.read(
                    persistenceId,
                    operation + 1,
                    last,
                    event -> event instanceof OperationLogged taken && found.take(taken)));
    return kept && (found.full || operation + found.operations.size() == last)
        ? new WalDelta.Operations(found.operations, found.full)
        : new WalDelta.Truncated();
  }

  private static final class Collector {
    final ArrayList<OperationLogged> operations = new ArrayList<>();
    private final long maxBytes;
    private long bytes;
    boolean full;

    Collector(long maxBytes) {
      this.maxBytes = maxBytes;
    }

    boolean take(OperationLogged taken) {
      long size = OperationSizeEstimator.estimateBytes(taken.update());
      if (!operations.isEmpty() && bytes + size > maxBytes) {
        full = true;
        return false;
      }
      bytes += size;
      operations.add(taken);
      return true;
    }
  }
}
