package io.sampo.shard.replication;

import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the tombstones of replicas that are no longer written. Otherwise only the flush after a
 * write does that, so the tombstones of a last large deletion would stay. Thread-safe.
 */
public final class TombstoneSweeper {
  private static final Logger LOG = LoggerFactory.getLogger(TombstoneSweeper.class);
  public static final Duration PERIOD = Duration.ofMinutes(2);

  /** About 3.6 MB. Fewer are not worth opening a closed replica. */
  private static final long MIN_TOMBSTONES = 50_000;

  private final ReplicaRegistry replicas;

  /** The replicas that have closed since the last sweep. */
  private final Set<ReplicaId> closed = ConcurrentHashMap.newKeySet();

  TombstoneSweeper(ReplicaRegistry replicas) {
    this.replicas = replicas;
    replicas.onClosed(closed::add);
  }

  /** Starts the purges that are due. Call it at least once per {@link #PERIOD}. */
  public void sweep() {
    var due = new HashSet<>(closed);
    closed.removeAll(due);
    due.addAll(replicas.resident().keySet());
    for (var id : due) {
      replicas
          .find(id)
          .filter(replica -> replica.isOpen() && replica.damage().isEmpty())
          .filter(replica -> replica.stats().tombstones().count() >= MIN_TOMBSTONES)
          .ifPresent(replica -> purge(id, replica));
    }
  }

  private void purge(ReplicaId id, ReplicaHandle replica) {
    replica
        .files()
        .purgeTombstones()
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.debug("Cannot purge the tombstones of {}: {}", id, failure.toString());
            closed.add(id);
          }
        });
  }
}
