package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.List;

/** The result of {@link AdmissionRules#decide}. Each reason ends with advice for the operator. */
public sealed interface JoinDecision {
  /** The applicant must give up. */
  record Refuse(String reason) implements JoinDecision {}

  /** The applicant must ask again, because the reason may pass within seconds. */
  record Retry(String reason) implements JoinDecision {}

  /**
   * The applicant is admitted by committing the commands, then the evictions, then its entry.
   *
   * @param evicted the peers that had its URI, which it replaces
   * @param commands the changes of the catalog that must precede its registration
   * @param peer its entry in the registry
   * @param lost the replicas that it lacks, but that cannot become Dead because no other replica is
   *     in sync. It must not serve them as empty.
   * @param altered the replicas that it has in another {@link StoredReplica.Layout}. It must move
   *     them aside, and they are rebuilt. One that is also lost stays in place, and must not serve.
   * @param keepsReplicas true if any replica on its disk is assigned to it
   */
  record Admit(
      List<PeerId> evicted,
      List<CatalogCommand> commands,
      PeerRegistry.Peer peer,
      List<ReplicaId> lost,
      List<ReplicaId> altered,
      boolean keepsReplicas)
      implements JoinDecision {}
}
