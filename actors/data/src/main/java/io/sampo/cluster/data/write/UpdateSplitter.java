package io.sampo.cluster.data.write;

import io.sampo.cluster.data.routing.key.ShardKeyHashRing;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Splits an update over a hash ring: points and ids go to their owner, filters to all shards. */
final class UpdateSplitter {
  private UpdateSplitter() {}

  static Map<ShardId, UpdateRequest> split(ShardKeyHashRing ring, UpdateRequest request) {
    return switch (request) {
      case UpdateRequest.Upsert(var points, var mode, var filter, var key) ->
          parts(
              ring,
              points,
              point -> point.id(),
              part -> new UpdateRequest.Upsert(part, mode, filter, key));
      case UpdateRequest.UpdateVectors(var points, var filter, var key) ->
          parts(
              ring,
              points,
              point -> point.id(),
              part -> new UpdateRequest.UpdateVectors(part, filter, key));
      case UpdateRequest.Delete(var selector, var key) ->
          selected(ring, selector, part -> new UpdateRequest.Delete(part, key));
      case UpdateRequest.SetPayload(var payload, var selector, var path, var key) ->
          selected(ring, selector, part -> new UpdateRequest.SetPayload(payload, part, path, key));
      case UpdateRequest.OverwritePayload(var payload, var selector, var key) ->
          selected(ring, selector, part -> new UpdateRequest.OverwritePayload(payload, part, key));
      case UpdateRequest.DeletePayload(var keys, var selector, var key) ->
          selected(ring, selector, part -> new UpdateRequest.DeletePayload(keys, part, key));
      case UpdateRequest.ClearPayload(var selector, var key) ->
          selected(ring, selector, part -> new UpdateRequest.ClearPayload(part, key));
      case UpdateRequest.DeleteVectors delete -> deleteVectors(ring, delete);
    };
  }

  private static Map<ShardId, UpdateRequest> selected(
      ShardKeyHashRing ring, PointSelector selector, Function<PointSelector, UpdateRequest> part) {
    return switch (selector) {
      case PointSelector.Ids(var ids) ->
          parts(ring, ids, id -> id, some -> part.apply(new PointSelector.Ids(some)));
      case PointSelector.Matching(var filter) ->
          everywhere(ring, filter, own -> part.apply(new PointSelector.Matching(own)));
    };
  }

  private static Map<ShardId, UpdateRequest> deleteVectors(
      ShardKeyHashRing ring, UpdateRequest.DeleteVectors delete) {
    var ids = delete.ids();
    var filter = delete.filter();
    if (ids == null || ids.isEmpty()) {
      if (filter == null) {
        throw RejectedException.badRequest(
            ids == null ? "No filter or points provided" : "Empty update request");
      }
      return everywhere(
          ring,
          filter,
          own -> new UpdateRequest.DeleteVectors(null, own, delete.names(), delete.shardKey()));
    }
    return parts(
        ring,
        ids,
        id -> id,
        some -> new UpdateRequest.DeleteVectors(some, null, delete.names(), delete.shardKey()));
  }

  /**
   * Builds one update per shard for an update by filter. Each shard's filter is restricted to the
   * points that the shard owns.
   */
  private static Map<ShardId, UpdateRequest> everywhere(
      ShardKeyHashRing ring, Filter filter, Function<Filter, UpdateRequest> part) {
    var all = new LinkedHashMap<ShardId, UpdateRequest>();
    ring.shards().forEach(shard -> all.put(shard, part.apply(ring.among(shard, filter))));
    return all;
  }

  private static <T> Map<ShardId, UpdateRequest> parts(
      ShardKeyHashRing ring,
      List<T> items,
      Function<T, PointId> id,
      Function<List<T>, UpdateRequest> part) {
    if (items.isEmpty()) {
      throw RejectedException.badRequest("Empty update request");
    }
    var result = new LinkedHashMap<ShardId, UpdateRequest>();
    var shards = ring.shards();
    if (shards.size() == 1) {
      result.put(shards.getFirst(), part.apply(items));
      return result;
    }
    var byShard = new LinkedHashMap<ShardId, List<T>>();
    for (T item : items) {
      byShard.computeIfAbsent(ring.owner(id.apply(item)), _ -> new ArrayList<>()).add(item);
    }
    byShard.forEach((shard, some) -> result.put(shard, part.apply(some)));
    return result;
  }
}
