package io.sampo.transfer.points;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointState;
import io.sampo.storage.shard.ShardRead;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends those points of this peer's replicas that match a filter to replicas of other shards. Any
 * thread.
 */
public final class ChosenPoints {
  private final PointFeed feed;
  private final Line line;

  /** The way to the replicas that get the points. */
  @FunctionalInterface
  public interface Line {
    /** Completes when that replica has taken over what is known of the points. */
    CompletionStage<Void> merge(PeerId peer, ReplicaId replica, List<PointState> points);
  }

  /** A replica that gets them. */
  public record Target(ReplicaId replica, PeerId peer) {}

  public ChosenPoints(PointFeed feed, Line line) {
    this.feed = feed;
    this.line = line;
  }

  /**
   * Sends for some seconds.
   *
   * @param transfer a number that is the same in all steps
   * @return whether the target has all that was written before the call
   */
  public CompletionStage<Boolean> send(
      ReplicaId source, long transfer, Target target, Filter filter) {
    return feed.give(
        source, transfer, Filter.ALL, 1, points -> send(source, target, filter, points));
  }

  /** Those that match, and those that are deleted: the target may have them from before. */
  private CompletionStage<Void> send(
      ReplicaId source, Target target, Filter filter, List<PointState> points) {
    var alive = new HashSet<PointId>();
    points.stream().filter(point -> point.stamps().alive()).forEach(one -> alive.add(one.id()));
    return feed.read(
            source, new ShardRead.Matching(filter.and(Filter.must(new Condition.HasId(alive)))))
        .thenApply(Set::copyOf)
        .thenCompose(
            matching -> {
              var chosen =
                  points.stream()
                      .filter(point -> !alive.contains(point.id()) || matching.contains(point.id()))
                      .toList();
              return chosen.isEmpty()
                  ? CompletableFuture.completedFuture(null)
                  : line.merge(target.peer(), target.replica(), chosen);
            });
  }
}
