package io.sampo.storage.model;

import java.util.Locale;

/** The facts that a step of a {@link Profile} can have. Their names are part of the wire format. */
public enum ProfileDetail {
  COLLECTION,
  VECTOR,
  LIMIT,
  SHARD,
  READ,
  TO_PEER,
  SEGMENT,
  METHOD,
  HAS_GRAPH,
  HNSW_EF,
  RESCORED_ROWS,
  FALLBACK,
  COLD,
  SHARED_BY,
  FILTER,
  ROWS,
  ESTIMATED_ROWS,
  ACTUAL_ROWS,
  HITS,
  QUEUE_NANOS,
  PLAN_NANOS,
  ESTIMATED_NANOS,
  WORK_NANOS,
  ERROR,
  UNFINISHED;

  private static final String NANOS = "_NANOS";

  /** Returns true if the value is a duration, which clients see in milliseconds. */
  public boolean isDuration() {
    return name().endsWith(NANOS);
  }

  /** Returns the name that clients see. */
  public String label() {
    return name().replace(NANOS, "_MS").toLowerCase(Locale.ROOT);
  }
}
