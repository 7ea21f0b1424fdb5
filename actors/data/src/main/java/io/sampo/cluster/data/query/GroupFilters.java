package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.PointGroup;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds the filters of a grouped query's rounds, such that no index on the field changes a group.
 *
 * <p>An index changes what a match means. Its {@code except} misses the values of other types, and
 * its {@code any} also finds other spellings of a UUID, and 1.0 for 1. So {@code any} only selects
 * candidates here, and an {@linkplain Condition.Field#unindexed unindexed} match decides among
 * them. That test reads payloads, and is left out where it cannot change the groups.
 *
 * @param overPrefetch true if the query has a prefetch. A point without a group then matters too,
 *     because it takes the place of another candidate.
 */
record GroupFilters(JsonPath groupBy, boolean overPrefetch) {
  private static final Condition.ValuesCount SEVERAL =
      new Condition.ValuesCount(null, null, 2L, null);

  /**
   * The group ids of one type, as matches.
   *
   * @param hasAliases true if an index may take a value that matters for one of these ids
   */
  private record Listed(Match any, Match except, boolean hasAliases) {}

  /** Returns true if {@link #inAny} can select these groups. No match takes an unsigned id. */
  static boolean canList(Collection<PointGroup.Id> ids) {
    return ids.stream().noneMatch(PointGroup.Id.Unsigned.class::isInstance);
  }

  /** Returns a filter that accepts every point of these groups. */
  Filter inAny(Collection<PointGroup.Id> ids) {
    assert canList(ids);
    return new Filter(byType(ids).stream().map(this::hasAny).toList(), null, null, null);
  }

  /** Returns a filter that accepts every point that is in a group other than these. */
  Filter inOtherThan(Collection<PointGroup.Id> ids) {
    // With a nested index, IsEmpty would hold as soon as one element of the array has no value.
    var hasValue =
        new Condition.Field(groupBy, null, null, null, null, null, null, null, false, null);
    var lists = byType(ids);
    if (lists.isEmpty()) {
      return Filter.must(hasValue);
    }
    var excluded = lists.stream().map(this::hasOnly).toList();
    var complete = new Condition.Sub(new Filter(null, List.of(hasValue), excluded, null));
    // The shortcut adds no point. Without an index, it accepts most points with fewer tests.
    var shortcut =
        lists.stream()
            .map(listed -> Condition.Field.match(groupBy.text(), listed.except))
            .toArray(Condition[]::new);
    return new Filter(List.of(all(shortcut), complete), null, null, null);
  }

  private Condition hasAny(Listed listed) {
    var candidates = Condition.Field.match(groupBy.text(), listed.any);
    return overPrefetch && listed.hasAliases
        ? all(candidates, Condition.Field.unindexed(groupBy, listed.any))
        : candidates;
  }

  private Condition hasOnly(Listed listed) {
    Condition hasOther = Condition.Field.unindexed(groupBy, listed.except);
    // A candidate with one value has no other. A path with [] counts each element's values apart.
    if (!listed.hasAliases && !groupBy.steps().contains(new JsonPath.Step.Each())) {
      hasOther = all(Condition.Field.valuesCount(groupBy, SEVERAL), hasOther);
    }
    var candidates = Condition.Field.match(groupBy.text(), listed.any);
    return new Condition.Sub(new Filter(null, List.of(candidates), List.of(hasOther), null));
  }

  private static Condition all(Condition... conditions) {
    return new Condition.Sub(Filter.must(conditions));
  }

  private List<Listed> byType(Collection<PointGroup.Id> ids) {
    var texts = new HashSet<String>();
    var numbers = new HashSet<Long>();
    for (var id : ids) {
      switch (id) {
        case PointGroup.Id.Text(var value) -> texts.add(value);
        case PointGroup.Id.Int(var value) -> numbers.add(value);
        case PointGroup.Id.Unsigned _ -> {}
      }
    }
    var lists = new ArrayList<Listed>();
    if (!texts.isEmpty()) {
      lists.add(
          new Listed(new Match.AnyKeyword(texts), new Match.ExceptKeyword(texts), areUuids(texts)));
    }
    if (!numbers.isEmpty()) {
      lists.add(new Listed(new Match.AnyInt(numbers), new Match.ExceptInt(numbers), overPrefetch));
    }
    return lists;
  }

  /** Returns true if a UUID index would evaluate a match of these texts. */
  private static boolean areUuids(Set<String> texts) {
    return texts.stream().allMatch(text -> PointId.parseUuid(text).isPresent());
  }
}
