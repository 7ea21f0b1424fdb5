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
    var replicas = dependencies.replicas();
    var peers = dependencies.peers();
    var client = dependencies.client();
    var scheduler = dependencies.scheduler();
    var executor = dependencies.executor();
    var deactivation =
        new ReplicaDeactivator(sets, dependencies.declaring(), client, peers, scheduler, executor);

    var catchUp = new WalCatchUp(replicas, sets, client);
    var caughtUp = new StaleReplicaReadGuard(sets, catchUp, deactivation, dependencies);
    var exchange = new ReplicaExchange(sets, catchUp, client, deactivation, peers);
    var leadership =
        new ShardLeadership(sets, dependencies.elector(), exchange, deactivation, peers);
    var coordinator = new WriteCoordinator(sets, deactivation, peers, scheduler);
    var leader = new WriteLeader(sets, leadership, exchange, coordinator, peers);
    var reverter = new ConditionReverter(replicas, sets, catchUp, leader, peers);
    var watermarks = new ListenerWatermarks(replicas, sets, client, reverter::catchUp);
    return new ReplicationComponents(
        sets,
        deactivation,
        catchUp,
        reverter,
        new ReplicaPointCopier(sets, reverter, dependencies),
        caughtUp,
        new AntiEntropy(sets, deactivation, dependencies),
        new NetworkPartitionReconciler(sets, caughtUp, dependencies),
        leader,
        new CommitVerifier(sets, replicas, client),
        new TombstoneRetention(sets, peers, watermarks),
        new TombstoneSweeper(replicas));
  }

  /** Starts the background checks of this peer's replicas. */
  public void start() {
    caughtUp.start();
    deactivation.start();
    antiEntropy.start();
  }
}
