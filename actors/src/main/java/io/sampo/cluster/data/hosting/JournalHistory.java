package io.sampo.cluster.data.hosting;

import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.port.OperationHistory;
import io.sampo.storage.journal.HistoryReadResult;
import io.sampo.storage.journal.ReplicaLog;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;

/** Reads a replica's past operations from its WAL, even those that a restart would not replay. */
public final class JournalHistory implements OperationHistory {
  private final ReplicaLog log;

  public JournalHistory(ActorSystem<?> system) {
    this.log = ReplicaLog.get(system);
  }

  @Override
  public long firstRetained(String persistenceId) {
    return log.firstRetained(persistenceId);
  }

  @Override
  public boolean read(String persistenceId, long from, long to, Predicate<ReplicaEvent> sink) {
    try {
      var end = log.history(persistenceId, from, to, (_, event) -> sink.test((ReplicaEvent) event));
      return switch (end) {
        case HistoryReadResult.Complete(var last) -> last >= to;
        case HistoryReadResult.Stopped _ -> true;
        case HistoryReadResult.NotRetained _ -> false;
      };
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("the history of " + persistenceId + " cannot be read", e);
    }
  }
}
