package io.sampo.cluster.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The balancer's status and planned steps, as reported to operators.
 *
 * @param transfers the number of running transfers
 * @param awaitedPeers the peers that are down or have just started. Until they are back or lost,
 *     the plan may lack moves.
 */
public record BalanceReport(
    BalanceMode auto,
    int transfers,
    List<Step> steps,
    List<Drain> draining,
    List<Long> awaitedPeers) {

  /**
   * A planned step, with the arguments that its action takes.
   *
   * @param action the cluster operation that would perform it
   * @param automatic true if the balancer runs it, and false if it only suggests it
   */
  public record Step(
      String action,
      @Nullable String collection,
      @Nullable Integer shardId,
      @Nullable Integer shardNumber,
      @Nullable ShardKey shardKey,
      @Nullable Long fromPeerId,
      @Nullable Long toPeerId,
      @Nullable Long peerId,
      @JsonProperty("why") String reason,
      boolean automatic) {}

  /** A peer that is being drained, and the {@code error} that keeps it from leaving. */
  public record Drain(long peerId, int replicasLeft, @Nullable String error) {}
}
