package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.shard.RandomSampleOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Merges per-shard results into one result. Points of different shard keys that tie keep the order
 * of their shards.
 */
public final class ShardResultMerger {
  private ShardResultMerger() {}

  /**
   * Merges the shards' hits and returns the best {@code limit}, best first. The hits of a shard
   * whose replicas differed may be in any order.
   */
  public static List<ScoredPoint> best(
      List<List<ScoredPoint>> shards, boolean largerIsBetter, int limit) {
    var order = ScoredPoint.bestFirst(largerIsBetter);
    return shards.size() == 1 && isSorted(shards.getFirst(), order)
        ? first(shards.getFirst(), limit)
        : distinct(shards, order, PointAddress::of, limit);
  }

  private static boolean isSorted(List<ScoredPoint> hits, Comparator<ScoredPoint> order) {
    for (int i = 1; i < hits.size(); i++) {
      if (order.compare(hits.get(i - 1), hits.get(i)) > 0) {
        return false;
      }
    }
    return true;
  }

  /** Returns the best-first comparator. In an unordered query, all hits compare equal. */
  static Comparator<ScoredPoint> order(ShardQuery request) {
    return switch (request) {
      case ShardQuery.Nearest nearest -> ScoredPoint.bestFirst(nearest.largerIsBetter());
      case ShardQuery.Scored _ -> ScoredPoint.bestFirst(true);
      case ShardQuery.Ordered(var order, _) ->
          Comparator.comparing(ScoredPoint::toRecord, byValue(order.direction()));
      case ShardQuery.ById _, ShardQuery.Sampled _ -> (_, _) -> 0;
    };
  }

  /** Merges the shards' points in id order, and returns the first {@code limit}. */
  public static List<PointRecord> byId(List<List<PointRecord>> shards, int limit) {
    return shards.size() == 1
        ? first(shards.getFirst(), limit)
        : distinct(shards, Comparator.comparing(PointRecord::id), PointAddress::of, limit);
  }

  /**
   * Merges scroll pages in id order. Each shard must have been read with {@code limit + 1}. The
   * next page starts at an id, so this one has the points of all shard keys for its last id, even
   * beyond the limit.
   */
  public static ScrollPage page(List<List<PointRecord>> shards, int limit) {
    var merged = byId(shards, (int) Math.min((long) limit + shards.size(), Integer.MAX_VALUE));
    int end = limit;
    while (end > 0
        && end < merged.size()
        && merged.get(end).id().equals(merged.get(end - 1).id())) {
      end++;
    }
    return end < merged.size()
        ? new ScrollPage(merged.subList(0, end), merged.get(end).id())
        : new ScrollPage(merged, null);
  }

  /** Returns the seed of a shard key's sample, so that equal ids are drawn independently. */
  public static long seedOf(@Nullable ShardKey key, long seed) {
    return key == null ? seed : seed + key.shown().hashCode();
  }

  /** Returns the first distinct hits in the pseudo-random order defined by the seed. */
  public static List<ScoredPoint> sampled(List<List<ScoredPoint>> lists, long seed, int limit) {
    var order =
        Comparator.comparingLong(
            (ScoredPoint hit) -> RandomSampleOrder.place(seedOf(hit.shardKey(), seed), hit.id()));
    return distinct(lists, order, PointAddress::of, limit);
  }

  /** Merges the samples of shards, and removes the keys from their scores. */
  public static List<ScoredPoint> drawn(List<List<ScoredPoint>> shards, long seed, int limit) {
    var order =
        Comparator.comparingDouble(
            (ScoredPoint hit) -> RandomSampleOrder.key(seedOf(hit.shardKey(), seed), hit));
    return distinct(shards, order, PointAddress::of, limit).stream()
        .map(hit -> hit.with(1))
        .toList();
  }

  /**
   * Merges the shards' points, sorted by their order_by value and then by id. A point with several
   * values appears once for each value.
   */
  public static List<PointRecord> ordered(
      List<List<PointRecord>> shards, OrderBy.Direction direction, int limit) {
    if (shards.size() == 1) {
      return first(shards.getFirst(), limit);
    }
    return shards.stream().flatMap(List::stream).sorted(byValue(direction)).limit(limit).toList();
  }

  /** Returns the order of a scroll with {@code order_by}: by value, and then by id. */
  public static Comparator<PointRecord> byValue(OrderBy.Direction direction) {
    Comparator<PointRecord> ascending =
        Comparator.comparing(
                (PointRecord point) -> Objects.requireNonNull(point.orderValue()),
                ShardResultMerger::compare)
            .thenComparing(PointRecord::id);
    return direction == OrderBy.Direction.ASC ? ascending : ascending.reversed();
  }

  private static int compare(OrderValue a, OrderValue b) {
    if (a instanceof OrderValue.Int(var left) && b instanceof OrderValue.Int(var right)) {
      return Long.compare(left, right);
    }
    return Double.compare(a.asDouble(), b.asDouble());
  }

  private static <T> List<T> distinct(
      List<List<T>> lists, Comparator<T> order, Function<T, PointAddress> address, int limit) {
    var all = new ArrayList<T>();
    lists.forEach(all::addAll);
    all.sort(order);
    var seen = new HashSet<PointAddress>();
    var result = new ArrayList<T>();
    for (T item : all) {
      if (result.size() == limit) {
        break;
      }
      if (seen.add(address.apply(item))) {
        result.add(item);
      }
    }
    return result;
  }

  private static <T> List<T> first(List<T> list, int limit) {
    return list.size() <= limit ? list : list.subList(0, limit);
  }
}
