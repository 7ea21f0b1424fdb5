package io.sampo.cluster.backup.archive;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.backup.incremental.BackupRequest;
import io.sampo.cluster.backup.incremental.BackupService;
import io.sampo.cluster.backup.incremental.VerifiedContent;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.restore.RestoreSource;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLEngineResult.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes each request for an archive to the peer that writes or stores it, and runs this peer's
 * part of it.
 */
public final class ArchiveService implements ArchivesApi, BackupService.Archives {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveService.class);

  /** A later moment is in the future on every peer's clock, or nearly so. */
  private static final long MAX_SKEW_MILLIS = 1_000;

  /** Operations in one response to another peer. */
  private static final long MAX_RESPONSE_BYTES = 1L << 20;

  private final ArchiveContext node;
  private final RestoreService restores;
  private final PeerTasks peers;
  private final Archivers archivers;
  private final ArchiverClient client;
  private final ArchiveReader reader;
  private final ArchiveLister lister;
  private final MomentRestorer restorer;
  private final ArchiveVerifier verifier;

  private ArchiveService(ArchiveContext node, RestoreService restores) {
    this.node = node;
    this.restores = restores;
    peers = node.backups().peers();
    archivers = new Archivers(node);
    client = new ArchiverClient(node, archivers, peers);
    reader = new ArchiveReader(node);
    lister = new ArchiveLister(node, archivers, client, peers);
    restorer = new MomentRestorer(node, restores, lister, client);
    verifier = new ArchiveVerifier(node, archivers, client, lister);
  }

  /** Creates the service, and connects it to backups, metadata changes and the feed. */
  public static ArchiveService open(ArchiveContext node, RestoreService restores) {
    var service = new ArchiveService(node, restores);
    node.backups().useArchives(service);
    node.commands().intercept(service.client::around);
    node.feed().holdHistory(service.archivers::unarchivedSince);
    node.feed().useArchive(service::read);
    return service;
  }

  /** Starts archiving, once this peer has opened its shards. */
  public void start() {
    archivers.start();
  }

  /** Stores what is pending, for a limited time. */
  public CompletionStage<Void> stop() {
    return node.scheduler()
        .within(ArchiverClient.LAST_CHUNK_TIMEOUT, archivers.stop())
        .exceptionally(_ -> null);
  }

  /** Opens the source of a restore that this peer takes up. Blocks. */
  public RestoreSource open(UUID job, RestoreEntry.Source.Archive source) {
    return new ArchiveSource(node, job, source, () -> verifier.inspect(source.collection()));
  }

  @Override
  public CompletionStage<List<Archive>> list() {
    return node.async(
        () ->
            lister
                .index(lister.archiving())
                .archives(collection -> node.archived(collection).isPresent()));
  }

  @Override
  public CompletionStage<List<Status>> status() {
    return node.async(lister::status);
  }

  @Override
  public List<Status> localStatus() {
    return archivers.describe().stream().map(archiving -> archiving.status().describe()).toList();
  }

  @Override
  public CompletionStage<Restored> restore(@Nullable String source, String at, String name) {
    return restorer.restore(source, at, name);
  }

  @Override
  public CompletionStage<Boolean> delete(String nameOrId) {
    return node.async(
        () -> {
          var index = lister.index(List.of()).only(nameOrId);
          index.requireOneCollection();
          index.requireOwn(
              nameOrId,
              node.session(index.ranges().getFirst().collection()).map(ArchiveSession::owner));
          for (var range : index.ranges()) {
            peers
                .ask(range.peer(), new BackupRequest.DeleteChain(range.collection(), range.chain()))
                .join();
          }
          return true;
        });
  }

  private boolean deleteHere(UUID collection, UUID chain) {
    if (node.archived(collection).isPresent()) {
      throw new RejectedException(
          new Rejection.BadRequest(
              "The collection is being archived; switch archiving off in sampo_changes first"));
    }
    if (node.isBeingRestored(collection)) {
      throw new RejectedException(
          new Rejection.BadRequest("The archive is being restored; abort that first"));
    }
    archivers.find(collection).ifPresent(CollectionArchiver::flush); // ends the chain first
    var listing = node.repository().list(collection);
    var own = node.session(collection).orElse(null);
    if (own != null
        && listing.chains().stream().anyMatch(one -> one.end() == null && one.hasRivalOf(own))) {
      throw new RejectedException(
          new Rejection.BadRequest(
              "A copy of this cluster, or its original, is writing the archive; delete it there, or three days after that has stopped"));
    }
    var expirer = new ChainExpirer(node);
    listing.damaged().forEach(expirer::remove);
    node.repository().find(collection, chain).ifPresent(expirer::remove);
    return true;
  }

  /** Reads from this peer's store, and otherwise from that of the peer that archives. */
  private List<FeedOperation> read(
      UUID collection, ShardLog log, VersionVector known, VersionVector wanted, long maxBytes) {
    try {
      var found = reader.read(collection, log, known, wanted, maxBytes);
      var peer = archivers.peerOf(collection).filter(other -> !other.equals(node.self()));
      if (!found.isEmpty() || peer.isEmpty()) {
        return found;
      }
      var request =
          new BackupRequest.ReadOperations(
              collection,
              log,
              VersionVectorCodec.write(known),
              VersionVectorCodec.write(wanted),
              Math.min(maxBytes, MAX_RESPONSE_BYTES));
      return ChunkCodec.read(peers.ask(peer.get(), request).join()).operations().toList();
    } catch (BadSnapshotException | RejectedException | StorageException | CompletionException e) {
      var cause = Futures.cause(e);
      if (cause instanceof RejectedException rejected
          && rejected.rejection() instanceof Rejection.BadInput) {
        LOG.warn("Cannot read archived operations: {}", cause.getMessage());
        return List.of();
      }
      throw new RejectedException(
          new Rejection.ShardUnavailable("the archive cannot be read: " + cause.getMessage()));
    }
  }

  @Override
  public boolean needs(UUID collection, String backup) {
    return node.repository().list(collection).bases().contains(backup);
  }

  @Override
  public VerifiedContent verify(UUID collection, String backup) {
    return verifier.verify(collection, backup);
  }

  @Override
  public void inspectBases() {
    verifier.inspectBases();
  }

  @Override
  public CompletionStage<?> handle(BackupRequest.OfArchive<?> request) {
    return node.async(
        () ->
            switch (request) {
              case BackupRequest.ListRanges(var known) ->
                  new BackupRequest.Ranges(lister.storedRanges(known));
              case BackupRequest.ListArchiving() ->
                  new BackupRequest.ArchivingList(archivers.describe());
              case BackupRequest.HasChain(var collection, var chain) ->
                  node.repository().find(collection, chain).isPresent();
              case BackupRequest.HasBase(var collection) ->
                  archivers.find(collection).filter(CollectionArchiver::hasBase).isPresent();
              case BackupRequest.Inspect(var collection) -> {
                archivers.find(collection).ifPresent(CollectionArchiver::inspect);
                yield true;
              }
              case BackupRequest.Flush(var collection, var until) -> flushHere(collection, until);
              case BackupRequest.DeleteChain(var collection, var chain) ->
                  deleteHere(collection, chain);
              case BackupRequest.RestoreMoment restore -> {
                restores.restore(
                    ArchiveSource.plan(
                        node, restore, () -> verifier.inspect(restore.collection())));
                yield true;
              }
              case BackupRequest.ReadOperations read -> readHere(read);
            });
  }

  private boolean flushHere(UUID collection, long untilMillis) {
    long aheadMillis = untilMillis - node.nowMillis();
    if (aheadMillis > 0 && aheadMillis <= MAX_SKEW_MILLIS) {
      node.scheduler().pause(Duration.ofMillis(aheadMillis)).join();
    }
    var archiver = archivers.find(collection);
    archiver.ifPresent(own -> own.flushUntil(untilMillis));
    return archiver.isPresent();
  }

  private byte[] readHere(BackupRequest.ReadOperations request) {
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
