package io.sampo.storage.model;

import java.util.List;

/** Selects the points that a write applies to. */
public sealed interface PointSelector {
  /** Selects points by id, in this order. */
  record Ids(List<PointId> ids) implements PointSelector {}

  /** Selects the points that match the filter when the request is processed. */
  record Matching(Filter filter) implements PointSelector {}
}
