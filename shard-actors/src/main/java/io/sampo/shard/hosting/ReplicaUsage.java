package io.sampo.shard.hosting;

import io.sampo.shard.actor.LocalReplica;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.residency.ResidencyScheduler;
import io.sampo.storage.shard.ShardEngine;

/**
 * Describes the open replicas to the {@link ResidencyScheduler}, on the replica manager's thread.
 */
record ReplicaUsage(ReplicaLifecycleTracker hosted, ReplicaRegistry registry)
    implements ResidencyScheduler.Usage {

  /** Returns true if the replica is running in its desired state, with no command under way. */
  static boolean isSteady(ReplicaLifecycleState replica, LocalReplica local) {
    return replica.stage() == ReplicaLifecycleState.Stage.RUNNING
        && replica.settled().isDone()
        && local.hasServed()
        && local.isResident()
        && local.state() == replica.desired().state();
  }

  @Override
  public long unusedNanos(ReplicaId id) {
    var local = registry.local(id);
    return local == null ? 0 : local.resident().unusedNanos();
  }

  @Override
  public boolean mayClose(ReplicaId id) {
    var replica = hosted.get(id);
    var local = registry.local(id);
    return replica != null
        && local != null
        && isSteady(replica, local)
        && local.resident().gate().residency().mayClose()
        && local.engine().isIdle();
  }

  @Override
  public boolean isPinned(ReplicaId id) {
    var local = registry.local(id);
    return local != null && local.resident().describe(ShardEngine::isPinned, _ -> false);
  }

  @Override
  public long bytes(ReplicaId id) {
    var local = registry.local(id);
    return local == null ? 0 : local.stats().summary().bytes();
  }
}
