package io.sampo.transfer.points;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends a local replica's points that match a filter to another shard's replica. Thread-safe. */
public record FilteredPointSender(ReplicaPointStreamer feed, MergeClient client) {

  /** Client for the target replicas. */
  @FunctionalInterface
  public interface MergeClient {
    /**
     * Upserts or deletes the points on {@code peer}, except where that peer has newer versions.
     * Completes when the peer acknowledges the write.
     *
     * @param lastDrop see {@link ReplicaPointStreamer#lastDrop}
     */
    CompletionStage<Void> merge(
        PeerId peer, ReplicaId replica, List<ReplicatedPoint> points, long lastDrop);
  }

  /** The replica that receives the points. */
  public record Target(ReplicaId replica, PeerId peer) {}

  /**
   * Sends the next points that match the filter, for about 10 seconds.
   *
   * @param transfer the transfer's id; a call with the same id resumes where the last one stopped
   * @return true if the target has every write that preceded the call; false if points remain
   */
  public CompletionStage<Boolean> send(
      ReplicaId source, long transfer, Target target, Filter filter) {
    return feed.lastDrop(source)
        .thenCompose(lastDrop ->
            feed.send(
                source,
                transfer,
                Filter.ALL,
                1,
                points -> send(source, target, filter, points, lastDrop)));
  }

  /**
   * Sends the matching points and all tombstones. Tombstones are not filtered, because the target
   * may hold an older version of a deleted point.
   */
  private CompletionStage<Void> send(
      ReplicaId source, Target target, Filter filter, List<ReplicatedPoint> points, long lastDrop) {
    var alive = new HashSet<PointId>();
    points.stream().filter(point -> point.stamps().alive()).forEach(one -> alive.add(one.id()));
    return feed.read(
            source,
            new ShardReadRequest.MatchingIds(filter.and(Filter.must(new Condition.HasId(alive)))))
        .thenApply(Set::copyOf)
        .thenCompose(matching -> {
          var chosen =
              points.stream()
                  .filter(point -> !alive.contains(point.id()) || matching.contains(point.id()))
                  .toList();
          return chosen.isEmpty()
              ? CompletableFuture.completedFuture(null)
              : client.merge(target.peer(), target.replica(), chosen, lastDrop);
        });
  }
}
