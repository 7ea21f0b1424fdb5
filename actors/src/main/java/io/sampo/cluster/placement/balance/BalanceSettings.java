package io.sampo.cluster.placement.balance;

import io.sampo.cluster.api.cluster.BalanceMode;
import java.time.Duration;

/**
 * The balancer configuration of this peer.
 *
 * @param auto the mode to use unless one is set cluster-wide
 * @param grace how long a peer may be unreachable before its replicas are rebuilt elsewhere; zero
 *     means never
 * @param transfers the balancer starts no transfer while this many are running
 * @param zone this peer's availability zone; empty if none
 * @param maxShardBytes the mean shard size above which a collection is split; 0 means never
 */
public record BalanceSettings(
    BalanceMode auto, Duration grace, int transfers, String zone, long maxShardBytes) {
  public static final BalanceSettings DEFAULTS =
      new BalanceSettings(BalanceMode.PLAN, Duration.ofMinutes(10), 2, "", 0);
}
