package io.sampo.cluster.placement.balance;

import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.placement.balance.core.BalanceStep;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.UUID;
import java.util.function.Function;

/**
 * Describes the balancer's steps for operators.
 *
 * @param collections the names of collections by their ids
 */
record StepDescriber(Function<UUID, String> collections) {

  BalanceReport.Step describe(BalanceStep step, boolean automatic) {
    return switch (step) {
      case BalanceStep.Replicate(var shard, var from, var to, var reason) ->
          transfer("replicate_shard", shard, from, to, reason, automatic);
      case BalanceStep.Move(var shard, var from, var to, var reason) ->
          transfer("move_shard", shard, from, to, reason, automatic);
      case BalanceStep.Drop(var shard, var peer, var reason) ->
          new BalanceReport.Step(
              "drop_replica",
              collections.apply(shard.collection()),
              shard.shard().value(),
              null,
              null,
              null,
              null,
              peer.value(),
              reason,
              automatic);
      case BalanceStep.Remove(var peer, var reason) ->
          new BalanceReport.Step(
              "remove_peer", null, null, null, null, null, null, peer.value(), reason, automatic);
    };
  }

  BalanceReport.Step describe(ShardSplit split, boolean automatic) {
    return new BalanceReport.Step(
        "start_resharding",
        split.collection(),
        null,
        split.shardNumber(),
        split.key(),
        null,
        null,
        null,
        split.reason(),
        automatic);
  }

  private BalanceReport.Step transfer(
      String action, ReplicaId shard, PeerId from, PeerId to, String reason, boolean automatic) {
    return new BalanceReport.Step(
        action,
        collections.apply(shard.collection()),
        shard.shard().value(),
        null,
        null,
        from.value(),
        to.value(),
        null,
        reason,
        automatic);
  }
}
