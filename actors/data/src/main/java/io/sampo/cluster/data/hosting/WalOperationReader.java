package io.sampo.cluster.data.hosting;

import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.journal.WalHistoryReadResult;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Reads a replica's past operations from its WAL, including flushed operations that are retained
 * only for other replicas to catch up.
 */
public final class WalOperationReader implements RetainedWalReader {
  private final JournalExtension log;

  public WalOperationReader(ActorSystem<?> system) {
    this.log = JournalExtension.get(system);
  }

  @Override
  public long firstRetained(String persistenceId) {
    return log.isStarted() ? log.firstRetained(persistenceId) : 1;
  }

  @Override
  public long lastLogged(String persistenceId) {
    return log.isStarted() ? log.lastLogged(persistenceId) : 0;
  }

  @Override
  public boolean read(String persistenceId, long from, long to, Predicate<ReplicaEvent> sink) {
    var end = log.history(persistenceId, from, to, event -> sink.test((ReplicaEvent) event));
    return switch (end) {
      case WalHistoryReadResult.Complete(var last) -> last >= to;
      case WalHistoryReadResult.Stopped _ -> true;
      case WalHistoryReadResult.NotRetained _ -> false;
    };
  }
}
