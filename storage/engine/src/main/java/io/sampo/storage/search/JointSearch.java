package io.sampo.storage.search;

import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.scheduling.ReadTask;
import io.sampo.storage.shard.ReadRound;
import io.sampo.storage.shard.ShardShare;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Searches the small local shards of one query in turn, on one thread. Each starts from a
 * <em>floor</em>: the score that a hit must reach to be among the best of the shards before it. Its
 * scans then skip most rows from the start, and it returns no hit below the floor.
 *
 * <p>The floor of a shard depends only on the shards before it in the request, never on timing, so
 * results are repeatable. A shard whose search is worth a thread of its own ends the sequence: the
 * remaining ones start in parallel, from the floor so far.
 */
final class JointSearch implements ParallelTopKSearch.Position {
  /** A larger shard is searched on its own, because even its planning may take long. */
  private static final int MAX_POINTS = 1 << 16;

  /**
   * The lengths to which shards are divided into sequences. Short ones on half of the threads keep
   * the latency low on a large machine; long ones prune more.
   */
  private static final int MIN_SHARDS = 4;

  private static final int MAX_SHARDS = 12;

  private final List<Member> members;
  private final int limit;

  // One member runs at a time, and hands these fields to the next through its response.
  private int next;
  private float floor;

  /** The best scores so far, in ascending order; at most {@code limit}. */
  private float[] best = new float[0];

  private record Member(ParallelTopKSearch search, Executor executor, int parallelism) {}

  private JointSearch(List<Member> members, int limit, float floor) {
    this.members = members;
    this.limit = limit;
    this.floor = floor;
  }

  /** Returns true if a shard of this size is searched together with the others of its merge. */
  static boolean accepts(ShardShare share, long points) {
    return share.merge() != ShardShare.ALONE && points <= MAX_POINTS;
  }

  /** Starts the search of a shard when the current {@link ReadRound} ends. */
  static CompletionStage<List<ScoredPoint>> submit(
      ParallelTopKSearch search, ShardShare share, Executor executor, int parallelism) {
    ReadRound.submit(
        share.merge(),
        new Member(search, executor, parallelism),
        all -> {
          int threads = Math.max(1, parallelism / 2);
          int length = Math.clamp(Math.ceilDiv(all.size(), threads), MIN_SHARDS, MAX_SHARDS);
          int count = Math.ceilDiv(all.size(), length);
          for (int i = 0; i < count; i++) {
            var some = all.subList(i * all.size() / count, (i + 1) * all.size() / count);
            new JointSearch(some, share.mergedLimit(), Float.NEGATIVE_INFINITY).start();
          }
        });
    return search.response();
  }

  private void start() {
    var first = members.getFirst();
    Runnable work =
        () -> {
          // The wait for the earlier members is no wait for a thread.
          members.forEach(member -> member.search().deadline().profile().dequeue());
          runNext();
        };
    try {
      first.search().deadline().submit(first.executor(), ReadTask.Kind.READ, work, this::fail);
    } catch (RejectedExecutionException e) {
      fail(e); // the node is stopping
    }
  }

  private void fail(RuntimeException error) {
    members.forEach(member -> member.search().response().completeExceptionally(error));
  }

  private void runNext() {
    if (next < members.size()) {
      var member = members.get(next++);
      member.search().runHere(member.executor(), member.parallelism(), this);
      var _ = member.search().response().whenComplete((_, _) -> runNext());
    }
  }

  @Override
  public float floor() {
    return floor;
  }

  @Override
  public void onPlanned(boolean isLong) {
    while (isLong && next < members.size()) {
      new JointSearch(List.of(members.get(next++)), limit, floor).start();
    }
  }

  @Override
  public void onFound(TopHits hits) {
    if (next == members.size()) {
      return;
    }
    var scores = Arrays.copyOf(best, best.length + hits.size());
    for (int i = 0; i < hits.size(); i++) {
      scores[best.length + i] = hits.score(i);
    }
    Arrays.sort(scores);
    best = Arrays.copyOfRange(scores, Math.max(0, scores.length - limit), scores.length);
    if (best.length > 0 && best.length == limit) {
      floor = best[0];
    }
  }
}
