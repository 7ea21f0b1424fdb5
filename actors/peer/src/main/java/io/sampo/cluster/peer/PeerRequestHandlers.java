package io.sampo.cluster.peer;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.remote.client.PeerFileClient;
import io.sampo.cluster.data.remote.client.PeerShardRequestClient;
import io.sampo.cluster.data.remote.server.ReplicaFileServer;
import io.sampo.cluster.data.remote.server.ReplicationServer;
import io.sampo.cluster.data.remote.server.ShardServer;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.cluster.data.write.InternalWriteService;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.replication.DigestAntiEntropy;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.transfer.files.LocalReplicaFileStore;
import io.sampo.transfer.files.ReplicaFileCopier;
import io.sampo.transfer.files.TransferRateLimiter;
import io.sampo.transfer.points.FilteredPointSender;
import io.sampo.transfer.points.PointStreamPacer;
import io.sampo.transfer.points.ReplicaPointStreamer;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.LongSupplier;

/**
 * Starts the services that other peers call: replica reads and writes, file and point transfers,
 * and anti-entropy.
 */
record PeerRequestHandlers(
    PeerNetwork network,
    Catalog catalog,
    MetadataCommandClient commands,
    PeerShardRequestClient others,
    ReplicaClient client,
    TransferRateLimiter throttle,
    DigestAntiEntropy.Listener differences,
    LongSupplier nanoTime,
    MemoryBudget memory) {
  /**
   * A point stream reads, decodes, logs and applies at once. More processors leave room for reads.
   */
  private static final int THREADS_PER_STREAM = 4;

  /**
   * The executors for peer requests.
   *
   * @param reads runs reads of points
   * @param management starts peer commands and collects statistics
   * @param gathers runs tasks that block on other peers or the disk
   * @param moves reads and writes the points that resharding moves
   */
  record Threads(ThreadPoolExecutor reads, Executor management, Executor gathers, Executor moves) {}

  /** Registers all request handlers and starts anti-entropy. */
  void start(
      ReplicaRegistry replicas,
      ReplicationComponents replication,
      LocalReplicaFileStore files,
      InternalWriteService updates,
      FeedPeer localFeed,
      Threads executors) {
    var gathers = executors.gathers();
    var frozen = new ReplicaFileSnapshotStore(replicas, catalog, files.frozen(), nanoTime, gathers);
    ReplicaFileServer.start(network, frozen, gathers);
    var fileCopy =
        new ReplicaFileCopier(new PeerFileClient(others), files, throttle, nanoTime, gathers);
    catalog.listen(_ -> fileCopy.deleteObsoleteDownloads());
    replicas.onOpened(fileCopy::deleteObsoleteDownloads);
    boolean hasFewProcessors = Runtime.getRuntime().availableProcessors() <= THREADS_PER_STREAM;
    var feed =
        new ReplicaPointStreamer(
            replicas,
            nanoTime,
            executors.moves(),
            new PointStreamPacer(
                throttle,
                SystemScheduler.INSTANCE,
                hasFewProcessors ? executors.reads()::getCompletedTaskCount : () -> 0));
    ShardServer.start(
        network,
        replicas,
        catalog,
        replication,
        new ShardServer.TransferServices(
            frozen,
            fileCopy,
            new FilteredPointSender(feed, others::merge),
            new ReshardingPointMigrator(catalog, feed, updates, nanoTime),
            executors.moves()),
        updates,
        localFeed,
        executors.reads(),
        executors.management(),
        memory);
    ReplicationServer.start(network, replicas, replication, gathers);
    new DigestAntiEntropy(
            new DigestAntiEntropy.Dependencies(
                replicas,
                replication.sets(),
                client,
                (peer, id, deadline) ->
                    others.view(peer, id).read(new ShardReadRequest.ComputeDigest(), deadline),
                differences,
                nanoTime,
                SystemScheduler.INSTANCE,
                gathers))
        .start();
  }
}
