package io.sampo.cluster.data.write;

import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.WriteVisibilityWatermark;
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
 * Polls a shard's replicas until earlier writes are visible to reads. It waits only for writes that
 * were applied before polling began, so continuous writes cannot prolong the wait. An unresponsive
 * replica is polled for as long as it is listed as serving reads.
 */
final class WriteVisibilityPoller {
  /** The longest pause is short compared with the index build that makes the writes visible. */
  private static final Backoff BACKOFF = Backoff.ofMillis(5, 200);

  private final Supplier<List<PeerId>> readers;
  private final Function<PeerId, CompletionStage<WriteVisibilityWatermark>> visibility;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final long startNanos;
  private final Map<PeerId, WriteVisibilityWatermark> first = new ConcurrentHashMap<>();
  private final Set<PeerId> done = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  /**
   * Prepares a poll without starting it.
   *
   * @param readers returns the peers whose replicas currently serve reads
   * @param visibility fetches the visibility of one peer's replica
   */
  WriteVisibilityPoller(
      Supplier<List<PeerId>> readers,
      Function<PeerId, CompletionStage<WriteVisibilityWatermark>> visibility,
      Scheduler scheduler,
      Duration timeout) {
    this.readers = readers;
    this.visibility = visibility;
    this.scheduler = scheduler;
    this.timeout = timeout;
    startNanos = scheduler.nanoTime();
  }

  /** Polls the replicas; yields true once the writes are visible on all, false on timeout. */
  CompletionStage<Boolean> start() {
    poll(1);
    return result;
  }

  private void poll(int round) {
    var asked = readers.get().stream().filter(peer -> !done.contains(peer)).map(this::ask).toList();
    var _ = Futures.all(asked).whenComplete((_, _) -> next(round));
  }

  private CompletableFuture<Void> ask(PeerId peer) {
    return CompletableFuture.completedFuture(peer)
        .thenCompose(visibility)
        .thenAccept(now -> {
          if (now.covers(first.computeIfAbsent(peer, _ -> now))) {
            done.add(peer);
          }
        });
  }

  private void next(int round) {
    if (done.containsAll(readers.get())) {
      result.complete(true);
    } else if (Duration.ofNanos(scheduler.nanoTime() - startNanos).compareTo(timeout) >= 0) {
      result.complete(false);
    } else {
      scheduler.later(BACKOFF.after(round), () -> poll(round + 1));
    }
  }
}
