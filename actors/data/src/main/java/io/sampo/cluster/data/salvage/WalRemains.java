package io.sampo.cluster.data.salvage;

import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.journal.WalHistoryReadResult;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.segment.Manifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads the intact events of a replica that is set aside, whose WAL does not grow. Blocks. */
record WalRemains(JournalExtension journal, ReplicaId id, Optional<Manifest> manifest) {
  /** How far back a stale replica can be brought up to date. Bounds the heap for the stamps. */
  private static final int MAX_HISTORY = 200_000;

  long lastLogged() {
    return journal.lastLogged(id.persistenceId());
  }

  /** Returns the last event that the files contain. */
  long flushed() {
    return manifest
        .map(Manifest::logged)
        .orElseGet(() -> journal.firstLive(id.persistenceId()) - 1);
  }

  /** Reads the events that the files lack. Lost ones leave gaps. */
  void readUnflushed(Consumer<ReplicaEvent> events) {
    journal.readIntact(id.persistenceId(), flushed(), event -> events.accept((ReplicaEvent) event));
  }

  /** Reads the last replicated operations that the files contain. Returns false at a gap. */
  boolean readFlushed(Consumer<ReplicaEvent.OperationLogged> operations) {
    long from = Math.max(journal.firstRetained(id.persistenceId()), flushed() - MAX_HISTORY);
    try {
      return from > flushed()
          || journal.history(id.persistenceId(), from, flushed(), toTheEnd(replicated(operations)))
              instanceof WalHistoryReadResult.Complete;
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return false;
    }
  }

  /** Returns the stamps of the last replicated operations, flushed or not, in the WAL's order. */
  List<Stamp> stamps() {
    var stamps = new ArrayList<Stamp>();
    if (!readFlushed(operation -> stamps.add(operation.stamp()))) {
      stamps.clear();
    }
    readUnflushed(replicated(operation -> stamps.add(operation.stamp())));
    return stamps;
  }

  /** Returns a consumer that passes on the operations which all replicas get. */
  static Consumer<ReplicaEvent> replicated(Consumer<ReplicaEvent.OperationLogged> operations) {
    return event -> {
      if (event instanceof ReplicaEvent.OperationLogged logged && !logged.stamp().isLocal()) {
        operations.accept(logged);
      }
    };
  }

  private static Predicate<Object> toTheEnd(Consumer<ReplicaEvent> events) {
    return event -> {
      events.accept((ReplicaEvent) event);
      return true;
    };
  }
}
