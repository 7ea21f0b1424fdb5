package io.sampo.cluster.placement.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;

/** One action of a balance plan, with its reason. */
public sealed interface BalanceStep {
  /** Returns a human-readable explanation of this step, without a final period. */
  String reason();

  /** Adds a replica of a shard. */
  record Replicate(ReplicaId shard, PeerId from, PeerId to, String reason) implements BalanceStep {}

  /** Moves a replica to another peer. */
  record Move(ReplicaId shard, PeerId from, PeerId to, String reason) implements BalanceStep {}

  /** Drops a replica that is not needed. */
  record Drop(ReplicaId shard, PeerId peer, String reason) implements BalanceStep {}

  /** Removes a fully drained peer from the cluster. */
  record Remove(PeerId peer, String reason) implements BalanceStep {}
}
