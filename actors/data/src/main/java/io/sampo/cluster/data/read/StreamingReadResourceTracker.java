package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.cluster.data.routing.read.ReadScope;
import io.sampo.runtime.SharedTimer;
import io.sampo.storage.io.Hold;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ViewKeeper;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the timeout, memory and views of a read, or of one part of it. The timeout runs only while
 * the node works on the read, and pauses while a page waits for the client.
 */
final class StreamingReadResourceTracker {
  /** Memory reserved before the response starts, so that later pages rarely wait for memory. */
  private static final long HEADROOM_BYTES = 2 * HitPayloadAndVectorLoader.PAGE_BYTES;

  /** How often a read repeats its tasks. Below the shortest idle time of a replica, a second. */
  static final Duration TICK = Duration.ofMillis(500);

  private final Progress progress;
  private final Reservation memory;
  private final ViewKeeper views;

  /** What all parts of a read share. */
  private static final class Progress {
    final ReadOptions options;
    final boolean isStreamed;
    final SharedTimer ticker;
    final Set<PeerId> failedPeers = ConcurrentHashMap.newKeySet();
    volatile Deadline deadline;
    volatile long remainingNanos;

    Progress(ReadOptions options, Deadline deadline, boolean isStreamed, SharedTimer ticker) {
      this.options = options;
      this.deadline = deadline;
      this.isStreamed = isStreamed;
      this.ticker = ticker;
    }
  }

  /**
   * Tells whether a part of the read has ended. Leases and timers keep it for a while after that,
   * so it then refers to nothing of the read.
   */
  private static final class Lifetime implements Hold {
    private volatile @Nullable Reservation memory;

    Lifetime(Reservation memory) {
      this.memory = memory;
    }

    /** A client that disconnects only closes the request's reservation. */
    boolean hasEnded() {
      var reserved = memory;
      return reserved == null || reserved.isClosed();
    }

    @Override
    public void close() {
      memory = null;
    }
  }

  /**
   * Starts a read.
   *
   * @param isStreamed true if the client gets each page before the next one is loaded
   */
  StreamingReadResourceTracker(
      ReadOptions options, Deadline deadline, boolean isStreamed, SharedTimer ticker) {
    this(
        new Progress(options, deadline, isStreamed, ticker),
        ChildMemoryReservation.buffered(deadline.memory()),
        new ViewKeeper());
  }

  private StreamingReadResourceTracker(Progress progress, Reservation memory, ViewKeeper views) {
    this.progress = progress;
    this.views = views;
    this.memory = memory;
  }

  /** Starts a part of the read, whose memory and views {@link #close} releases. */
  StreamingReadResourceTracker part() {
    return new StreamingReadResourceTracker(
        progress, ChildMemoryReservation.within(memory), views.part());
  }

  void close() {
    memory.close();
    views.close();
  }

  /** Returns a supplier that runs each attempt as a part, and closes that of the attempt before. */
  <T> Supplier<T> attempts(Function<StreamingReadResourceTracker, T> attempt) {
    var last = new AtomicReference<@Nullable StreamingReadResourceTracker>();
    return () -> {
      var part = part();
      var failed = last.getAndSet(part);
      if (failed != null) {
        failed.close();
      }
      return attempt.apply(part);
    };
  }

  /**
   * Returns the deadline for the next step of the read, based on the unused part of its timeout.
   */
  Deadline deadline() {
    return progress.deadline.reserving(memory).keptBy(views);
  }

  ReadOptions options() {
    return progress.options;
  }

  boolean isStreamed() {
    return progress.isStreamed;
  }

  /** Pins the shards that a scroll or query reads. */
  PerQueryShardReaders pin(CollectionRouting target, @Nullable ShardKeySelector keys) {
    return pin(target, target.readers(keys, options()), options());
  }

  /** Opens views of the shards that last until this part is closed, or the read ends. */
  PerQueryShardReaders pin(
      CollectionRouting target, Collection<ShardReadTarget> shards, ReadOptions options) {
    var scope = openScope();
    if (progress.isStreamed) {
      // A replica that closes loses its views, so local ones must not fall idle between two pages.
      repeat(() -> {
        shards.forEach(shard -> shard.router().touch());
        return !scope.hasEnded().getAsBoolean();
      });
    }
    return new PerQueryShardReaders(
        target, ScatterGather.pinned(shards, options, scope), deadline());
  }

  /** Returns a scope that ends with this part. */
  ReadScope openScope() {
    var lifetime = new Lifetime(memory);
    views.add(lifetime);
    return new ReadScope(lifetime::hasEnded, progress.failedPeers);
  }

  /** Repeats a task until it returns false, or this part ends. */
  private void repeat(BooleanSupplier task) {
    progress.ticker.add(task);
    views.add(() -> progress.ticker.remove(task));
  }

  /** Releases the views of all parts. The memory stays reserved for the response. */
  void end() {
    views.close();
  }

  /** A client that disconnects between two pages only closes the request's reservation. */
  private void endAfterDisconnection() {
    repeat(() -> {
      if (memory.isClosed()) {
        end();
      }
      return true;
    });
  }

  /**
   * Wraps a paged result for streaming to a client. Reserves memory for later pages, and pauses the
   * request timeout while the client consumes each page.
   */
  <T> CompletionStage<ResultPage<T>> stream(ResultPage<T> first) {
    if (first.next() == null) {
      return CompletableFuture.completedFuture(first);
    }
    return memory
        .growAsync(HEADROOM_BYTES)
        .thenApply(_ -> {
          memory.shrink(HEADROOM_BYTES);
          pause();
          endAfterDisconnection();
          return first.intercept(this::resume);
        });
  }

  /** Ends the read unless the step has succeeded with a page that is not the last. */
  void endIfLast(@Nullable ResultPage<?> page) {
    if (page == null || page.next() == null) {
      end();
    }
  }

  private void pause() {
    progress.remainingNanos = progress.deadline.remainingNanos();
  }

  private <T> CompletionStage<ResultPage<T>> resume(Supplier<CompletionStage<ResultPage<T>>> load) {
    var paused = progress.deadline;
    progress.deadline = paused.postponed(progress.remainingNanos - paused.remainingNanos());
    return load.get()
        .whenComplete((page, _) -> {
          pause();
          endIfLast(page);
        });
  }
}
