package io.sampo.storage.search;

import io.sampo.storage.index.graph.ColdGraph;
import io.sampo.storage.model.SearchParams;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of {@link SearchStrategiesTest}: each forces a strategy wherever that applies. */
@SuppressWarnings("ImmutableEnumChecker") // the list of options is immutable
enum ForcedPlan {
  EXACT_SCAN(ExactDenseScan.class, "exact_scan"),
  PRUNED_SCAN(PrunedExactScan.class, "pruned_exact_scan", PlanOption.PRUNED_SCAN),
  ROW_SCAN(RowByRowScoringScan.class, "row_scan"),
  QUANTIZED_SCAN(QuantizedScanWithFallback.class, "row_scan"),
  CANDIDATE_SCAN(PrefilteredVectorScan.class, "candidate_scan", PlanOption.CANDIDATE_SCAN),
  BINARY_SCAN(BinaryQuantizedScan.class, "binary_scan", PlanOption.BINARY_SCAN),
  PACKED_SCAN(BinaryQuantizedScan.class, "packed_scan", PlanOption.PACKED_SCAN),
  BEST_FIRST_SCAN(
      BestFirstScan.class, "binary_scan", PlanOption.BINARY_SCAN, PlanOption.BEST_FIRST_SCAN),
  MULTIVECTOR_SCAN(QuantizedMultivectorScan.class, "binary_scan", PlanOption.BINARY_SCAN),
  INVERTED_INDEX(SparsePostingListScan.class, "inverted_index", PlanOption.INVERTED_INDEX),
  GRAPH(GraphSearch.class, "graph", PlanOption.GRAPH),
  INLINE_GRAPH(GraphSearch.class, "inline_graph", PlanOption.GRAPH),
  ACORN_GRAPH(GraphSearch.class, "acorn_graph", PlanOption.GRAPH),
  PAYLOAD_GRAPH(GraphSearch.class, "payload_graph", PlanOption.GRAPH, PlanOption.PAYLOAD_GRAPH),
  RESCORED_GRAPH(OversampleAndRescoreSearch.class, "graph", PlanOption.GRAPH),
  POOLED_SCAN(CrossSegmentRescoringSearch.class, "row_scan"),
  POOLED_GRAPH(CrossSegmentRescoringSearch.class, "graph", PlanOption.GRAPH),
  COLD_SCAN(ColdSearch.class, "binary_scan"),
  COLD_DEFERRING_SCAN(ColdSearch.class, "binary_scan", PlanOption.DEFERRED_TESTS),
  COLD_GRAPH(ColdSearch.class, "graph", PlanOption.GRAPH, PlanOption.DEFERRED_TESTS),
  COLD_BINARY_GRAPH(ColdSearch.class, "binary_graph", PlanOption.GRAPH, PlanOption.DEFERRED_TESTS);

  final Class<?> strategy;

  /** The name of the method in a profile. */
  final String method;

  final List<PlanOption> options;

  ForcedPlan(Class<?> strategy, String method, PlanOption... options) {
    this.strategy = strategy;
    this.method = method;
    this.options = List.of(options);
  }

  PlanOption.Policy policy() {
    return (option, _) -> options.contains(option);
  }

  SearchParams params(SearchParams.@Nullable Quantization rescoring) {
    var acorn = this == ACORN_GRAPH ? new SearchParams.Acorn(true, null) : null;
    return new SearchParams(
        null, this == EXACT_SCAN || this == PRUNED_SCAN, false, rescoring, acorn, null);
  }

  /** Returns what decides this row's hits among the things that the page cache holds. */
  String codesUsed(ColdGraph.Cached cached) {
    if (strategy != ColdSearch.class) {
      return "";
    }
    return cached.hasFourBits() + (options.contains(PlanOption.GRAPH) ? " " + cached.guide() : "");
  }

  /** Returns true if a planned search is this row's strategy, or wraps it. */
  boolean isIn(SegmentSearchStrategy planned) {
    return strategy.isInstance(planned)
        || (planned instanceof OversampleAndRescoreSearch outer && isIn(outer.estimating()))
        || (planned instanceof QuantizedScanWithFallback scan && isIn(scan.estimating()));
  }
}
