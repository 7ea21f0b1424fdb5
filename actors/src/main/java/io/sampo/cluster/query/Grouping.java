package io.sampo.cluster.query;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointGroup;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.HeapSizes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Groups of hits, gathered in rounds: each asks for more hits than the last one, first of groups
 * that are not full to find enough of them, then of those found to fill them. Ends when nothing
 * better can come, so that the groups are the best there are.
 *
 * <p>A query with a prefetch sees only the prefetch's candidates, so a higher limit finds no more.
 * Each of its rounds takes all candidates and excludes the hits of earlier rounds, and the number
 * of rounds is bounded as in Qdrant. One thread at a time.
 */
public final class Grouping {
  /** By how many times more hits are asked for in each round. */
  private static final int GROWTH = 4;

  private static final int MOST = Integer.MAX_VALUE - 1;

  /** Over a prefetch: rounds to find groups, and as many again to fill them. */
  private static final int MAX_PREFETCH_ROUNDS = 5;

  /** A group without its hits and the text of its id, up to the response. */
  private static final long GROUP_BYTES = 400;

  private final JsonPath groupBy;
  private final GroupIds ids;
  private final int wanted;
  private final int size;
  private final boolean overPrefetch;
  private final Reservation memory;
  private final Map<PointGroup.Id, Map<PointId, ScoredPoint>> groups = new LinkedHashMap<>();

  /** The hits of all rounds over a prefetch. */
  private final Set<PointId> seen = new HashSet<>();

  private int limit;
  private int rounds;

  /** Rounds that began with enough groups. */
  private int fillRounds;

  private boolean isFilling;
  private boolean isExhausted;

  /**
   * Groups by that field.
   *
   * @param wanted how many, each with up to {@code size} hits
   */
  public Grouping(
      JsonPath groupBy, int wanted, int size, boolean overPrefetch, Reservation memory) {
    this.groupBy = groupBy;
    this.wanted = wanted;
    this.size = size;
    this.overPrefetch = overPrefetch;
    this.memory = memory;
    ids = new GroupIds(groupBy);
    limit = overPrefetch ? MOST : times(wanted, size);
  }

  private static int times(int one, int other) {
    return (int) Math.min(MOST, (long) one * other);
  }

  /** How many hits to ask for in this round. */
  public int limit() {
    return limit;
  }

  /** Whether another round can change anything. */
  public boolean isDone() {
    return isExhausted || ((isFilling || groups.size() >= wanted) && unfilled().isEmpty());
  }

  /** What the hits of this round must be like, beside what the query says. */
  public Filter filter() {
    return seen.isEmpty()
        ? groupFilter()
        : groupFilter().and(Filter.mustNot(new Condition.HasId(Set.copyOf(seen))));
  }

  private Filter groupFilter() {
    if (isFilling) {
      return new Filter(matches(unfilled()), null, null, null);
    }
    if (rounds == 0 && !overPrefetch) {
      return Filter.ALL;
    }
    var others = others(full());
    return others.isEmpty()
        ? Filter.mustNot(new Condition.IsEmpty(groupBy))
        : new Filter(null, others, null, null);
  }

  /** Takes in the next hits of this round, best first, with the payload at the path. */
  public void add(List<ScoredPoint> hits) {
    for (var hit : hits) {
      if (overPrefetch && seen.add(hit.id())) {
        memory.grow(HeapSizes.HIT_BYTES);
      }
      var bare = hit.bare();
      for (var id : ids.of(Objects.requireNonNullElse(hit.payload(), Payload.EMPTY))) {
        var group = group(id);
        if (group != null && group.size() < size && group.putIfAbsent(hit.id(), bare) == null) {
          memory.grow(HeapSizes.RANKED_HIT_BYTES);
        }
      }
    }
  }

  /** The hits of a group, {@code null} if enough groups have better hits. */
  private @Nullable Map<PointId, ScoredPoint> group(PointGroup.Id id) {
    if (groups.size() < wanted && !groups.containsKey(id)) {
      memory.grow(
          GROUP_BYTES + (id instanceof PointGroup.Id.Text(var text) ? 2L * text.length() : 0));
      groups.put(id, new LinkedHashMap<>());
    }
    return groups.get(id);
  }

  /** Ends the round, for which the query returned {@code found} hits. */
  public void endRound(int found) {
    rounds++;
    fillRounds += isFilling ? 1 : 0;
    isExhausted = overPrefetch ? found == 0 || fillRounds == MAX_PREFETCH_ROUNDS : found < limit;
    isFilling = groups.size() >= wanted || (overPrefetch && rounds >= MAX_PREFETCH_ROUNDS);
    limit = times(limit, GROWTH);
  }

  /**
   * The groups, that with the best hit first.
   *
   * @param order of the query; over a prefetch a later round may find better hits
   */
  public List<PointGroup> groups(Comparator<ScoredPoint> order) {
    var result = new ArrayList<PointGroup>(groups.size());
    groups.forEach(
        (id, group) -> {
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
    groups.forEach(
        (id, hits) -> {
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

  /** Points with at least one value that is none of these. */
  private List<Condition> others(Set<PointGroup.Id> known) {
    var conditions = new ArrayList<Condition>();
    var texts = texts(known);
    var numbers = numbers(known);
    if (!texts.isEmpty()) {
      conditions.add(Condition.Field.match(groupBy.text(), new Match.ExceptKeyword(texts)));
    }
    if (!numbers.isEmpty()) {
      conditions.add(Condition.Field.match(groupBy.text(), new Match.ExceptInt(numbers)));
    }
    return conditions;
  }

  private List<Condition> matches(Collection<PointGroup.Id> wanted) {
    var conditions = new ArrayList<Condition>();
    var texts = texts(wanted);
    var numbers = numbers(wanted);
    if (!texts.isEmpty()) {
      conditions.add(Condition.Field.match(groupBy.text(), new Match.AnyKeyword(texts)));
    }
    if (!numbers.isEmpty()) {
      conditions.add(Condition.Field.match(groupBy.text(), new Match.AnyInt(numbers)));
    }
    return conditions;
  }

  private static Set<String> texts(Collection<PointGroup.Id> ids) {
    var texts = new HashSet<String>();
    for (var id : ids) {
      if (id instanceof PointGroup.Id.Text(var value)) {
        texts.add(value);
      }
    }
    return texts;
  }

  private static Set<Long> numbers(Collection<PointGroup.Id> ids) {
    var numbers = new HashSet<Long>();
    for (var id : ids) {
      if (id instanceof PointGroup.Id.Int(var value)) {
        numbers.add(value);
      }
    }
    return numbers;
  }
}
