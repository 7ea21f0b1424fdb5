package io.sampo.cluster.operations.snapshot.changes;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.cluster.operations.schedule.ArchiveSession;
import io.sampo.cluster.operations.snapshot.api.ArchivesApi;
import io.sampo.cluster.operations.snapshot.api.BackupsApi;
import io.sampo.cluster.operations.snapshot.api.ShardCollectionOrNodeRef;
import io.sampo.cluster.operations.snapshot.backup.BackupPeers;
import io.sampo.cluster.operations.snapshot.backup.BackupRequest;
import io.sampo.cluster.operations.snapshot.backup.BackupRequest.StoredRange;
import io.sampo.cluster.operations.snapshot.backup.BackupService;
import io.sampo.cluster.operations.snapshot.moment.Moment;
import io.sampo.cluster.operations.snapshot.moment.MomentParser;
import io.sampo.cluster.operations.snapshot.restore.RestorePlan;
import io.sampo.cluster.operations.snapshot.restore.RestoreService;
import io.sampo.cluster.operations.snapshot.restore.RestoreSource;
import io.sampo.shard.actor.VersionVectorCodec;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.FutureExceptionUnwrapper;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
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

  /** How long a restore waits for the writes up to its moment. */
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(30);

  /** A later moment is in the future on every peer's clock, or nearly so. */
  private static final long MAX_SKEW_MILLIS = 1_000;

  /** Operations in one response to another peer. */
  private static final long MAX_RESPONSE_BYTES = 1L << 20;

  private final ArchiveContext node;
  private final RestoreService restores;
  private final BackupPeers peers;
  private final Archivers archivers;
  private final ArchiverClient client;
  private final ArchiveReader reader;

  private ArchiveService(ArchiveContext node, RestoreService restores) {
    this.node = node;
    this.restores = restores;
    peers = node.backups().peers();
    archivers = new Archivers(node);
    client = new ArchiverClient(node, archivers, peers);
    reader = new ArchiveReader(node);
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
    return new ArchiveSource(node, job, source, () -> inspect(source.collection()));
  }

  @Override
  public CompletionStage<List<Archive>> list() {
    return node.async(
        () -> index(archiving()).archives(collection -> node.archived(collection).isPresent()));
  }

  /** Lists all stores. The range of an idle collection goes on beyond its last chunk. */
  private ArchiveIndex index(List<BackupRequest.Archiving> active) {
    var byChain = new HashMap<UUID, List<StoredRange>>();
    addAll(storedRanges(Set.of()), byChain);
    var responses = peers.askOthers(new BackupRequest.ListRanges(Set.copyOf(byChain.keySet())));
    responses.byPeer().values().forEach(listing -> addAll(listing.ranges(), byChain));
    for (var archiving : active) {
      var ranges = byChain.get(archiving.chain());
      if (ranges != null) {
        ranges.add(extend(ranges.removeLast(), archiving));
      } else if (archiving.chain() != null && responses.missing().isEmpty()) {
        var _ = client.inspect(archiving.collection()); // its descriptor is lost
      }
    }
    return new ArchiveIndex(
            byChain.values().stream().flatMap(List::stream).toList(), responses.missing())
        .withoutCopies(collection -> node.session(collection).map(ArchiveSession::owner));
  }

  private static void addAll(List<StoredRange> ranges, Map<UUID, List<StoredRange>> byChain) {
    byChain.putAll(
        ranges.stream()
            .collect(
                Collectors.groupingBy(
                    StoredRange::chain, Collectors.toCollection(ArrayList::new))));
  }

  /** Goes on to the archiver's newest moment, unless the store lacks chunks that it has written. */
  private StoredRange extend(StoredRange last, BackupRequest.Archiving archiving) {
    if (last.fromMillis() == Long.MAX_VALUE || last.toMillis() >= archiving.newestMillis()) {
      return last;
    }
    if (last.damaged() || last.toMillis() < archiving.storedMillis()) {
      var _ = client.inspect(last.collection());
      return last;
    }
    return last.until(archiving.newestMillis(), last.endReason(), false);
  }

  private List<StoredRange> storedRanges(Set<UUID> known) {
    return node.repository().chains(known).stream()
        .gather(Gatherers.mapConcurrent(ArchiveRepository.MAX_CONCURRENT_READS, this::ranges))
        .flatMap(List::stream)
        .toList();
  }

  private List<StoredRange> ranges(Chain chain) {
    return ChainRanges.of(
        chain,
        node.self(),
        chain
            .newestBase()
            .map(base -> node.repository().line(chain, base.chunk(), Long.MAX_VALUE)));
  }

  private List<BackupRequest.Archiving> archiving() {
    var all = new ArrayList<>(archivers.describe());
    if (all.size() < archivers.collections().size()) {
      for (var listing : peers.askOthers(new BackupRequest.ListArchiving()).byPeer().values()) {
        all.addAll(listing.collections());
      }
    }
    return all;
  }

  @Override
  public CompletionStage<List<Status>> status() {
    return node.async(
        () -> {
          var known = new HashMap<UUID, Status>();
          archiving().forEach(one -> known.put(one.collection(), one.status()));
          return archivers.collections().stream()
              .map(
                  entry ->
                      Objects.requireNonNullElseGet(known.get(entry.uuid()), () -> unknown(entry)))
              .toList();
        });
  }

  private Status unknown(CollectionEntry entry) {
    var peer = archivers.peerOf(entry.uuid()).orElse(null);
    return new Status(
        entry.name(),
        peer,
        null,
        node.interval().toMillis(),
        peer == null
            ? "No peer archives it yet"
            : "Peer " + peer + ", which archives it, does not respond",
        null);
  }

  @Override
  public List<Status> localStatus() {
    return archivers.describe().stream().map(BackupRequest.Archiving::status).toList();
  }

  @Override
  public CompletionStage<Restored> restore(@Nullable String source, String at, String name) {
    var moment = moment(at);
    requireNew(name);
    return node.async(() -> select(source, moment, name))
        .thenCompose(
            selected ->
                peers
                    .ask(selected.range().peer(), selected.request())
                    .thenApply(
                        _ ->
                            new Restored(
                                selected.range().name(), name, selected.request().atMillis())));
  }

  /** Returns empty for the latest moment. */
  private OptionalLong moment(String text) {
    var now = Instant.ofEpochMilli(node.nowMillis());
    return switch (MomentParser.parse(text, now, ZoneId.systemDefault())) {
      case Moment.Latest() -> OptionalLong.empty();
      case Moment.At(var time) -> OptionalLong.of(time.toEpochMilli());
      case Moment.Unconfirmed(var reason, var choices) ->
          throw new RejectedException(
              new Rejection.BadInput(
                  "The time '%s' %s. Send the one that you mean: %s"
                      .formatted(
                          text,
                          reason,
                          choices.stream()
                              .map(Moment.Choice::label)
                              .collect(Collectors.joining(" or ")))));
    };
  }

  private void requireNew(String name) {
    var state = node.catalog().state();
    if (state.resolve(name).isPresent()) {
      throw new RejectedException(
          new Rejection.AlreadyExists(
              "Collection `%s` already exists. A restore to a moment needs a new name"
                  .formatted(name)));
    }
    RestorePlan.checkTarget(new ShardCollectionOrNodeRef.OfCollection(name), state);
    if (!restores.isDurable()) {
      throw new RejectedException(
          new Rejection.BadRequest(
              "A peer runs an earlier version or has not been reached yet. Upgrade or start it first"));
    }
  }

  private record Selection(StoredRange range, BackupRequest.RestoreMoment request) {}

  private Selection select(@Nullable String source, OptionalLong moment, String target) {
    var all = index(archiving());
    var name =
        source == null ? all.soleName(moment.orElse(Long.MAX_VALUE)) : resolve(source, moment, all);
    var index = all.only(name);
    // Even a listed moment needs that, because it may be from a copy that has taken the chain.
    var own = index.ranges().stream().map(StoredRange::collection).distinct();
    for (var entry : own.flatMap(collection -> node.archived(collection).stream()).toList()) {
      client.flush(entry, moment.orElse(0), FLUSH_TIMEOUT).join();
      index = index(List.of()).only(name);
    }
    index.damaged().forEach(collection -> client.inspect(collection).join());
    long atMillis = moment.isPresent() ? moment.getAsLong() : index.latest();
    var range = index.at(atMillis);
    return new Selection(
        range,
        new BackupRequest.RestoreMoment(range.collection(), range.chain(), atMillis, target));
  }

  /** An alias may have taken the name of a deleted collection, which it meant at the moment. */
  private String resolve(String name, OptionalLong moment, ArchiveIndex all) {
    return moment.isPresent() && all.covers(name, moment.getAsLong())
        ? name
        : node.catalog().state().aliases().getOrDefault(name, name);
  }

  @Override
  public CompletionStage<Boolean> delete(String nameOrId) {
    return node.async(
        () -> {
          var index = index(List.of()).only(nameOrId);
          index.requireOneCollection();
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
    var expirer = new ChainExpirer(node);
    node.repository().list(collection).damaged().forEach(expirer::remove);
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
      var cause = FutureExceptionUnwrapper.cause(e);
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
  public BackupsApi.Verification verify(UUID collection, String backup) {
    var active = archiving();
    for (var chain : node.repository().chainsOf(collection)) {
      for (var base : chain.bases()) {
        if (base.backup().equals(backup)) {
          long storedMillis =
              active.stream()
                  .filter(archiving -> chain.id().equals(archiving.chain()))
                  .mapToLong(BackupRequest.Archiving::storedMillis)
                  .max()
                  .orElse(0);
          var verified =
              ArchiveSource.reporting(
                  () -> inspect(collection),
                  () -> new ChainInspector(node).verify(chain, base, storedMillis));
          if (base.problem().isPresent()) {
            inspect(collection); // the files have returned
          }
          return verified;
        }
      }
    }
    return new BackupsApi.Verification(0, 0, 0);
  }

  @Override
  public void inspectBases() {
    try {
      node.backups().forgetDamage();
      node.repository().chains(Set.of()).stream()
          .filter(new ChainInspector(node)::hasOutdatedBase)
          .map(Chain::collection)
          .distinct()
          .forEach(this::inspect);
    } catch (RejectedException | StorageException e) {
      LOG.warn("Cannot inspect the bases of the archives: {}", e.getMessage());
    }
  }

  /**
   * Has damage recorded before its finder reports it, so that the ranges show it. This peer does
   * that for the chains that no archiver of its cluster sees. Blocks, and never throws.
   */
  private void inspect(UUID collection) {
    client.inspect(collection).join();
    var archiver = archivers.peerOf(collection);
    if (archiver.equals(Optional.of(node.self()))) {
      return;
    }
    try {
      node.backups().forgetDamage();
      node.repository().chainsOf(collection).stream()
          .filter(chain -> chain.end() != null || !archiver.equals(Optional.of(chain.peer())))
          .forEach(new ChainInspector(node)::inspect);
    } catch (RejectedException | StorageException e) {
      LOG.warn("Cannot record the damage of archive {}: {}", collection, e.getMessage());
    }
  }

  @Override
  public CompletionStage<?> handle(BackupRequest.OfArchive<?> request) {
    return node.async(
        () ->
            switch (request) {
              case BackupRequest.ListRanges(var known) ->
                  new BackupRequest.Ranges(storedRanges(known));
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
                    ArchiveSource.plan(node, restore, () -> inspect(restore.collection())));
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
