package io.sampo.storage.model;

import java.util.Comparator;

/** A facet value and the number of points that have it. */
public record FacetHit(FacetValue value, long count) {
  /** Orders by descending count, then by value. */
  public static final Comparator<FacetHit> ORDER =
      Comparator.comparingLong(FacetHit::count).reversed().thenComparing(FacetHit::value);
}
