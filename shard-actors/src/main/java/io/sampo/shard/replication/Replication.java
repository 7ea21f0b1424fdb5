package io.sampo.shard.replication;

import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.PeerId;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** All that keeps the replicas of this peer and those of others equal. */
public record Replication(
    ReplicaSets sets,
    Deactivation deactivation,
    CatchUp catchUp,
    PointCopy pointCopy,
    CaughtUpCheck caughtUp,
    AntiEntropy antiEntropy,
    PartitionHealing partitionHealing,
    WriteCoordinator writeCoordinator) {

  /**
   * What it works with.
   *
   * @param foundDifference is told when a replica of another peer lacks what this one has
   * @param executor may wait for other peers
   */
  public record Dependencies(
      PeerId self,
      AgreedReplicas agreed,
      Deactivation.Declaring declaring,
      PeerView peers,
      ReplicaRegistry replicas,
      ReplicaClient client,
      LongSupplier nanoTime,
      Runnable foundDifference,
      Scheduler scheduler,
      Executor executor) {}

  /** Puts it together; nothing runs yet. */
  public static Replication of(ReplicaSets sets, Dependencies dependencies) {
    var deactivation =
        new Deactivation(
            sets,
            dependencies.agreed(),
            dependencies.declaring(),
            dependencies.peers(),
            dependencies.nanoTime(),
            dependencies.scheduler());
    var catchUp = new CatchUp(dependencies.replicas(), sets, dependencies.client());
    var caughtUp =
        new CaughtUpCheck(
            dependencies.replicas(),
            sets,
            catchUp,
            deactivation,
            dependencies.peers(),
            dependencies.nanoTime(),
            dependencies.scheduler(),
            dependencies.executor());
    return new Replication(
        sets,
        deactivation,
        catchUp,
        new PointCopy(
            dependencies.replicas(),
            sets,
            dependencies.client(),
            dependencies.nanoTime(),
            dependencies.executor()),
        caughtUp,
        new AntiEntropy(
            dependencies.replicas(),
            sets,
            dependencies.client(),
            deactivation,
            dependencies.foundDifference(),
            dependencies.scheduler(),
            dependencies.executor()),
        new PartitionHealing(
            dependencies.replicas(),
            sets,
            dependencies.client(),
            dependencies.peers(),
            caughtUp,
            dependencies.nanoTime(),
            dependencies.scheduler(),
            dependencies.executor()),
        new WriteCoordinator(sets, deactivation, dependencies.scheduler()));
  }

  /** Begins to look after this peer's replicas. */
  public void start() {
    caughtUp.start();
    deactivation.start();
    antiEntropy.start();
  }
}
