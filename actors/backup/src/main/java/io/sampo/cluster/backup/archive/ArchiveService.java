package io.sampo.cluster.backup.archive;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.ArchivesApi.Restored;
import io.sampo.cluster.api.moment.Moment;
import io.sampo.cluster.api.moment.MomentParser;
import io.sampo.cluster.backup.incremental.BackupService;
import io.sampo.cluster.backup.restore.RestorePlan;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.restore.RestoreSource;
import io.sampo.cluster.backup.task.FailureLog;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.backup.task.Warnings;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Routes each request for an archive to the peer that writes or stores it, and runs this peer's
 * part of it.
 */
public final class ArchiveService implements ArchivesApi {
  /**
   * How far in the future a flush waits for its moment. That allows for a requesting peer whose
   * clock is slightly ahead.
   */
  private static final long MAX_SKEW_MILLIS = 1_000;

  /** How long a restore waits until the writes up to its moment are archived. */
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(30);

  private final ArchiveContext context;
  private final PeerTasks peers;
  private final Archivers archivers;
  private final ArchiveLister lister;
  private final ArchiverClient client;
  private final ArchiveVerifier verifier;

  public ArchiveService(ArchiveContext context, ArchiverClient client) {
    this.context = context;
    this.client = client;
    peers = context.peers();
    archivers = new Archivers(context, client.archivers());
    lister = new ArchiveLister(context, archivers, client);
    verifier = new ArchiveVerifier(context, client, lister);
  }

  /**
   * Starts serving the calls of archives.
   *
   * @param vacuum rewrites a replica without its deleted data; false if this peer does not have it
   */
  public void serve(RestoreService restores, Function<ReplicaId, CompletionStage<Boolean>> vacuum) {
    var tasks = context.tasks();
    peers.serve(
        ArchiveCalls.LIST_RANGES,
        tasks,
        list -> new ArchiveCalls.Ranges(lister.storedRanges(list)));
    peers.serve(
        ArchiveCalls.LIST_ARCHIVING,
        tasks,
        list ->
            new ArchiveCalls.ArchivingList(
                list.durably() ? archivers.describeDurably() : archivers.describe()));
    peers.serve(
        ArchiveCalls.HAS_CHAIN,
        tasks,
        has -> context.repository().find(has.collection(), has.chain()).isPresent());
    peers.serve(
        ArchiveCalls.HAS_BASE,
        tasks,
        has -> archivers.find(has.collection()).filter(CollectionArchiver::hasBase).isPresent());
    peers.serveAction(
        ArchiveCalls.INSPECT,
        tasks,
        inspect -> archivers.find(inspect.collection()).ifPresent(CollectionArchiver::inspect));
    peers.serve(
        ArchiveCalls.FLUSH, tasks, flush -> flushHere(flush.collection(), flush.untilMillis()));
    peers.serve(
        ArchiveCalls.DELETE_CHAIN,
        tasks,
        delete -> deleteHere(delete.collection(), delete.chain()));
    peers.serve(ArchiveCalls.RESTORE_MOMENT, tasks, moment -> restoreHere(moment, restores));
    peers.serveAction(
        ArchiveCalls.RESTORE_MOMENT_PLAIN, tasks, moment -> restoreHere(moment, restores));
    peers.client().serve(ArchiveCalls.VACUUM, vacuum);
  }

  private Warnings restoreHere(ArchiveCalls.RestoreMoment moment, RestoreService restores) {
    return Warnings.of(
        warnings -> restores.restore(ArchiveSource.plan(context, moment, verifier), warnings));
  }

  /** Starts archiving, once this peer has opened its shards. */
  public void start() {
    archivers.start();
  }

  /**
   * Stops archiving, after storing the last operations. It waits for them only for a limited time.
   */
  public CompletionStage<Void> stop() {
    return context
        .scheduler()
        .within(ArchiverClient.LAST_CHUNK_TIMEOUT, archivers.stop())
        .exceptionally(_ -> null);
  }

  /** Has another peer continue this one's archives, after {@code copy} has sent them. Blocks. */
  public void handOver(PeerId heir, Runnable copy) {
    archivers.handOver(heir, copy);
  }

  /** Opens the source of a running restore that this peer takes over. Blocks. */
  public RestoreSource open(UUID job, RestoreEntry.Source.Archive source) {
    return new ArchiveSource(context, job, source, verifier);
  }

  @Override
  public CompletionStage<List<Archive>> list(Consumer<String> warnings) {
    return context.async(() -> {
      var index = lister.index(lister.archiving(true));
      index.missing().forEach(peer -> warnings.accept(PeerTasks.describeMissing(peer, "ranges")));
      return index.archives(collection -> context.archived(collection).isPresent());
    });
  }

  @Override
  public CompletionStage<List<Status>> status() {
    return context.async(lister::status);
  }

  @Override
  public List<Status> localStatus() {
    return archivers.describe().stream().map(archiving -> archiving.status().describe()).toList();
  }

  @Override
  public CompletionStage<Restored> restore(
      @Nullable String source, String at, String name, Consumer<String> warnings) {
    var moment = parseMoment(at);
    RestorePlan.requireNew(name, context.catalog().state());
    return FailureLog.watch(
        "restore a moment as collection " + name,
        context.async(() -> restoreMoment(source, moment, name, warnings)));
  }

  /** Parses a request's moment. Returns empty if it asks for the latest one. */
  private OptionalLong parseMoment(String text) {
    var now = Instant.ofEpochMilli(context.nowMillis());
    return switch (MomentParser.parse(text, now, ZoneId.systemDefault())) {
      case Moment.Latest() -> OptionalLong.empty();
      case Moment.At(var time) -> OptionalLong.of(time.toEpochMilli());
      case Moment.Unconfirmed(var reason, var choices) ->
          throw RejectedException.badInput(
              "The time '%s' %s. Send the one that you mean: %s"
                  .formatted(
                      text,
                      reason,
                      choices.stream()
                          .map(Moment.Choice::label)
                          .collect(Collectors.joining(" or "))));
    };
  }

  /** Finds the range that contains the moment, and has a peer whose store has it restore it. */
  private Restored restoreMoment(
      @Nullable String source, OptionalLong moment, String target, Consumer<String> warnings) {
    var all = lister.outline(lister.archiving(false));
    var name =
        source == null ? all.soleName(moment.orElse(Long.MAX_VALUE)) : resolve(source, moment, all);
    var own = all.only(name).collections();
    // Flush even if the store has the moment already. A copy of this cluster may have taken the
    // chain and stored it, and the flush makes the archiver notice that.
    for (var entry :
        own.stream().flatMap(collection -> context.archived(collection).stream()).toList()) {
      client.flush(entry, moment.orElse(0), FLUSH_TIMEOUT).join();
    }
    var index = lister.indexOf(own).only(name);
    index.damaged().forEach(collection -> client.inspect(collection).join());
    var candidates = moment.isPresent() ? index : index.lastEras();
    long atMillis = moment.orElseGet(candidates::latest);
    var range = candidates.at(atMillis);
    var request =
        new ArchiveCalls.RestoreMoment(range.collection(), range.chain(), atMillis, target);
    var response = peers.await(range.peer(), ArchiveCalls.RESTORE_MOMENT, request);
    response.texts().forEach(warnings);
    return new Restored(range.name(), Instant.ofEpochMilli(atMillis), target);
  }

  /**
   * Returns the collection that a name means. That is an alias's target, unless a deleted
   * collection had this name at the moment.
   */
  private String resolve(String name, OptionalLong moment, ArchiveIndex all) {
    var target = context.catalog().state().aliases().get(name);
    if (target == null) {
      return name;
    }
    boolean wasCollection =
        moment.isPresent()
            && all.covers(name, moment.getAsLong())
            && lister.indexOf(all.only(name).collections()).covers(name, moment.getAsLong());
    return wasCollection ? name : target;
  }

  @Override
  public CompletionStage<Boolean> delete(String nameOrId) {
    return context.async(() -> {
      var index = lister.outline(List.of()).only(nameOrId);
      index.requireOneCollection();
      index.requireOwn(
          nameOrId,
          context.session(index.ranges().getFirst().collection()).map(ArchiveSession::owner));
      for (var range : index.ranges()) {
        var request = new ArchiveCalls.OfChain(range.collection(), range.chain());
        peers.await(range.peer(), ArchiveCalls.DELETE_CHAIN, request);
      }
      return true;
    });
  }

  private boolean deleteHere(UUID collection, UUID chain) {
    if (context.archived(collection).isPresent()) {
      throw RejectedException.badRequest(
          "The collection is being archived; switch archiving off in sampo_changes first");
    }
    if (context.isBeingRestored(collection)) {
      throw RejectedException.badRequest("The archive is being restored; abort that first");
    }
    // Archiving is off, so this flush ends a chain that is still open.
    archivers.find(collection).ifPresent(CollectionArchiver::flush);
    var listing = context.repository().list(collection);
    var own = context.session(collection).orElse(null);
    if (own != null
        && listing.chains().stream().anyMatch(one -> one.end() == null && one.hasRivalOf(own))) {
      throw RejectedException.badRequest(
          "A copy of this cluster, or its original, is writing the archive; delete it there, or three days after that has stopped");
    }
    var expirer = new ChainExpirer(context);
    listing.damaged().forEach(expirer::remove);
    context.repository().find(collection, chain).ifPresent(expirer::remove);
    return true;
  }

  /** Returns the part of the archives that backups need. */
  public BackupService.Archives verifier() {
    return verifier;
  }

  private boolean flushHere(UUID collection, long untilMillis) {
    long aheadMillis = untilMillis - context.nowMillis();
    if (aheadMillis > 0 && aheadMillis <= MAX_SKEW_MILLIS) {
      context.scheduler().pause(Duration.ofMillis(aheadMillis)).join();
    }
    var archiver = archivers.find(collection);
    archiver.ifPresent(own -> own.flushUntil(untilMillis));
    return archiver.isPresent();
  }
}
