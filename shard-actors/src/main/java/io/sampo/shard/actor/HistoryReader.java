package io.sampo.shard.actor;

import io.sampo.shard.model.Missing;
import io.sampo.shard.model.Replica;
import io.sampo.shard.model.ReplicaEvent.OperationTaken;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.OperationHistory;
import io.sampo.storage.operation.OperationSize;
import java.util.ArrayList;
import java.util.List;

/** Reads from a replica's WAL the operations that another replica is missing. Blocks. */
record HistoryReader(OperationHistory history) {
  /**
   * Returns the operations that {@code replica} has and {@code known} lacks; at least one, if any
   * exist.
   */
  Missing missing(String persistenceId, Replica replica, VersionVector known, long mostBytes) {
    if (known.covers(replica.versionVector())) {
      return new Missing.Operations(List.of(), false);
    }
    long from = replica.coverage().from(known, history.firstKept(persistenceId));
    if (from < 0) {
      return new Missing.GivenUp();
    }
    var found = new Collector(mostBytes);
    boolean whole =
        history.read(
            persistenceId,
            from + 1,
            replica.lastOperation(),
            event ->
                !(event instanceof OperationTaken taken)
                    || taken.stamp().isLocal()
                    || known.has(taken.stamp())
                    || found.take(taken));
    if (!whole) {
      return new Missing.GivenUp();
    }
    return new Missing.Operations(found.operations, found.full);
  }

  /** See {@link ReplicaHandle#loggedAfter}. */
  Missing loggedAfter(String persistenceId, Replica replica, long operation, long mostBytes) {
    var found = new Collector(mostBytes);
    long last = replica.lastOperation();
    boolean kept =
        operation == last
            || (operation < last
                && history.read(
                    persistenceId,
                    operation + 1,
                    last,
                    event -> event instanceof OperationTaken taken && found.take(taken)));
    return kept && (found.full || operation + found.operations.size() == last)
        ? new Missing.Operations(found.operations, found.full)
        : new Missing.GivenUp();
  }

  private static final class Collector {
    final ArrayList<OperationTaken> operations = new ArrayList<>();
    private final long mostBytes;
    private long bytes;
    boolean full;

    Collector(long mostBytes) {
      this.mostBytes = mostBytes;
    }

    boolean take(OperationTaken taken) {
      long size = OperationSize.estimateBytes(taken.update());
      if (!operations.isEmpty() && bytes + size > mostBytes) {
        full = true;
        return false;
      }
      bytes += size;
      operations.add(taken);
      return true;
    }
  }
}
