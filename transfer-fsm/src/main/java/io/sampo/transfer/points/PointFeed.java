package io.sampo.transfer.points;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.Missing;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.KeyedQueue;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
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
 * Gives away what replicas of this peer know of their points: first page after page, then what was
 * written since, by the log. States carry the stamps of all writes, deletions among them, so that
 * it does not matter in which order they are taken, or how often. Any thread.
 */
public final class PointFeed {
  /**
   * Of usual points less than half a region of a small heap: larger arrays bring collections about.
   */
  private static final int PAGE = 250;

  /**
   * A page that is divided among shards is larger, up to this factor: each part is a write of its
   * own.
   */
  private static final int MOST_PARTS = 4;

  /** Less than a page, since shards get uneven shares. */
  private static final int PART = 180;

  /** So that the disks of others are busy while this peer reads. */
  private static final int PAGES_UNDER_WAY = 4;

  /** Operations of the log that are looked at together. */
  private static final long PORTION_BYTES = 1L << 20;

  private static final Duration LONGEST_STEP = Duration.ofSeconds(10);
  private static final Duration LONGEST_READ = Duration.ofSeconds(20);

  private final ReplicaRegistry replicas;
  private final LongSupplier nanoTime;
  private final Executor reads;

  private final Map<ReplicaId, Progress> progress = new ConcurrentHashMap<>();
  private final KeyedQueue<ReplicaId> turns = new KeyedQueue<>();

  /** Who gets the states. */
  @FunctionalInterface
  public interface Sink {
    /** Completes when they are taken over. */
    CompletionStage<Void> take(List<PointState> states);
  }

  /**
   * How far a replica's points have been given.
   *
   * @param logged the entry of its log at which the copy began, or up to which the log was followed
   * @param after the last point that was taken over, {@code null} = none
   * @param isCopied whether all have been looked at once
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

  /** Some that are on their way. */
  private record Page(PointId last, CompletionStage<Void> taken) {}

  /**
   * Nothing is given yet.
   *
   * @param reads where data are read
   */
  public PointFeed(ReplicaRegistry replicas, LongSupplier nanoTime, Executor reads) {
    this.replicas = replicas;
    this.nanoTime = nanoTime;
    this.reads = reads;
  }

  /**
   * Gives points for some seconds.
   *
   * @param feed a number that is the same in all steps
   * @param among which points; looks at ids alone
   * @param takers among how many shards the sink divides them
   * @return whether all that was written before the call is taken over
   */
  public CompletionStage<Boolean> give(
      ReplicaId source, long feed, Filter among, int takers, Sink sink) {
    progress
        .entrySet()
        .removeIf(
            one -> replicas.find(one.getKey()).filter(one.getValue().source()::equals).isEmpty());
    return turns.take(source, () -> new Step(source, open(source), among, takers, sink).run(feed));
  }

  /** What that replica holds; refused unless it is complete. */
  public <A> CompletionStage<A> read(ReplicaId source, ShardRead.Direct<A> request) {
    return CompletableFuture.supplyAsync(
        () -> open(source).data().readHere(request, Deadline.in("Transfer", LONGEST_READ)), reads);
  }

  /** Completes when reads see all that the replica has logged. */
  public CompletionStage<Void> settled(ReplicaId source) {
    return open(source).settled();
  }

  private ReplicaHandle open(ReplicaId source) {
    return replicas
        .find(source)
        .filter(replica -> replica.isOpen() && replica.state().isActive())
        .orElseThrow(
            () ->
                new RefusedException(
                    new Refusal.Precondition(
                        "no complete local replica of shard " + source.shard())));
  }

  private final class Step {
    private final ReplicaId id;
    private final ReplicaHandle source;
    private final Filter among;
    private final int parts;
    private final Sink sink;
    private final ArrayDeque<Page> underWay = new ArrayDeque<>();
    private final long untilNanos = nanoTime.getAsLong() + LONGEST_STEP.toNanos();

    Step(ReplicaId id, ReplicaHandle source, Filter among, int takers, Sink sink) {
      this.parts = Math.min(takers, MOST_PARTS);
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
          .replica()
          .thenCompose(
              now ->
                  source
                      .settled()
                      .thenCompose(
                          _ ->
                              copy(
                                  new Progress(feed, source, now.lastOperation(), null, false),
                                  null)));
    }

    private boolean isLate() {
      return nanoTime.getAsLong() - untilNanos > 0;
    }

    private CompletionStage<Boolean> copy(Progress begun, @Nullable PointId after) {
      if (isLate()) {
        return taken(begun, 0).thenApply(_ -> false);
      }
      return read(id, new ShardRead.States(after, parts == 1 ? PAGE : parts * PART, among))
          .thenCompose(
              page -> {
                if (page.isEmpty()) {
                  return taken(begun, 0).thenCompose(_ -> follow(begun.followed(begun.logged())));
                }
                var last = page.getLast().id();
                underWay.add(new Page(last, sink.take(page)));
                return taken(begun, Math.ceilDiv(PAGES_UNDER_WAY - 1, parts))
                    .thenCompose(_ -> copy(begun, last));
              });
    }

    /**
     * Completes when so many pages are under way at most. What counts is how far all were taken.
     */
    private CompletionStage<Void> taken(Progress begun, int left) {
      if (underWay.size() <= left) {
        return CompletableFuture.completedFuture(null);
      }
      var page = underWay.remove();
      return page.taken()
          .thenCompose(
              _ -> {
                progress.put(id, begun.copied(page.last()));
                return taken(begun, left);
              });
    }

    /** Gives what has been written since, as it is now. */
    private CompletionStage<Boolean> follow(Progress now) {
      progress.put(id, now);
      if (isLate()) {
        return CompletableFuture.completedFuture(false);
      }
      return source
          .loggedAfter(now.logged(), PORTION_BYTES)
          .thenCompose(
              logged ->
                  switch (logged) {
                    case Missing.Operations portion -> follow(now, portion);
                    case Missing.GivenUp() -> {
                      progress.remove(id); // so all of them are looked at once more
                      yield CompletableFuture.completedFuture(false);
                    }
                  });
    }

    private CompletionStage<Boolean> follow(Progress before, Missing.Operations portion) {
      var touched =
          portion.operations().stream()
              .flatMap(taken -> TouchedPoints.of(taken.update()).stream())
              .distinct()
              .gather(Gatherers.windowFixed(PAGE))
              .toList();
      var given = source.settled();
      for (var ids : touched) {
        given = given.thenCompose(_ -> give(ids));
      }
      var next = before.followed(before.logged() + portion.operations().size());
      return given.thenCompose(
          _ -> {
            progress.put(id, next);
            return portion.more() ? follow(next) : CompletableFuture.completedFuture(true);
          });
    }

    private CompletionStage<Void> give(List<PointId> ids) {
      var chosen = Filter.must(new Condition.HasId(new HashSet<>(ids)));
      return read(
              id,
              new ShardRead.States(
                  null, PAGE, among.equals(Filter.ALL) ? chosen : chosen.and(among)))
          .thenCompose(
              states ->
                  states.isEmpty() ? CompletableFuture.completedFuture(null) : sink.take(states));
    }
  }
}
