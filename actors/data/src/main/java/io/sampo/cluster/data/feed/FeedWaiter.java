package io.sampo.cluster.data.feed;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Lets a reader wait for new operations, with a long poll to each peer that has one of its sources.
 * Thread-safe.
 */
final class FeedWaiter {
  /** How soon a waiting reader tries an unavailable shard again. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private final FeedPeers peers;
  private final Scheduler scheduler;

  /**
   * The running polls. Readers that wait for the same heads share one, so that the polls of readers
   * that have given up do not pile up.
   */
  private final Map<Wait, CompletableFuture<Void>> waits = new ConcurrentHashMap<>();

  private record Wait(
      PeerId peer, UUID collection, long index, Map<ShardId, VersionVector> heads) {}

  FeedWaiter(FeedPeers peers, Scheduler scheduler) {
    this.peers = peers;
    this.scheduler = scheduler;
  }

  /**
   * Waits until another round may find more, until the deadline, or until {@code stop} completes.
   *
   * @param retries true if a shard was unavailable, which limits the wait to {@link #RETRY_DELAY}
   */
  void await(FeedRound round, boolean retries, Deadline deadline, CompletableFuture<?> stop) {
    var cursor = round.plan().cursor();
    var byPeer = new HashMap<PeerId, Map<ShardId, VersionVector>>();
    // This peer is always polled, because it reports changes of the catalog.
    byPeer.put(peers.self(), new HashMap<>());
    round
        .sources()
        .byLog()
        .forEach((log, source) ->
            byPeer
                .computeIfAbsent(source.peer(), _ -> new HashMap<>())
                .put(log.shard(), source.head().versions()));
    var polls =
        byPeer.entrySet().stream()
            .map(heads ->
                request(
                    new Wait(
                        heads.getKey(), cursor.collection(), cursor.index(), heads.getValue())));
    var requests = Stream.concat(polls, Stream.of(stop)).toArray(CompletableFuture<?>[]::new);
    long nanos =
        Math.min(deadline.remainingNanos(), (retries ? RETRY_DELAY : FeedPeer.MAX_WAIT).toNanos());
    CompletableFuture.anyOf(requests).completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS).join();
  }

  void wakeAll() {
    waits.forEach((wait, request) -> {
      waits.remove(wait, request);
      request.complete(null);
    });
  }

  private CompletableFuture<Void> request(Wait wait) {
    var fresh = new CompletableFuture<Void>();
    var running = waits.putIfAbsent(wait, fresh);
    if (running != null) {
      return running;
    }
    peers
        .of(wait.peer())
        .awaitChange(wait.collection(), wait.index(), wait.heads())
        .exceptionallyCompose(_ -> scheduler.pause(RETRY_DELAY))
        .whenComplete((_, _) -> {
          waits.remove(wait, fresh);
          fresh.complete(null);
        });
    return fresh;
  }
}
