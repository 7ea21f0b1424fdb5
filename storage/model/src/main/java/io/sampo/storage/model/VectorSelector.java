package io.sampo.storage.model;

import java.util.List;

/** Selects the vectors to return with each point ({@code with_vector}). */
public sealed interface VectorSelector {
  /** Returns all of the point's vectors. */
  record All() implements VectorSelector {}

  /** Omits vectors from the response. */
  record None() implements VectorSelector {}

  /** Returns the named vectors that the point has. */
  record Named(List<String> names) implements VectorSelector {}

  VectorSelector ALL = new All();
  VectorSelector NONE = new None();
}
