package io.sampo.storage.model;

import java.util.List;

/** Selects the part of each payload to return ({@code with_payload}). */
public sealed interface PayloadSelector {
  /** Returns the whole payload. */
  record All() implements PayloadSelector {}

  /** Omits the payload from the response. */
  record None() implements PayloadSelector {}

  /** Returns only these paths. */
  record Include(List<JsonPath> paths) implements PayloadSelector {}

  /** Returns everything except these paths. */
  record Exclude(List<JsonPath> paths) implements PayloadSelector {}

  PayloadSelector ALL = new All();
  PayloadSelector NONE = new None();
}
