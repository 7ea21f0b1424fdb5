package io.sampo.storage.search;

/** A technique that a {@link SearchPlan} uses only to save time, and that must not lose hits. */
enum PlanOption {
  GRAPH,
  PAYLOAD_GRAPH,
  BINARY_SCAN,
  BEST_FIRST_SCAN,
  PACKED_SCAN,
  CANDIDATE_SCAN,
  PRUNED_SCAN,
  INVERTED_INDEX,

  /** A cold search tests the payloads of its candidates instead of those of all rows. */
  DEFERRED_TESTS;

  /** Decides on the options that apply to a search. Tests override the cost model with it. */
  interface Policy {
    Policy CHEAPEST = (_, isCheaper) -> isCheaper;

    boolean uses(PlanOption option, boolean isCheaper);
  }
}
