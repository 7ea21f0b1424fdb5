package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.feed.FeedArchive;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads archived operations from this peer's store, and otherwise from that of the peer that
 * archives. Methods block.
 */
public final class ClusterArchiveReader implements FeedArchive {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterArchiveReader.class);

  /** The most bytes of operations in one response to another peer. */
  private static final long MAX_RESPONSE_BYTES = 1L << 20;

  private final Catalog catalog;
  private final PeerTasks peers;
  private final ArchiveReader reader;

  public ClusterArchiveReader(
      Catalog catalog, ClusterClock clock, ArchiveRepository repository, PeerTasks peers) {
    this.catalog = catalog;
    this.peers = peers;
    reader = new ArchiveReader(catalog, clock, repository);
  }

  /** Starts serving other peers' reads of this peer's store. */
  public void serve(Executor tasks) {
    peers.serve(ArchiveCalls.READ_OPERATIONS, tasks, this::readHere);
  }

  @Override
  public List<FeedOperation> read(
      UUID collection, ShardLog log, VersionVector known, VersionVector wanted, long maxBytes) {
    try {
      var found = reader.read(collection, log, known, wanted, maxBytes);
      var peer =
          ArchiveClaims.holder(catalog.state(), collection)
              .filter(other -> !other.equals(peers.self()));
      if (!found.isEmpty() || peer.isEmpty()) {
        return found;
      }
      var request =
          new ArchiveCalls.ReadOperations(
              collection,
              log,
              VersionVectorCodec.write(known),
              VersionVectorCodec.write(wanted),
              Math.min(maxBytes, MAX_RESPONSE_BYTES));
      return ChunkCodec.read(peers.ask(peer.get(), ArchiveCalls.READ_OPERATIONS, request).join())
          .operations()
          .toList();
    } catch (BadSnapshotException | RejectedException | StorageException | CompletionException e) {
      var cause = Futures.cause(e);
      if (cause instanceof RejectedException rejected
          && rejected.rejection() instanceof Rejection.BadInput) {
        LOG.warn("Cannot read archived operations: {}", cause.getMessage());
        return List.of();
      }
      throw RejectedException.shardUnavailable("the archive cannot be read: " + cause.getMessage());
    }
  }

  private byte[] readHere(ArchiveCalls.ReadOperations request) {
    var operations =
        reader.read(
            request.collection(),
            request.log(),
            VersionVectorCodec.read(request.known()),
            VersionVectorCodec.read(request.wanted()),
            request.maxBytes());
    return ChunkCodec.write(
        new Chunk("", List.of(), List.of(new Chunk.Section(request.log(), operations))));
  }
}
