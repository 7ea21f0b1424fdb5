package io.sampo.shard.replication;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import java.util.concurrent.Executor;

/** The components that keep this peer's replicas consistent with those of other peers. */
public record ReplicationComponents(
    ReplicaSetTracker sets,
    ReplicaDeactivator deactivation,
    WalCatchUp catchUp,
    ConditionReverter reverter,
    ReplicaPointCopier pointCopy,
    StaleReplicaReadGuard caughtUp,
    AntiEntropy antiEntropy,
    NetworkPartitionReconciler partitionHealing,
    WriteLeader writeLeader,
    CommitVerifier verifier,
    TombstoneRetention tombstones,
    TombstoneSweeper sweeper) {

  /**
   * Dependencies of replication.
   *
   * @param foundDifference called when another peer's replica is found to miss operations
   * @param executor may block on other peers
   */
  public record Dependencies(
      ReplicaMetadataView agreed,
      ReplicaDeactivator.DeadProposer declaring,
      LeaderElector elector,
      ClusterMembershipView peers,
      ReplicaRegistry replicas,
      ReplicaClient client,
      Runnable foundDifference,
      Scheduler scheduler,
      Executor executor) {}

  /** Creates the components without starting them. */
  public static ReplicationComponents of(ReplicaSetTracker sets, Dependencies dependencies) {

    var deactivation =
        new ReplicaDeactivator(
            sets,
            dependencies.agreed(),
            dependencies.declaring(),
            dependencies.client(),
            dependencies.peers(),
            dependencies.scheduler(),
            dependencies.executor());
    var catchUp = new WalCatchUp(dependencies.replicas(), sets, dependencies.client());
    var caughtUp =
        new StaleReplicaReadGuard(
            dependencies.replicas(),
            sets,
            catchUp,
            deactivation,
            dependencies.peers(),
            dependencies.scheduler(),
            dependencies.executor());
    var exchange =
        new ReplicaExchange(
            sets, catchUp, dependencies.client(), deactivation, dependencies.peers());
    var leadership =
        new ShardLeadership(
            sets,
            dependencies.elector(),
            exchange,
            deactivation,
            dependencies.peers(),
            dependencies.agreed());
    var coordinator =
        new WriteCoordinator(sets, deactivation, dependencies.peers(), dependencies.scheduler());
    var leader = new WriteLeader(sets, leadership, exchange, coordinator, dependencies.peers());
    var reverter =
        new ConditionReverter(dependencies.replicas(), sets, catchUp, leader, dependencies.peers());
    return new ReplicationComponents(
        sets,
        deactivation,
        catchUp,
        reverter,
        new ReplicaPointCopier(
            dependencies.replicas(),
            sets,
            dependencies.client(),
            reverter,
            dependencies.scheduler()::nanoTime,
            dependencies.executor()),
        caughtUp,
        new AntiEntropy(
            dependencies.replicas(),
            sets,
            dependencies.client(),
            deactivation,
            dependencies.peers(),
            dependencies.foundDifference(),
            dependencies.scheduler(),
            dependencies.executor()),
        new NetworkPartitionReconciler(
            dependencies.replicas(),
            sets,
            dependencies.client(),
            dependencies.peers(),
            caughtUp,
            dependencies.scheduler(),
            dependencies.executor()),
        leader,
        new CommitVerifier(sets, dependencies.replicas(), dependencies.client()),
        new TombstoneRetention(
            sets,
            dependencies.peers(),
            new ListenerWatermarks(
                dependencies.replicas(), sets, dependencies.client(), reverter::catchUp)),
        new TombstoneSweeper(dependencies.replicas()));
  }

  /** Starts the background checks of this peer's replicas. */
  public void start() {
    caughtUp.start();
    deactivation.start();
    antiEntropy.start();
  }
}
