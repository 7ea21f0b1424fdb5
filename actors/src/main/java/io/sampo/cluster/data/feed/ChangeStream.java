package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.access.Rights;
import io.sampo.cluster.data.collection.read.RequestVectorValidator;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** The change stream: it checks a request, and runs rounds until one has a page. Thread-safe. */
public final class ChangeStream implements ChangesApi {
  /** Requests that may run or wait on this peer: a quarter of its REST connections. */
  private static final int MAX_READERS = 1024;

  /** How long a request tries an unavailable shard, even if it does not wait for changes. */
  private static final Duration MIN_PATIENCE = Duration.ofSeconds(2);

  private final Catalog catalog;
  private final ClusterFeed feed;
  private final Executor executor;
  private final Semaphore readers = new Semaphore(MAX_READERS);
  private volatile boolean stopping;

  /** Creates the stream; {@code executor} runs tasks that block. */
  public ChangeStream(Catalog catalog, ClusterFeed feed, Executor executor) {
    this.catalog = catalog;
    this.feed = feed;
    this.executor = executor;
  }

  @Override
  public CompletionStage<Page> read(
      String collection, Request request, Rights rights, Reservation memory) {
    if (!readers.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new RejectedException(
              new Rejection.Overloaded("too many requests are waiting for changes")));
    }
    return CompletableFuture.supplyAsync(
            () -> respond(collection, request, rights, memory), executor)
        .whenComplete((_, _) -> readers.release());
  }

  /** Returns the stream's cursor at a position of the feed. */
  public static String cursorOf(String collection, FeedCursor position) {
    return new StreamCursor(collection, position, Map.of(), Map.of(), null).encode();
  }

  /** Fails the requests that wait, now and later, so that they do not delay a shutdown. */
  public void stopWaiting() {
    stopping = true;
    feed.wakeAll();
  }

  private Page respond(String collection, Request request, Rights rights, Reservation memory) {
    var entry = resolve(collection);
    var text = request.cursor();
    if (text != null) {
      var cursor = StreamCursor.decode(text);
      checkKeys(cursor, request);
      checkRights(collection, cursor.feed().keys(), rights);
      checkCollection(collection, cursor);
      checkRequest(resolve(collection), request);
      return poll(cursor, request, request.timeout(), memory);
    }
    var named = request.keys() == null ? null : new LinkedHashSet<>(request.keys());
    var keys = named == null ? rights.shardKeys(collection).orElse(null) : named;
    checkRights(collection, keys, rights);
    checkRequest(entry, request);
    if (keys != null) {
      checkExist(entry, keys, named != null);
    }
    var scan = request.start() == Start.SCAN ? StreamCursor.Scan.START : null;
    var cursor =
        new StreamCursor(entry.name(), feed.head(entry.uuid(), keys), Map.of(), Map.of(), scan);
    return scan == null
        ? new Page(List.of(), cursor.encode(), false, 0)
        : poll(cursor, request, Duration.ZERO, memory);
  }

  private CollectionEntry resolve(String collection) {
    return catalog
        .state()
        .resolve(collection)
        .orElseThrow(() -> new RejectedException(Rejection.NotFound.collection(collection)));
  }

  private static void checkRequest(CollectionEntry entry, Request request) {
    if (entry.config().settings().changeRetention().isEmpty()) {
      throw badRequest(
          "collection `%s` has no change stream; set `sampo_changes` in its metadata, as in {\"retain_sec\": 3600}"
              .formatted(entry.name()));
    }
    RequestVectorValidator.selected(entry.config().params(), request.vectors());
  }

  /** A token may name keys that are created later, but a request must not hide a typing error. */
  private static void checkExist(CollectionEntry entry, Set<ShardKey> keys, boolean areNamed) {
    if (keys.isEmpty()) {
      throw badRequest("`shard_key` names no key");
    }
    for (var key : keys) {
      if (!entry.isKeyed() || (areNamed && entry.key(key).isEmpty())) {
        throw new RejectedException(
            new Rejection.NotFound("Shard key %s not found".formatted(key.shown())));
      }
    }
  }

  private static void checkKeys(StreamCursor cursor, Request request) {
    if (request.keys() != null && !Set.copyOf(request.keys()).equals(cursor.feed().keys())) {
      throw badRequest("the cursor follows other shard keys than `shard_key` names");
    }
  }

  /** The keys of a cursor are not secret, so they are checked at every request. */
  private static void checkRights(String collection, @Nullable Set<ShardKey> keys, Rights rights) {
    var own = rights.shardKeys(collection).orElse(null);
    if (own != null && (keys == null || !own.containsAll(keys))) {
      var lacking =
          keys == null
              ? "all shard keys"
              : "shard key "
                  + keys.stream()
                      .filter(key -> !own.contains(key))
                      .findFirst()
                      .orElseThrow()
                      .shown();
      throw new RejectedException(
          new Rejection.Forbidden(
              "Access to %s of collection %s is required".formatted(lacking, collection)));
    }
  }

  private void checkCollection(String collection, StreamCursor cursor) {
    var uuid = cursor.feed().collection();
    if (!resolve(collection).uuid().equals(uuid)) {
      // This peer may lag. The index of another cluster's cursor never comes.
      FeedPeers.join(
          catalog.await(cursor.feed().index(), FeedPeer.CATALOG_TIMEOUT).handle((_, _) -> true));
    }
    var entry = resolve(collection);
    if (!entry.uuid().equals(uuid)) {
      throw entry.name().equals(cursor.name())
          ? gone("the cursor is of an earlier collection with this name, or of another cluster")
          : badRequest("the cursor belongs to another collection");
    }
  }

  private Page poll(StreamCursor start, Request request, Duration timeout, Reservation memory) {
    var deadline = Deadline.in("Changes", timeout);
    var patience =
        Deadline.in("Changes", timeout.compareTo(MIN_PATIENCE) > 0 ? timeout : MIN_PATIENCE);
    var cursor = start;
    while (true) {
      var round = feed.begin(cursor.feed(), cursor::required);
      checkContinuous(round, cursor);
      var result = new PageBuilder(feed, round, cursor, request, memory).build();
      boolean hasAdvanced =
          !result.next().feed().positions().equals(round.plan().cursor().positions())
              || !Objects.equals(result.next().scan(), cursor.scan());
      cursor = result.next();
      var failure = result.failure();
      var limit = result.hasMore() ? patience : deadline;
      if (!result.changes().isEmpty()
          || (limit.remainingNanos() <= 0 && (failure == null || hasAdvanced))) {
        return new Page(result.changes(), cursor.encode(), result.hasMore(), result.pending());
      }
      if (failure != null && limit.remainingNanos() <= 0) {
        throw new RejectedException(
            failure instanceof Rejection.Internal(var what)
                ? new Rejection.ShardUnavailable(what)
                : failure);
      }
      if (!hasAdvanced || !result.hasMore()) {
        if (stopping) {
          throw LocalFeed.unavailable("this peer is shutting down");
        }
        feed.await(round, result.hasMore(), limit);
      }
    }
  }

  private void checkContinuous(FeedRound round, StreamCursor cursor) {
    var gap = round.plan().gap();
    if (gap != null) {
      throw gone(gap.reason());
    }
    for (var log : round.sources().behind()) {
      if (feed.peers().areLost(round.plan(), log, cursor.required(log))) {
        throw gone("shard %s has lost writes that this cursor has seen".formatted(log.shard()));
      }
    }
  }

  static RejectedException gone(String reason) {
    return new RejectedException(new Rejection.Gone(reason + ". Start again with a scan"));
  }

  private static RejectedException badRequest(String what) {
    return new RejectedException(new Rejection.BadRequest(what));
  }
}
