package io.sampo.cluster.data.recall;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the filter of a search bears on its recall. */
enum FilterKind {
  /** It has no filter, or one that only excludes a query's input points or migrated ones. */
  UNFILTERED,
  FILTERED,
  /** It lists the ids to score, as rescoring does. Its perfect recall says nothing of the index. */
  BY_ID;

  static FilterKind of(Filter filter) {
    if (filter.equals(Filter.ALL)) {
      return UNFILTERED;
    }
    boolean excludesOnlyIds =
        orEmpty(filter.mustNot()).stream().allMatch(Condition.HasId.class::isInstance);
    var kind =
        excludesOnlyIds && orEmpty(filter.should()).isEmpty() && filter.minShould() == null
            ? UNFILTERED
            : FILTERED;
    for (var condition : orEmpty(filter.must())) {
      var other = of(condition);
      kind = other.compareTo(kind) > 0 ? other : kind;
    }
    return kind;
  }

  private static FilterKind of(Condition required) {
    if (required instanceof Condition.Sub(var inner)) {
      return of(inner);
    }
    if (required instanceof Condition.HasId) {
      return BY_ID;
    }
    return required instanceof Condition.HashIn ? UNFILTERED : FILTERED;
  }

  private static List<Condition> orEmpty(@Nullable List<Condition> conditions) {
    return conditions == null ? List.of() : conditions;
  }
}
