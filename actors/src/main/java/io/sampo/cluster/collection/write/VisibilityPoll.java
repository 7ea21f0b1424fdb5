package io.sampo.cluster.collection.write;

import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.Visibility;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Polls the replicas of a shard until clients can read what they have applied so far. Points that
 * are deferred later do not prolong the wait, so it ends under a steady stream of writes, too. A
 * replica that fails to respond is asked again for as long as it counts as a reader.
 */
final class VisibilityPoll {
  private static final Duration MIN_BACKOFF = Duration.ofMillis(5);

  /** Small against the index build that is being waited for. */
  private static final Duration MAX_BACKOFF = Duration.ofMillis(200);

  private final Supplier<List<PeerId>> readers;
  private final Function<PeerId, CompletionStage<Visibility>> visibility;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final long startNanos;
  private final Map<PeerId, Visibility> first = new ConcurrentHashMap<>();
  private final Set<PeerId> done = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  /**
   * @param readers the peers whose replicas serve reads at the moment
   * @param visibility asks one of them
   */
  VisibilityPoll(
      Supplier<List<PeerId>> readers,
      Function<PeerId, CompletionStage<Visibility>> visibility,
      Scheduler scheduler,
      Duration timeout) {
    this.readers = readers;
    this.visibility = visibility;
    this.scheduler = scheduler;
    this.timeout = timeout;
    startNanos = scheduler.nanoTime();
  }

  /** Completes with {@code false} if the timeout passes first. Asks at least once. */
  CompletionStage<Boolean> start() {
    poll(MIN_BACKOFF);
    return result;
  }

  private void poll(Duration backoff) {
    var asked =
        readers.get().stream()
            .filter(peer -> !done.contains(peer))
            .map(this::ask)
            .toArray(CompletableFuture[]::new);
    var _ = CompletableFuture.allOf(asked).whenComplete((_, _) -> next(backoff));
  }

  private CompletableFuture<Void> ask(PeerId peer) {
    return CompletableFuture.completedFuture(peer)
        .thenCompose(visibility)
        .thenAccept(
            now -> {
              if (now.covers(first.computeIfAbsent(peer, _ -> now))) {
                done.add(peer);
              }
            });
  }

  private void next(Duration backoff) {
    if (done.containsAll(readers.get())) {
      result.complete(true);
    } else if (Duration.ofNanos(scheduler.nanoTime() - startNanos).compareTo(timeout) >= 0) {
      result.complete(false);
    } else {
      var doubled = backoff.multipliedBy(2);
      scheduler.later(
          backoff, () -> poll(doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF));
    }
  }
}
