package io.sampo.cluster.peer;

import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.remote.client.PeerShardRequestClient;
import io.sampo.cluster.data.remote.codec.FileChunkRequest;
import io.sampo.cluster.data.remote.server.ReplicationServer;
import io.sampo.cluster.data.remote.server.ShardServer;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.cluster.data.transfer.ReshardingPointMigrator;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.replication.DigestAntiEntropy;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.transfer.files.ReplicaFileCopier;
import io.sampo.transfer.files.TransferRateLimiter;
import io.sampo.transfer.points.FilteredPointSender;
import io.sampo.transfer.points.PointStreamPacer;
import io.sampo.transfer.points.ReplicaPointStreamer;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Starts the services that other peers call: replica reads and writes, file and point transfers,
 * and anti-entropy.
 */
record PeerRequestHandlers(
    MemberParts parts,
    PeerShardRequestClient others,
    ReplicaClient client,
    TransferRateLimiter throttle) {
  /**
   * A point stream reads, decodes, logs and applies at once. More processors leave room for reads.
   */
  private static final int THREADS_PER_STREAM = 4;

  /** Registers all request handlers and starts anti-entropy. */
  void start(DataPlane data, RoutingTable routes, FeedPeer localFeed, IssueRegistry issues) {
    var network = parts.network();
    var catalog = parts.metadata().catalog();
    var settings = parts.settings();
    var executors = parts.executors();
    var replicas = data.registry;
    var replication = data.replication;
    var files = data.files;
    var nanoTime = settings.nanoTime();
    var gathers = executors.gathers();
    var frozen = new ReplicaFileSnapshotStore(replicas, catalog, files.frozen(), nanoTime, gathers);
    network.onFileRequest(
        PeerRpcService.FILE,
        body -> CompletableFuture.supplyAsync(() -> readChunk(frozen, body), gathers));
    var fileCopy = new ReplicaFileCopier(others, files, throttle, nanoTime, gathers);
    catalog.listen(_ -> fileCopy.deleteObsoleteDownloads());
    replicas.onOpened(fileCopy::deleteObsoleteDownloads);
    boolean hasFewProcessors = Runtime.getRuntime().availableProcessors() <= THREADS_PER_STREAM;
    var feed =
        new ReplicaPointStreamer(
            replicas,
            nanoTime,
            data.moves,
            new PointStreamPacer(
                throttle,
                settings.scheduler(),
                hasFewProcessors ? () -> executors.reads().counts().completed() : () -> 0));
    new ShardServer(
            replicas,
            catalog,
            replication,
            new ShardServer.TransferServices(
                frozen,
                fileCopy,
                new FilteredPointSender(feed, others::merge),
                new ReshardingPointMigrator(catalog, feed, routes, replicas, nanoTime),
                data.moves),
            routes,
            localFeed,
            executors.reads(),
            executors.management(),
            settings.memory(),
            settings.scheduler())
        .start(network);
    new ReplicationServer(replicas, replication, settings.scheduler(), gathers).start(network);
    new DigestAntiEntropy(
            new DigestAntiEntropy.Dependencies(
                replicas,
                replication.sets(),
                client,
                (peer, id, deadline) ->
                    others.view(peer, id).read(new ShardReadRequest.ComputeDigest(), deadline),
                new ReplicaDivergenceReporter(
                    parts.self(), issues, settings.metrics()::foundDifference),
                settings.scheduler(),
                gathers))
        .start();
  }

  private static ByteBuffer readChunk(ReplicaFileSnapshotStore frozen, byte[] body) {
    var request = FileChunkRequest.decode(body);
    return frozen.read(request.transfer(), request.chunk());
  }
}
