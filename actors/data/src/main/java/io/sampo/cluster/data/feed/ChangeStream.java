package io.sampo.cluster.data.feed;

import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.admission.Admission;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the change stream. For each request, it runs rounds of the feed until one yields changes
 * or the request's timeout has passed. Thread-safe.
 */
public final class ChangeStream implements ChangesApi {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeStream.class);

  /**
   * The most requests that may run or wait on this peer, which is a quarter of its REST
   * connections.
   */
  private static final int MAX_READERS = 1024;

  /**
   * The minimum time for which a request retries an unavailable shard, even if its own timeout is
   * shorter.
   */
  private static final Duration MIN_PATIENCE = Duration.ofSeconds(2);

  /**
   * The heap to reserve per character of an encoded cursor. It covers the decoded cursor and the
   * next one.
   */
  private static final long CURSOR_BYTES_PER_CHAR = 8;

  private final ChangesAdmission admission;
  private final ClusterFeed feed;
  private final Executor executor;
  private final ReaderPlaces readers = new ReaderPlaces(MAX_READERS);

  /**
   * Hashes of the requests whose gaps have been logged. Each is logged once, because a client may
   * repeat a failed request for ever.
   */
  private final Set<Integer> loggedGaps = ConcurrentHashMap.newKeySet();

  private volatile boolean stopping;

  /** Creates the stream; {@code executor} runs tasks that block. */
  public ChangeStream(Catalog catalog, ClusterFeed feed, Admission limits, Executor executor) {
    this.admission = new ChangesAdmission(catalog, limits);
    this.feed = feed;
    this.executor = executor;
  }

  @Override
  public CompletionStage<Page> read(String collection, Request request, RequestContext context) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(_ -> start(collection, request, context))
        .whenComplete((_, failure) -> {
          if (failure != null
              && failure.getCause() instanceof RejectedException rejected
              && rejected.rejection() instanceof Rejection.Gone(var reason)) {
            logGap(collection, request, reason);
          }
        });
  }

  private void logGap(String collection, Request request, String reason) {
    if (loggedGaps.size() >= MAX_READERS) {
      loggedGaps.clear();
    }
    if (loggedGaps.add(Objects.hash(collection, request.cursor(), reason))) {
      LOG.info("A reader of the changes of collection {} has a gap: {}", collection, reason);
    }
  }

  /**
   * Returns the encoded cursor with which a client reads the changes after a cursor of the feed.
   */
  public static String cursorOf(String collection, FeedCursor position) {
    return StreamCursor.at(collection, position, null).encode();
  }

  /**
   * Fails the requests that are waiting for changes, and any that would wait later, so that they do
   * not delay a shutdown.
   */
  public void stopWaiting() {
    stopping = true;
    feed.waiter().wakeAll();
  }

  /** Exchanges the request's place for a reader's, before the request waits for a thread. */
  private CompletionStage<Page> start(String collection, Request request, RequestContext context) {
    var entry = admission.resolve(collection);
    var cursor = decode(request.cursor(), context.memory());
    var keys = cursor == null ? request.keys() : cursor.feed().keys();
    var selected = keys == null ? Set.of() : Set.copyOf(keys);
    var reader = readers.take(context.place().holder().selecting(entry.name(), selected));
    context.place().close();
    return CompletableFuture.completedFuture(reader)
        .thenApplyAsync(_ -> respond(collection, cursor, request, context, reader), executor)
        .whenComplete((_, _) -> reader.close());
  }

  private static @Nullable StreamCursor decode(@Nullable String text, Reservation memory) {
    if (text == null) {
      return null;
    }
    memory.grow(CURSOR_BYTES_PER_CHAR * text.length());
    return StreamCursor.decode(text);
  }

  private Page respond(
      String collection,
      @Nullable StreamCursor from,
      Request given,
      RequestContext context,
      ReaderPlaces.Reader reader) {
    if (from != null) {
      var cursor = admission.checkCursor(collection, from, given, context.rights());
      var request = admission.admit(admission.resolve(collection), given);
      var page = poll(cursor, request, request.timeout(), context.memory(), reader);
      // Rights follow names, and an alias may have passed to another collection meanwhile.
      admission.checkCollection(collection, cursor);
      return page;
    }
    var entry = admission.resolve(collection);
    var keys = admission.selectKeys(collection, given, context.rights());
    var request = admission.admit(entry, given);
    var scan = request.start() == Start.SCAN ? StreamCursor.Scan.START : null;
    var cursor = StreamCursor.at(collection, feed.head(entry.uuid(), keys), scan);
    return scan == null
        ? new Page(List.of(), cursor.encode(), false, 0, false)
        : poll(cursor, request, Duration.ZERO, context.memory(), reader);
  }

  private Page poll(
      StreamCursor start,
      Request request,
      Duration timeout,
      Reservation memory,
      ReaderPlaces.Reader reader) {
    var deadline = Deadline.in("Changes", timeout);
    var patience =
        Deadline.in("Changes", timeout.compareTo(MIN_PATIENCE) > 0 ? timeout : MIN_PATIENCE);
    var cursor = start;
    boolean waited = false;
    while (true) {
      feed.awaitContact();
      var round = feed.begin(cursor.feed(), cursor::required);
      checkContinuous(round, cursor);
      feed.requireReadable(round.plan());
      var result = new PageBuilder(feed, round, cursor, request, memory).build();
      boolean hasAdvanced =
          !result.next().feed().positions().equals(round.plan().cursor().positions())
              || !Objects.equals(result.next().scan(), cursor.scan());
      cursor = result.next();
      var failure = result.failure();
      var limit = result.hasMore() ? patience : deadline;
      boolean isOver = limit.remainingNanos() <= 0 || reader.displaced().isDone();
      if (!result.changes().isEmpty() || (isOver && (failure == null || hasAdvanced))) {
        return new Page(
            result.changes(), cursor.encode(), result.hasMore(), result.pending(), waited);
      }
      if (failure != null && isOver) {
        throw new RejectedException(
            failure instanceof Rejection.Internal || failure instanceof Rejection.Unavailable
                ? new Rejection.ShardUnavailable(failure.what())
                : failure);
      }
      if (!hasAdvanced || !result.hasMore()) {
        if (stopping) {
          throw LocalFeed.unavailable("this peer is shutting down");
        }
        feed.waiter().await(round, result.hasMore(), limit, reader.displaced());
        waited = true;
      }
    }
  }

  private void checkContinuous(FeedRound round, StreamCursor cursor) {
    var gap =
        Optional.ofNullable(round.plan().gap())
            .or(() -> cursor.feed().migration().findLoss(round.plan(), cursor::required))
            .or(() -> feed.findLoss(round, round.sources().behind(), cursor::required));
    if (gap.isPresent()) {
      throw gone(gap.get().reason());
    }
  }

  static RejectedException gone(String reason) {
    return new RejectedException(new Rejection.Gone(reason + ". Start again with a scan"));
  }
}
