package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.StorageException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the summaries of closed replicas beside their files. Methods block. */
record SummaryStore(LocalReplicaManager.Setup setup) {
  private static final Logger LOG = LoggerFactory.getLogger(SummaryStore.class);

  /** Never fails, since a replica without a summary only opens at the next start. */
  void write(LocalReplicaAssignment replica, ReplicaSummary summary) {
    try {
      setup
          .engines()
          .writeSummary(
              replica.folder(),
              summary.encode(replica.id(), setup.registry().incarnation(replica.id())));
    } catch (StorageException e) {
      LOG.debug("Cannot store the summary of {}: {}", replica.folder(), e.failure().describe());
    }
  }

  /** Returns the summaries of those replicas whose WAL ends where the summary does. */
  Map<ReplicaId, ReplicaSummary.Stored> read(List<LocalReplicaAssignment> replicas) {
    var found = new HashMap<ReplicaId, ReplicaSummary.Stored>();
    for (var replica : replicas) {
      var id = replica.id();
      setup
          .engines()
          .readSummary(replica.folder())
          .flatMap(bytes -> ReplicaSummary.decode(id, bytes))
          .filter(
              stored ->
                  stored.summary().lastOperation()
                      == setup.settings().history().lastLogged(id.persistenceId()))
          .ifPresent(stored -> found.put(id, stored));
    }
    return found;
  }
}
