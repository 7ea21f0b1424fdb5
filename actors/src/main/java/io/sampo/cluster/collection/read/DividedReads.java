package io.sampo.cluster.collection.read;

import io.sampo.cluster.collection.api.ResultPage;
import io.sampo.cluster.collection.routing.RoutingTable;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.replication.PeerView;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Reads again when points have changed their shards during a read. The shards that it asked may
 * have forgotten them, or got others.
 */
public record DividedReads(RoutingTable routes, PeerView peers, Scheduler scheduler) {
  private static final Duration POLL = Duration.ofMillis(20);

  /** Three seconds; a peer that learns nothing in them answers by what it knows. */
  private static final int MOST_POLLS = 150;

  /** Reshardings that follow each other do not keep a slow read going for ever. */
  private static final int MOST_ATTEMPTS = 4;

  /**
   * The answer of a read that asked the right shards.
   *
   * @param read finds its shards each time that it is called; may throw a refusal
   */
  public <T> CompletionStage<T> read(String collection, Supplier<CompletionStage<T>> read) {
    return read(collection, read, MOST_ATTEMPTS);
  }

  /**
   * The same for the first page of a result. Later pages cannot begin again, so they fail if points
   * have changed their shards.
   */
  public <T> CompletionStage<ResultPage<T>> pages(
      String collection, Supplier<CompletionStage<ResultPage<T>>> read) {
    return read(
        collection,
        () -> {
          long version = routes.readVersion(collection);
          return read.get()
              .thenApply(
                  first ->
                      first.intercept(
                          load ->
                              load.get()
                                  .thenApply(
                                      page -> {
                                        if (routes.readVersion(collection) != version) {
                                          throw resharded(collection);
                                        }
                                        return page;
                                      })));
        });
  }

  private static RefusedException resharded(String collection) {
    return new RefusedException(
        new Refusal.ShardUnavailable(
            "the number of shards of " + collection + " has changed during the read"));
  }

  private <T> CompletionStage<T> read(
      String collection, Supplier<CompletionStage<T>> read, int attempts) {
    if (attempts == 0) {
      return CompletableFuture.failedFuture(resharded(collection));
    }
    long version = routes.readVersion(collection);
    CompletionStage<T> answer;
    try {
      answer = read.get();
    } catch (RefusedException e) {
      return CompletableFuture.failedFuture(e);
    }
    return answer
        .handle((_, _) -> MOST_POLLS)
        .thenCompose(this::informed)
        .thenCompose(
            _ ->
                routes.readVersion(collection) == version
                    ? answer
                    : read(collection, read, attempts - 1));
  }

  /** A resharding waits for living peers alone, so not for one that was paused or down. */
  private CompletionStage<Void> informed(int polls) {
    return polls > 0 && peers.mayHaveMissedMetadata()
        ? scheduler.pause(POLL).thenCompose(_ -> informed(polls - 1))
        : CompletableFuture.completedFuture(null);
  }
}
