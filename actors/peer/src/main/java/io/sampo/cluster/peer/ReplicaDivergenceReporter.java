package io.sampo.cluster.peer;

import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.DigestAntiEntropy;
import io.sampo.storage.model.PeerId;

/**
 * Reports anti-entropy results to the issues API and to metrics.
 *
 * @param counted called for each divergence found
 */
record ReplicaDivergenceReporter(PeerId self, IssueRegistry issues, Runnable counted)
    implements DigestAntiEntropy.Listener {
  @Override
  public void differs(ReplicaId replica, PeerId peer) {
    counted.run();
    issues.differs(replica, peer, self);
  }

  @Override
  public void agrees(ReplicaId replica, PeerId peer) {
    issues.agrees(replica, peer);
  }
}
