package io.sampo.storage.model;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A point filter whose clauses must all hold; {@code null} means absent. An empty {@code should}
 * matches everything at the top level, but nothing inside a nested filter.
 */
public record Filter(
    @Nullable List<Condition> should,
    @Nullable List<Condition> must,
    @Nullable List<Condition> mustNot,
    @Nullable MinShould minShould) {

  /** Matches every point. */
  public static final Filter ALL = new Filter(null, null, null, null);

  /** A clause that requires at least {@code minCount} of its conditions to hold. */
  public record MinShould(List<Condition> conditions, long minCount) {
    public MinShould {
      conditions = List.copyOf(conditions);
    }
  }

  public Filter {
    should = should == null ? null : List.copyOf(should);
    must = must == null ? null : List.copyOf(must);
    mustNot = mustNot == null ? null : List.copyOf(mustNot);
  }

  public static Filter must(Condition... conditions) {
    return new Filter(null, List.of(conditions), null, null);
  }

  public static Filter mustNot(Condition... conditions) {
    return new Filter(null, null, List.of(conditions), null);
  }

  /** Returns the conjunction of this filter and another. */
  public Filter and(Filter other) {
    return must(new Condition.Sub(this), new Condition.Sub(other));
  }

  /** Returns true if the filter may be evaluated with the payload index of this field. */
  public boolean mayUseIndex(JsonPath indexed) {
    return conditions().anyMatch(condition -> mayUseIndex(condition, indexed));
  }

  /** Returns the conditions of all clauses. */
  public Stream<Condition> conditions() {
    return Stream.of(should, must, mustNot, minShould == null ? null : minShould.conditions())
        .filter(Objects::nonNull)
        .flatMap(List::stream);
  }

  private static boolean mayUseIndex(Condition condition, JsonPath indexed) {
    return switch (condition) {
      case Condition.Field field -> field.key().equals(indexed);
      case Condition.IsEmpty(var key) -> key.equals(indexed);
      case Condition.IsNull(var key) -> key.equals(indexed);
      case Condition.Nested(var key, _) -> key.root().equals(indexed.root());
      case Condition.Sub(var inner) -> inner.mayUseIndex(indexed);
      case Condition.HasId _, Condition.HasVector _, Condition.Slice _, Condition.HashIn _ -> false;
    };
  }
}
