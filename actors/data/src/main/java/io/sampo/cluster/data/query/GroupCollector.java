package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the result of a group-by query by running the query repeatedly, with a higher limit in
 * each round. Early rounds find enough distinct groups, and later rounds find more hits for those
 * groups. It stops when no further hit can improve the result, so the groups are exact.
 *
 * <p>A query with a prefetch sees only the prefetch's candidates, so a higher limit finds no more.
 * Each of its rounds takes all candidates and excludes the hits of earlier rounds, and the number
 * of rounds is bounded as in Qdrant. Not thread-safe.
 */
public final class GroupCollector {
  /** The factor by which the query limit grows from one round of grouping to the next. */
  private static final int GROWTH = 4;

  private static final int MAX_LIMIT = Integer.MAX_VALUE - 1;

  /**
   * The maximum number of query rounds in each phase of a group-by query with a prefetch. The first
   * phase finds groups, and the second fills them with hits.
   */
  private static final int MAX_PREFETCH_ROUNDS = 5;

  /**
   * The estimated heap size of one group, including its copy in the response. Its hits and the text
   * of its id are counted separately.
   */
  private static final long GROUP_BYTES = 400;

  private final GroupFilters filters;
  private final GroupIdExtractor ids;
  private final int wanted;
  private final int size;
  private final boolean overPrefetch;
  private final Reservation memory;
  private final Map<PointGroup.Id, Map<PointAddress, ScoredPoint>> groups = new LinkedHashMap<>();

  /**
   * The points that earlier rounds of the grouped query returned. Tracked only if the query has a
   * prefetch.
   */
  private final Set<PointAddress> seen = new HashSet<>();

  private int limit;
  private int rounds;

  private int fillRounds;

  private boolean isFilling;
  private boolean isExhausted;

  /**
   * Creates a collector for {@code wanted} groups of {@code size} hits each. {@code overPrefetch}
   * is true if the query has a prefetch.
   */
  public GroupCollector(
      JsonPath groupBy, int wanted, int size, boolean overPrefetch, Reservation memory) {
    this.wanted = wanted;
    this.size = size;
    this.overPrefetch = overPrefetch;
    this.memory = memory;
    filters = new GroupFilters(groupBy, overPrefetch);
    ids = new GroupIdExtractor(groupBy);
    limit = overPrefetch ? MAX_LIMIT : times(wanted, size);
  }

  private static int times(int one, int other) {
    return (int) Math.min(MAX_LIMIT, (long) one * other);
  }

  /** Returns how many hits the next query for groups must fetch. */
  public int limit() {
    return limit;
  }

  /** Returns true if querying again cannot change the groups. */
  public boolean isDone() {
    return isExhausted || ((isFilling || groups.size() >= wanted) && unfilled().isEmpty());
  }

  /** Returns the points that the next query must not find again. */
  public Set<PointAddress> seen() {
    return Collections.unmodifiableSet(seen);
  }

  /** Returns the next query's extra filter, which skips hits that cannot improve the groups. */
  public Filter filter() {
    if (rounds == 0 && !overPrefetch) {
      return Filter.ALL;
    }
    var unfilled = unfilled();
    return isFilling && GroupFilters.canList(unfilled)
        ? filters.inAny(unfilled)
        : filters.inOtherThan(full());
  }

  /** Adds hits to their groups. They must be best first and include the {@code group_by} field. */
  public void add(List<ScoredPoint> hits) {
    for (var hit : hits) {
      var address = PointAddress.of(hit);
      if (overPrefetch && seen.add(address)) {
        memory.grow(ResultHeapSizeEstimator.HIT_BYTES);
      }
      var bare = hit.bare();
      for (var id : ids.of(Objects.requireNonNullElse(hit.payload(), Payload.EMPTY))) {
        var group = group(id);
        if (group != null && group.size() < size && group.putIfAbsent(address, bare) == null) {
          memory.grow(ResultHeapSizeEstimator.RANKED_HIT_BYTES);
        }
      }
    }
  }

  /** Returns a group's hits, adding the group if new; null if the group limit is reached. */
  private @Nullable Map<PointAddress, ScoredPoint> group(PointGroup.Id id) {
    if (groups.size() < wanted && !groups.containsKey(id)) {
      memory.grow(
          GROUP_BYTES + (id instanceof PointGroup.Id.Text(var text) ? 2L * text.length() : 0));
      groups.put(id, new LinkedHashMap<>());
    }
    return groups.get(id);
  }

  /** Records that a query has ended with {@code found} hits, and prepares the next one. */
  public void endRound(int found) {
    rounds++;
    fillRounds += isFilling ? 1 : 0;
    isExhausted = overPrefetch ? found == 0 || fillRounds == MAX_PREFETCH_ROUNDS : found < limit;
    isFilling = groups.size() >= wanted || (overPrefetch && rounds >= MAX_PREFETCH_ROUNDS);
    limit = times(limit, GROWTH);
  }

  /**
   * Returns the groups, ordered by their best hit.
   *
   * @param order the query's order; needed with a prefetch, where a later round may find better
   *     hits
   */
  public List<PointGroup> groups(Comparator<ScoredPoint> order) {
    var result = new ArrayList<PointGroup>(groups.size());
    groups.forEach((id, group) -> {
      var hits = new ArrayList<>(group.values());
      if (overPrefetch) {
        hits.sort(order);
      }
      result.add(new PointGroup(id, hits, null));
    });
    if (overPrefetch && size > 0) {
      result.sort(Comparator.comparing(group -> group.hits().getFirst(), order));
    }
    return result;
  }

  private Set<PointGroup.Id> full() {
    var full = new HashSet<PointGroup.Id>();
    groups.forEach((id, hits) -> {
      if (hits.size() == size) {
        full.add(id);
      }
    });
    return full;
  }

  private List<PointGroup.Id> unfilled() {
    return groups.entrySet().stream()
        .filter(group -> group.getValue().size() < size)
        .map(Map.Entry::getKey)
        .toList();
  }
}
