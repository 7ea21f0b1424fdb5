package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.write.UpdateSelections;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Finds the missing points of an edit by id that names several shard keys. No shard can report
 * them, because another key may have the point. Never blocks.
 */
public record EditedPointsCheck(RoutingTable routes, ReadRetrier retrier, Duration timeout) {
  /** Fails for the first id of the applied edit that none of its shard keys has. */
  public CompletionStage<Void> run(String collection, UpdateRequest edit) {
    var deadline = Deadline.in("Retrieve", timeout);
    var ids = UpdateSelections.editedIds(edit);
    return retrier
        .read(collection, () -> existing(collection, edit, ids, deadline))
        .thenAccept(shards -> {
          var found = new HashSet<PointId>();
          shards.forEach(found::addAll);
          for (var id : ids) {
            if (!found.contains(id)) {
              throw new PointNotFoundException(id);
            }
          }
        });
  }

  /** Unlike a retrieve, this sees deferred points, as the edit did. */
  private CompletionStage<List<List<PointId>>> existing(
      String collection, UpdateRequest edit, List<PointId> ids, Deadline deadline) {
    var holders = routes.of(collection).holders(edit.shardKey(), ids);
    return ScatterGather.over(holders.keySet(), ReadOptions.DEFAULT.forReadById())
        .ask(
            source -> {
              var own = Set.copyOf(holders.getOrDefault(source.shard(), List.of()));
              return new ShardReadRequest.MatchingIds(Filter.must(new Condition.HasId(own)));
            },
            (_, found) -> found,
            deadline);
  }
}
