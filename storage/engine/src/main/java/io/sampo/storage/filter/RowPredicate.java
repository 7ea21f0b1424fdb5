package io.sampo.storage.filter;

/** A filter predicate on row numbers. It caches the last row, so it is not thread-safe. */
@FunctionalInterface
public interface RowPredicate {
  boolean test(int row);
}
