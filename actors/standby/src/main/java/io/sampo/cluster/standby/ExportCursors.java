package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.SwitchoverPoint;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.Gap;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where in its own feed a diverged collection's export begins. That is after the operations
 * that the remote has received, or at this cluster's last promotion or switchover if that is later.
 * Earlier operations came from the remote, or were discarded when the collection last began to
 * follow it. Methods block.
 */
record ExportCursors(Site site) {
  private static final Logger LOG = LoggerFactory.getLogger(ExportCursors.class);

  /**
   * How long a promotion waits for the cursors. It is urgent, and a missing cursor only makes a
   * later export include too much.
   */
  private static final Duration MAX_PROMOTION_DELAY = Duration.ofSeconds(5);

  private static final int MAX_CONCURRENT_COLLECTIONS = 16;

  /**
   * Returns the command that records the present end of a collection's own feed, before the
   * collection becomes writable.
   */
  CatalogCommand mark(UUID collection) {
    var cursor = CommandSizes.storable(site.feed().head(collection, null).encode());
    return StandbyKey.switchover(collection).set(new SwitchoverPoint(cursor, site.state().index()));
  }

  /** Returns the {@link #mark} of each followed collection whose replicas respond in time. */
  List<CatalogCommand> markFollowed() {
    var state = site.state();
    var waiting =
        state.collections().values().stream()
            .filter(entry -> StandbyRules.writerTerm(state, entry.uuid()) != 0)
            .collect(Collectors.toCollection(ConcurrentLinkedQueue::new));
    int followed = waiting.size();
    var marks = new ConcurrentLinkedQueue<CatalogCommand>();
    var workers =
        Stream.generate(
                () -> CompletableFuture.runAsync(() -> markEach(waiting, marks), site.executor()))
            .limit(MAX_CONCURRENT_COLLECTIONS)
            .toArray(CompletableFuture<?>[]::new);
    site.await(
        site.scheduler()
            .within(MAX_PROMOTION_DELAY, CompletableFuture.allOf(workers))
            .exceptionally(_ -> null));
    waiting.clear();
    var found = List.copyOf(marks);
    if (found.size() < followed) {
      LOG.warn(
          "{} collections have shards that do not respond. If this cluster follows its source again, their exports may include points that it has received from there",
          followed - found.size());
    }
    return found;
  }

  private void markEach(Queue<CollectionEntry> waiting, Queue<CatalogCommand> marks) {
    for (var entry = waiting.poll(); entry != null; entry = waiting.poll()) {
      try {
        marks.add(mark(entry.uuid()));
      } catch (RejectedException e) {
        LOG.debug("Cannot read the feed of collection {}: {}", entry.name(), e.getMessage());
      }
    }
  }

  /**
   * Returns the cursor at which a diverged collection's export begins. Returns empty if the remote
   * may lack any of its points, so that all must be exported.
   */
  Optional<FeedCursor> find(UUID collection, Remote remote, Listing.Item source) {
    if (!collection.equals(source.promotedFrom())) {
      return Optional.empty();
    }
    var received =
        Optional.ofNullable(remote.call(new SourceRequest.GetHistory(source.id())).received())
            .map(FeedCursor::decode);
    return StandbyKey.switchover(collection)
        .get(site.state())
        .map(SwitchoverPoint::cursor)
        .map(FeedCursor::decode)
        .filter(promotion -> received.filter(cursor -> cursor.covers(promotion)).isEmpty())
        .filter(_ ->
            checkpointIn(source.id(), collection)
                .filter(last -> !isRolledBack(remote, last))
                .isPresent())
        .or(() -> received);
  }

  /**
   * Returns a local collection's checkpoint, if its cursor is in the feed of the remote's
   * collection {@code source}.
   */
  Optional<Checkpoint> checkpointIn(UUID source, UUID collection) {
    return StandbyKey.checkpoint(collection)
        .get(site.state())
        .filter(last ->
            last.cursor() != null && FeedCursor.decode(last.cursor()).collection().equals(source));
  }

  /**
   * Returns true if the remote has lost writes that it sent before this checkpoint. The export must
   * then include operations from before the promotion.
   */
  private static boolean isRolledBack(Remote remote, Checkpoint last) {
    var known =
        new SourceRequest.Known(Objects.requireNonNull(last.cursor()), last.sourceIndex(), "");
    return remote.call(new SourceRequest.Read(known, 0, true)).rollback() == Gap.Rollback.WRITES;
  }
}
