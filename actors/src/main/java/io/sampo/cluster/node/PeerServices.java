package io.sampo.cluster.node;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.collection.write.LocalUpdates;
import io.sampo.cluster.remote.CopyServer;
import io.sampo.cluster.remote.FileServer;
import io.sampo.cluster.remote.PeerFiles;
import io.sampo.cluster.remote.PeerReplicas;
import io.sampo.cluster.remote.ShardServer;
import io.sampo.cluster.transfer.FrozenReplicas;
import io.sampo.cluster.transfer.PointMover;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.replication.DigestAntiEntropy;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.Replication;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.shard.ShardRead;
import io.sampo.transfer.files.FileCopy;
import io.sampo.transfer.files.LocalFiles;
import io.sampo.transfer.files.Throttle;
import io.sampo.transfer.points.ChosenPoints;
import io.sampo.transfer.points.PointFeed;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** What this peer does for the others: it answers for its replicas, and gives and takes points. */
record PeerServices(
    PeerNetwork network,
    Catalog catalog,
    PeerReplicas others,
    ReplicaClient client,
    Throttle throttle,
    DigestAntiEntropy.Listener differences,
    LongSupplier nanoTime,
    MemoryBudget memory) {
  /**
   * Where the work is done.
   *
   * @param reads runs what reads points for clients
   * @param management begins what other peers order, and tells them figures
   * @param gathers runs what waits for other peers or for the disk
   * @param moves reads and takes points that change their shards
   */
  record Threads(Executor reads, Executor management, Executor gathers, Executor moves) {}

  /** Begins with it. */
  void start(
      ReplicaRegistry replicas,
      Replication replication,
      LocalFiles files,
      LocalUpdates updates,
      Threads executors) {
    var gathers = executors.gathers();
    var frozen = new FrozenReplicas(replicas, catalog, files.frozen(), nanoTime, gathers);
    FileServer.start(network, frozen, gathers);
    var fileCopy = new FileCopy(new PeerFiles(others), files, throttle, nanoTime, gathers);
    catalog.listen(_ -> fileCopy.tidy());
    replicas.onOpened(fileCopy::tidy);
    var feed = new PointFeed(replicas, nanoTime, executors.moves());
    ShardServer.start(
        network,
        replicas,
        catalog,
        replication,
        new ShardServer.Moves(
            frozen,
            fileCopy,
            new ChosenPoints(feed, others::merge),
            new PointMover(catalog, feed, updates::merge, nanoTime),
            executors.moves()),
        updates,
        executors.reads(),
        executors.management(),
        memory);
    CopyServer.start(network, replicas, replication.sets(), catalog, gathers);
    new DigestAntiEntropy(
            new DigestAntiEntropy.Dependencies(
                replicas,
                replication.sets(),
                client,
                (peer, id, deadline) -> others.view(peer, id).read(new ShardRead.Sum(), deadline),
                differences,
                nanoTime,
                SystemScheduler.INSTANCE,
                gathers))
        .start();
  }
}
