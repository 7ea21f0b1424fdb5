package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.CatalogGate;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.ViewLostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Starts a read again if its steps may not fit together. That is the case if a resharding changed
 * the hash ring while it ran, so that its shards may have lost or gained points, or if it has lost
 * the view of a shard.
 */
public record ReadRetrier(RoutingTable routes, ClusterMembershipView peers, Scheduler scheduler) {
  /** Bounds retries, so that consecutive reshardings cannot keep a slow read running forever. */
  private static final int MAX_ATTEMPTS = 4;

  /** Bounds the attempts of a read that keeps losing views to some seconds. */
  private static final int MAX_LOST_VIEWS = 500;

  private static final Backoff BACKOFF = Backoff.ofMillis(1, 16);

  /**
   * Runs a read, and starts it again if necessary.
   *
   * @param read resolves its shards on each call; may throw a rejection
   */
  public <T> CompletionStage<T> read(String collection, Supplier<CompletionStage<T>> read) {
    return readWithViews(collection, read, 1);
  }

  private <T> CompletionStage<T> readWithViews(
      String collection, Supplier<CompletionStage<T>> read, int attempt) {
    return read(collection, read, MAX_ATTEMPTS)
        .exceptionallyCompose(failure ->
            ViewLostException.matches(failure) && attempt < MAX_LOST_VIEWS
                ? scheduler
                    .pause(BACKOFF.after(attempt))
                    .thenCompose(_ -> readWithViews(collection, read, attempt + 1))
                : CompletableFuture.failedStage(failure));
  }

  /**
   * Runs a paged read. It can start again only during its first page, and fails during a later one.
   */
  public <T> CompletionStage<ResultPage<T>> pages(
      String collection, Supplier<CompletionStage<ResultPage<T>>> read) {
    return read(
        collection,
        () -> {
          // Later pages are of the same collection, even if an alias moves.
          var name = routes.of(collection).entry().name();
          long version = routes.readVersion(name);
          return read.get()
              .thenApply(first ->
                  first.intercept(load ->
                      load.get()
                          .thenApply(page -> {
                            if (routes.readVersion(name) != version) {
                              throw resharded(collection);
                            }
                            return page;
                          })));
        });
  }

  private static RejectedException resharded(String collection) {
    return RejectedException.shardUnavailable(
        "the number of shards of " + collection + " has changed during the read");
  }

  private <T> CompletionStage<T> read(
      String collection, Supplier<CompletionStage<T>> read, int attempts) {
    if (attempts == 0) {
      return CompletableFuture.failedFuture(resharded(collection));
    }
    long version = routes.readVersion(collection);
    var before = routes.find(collection);
    CompletionStage<T> response;
    try {
      response = read.get();
    } catch (RejectedException e) {
      return CompletableFuture.failedFuture(e);
    }
    // A peer that was paused or down may have missed a resharding.
    return response
        .handle((_, _) -> peers.mayHaveMissedMetadata())
        .thenCompose(wasInDoubt ->
            new CatalogGate(peers, scheduler)
                .pass(() ->
                    routes.readVersion(collection) == version
                            && !(wasInDoubt && hasOtherKeys(collection, before))
                        ? response
                        : read(collection, read, attempts - 1)));
  }

  /** A peer that has just caught up may have read a fallback key that its tenant has left. */
  private boolean hasOtherKeys(String collection, Optional<CollectionEntry> before) {
    var now = routes.find(collection);
    return !now.equals(before)
        && !now.map(ReadRetrier::readableKeys).equals(before.map(ReadRetrier::readableKeys));
  }

  private static List<ShardKeyEntry> readableKeys(CollectionEntry entry) {
    return entry.keys().stream()
        .filter(key -> key.shards().stream().allMatch(shard -> servesReads(entry, shard)))
        .toList();
  }

  private static boolean servesReads(CollectionEntry entry, int shard) {
    return entry.shards().getOrDefault(shard, Map.of()).values().stream()
        .anyMatch(ReplicaState::servesReads);
  }
}
