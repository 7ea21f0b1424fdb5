package io.sampo.transfer.points;

import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.replication.PerKeyTaskQueue;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Streams the points and tombstones of a local replica. It first sends all of them page by page,
 * then follows the WAL to send those that changed meanwhile. Each point carries the timestamps of
 * its writes and deletions, so merging at the target is idempotent and order-independent.
 * Thread-safe.
 */
public final class ReplicaPointStreamer {
  /**
   * The number of points per page. A typical page then takes less than half a G1 region, even on a
   * small heap. Larger arrays are humongous allocations, which trigger garbage collections.
   */
  private static final int PAGE = 250;

  /**
   * Limits the page size. A page holds one portion of points per target shard, but at most this
   * many portions.
   */
  private static final int MAX_PARTS = 4;

  /**
   * Points per target shard in a page that is split among several shards. It is lower than {@code
   * PAGE}, because some shards receive more than an even share.
   */
  private static final int PART = 180;

  /** Maximum number of pages in flight, so that targets write while this peer reads. */
  private static final int MAX_PAGES_IN_FLIGHT = 4;

  /** Size of one batch of operations read from the WAL. */
  private static final long WAL_BATCH_BYTES = 1L << 20;

  private static final Duration STEP_DURATION = Duration.ofSeconds(10);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

  private final ReplicaRegistry replicas;
  private final LongSupplier nanoTime;
  private final Executor reads;
  private final @Nullable PointStreamPacer pacer;

  private final Map<ReplicaId, Progress> progress = new ConcurrentHashMap<>();
  private final PerKeyTaskQueue<ReplicaId> taskQueue = new PerKeyTaskQueue<>();

  /** The receiver of streamed points and tombstones. */
  @FunctionalInterface
  public interface Sink {
    /** Sends a page of points and tombstones; completes when the target has accepted them. */
    CompletionStage<Void> take(List<ReplicatedPoint> states);
  }

  /**
   * The position of a stream.
   *
   * @param logged the WAL position after which changes still have to be sent
   * @param after the last acknowledged point; {@code null} if there is none
   * @param isCopied whether the scan of all points is complete
   */
  private record Progress(
      long feed, ReplicaHandle source, long logged, @Nullable PointId after, boolean isCopied) {
    Progress copied(PointId last) {
      return new Progress(feed, source, logged, last, false);
    }

    Progress followed(long operation) {
      return new Progress(feed, source, operation, null, true);
    }
  }

  private record Page(PointId last, CompletionStage<Void> taken) {}

  /** Creates the service without a rate limit; {@code reads} runs the blocking reads. */
  public ReplicaPointStreamer(ReplicaRegistry replicas, LongSupplier nanoTime, Executor reads) {
    this(replicas, nanoTime, reads, null);
  }

  /**
   * Creates the service. The pacer slows only the scan: changes from the WAL must keep up with
   * clients, whose writes wait for the last of them.
   */
  public ReplicaPointStreamer(
      ReplicaRegistry replicas,
      LongSupplier nanoTime,
      Executor reads,
      @Nullable PointStreamPacer pacer) {
    this.pacer = pacer;
    this.replicas = replicas;
    this.nanoTime = nanoTime;
    this.reads = reads;
  }

  /**
   * Streams the replica's next points to the sink, for about 10 seconds.
   *
   * @param feed the stream's id; a call with the same id resumes where the last one stopped
   * @param among selects the points; may only test point ids
   * @param targetShards number of shards among which the sink splits the points
   * @return true if the sink has every write that preceded the call; false if points remain
   */
  public CompletionStage<Boolean> send(
      ReplicaId source, long feed, Filter among, int targetShards, Sink sink) {
    progress
        .entrySet()
        .removeIf(
            one -> replicas.find(one.getKey()).filter(one.getValue().source()::equals).isEmpty());
    return taskQueue.take(
        source, () -> new Step(source, open(source), among, targetShards, sink).run(feed));
  }

  /** Reads from a local replica. Fails unless the replica is open and active. */
  public <A> CompletionStage<A> read(ReplicaId source, ShardReadRequest.SingleThreaded<A> request) {
    return CompletableFuture.supplyAsync(
        () -> open(source).reads().data().readSync(request, Deadline.in("Transfer", READ_TIMEOUT)),
        reads);
  }

  /** Leaves time to the peer's reads after a page of work that began at {@code startNanos}. */
  public CompletionStage<Void> rest(long startNanos) {
    return pacer == null ? CompletableFuture.completedFuture(null) : pacer.rest(startNanos);
  }

  /**
   * Returns the version of the last deletion of a vector, once the replica has applied it. A target
   * that knows a later one must reject the points read from now on: they may have deleted values.
   */
  public CompletionStage<Long> lastDrop(ReplicaId source) {
    long lastDrop = replicas.schemas().lastDrop(source.collection());
    return lastDrop == 0
        ? CompletableFuture.completedFuture(0L)
        : settled(source).thenApply(_ -> lastDrop);
  }

  /** Completes when the replica has applied its whole WAL, so that reads see every logged write. */
  public CompletionStage<Void> settled(ReplicaId source) {
    return open(source).log().settled();
  }

  private ReplicaHandle open(ReplicaId source) {
    return replicas
        .find(source)
        .filter(replica -> replica.isOpen() && replica.state().isActive())
        .orElseThrow(() ->
            RejectedException.precondition("no active local replica of shard " + source.shard()));
  }

  private final class Step {
    private final ReplicaId id;
    private final ReplicaHandle source;
    private final Filter among;
    private final int parts;
    private final Sink sink;
    private final ArrayDeque<Page> inFlight = new ArrayDeque<>();
    private final long untilNanos = nanoTime.getAsLong() + STEP_DURATION.toNanos();

    Step(ReplicaId id, ReplicaHandle source, Filter among, int targetShards, Sink sink) {
      this.parts = Math.min(targetShards, MAX_PARTS);
      this.id = id;
      this.source = source;
      this.among = among;
      this.sink = sink;
    }

    CompletionStage<Boolean> run(long feed) {
      var before = progress.get(id);
      if (before != null && before.feed() == feed) {
        return before.isCopied() ? follow(before) : copy(before, before.after());
      }
      return source
          .log()
          .fsmState()
          .thenCompose(now ->
              source
                  .log()
                  .settled()
                  .thenCompose(_ ->
                      copy(new Progress(feed, source, now.lastOperation(), null, false), null)));
    }

    private boolean isLate() {
      return nanoTime.getAsLong() - untilNanos > 0;
    }

    private CompletionStage<Boolean> copy(Progress begun, @Nullable PointId after) {
      return pacer == null
          ? copyPage(begun, after)
          : pacer.awaitTurn(untilNanos).thenCompose(_ -> copyPage(begun, after));
    }

    private CompletionStage<Boolean> copyPage(Progress begun, @Nullable PointId after) {
      if (isLate()) {
        return taken(begun, 0).thenApply(_ -> false);
      }
      long startNanos = nanoTime.getAsLong();
      // Beside reads, a stream sends one smaller page at a time.
      boolean yields = pacer != null && pacer.isYielding();
      int limit = Math.max(PAGE, parts * (yields ? PART / 2 : PART));
      return read(id, new ShardReadRequest.ReadPointStates(after, limit, among))
          .thenCompose(page -> {
            if (page.isEmpty()) {
              return taken(begun, 0).thenCompose(_ -> follow(begun.followed(begun.logged())));
            }
            if (pacer != null) {
              pacer.sent(page);
            }
            var last = page.getLast().id();
            inFlight.add(new Page(last, sink.take(page)));
            return taken(begun, yields ? 0 : Math.ceilDiv(MAX_PAGES_IN_FLIGHT - 1, parts))
                .thenCompose(_ -> rest(startNanos))
                .thenCompose(_ -> copy(begun, last));
          });
    }

    /**
     * Waits until at most {@code left} pages are unacknowledged. Advances the stream's resume
     * position past each acknowledged page, in the order of sending.
     */
    private CompletionStage<Void> taken(Progress begun, int left) {
      if (inFlight.size() <= left) {
        return CompletableFuture.completedFuture(null);
      }
      var page = inFlight.remove();
      return page.taken()
          .thenCompose(_ -> {
            progress.put(id, begun.copied(page.last()));
            return taken(begun, left);
          });
    }

    /**
     * Sends the points that changed after the WAL position in {@code now}. Completes with true if
     * the end of the WAL was reached.
     */
    private CompletionStage<Boolean> follow(Progress now) {
      progress.put(id, now);
      if (isLate()) {
        return CompletableFuture.completedFuture(false);
      }
      return source
          .log()
          .loggedAfter(now.logged(), WAL_BATCH_BYTES)
          .thenCompose(logged ->
              switch (logged) {
                case WalDelta.Operations portion -> follow(now, portion);
                case WalDelta.Truncated() -> {
                  // the WAL is truncated, so the next step scans all points again
                  progress.remove(id);
                  yield CompletableFuture.completedFuture(false);
                }
              });
    }

    private CompletionStage<Boolean> follow(Progress before, WalDelta.Operations portion) {
      var touched =
          portion.operations().stream()
              .flatMap(taken -> UpdatedPointIdExtractor.of(taken.update()).stream())
              .distinct()
              .gather(Gatherers.windowFixed(PAGE))
              .toList();
      var given = source.log().settled();
      for (var ids : touched) {
        given = given.thenCompose(_ -> sendByIds(ids));
      }
      var next = before.followed(before.logged() + portion.operations().size());
      return given.thenCompose(_ -> {
        progress.put(id, next);
        return portion.more() ? follow(next) : CompletableFuture.completedFuture(true);
      });
    }

    private CompletionStage<Void> sendByIds(List<PointId> ids) {
      var chosen = Filter.must(new Condition.HasId(new HashSet<>(ids)));
      return read(
              id,
              new ShardReadRequest.ReadPointStates(
                  null, PAGE, among.equals(Filter.ALL) ? chosen : chosen.and(among)))
          .thenCompose(states ->
              states.isEmpty() ? CompletableFuture.completedFuture(null) : sink.take(states));
    }
  }
}
