package io.sampo.cluster.collection.routing;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.catalog.ReshardingStage;
import io.sampo.cluster.resharding.Division;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.UpdateRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Fences writes during resharding, based on the local catalog. It rejects writes routed with an
 * outdated hash ring and writes to points whose ownership is being switched. Thread-safe.
 */
public final class WriteGate {
  private final Catalog catalog;
  private volatile Known known = new Known(-1, Map.of());

  /** The collections that are or were resharded, cached for one catalog index. */
  private record Known(long index, Map<UUID, Divided> collections) {}

  private record Divided(long ring, Optional<Division> division) {}

  public WriteGate(Catalog catalog) {
    this.catalog = catalog;
  }

  boolean admits(ReplicaId shard, ShardWrite write) {
    var divided = known(catalog.state()).get(shard.collection());
    return switch (write) {
      case ShardWrite.Points(var part, var ring) ->
          divided == null
              ? ring == null
              : Objects.requireNonNullElse(ring, 0L) == divided.ring()
                  && divided.division().filter(now -> holds(now, shard, part)).isEmpty();
      case ShardWrite.Schema _ -> true;
      case ShardWrite.Moved(var number, var points) ->
          points.stream().noneMatch(WriteGate::isAlive)
              || (divided != null
                  && divided
                      .division()
                      .map(Division::change)
                      .filter(change -> change.number() == number)
                      .filter(change -> change.stage() != ReshardingStage.ABORTING)
                      .isPresent());
    };
  }

  private Map<UUID, Divided> known(CatalogState state) {
    var now = known;
    if (now.index() != state.index()) {
      var collections = new HashMap<UUID, Divided>();
      for (var entry : state.collections().values()) {
        if (entry.resharding() != null || entry.ring() != 0) {
          collections.put(entry.uuid(), new Divided(entry.ring(), Division.of(entry)));
        }
      }
      now = new Known(state.index(), Map.copyOf(collections));
      known = now;
    }
    return now.collections();
  }

  private static boolean isAlive(PointState state) {
    return state.stamps().alive();
  }

  /** Returns true if the write must wait until its points have switched shards. */
  private static boolean holds(Division now, ReplicaId shard, UpdateRequest part) {
    return now.change().stage().holdsWrites()
        && now.concerns(shard.shard())
        && ids(part).map(ids -> ids.stream().anyMatch(now::moves)).orElse(true);
  }

  /** Returns the point ids of a request, or empty if it selects points by filter. */
  private static Optional<List<PointId>> ids(UpdateRequest request) {
    return switch (request) {
      case UpdateRequest.Upsert(var points, _, _, _) ->
          Optional.of(points.stream().map(Point::id).toList());
      case UpdateRequest.UpdateVectors(var points, _, _) ->
          Optional.of(points.stream().map(PointVectors::id).toList());
      case UpdateRequest.DeleteVectors(var ids, var filter, _, _) ->
          filter == null && ids != null ? Optional.of(ids) : Optional.empty();
      case UpdateRequest.Delete(var selector, _) -> ids(selector);
      case UpdateRequest.SetPayload(_, var selector, _, _) -> ids(selector);
      case UpdateRequest.OverwritePayload(_, var selector, _) -> ids(selector);
      case UpdateRequest.DeletePayload(_, var selector, _) -> ids(selector);
      case UpdateRequest.ClearPayload(var selector, _) -> ids(selector);
    };
  }

  private static Optional<List<PointId>> ids(PointSelector selector) {
    return switch (selector) {
      case PointSelector.Ids(var ids) -> Optional.of(ids);
      case PointSelector.Matching _ -> Optional.empty();
    };
  }
}
