package io.sampo.cluster.api.cluster;

import io.sampo.cluster.placement.balance.ShardSplit;
import io.sampo.cluster.placement.balance.core.BalanceStep;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The balancer's status and planned steps, as reported to operators.
 *
 * @param splits the due splits, which the balancer starts only in mode {@code on}
 * @param collections the collection name of each shard
 * @param transfers the number of running transfers
 * @param draining the peers being drained, with their remaining replica counts
 */
public record BalanceReport(
    BalanceMode auto,
    List<Planned> steps,
    List<ShardSplit> splits,
    Map<ReplicaId, String> collections,
    int transfers,
    SortedMap<PeerId, Integer> draining) {

  /** A planned step. The balancer runs it if {@code automatic}, and otherwise suggests it. */
  public record Planned(BalanceStep step, boolean automatic) {}
}
