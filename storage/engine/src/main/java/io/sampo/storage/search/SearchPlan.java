package io.sampo.storage.search;

import io.sampo.storage.filter.FilterAccess;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.graph.ColdGraph;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.QuantizedQueryScorer;
import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.GraphIndexedFieldStorage;
import io.sampo.storage.segment.MultivectorFieldStorage;
import io.sampo.storage.segment.RowScorer;
import io.sampo.storage.segment.RowsByPayloadValueGrouper;
import io.sampo.storage.segment.SearchVerifier;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.SparseFieldStorage;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.scoring.LazyBinaryQuantizedVectors;
import io.sampo.storage.segment.scoring.QuantizationPolicy;
import io.sampo.storage.segment.scoring.SearchCostModel;
import io.sampo.storage.segment.scoring.VectorBatchScorer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/// Chooses how to search each segment of a shard. An instance plans one segment.
///
/// ## Terms
///
/// - *Candidates* are the rows that payload indexes select for the filter. *Matches* are the live
///   rows that pass the whole filter.
/// - *Codes* are the one-bit vectors that scans rank by. *Ranking vectors* are the finer ones of a
///   graph, and *quantized vectors* those that the collection's quantization asks for.
/// - `wanted` is the number of rows that a strategy collects. It exceeds the limit if they are
///   rescored with the original vectors afterwards.
/// - A segment is *cold* if an ordinary search of its graph would wait for the disk.
///
/// ## Rules of choice
///
/// The first rule that applies decides. Costs are estimates of {@link SearchCostModel}.
///
/// 1. Cold segments share a {@link ColdSearch}, which minimizes reads instead of CPU time.
/// 2. A sparse vector uses its inverted index, unless scoring the candidates costs less.
/// 3. An `exact` search scans the original vectors. Any other skips the segments that
///    `indexed_only` leaves out.
/// 4. The scan is also exact while no segment of the shard has a graph, and in a segment whose
///    graph is unreliable.
/// 5. Otherwise the cheapest scan is found: of the quantized vectors if there are any, or else of
///    original vectors, ranking vectors or codes. It is the plan if the matches are below
///    `full_scan_threshold`.
/// 6. The main graph, or that of a payload value, replaces the scan if it costs less or if the
///    request asks for ACORN. The scan remains its fallback.
/// 7. Packed codes of a recurring filter replace either if they cost much less.
/// 8. A rescored search without `oversampling` has an {@link UnquantizedFallback}.
///
/// ## Invariants
///
/// - Every strategy returns only matches, so a wrong estimate costs time but never a wrong hit.
/// - `0 < limit <= wanted <= rows of the segment`.
/// - The segments' shares of the matches add up to 1. Each narrows the beam of its graph, as the
///   shard's share of the collection does for the default beam ({@link HnswSearchBeamWidth}).
/// - A search of quantized vectors is planned for the merged limit and the full beam, whatever the
///   shard's share. Their errors can put a hit far behind the shard's limit, and the coordinator
///   cannot notice a hit that was never rescored. Only the response is cut to that limit, and only
///   its hits decide on the fallback.
/// - Without rescoring, the best hits of a segment decide whether its scores are estimates or
///   exact. That depends on neither the limit nor the strategy, so all pages have one order.
/// - An exact search has no cold segment, and uses no graph.
/// - The score of a hit comes from verified bytes, and an exact search reads no others ({@link
///   SearchVerifier}).
public final class SearchPlan {
  /** Error margin for quantized scans, in standard errors; see {@link BinaryQuantizedScan}. */
  static final float STRICT_ERROR_MARGIN = 5;

  private static final float ERROR_MARGIN = 2.5f;

  /** The margin for a segment without a graph. It misses one in 700 of the very last hits. */
  private static final float BACKLOG_ERROR_MARGIN = 3;

  /** Minimum number of rows for which binary quantization pays off. */
  private static final int MIN_ROWS_FOR_CODES = 500;

  /** The oversampling that the usual beam of a cold search stands for. */
  private static final long OVERSAMPLING_PER_BEAM = 3;

  /** Below 8 bits, this many times the usual rows are rescored, and a few more for small limits. */
  private static final long COARSE_RESCORING_FACTOR = 2;

  private static final long COARSE_RESCORING_EXTRA = 6;

  /** Minimum ratio of ef to the limit if some rows are deleted or filtered out. */
  static final double FILTERED_EF_PER_HIT = 1.5;

  /** A filter is selective if it accepts less than this fraction of the rows. */
  private static final double SELECTIVE = 0.25;

  /** Codes are packed only if a scan of them costs less than this share of another search. */
  private static final double MAX_PACKED_COST = 0.6;

  /** Default of ACORN's {@code max_selectivity}. */
  private static final double DEFAULT_ACORN_SELECTIVITY = 0.4;

  /** With fewer matches, two hops do not connect them, and ACORN would lower recall. */
  private static final double MIN_ACORN_SELECTIVITY = 0.1;

  private final NearestQuery query;
  private final SegmentView view;
  private final int slot;
  private final FilterPlan filter;
  private final SearchedSegment searched;
  private final SearchVerifier verifier;
  private final PlanOption.Policy policy;

  /** What the page cache holds, if an ordinary search would wait for the disk. */
  private final ColdGraph.@Nullable Cached cached;

  /** The fraction of the shard's potentially matching points that are in this segment. */
  private double share = 1;

  /** The number of points in the shard. */
  private long shardPoints;

  /** The number of rows in the shard's graphs of this vector. */
  private long shardLinked;

  /**
   * True if any segment has a graph, which makes the result approximate anyway. Segments without
   * one then use a quantized scan, whose recall is far higher than a graph's.
   */
  private final boolean isApproximate;

  private SearchPlan(
      NearestQuery query,
      SegmentView view,
      int segment,
      int slot,
      boolean isApproximate,
      PlanOption.Policy policy) {
    this.policy = policy;
    this.query = query;
    this.view = view;
    this.slot = slot;
    this.isApproximate = isApproximate;
    var search = query.search();
    assert search.limit() > 0 && search.limit() <= view.bound();
    cached = findColdGraph();
    assert cached == null || !search.params().exact();
    // `indexed_only` needs the exact set of candidates, and a cold search must not read payloads.
    boolean isIndexOnly = search.params().indexedOnly() || cached != null;
    var plan =
        FilterPlan.of(
            search.filter(),
            view,
            isIndexOnly ? FilterAccess.INDEX_ONLY : FilterAccess.BEST_ROWS,
            query.deadline());
    boolean isExact = !isApproximate || search.params().exact();
    filter = isExact ? plan : FilterMatchingRows.sample(view, plan);
    searched = new SearchedSegment(view, segment, slot, filter);
    verifier = searched.vectors().verifier();
    verifier.verifyCached(view.segment(), isExact ? filter.estimate().max() : 0, query.deadline());
  }

  private ColdGraph.@Nullable Cached findColdGraph() {
    var graph = view.segment().vectors(slot).graph();
    var params = query.search().params();
    if (graph == null
        || params.exact()
        || !VectorIndexPolicy.hasColdSearch(query.field(), graph.settings())
        || !graph.isReliable()
        || ColdSearch.usualReads(query, graph.settings().ef()) > HnswSearchBeamWidth.MAX_EF) {
      return null;
    }
    var inCache = graph.cold().cached(view.segment().cache());
    boolean readsNoVectors =
        inCache.hasQuantized()
            && !QuantizationPolicy.areIgnored(params)
            && !QuantizationPolicy.areRescored(graph.settings().bits(), params);
    return inCache.hasAll() || readsNoVectors ? null : inCache;
  }

  private static boolean hasGraph(SegmentView view, VectorField field) {
    int slot = view.slot(field);
    return slot >= 0 && view.bound() > 0 && view.segment().vectors(slot).graph() != null;
  }

  private static boolean usesQuantized(List<SegmentView> views, NearestQuery query) {
    var params = query.search().params();
    return !params.exact()
        && !QuantizationPolicy.areIgnored(params)
        && views.stream().anyMatch(view -> hasQuantized(view, query.field()));
  }

  private static boolean hasQuantized(SegmentView view, VectorField field) {
    return hasGraph(view, field)
        && switch (view.segment().vectors(view.slot(field))) {
          case DenseFieldStorage dense -> {
            var graph = dense.graph();
            yield graph != null && graph.compact() != null;
          }
          case MultivectorFieldStorage multi -> multi.quantized() != null;
          case SparseFieldStorage _ -> false;
        };
  }

  /**
   * Returns a searcher for each segment that may contain hits. Earlier hits raise the score
   * threshold, which prunes later searches. Segments without a graph gain the most from that and
   * come last. Otherwise the larger segment comes first.
   */
  public static List<SegmentSearchStrategy> of(List<SegmentView> views, NearestQuery given) {
    return of(views, given, PlanOption.Policy.CHEAPEST);
  }

  static List<SegmentSearchStrategy> of(
      List<SegmentView> views, NearestQuery given, PlanOption.Policy policy) {
    var query = (usesQuantized(views, given) ? given.unshared() : given).withIdf(views).pruned();
    boolean isApproximate = views.stream().anyMatch(view -> hasGraph(view, query.field()));
    var plans = new ArrayList<SearchPlan>();
    for (int i : searchOrder(views, query.field())) {
      var view = views.get(i);
      var slot = view.slot(query.field());
      if (slot >= 0 && view.bound() > 0 && query.search().limit() > 0) {
        plans.add(
            new SearchPlan(query.limitedTo(view.bound()), view, i, slot, isApproximate, policy));
      }
    }
    double matches = plans.stream().mapToDouble(SearchPlan::estimateMatches).sum();
    long points = views.stream().mapToLong(SegmentView::live).sum();
    long linked = plans.stream().mapToLong(SearchPlan::countLinked).sum();
    var searchers = new ArrayList<SegmentSearchStrategy>();
    var cold = new ArrayList<ColdSegment>();
    for (var plan : plans) {
      plan.share = plan.estimateMatches() / matches;
      plan.shardPoints = points;
      plan.shardLinked = linked;
      var segment = plan.planColdSearch();
      var searcher = segment == null ? plan.choose() : null;
      if (segment != null) {
        cold.add(segment);
      } else if (searcher != null) {
        searchers.add(searcher);
      }
    }
    assert !(matches > 0)
        || Math.abs(plans.stream().mapToDouble(plan -> plan.share).sum() - 1) < 1e-6;
    var rescoring =
        views.isEmpty() || QuantizationPolicy.areIgnored(query.search().params())
            ? RescoringStrategy.AUTO
            : views.getFirst().indexing().rescoring(query.field());
    if (rescoring == RescoringStrategy.BY_SEGMENT) {
      cold.forEach(coldSegment -> searchers.addFirst(new ColdSearch(query, List.of(coldSegment))));
    } else if (!cold.isEmpty()) {
      searchers.addFirst(new ColdSearch(query, cold));
    }
    return rescoring == RescoringStrategy.BY_SHARD
        ? CrossSegmentRescoringSearch.pool(query, views, searchers)
        : searchers;
  }

  private double estimateMatches() {
    return FilterMatchingRows.estimate(view, filter);
  }

  private int countLinked() {
    var graph = view.segment().vectors(slot).graph();
    return graph == null ? 0 : graph.linked();
  }

  private static List<Integer> searchOrder(List<SegmentView> views, VectorField field) {
    var numbers = new ArrayList<Integer>(views.size());
    for (int i = 0; i < views.size(); i++) {
      numbers.add(i);
    }
    numbers.sort(
        Comparator.comparing((Integer i) -> !hasGraph(views.get(i), field))
            .thenComparingInt(i -> -views.get(i).bound()));
    return numbers;
  }

  private @Nullable SegmentSearchStrategy choose() {
    return switch (view.segment().vectors(slot)) {
      case DenseFieldStorage dense -> choose(dense);
      case SparseFieldStorage sparse -> choose(sparse);
      case MultivectorFieldStorage multi -> choose(multi);
    };
  }

  private @Nullable SegmentSearchStrategy choose(MultivectorFieldStorage multi) {
    var rows = exactRowScan(multi.rowScoringNanos(query.vector()));
    if (query.search().params().exact()) {
      return rows;
    }
    if (isLeftOut()) {
      return null;
    }
    var graph = multi.graph();
    if (graph == null || !graph.isReliable()) {
      return rows;
    }
    var quantized = multi.quantized();
    if (quantized != null && !QuantizationPolicy.areIgnored(query.search().params())) {
      return choose(multi, quantized, rows);
    }
    var scoring = new GraphScoringMode.Multivectors(MaxSimScoring.exact(query, multi));
    int limit = query.search().limit();
    var scan = scan(rows, multi);
    var chosen = cheapest(multi, limit, scoring, scan);
    int vectors = multi.first(view.bound());
    boolean hasCodes =
        chosen instanceof QuantizedMultivectorScan
            ? catchUp(multi.codes(), vectors, rows)
            : multi.codes().covers(vectors);
    return hasCodes ? chosen : cheapest(multi, limit, scoring, rows);
  }

  private SegmentSearchStrategy choose(
      MultivectorFieldStorage multi, QuantizedRows quantized, RowByRowScoringScan rows) {
    var params = query.search().params();
    int limit = query.search().limit();
    boolean isRescored = QuantizationPolicy.areRescored(quantized.bits(), params);
    int wanted =
        Math.min(
            view.bound(),
            QuantizationPolicy.oversampled(isRescored ? countRescored(quantized) : limit, params));
    var scoring = MaxSimScoring.quantized(query, multi, quantized);
    var scan = rowScan(scoring.nanosPerRow(), scoring.bytesPerRow(), scoring.scorers());
    var estimating = cheapest(multi, wanted, new GraphScoringMode.Multivectors(scoring), scan);
    return isRescored
        ? new OversampleAndRescoreSearch(
            estimating, rows, wanted, multi, query.vector(), searched.index(), null)
        : withVerifiedIndex(estimating);
  }

  /** Chooses between the inverted index and a scan of filter candidates. */
  private SegmentSearchStrategy choose(SparseFieldStorage sparse) {
    var postings = new SparsePostingListScan(query, searched, sparse);
    var rows = exactRowScan(SearchCostModel.SPARSE_ROW);
    if (sparse.isApproximate() && query.search().params().exact()) {
      return rows;
    }
    boolean isCheaper = filter.candidates() == null || postings.costNanos() <= rows.costNanos();
    return policy.uses(PlanOption.INVERTED_INDEX, isCheaper) ? postings : rows;
  }

  private @Nullable SegmentSearchStrategy choose(DenseFieldStorage dense) {
    var params = query.search().params();
    var graph = dense.graph();
    var rows = new ExactDenseScan(query, searched, dense.rows());
    if (params.exact()) {
      return exact(rows, dense);
    }
    if (isLeftOut()) {
      return null;
    }
    if (graph == null ? !isApproximate : !graph.isReliable()) {
      return exact(rows, dense);
    }
    var quantized = graph == null || QuantizationPolicy.areIgnored(params) ? null : graph.compact();
    int limit = query.search().limit();
    Supplier<SegmentSearchStrategy> unquantized =
        () ->
            preferPackedCodes(
                dense, cheapest(dense, limit, new GraphScoringMode.Vectors(), scan(rows, dense)));
    if (quantized == null) {
      return unquantized.get();
    }
    boolean isRescored = QuantizationPolicy.areRescored(quantized.bits(), params);
    boolean aimsAtRecall = isRescored && !QuantizationPolicy.setsOversampling(params);
    long candidates =
        aimsAtRecall
            ? countRescored(quantized) * (quantized.bits() == 1 ? COARSE_RESCORING_FACTOR : 1)
            : QuantizationPolicy.oversampled(isRescored ? countRescored() : limit, params);
    int wanted = (int) Math.min(view.bound(), candidates);
    var scan = scan(dense, quantized, wanted, isRescored);
    var estimating = cheapest(dense, wanted, new GraphScoringMode.Quantized(isRescored), scan);
    var fallback =
        aimsAtRecall && wanted < view.bound() ? new UnquantizedFallback(unquantized) : null;
    return isRescored
        ? new OversampleAndRescoreSearch(
            estimating, rows, wanted, dense, query.vector(), searched.index(), fallback)
        : withVerifiedIndex(estimating);
  }

  private SegmentSearchStrategy withVerifiedIndex(SegmentSearchStrategy strategy) {
    verifier.verifyIndex(query.deadline());
    return strategy;
  }

  private @Nullable ColdSegment planColdSearch() {
    var graph = view.segment().vectors(slot).graph();
    if (cached == null || graph == null) {
      return null;
    }
    var given = query.search().params().hnswEf();
    int limit = query.search().limit();
    long ef = given == null ? defaultEf(graph) : given;
    int least = Math.max(limit, ColdRescorer.MIN_JUDGED_HITS);
    // Oversampling asks for a higher recall, which a wider beam gives without any reads.
    long oversampled = QuantizationPolicy.oversampled(least, query.search().params());
    long widenedEf =
        Math.max(
            ef, Math.min(ef, Integer.MAX_VALUE) * oversampled / (OVERSAMPLING_PER_BEAM * least));
    var beam = HnswSearchBeamWidth.of(widenedEf, least + least / 2, share).atMost(graph.linked());
    return new ColdSegment(query, searched, graph, cached, beam, policy);
  }

  private boolean isLeftOut() {
    return query.search().params().indexedOnly()
        && view.isLeftOut(query.field(), slot, filter.estimate().max());
  }

  private SegmentSearchStrategy exact(ExactDenseScan rows, DenseFieldStorage dense) {
    var graph = dense.graph();
    var pruningVectors = graph == null ? null : graph.pruningVectors();
    // A few candidates do not justify verifying an index that is on disk.
    if (pruningVectors == null || (!verifier.coversIndex() && !filter.matchesAll())) {
      return rows;
    }
    var scan = new PrunedExactScan(query, searched, dense, pruningVectors);
    return policy.uses(PlanOption.PRUNED_SCAN, scan.costNanos() < rows.costNanos())
        ? withVerifiedIndex(scan)
        : rows;
  }

  /** Returns a scan of the quantized vectors of all matching rows. */
  private SegmentSearchStrategy scan(
      DenseFieldStorage dense, QuantizedRows quantized, int wanted, boolean isRescored) {
    var codes = new LazyQuantizedQuery(quantized, query.dense());
    long bytes = quantized.strideBytes();
    var estimating =
        rowScan(SearchCostModel.rows(1, bytes, false), bytes, () -> codes.get()::score);
    var exact = exactRowScan(SearchCostModel.rows(1, dense.averageBytes(), false));
    return new QuantizedScanWithFallback(
        estimating, exact, codes, wanted, searched.index(), isRescored);
  }

  /**
   * Returns a scan of a small set of filter candidates. It ranks them by the quantized vectors
   * stored in the graph.
   */
  private SegmentSearchStrategy scan(
      DenseFieldStorage dense, RoaringBitmap candidates, QuantizedRows ranking) {
    var codes = new LazyQuantizedQuery(ranking, query.dense());
    var estimating =
        candidateScan(
            candidates,
            ranking.rowBytes(),
            () -> new QuantizedQueryScorer(ranking, codes.get())::scores);
    var exact =
        candidateScan(candidates, dense.averageBytes(), () -> dense.blockScorer(query.dense()));
    return new QuantizedScanWithFallback(
        estimating, exact, codes, countRescored(ranking), searched.index(), true);
  }

  private RowByRowScoringScan exactRowScan(long nanosPerRow) {
    var vectors = view.segment().vectors(slot);
    return rowScan(nanosPerRow, vectors.averageBytes(), () -> vectors.scorer(query.vector()));
  }

  private RowByRowScoringScan rowScan(
      long nanosPerRow, long bytesPerRow, Supplier<RowScorer> newScorer) {
    return new RowByRowScoringScan(query, searched, nanosPerRow, bytesPerRow, newScorer);
  }

  private PrefilteredVectorScan candidateScan(
      RoaringBitmap candidates, long bytesPerRow, Supplier<VectorBatchScorer> newScorer) {
    return new PrefilteredVectorScan(query, searched, candidates, bytesPerRow, newScorer);
  }

  /** Returns a scan of packed codes if the filter's rows recur, and otherwise {@code chosen}. */
  private SegmentSearchStrategy preferPackedCodes(
      DenseFieldStorage dense, SegmentSearchStrategy chosen) {
    var graph = dense.graph();
    var rows = filter.candidates();
    if (graph == null
        || rows == null
        || !filter.exact()
        || rows.getCardinality() < MIN_ROWS_FOR_CODES
        || rows.last() >= view.bound()
        || !QuantizedRows.supports(query.distance())) {
      return chosen;
    }
    long blocks = Math.ceilDiv(rows.getCardinality(), BinaryQuantizedBlockEncoder.BLOCK);
    long nanos =
        SearchCostModel.codes(blocks, dense.rows().scoringCostBytes(), query.search().limit());
    var packed =
        policy.uses(PlanOption.PACKED_SCAN, nanos < MAX_PACKED_COST * chosen.costNanos())
            ? view.segment().packedCodes().find(graph.table(), rows, chosen.costNanos())
            : null;
    return packed == null
        ? chosen
        : new BinaryQuantizedScan(coded(dense, packed.table(), blocks), packed);
  }

  private CodedSegment coded(
      DenseFieldStorage dense, BinaryQuantizedVectorTable table, long blocks) {
    var graph = dense.graph();
    float errorMargin =
        graph == null
            ? BACKLOG_ERROR_MARGIN
            : graph.settings().group() != 0 ? STRICT_ERROR_MARGIN : ERROR_MARGIN;
    return new CodedSegment(query, searched, dense.rows(), table, blocks, errorMargin);
  }

  /** Returns a graph search, or {@code scan} if that is cheaper. */
  private SegmentSearchStrategy cheapest(
      GraphIndexedFieldStorage vectors,
      int wanted,
      GraphScoringMode scoringMode,
      SegmentSearchStrategy scan) {
    assert !query.search().params().exact();
    assert query.search().limit() <= wanted && wanted <= view.bound();
    long vectorBytes = Math.min(filter.estimate().max(), view.live()) * vectors.averageBytes();
    if (vectorBytes < view.indexing().fullScanBytes(query.field())) {
      return scan;
    }
    var graphSearch = graphSearch(vectors.graph(), wanted, scoringMode, scan);
    var payloadGraphSearch = graphSearch(vectors.groups(), wanted, scoringMode, scan);
    if (payloadGraphSearch != null
        && (graphSearch == null
            || policy.uses(
                PlanOption.PAYLOAD_GRAPH,
                payloadGraphSearch.costNanos() < graphSearch.costNanos()))) {
      graphSearch = payloadGraphSearch;
    }
    return graphSearch != null
            && (graphSearch.skips()
                || policy.uses(PlanOption.GRAPH, graphSearch.costNanos() < scan.costNanos()))
        ? graphSearch
        : scan;
  }

  /**
   * Returns a search of this graph, or {@code null} if the graph cannot reach all matching rows or
   * ef is too large.
   */
  private @Nullable GraphSearch graphSearch(
      @Nullable GraphIndex graph,
      int wanted,
      GraphScoringMode scoringMode,
      SegmentSearchStrategy scan) {
    int key = graph == null ? 0 : graph.settings().group();
    var group = key == 0 ? null : RowsByPayloadValueGrouper.of(query.search().filter(), view, key);
    if (graph == null
        || !graph.isReliable()
        || (key != 0 && (group == null || graph.linked() == 0))) {
      return null;
    }
    var given = query.search().params().hnswEf();
    long reachableRows = group == null ? view.bound() : group.getLongCardinality();
    double accepted = estimateMatches() / reachableRows;
    boolean usesAcorn = accepted < 1 && usesAcorn(accepted);
    // A beam that holds no more matches than the limit misses many of the last hits.
    int least =
        accepted < 1
            ? (int) Math.max(wanted, FILTERED_EF_PER_HIT * query.search().limit())
            : wanted;
    var searchEf =
        HnswSearchBeamWidth.of(given == null ? defaultEf(graph, accepted) : given, least, share)
            .atMost(graph.linked());
    if (HnswSearchBeamWidth.among(searchEf.unscaledEf(), usesAcorn ? 1 : accepted, graph.linked())
        > HnswSearchBeamWidth.MAX_EF) {
      return null;
    }
    var walk =
        new GraphSearch.WalkParams(searchEf, accepted, wanted, scoringMode, usesAcorn, group);
    return new GraphSearch(query, searched, graph, walk, scan);
  }

  /**
   * Returns the ef of a request that sets none. A selective filter with an index mostly leads to a
   * scan, which misses almost nothing. Without one, the graph needs a wider beam to come close.
   */
  private long defaultEf(GraphIndex graph, double accepted) {
    long ef = defaultEf(graph);
    return !filter.exact() && accepted < SELECTIVE
        ? Math.max(ef, 2 * HnswSearchBeamWidth.defaultEf(graph.settings().ef(), shardLinked, 1))
        : ef;
  }

  /** Returns the default ef for this shard, before it is divided among the segments. */
  private long defaultEf(GraphIndex graph) {
    var search = query.search();
    return HnswSearchBeamWidth.defaultEf(
        graph.settings().ef(), shardLinked, search.limit(), search.fraction(), shardPoints);
  }

  /** Returns true if the request enables ACORN and the filter's selectivity suits it. */
  private boolean usesAcorn(double accepted) {
    var acorn = query.search().params().acorn();
    return acorn != null
        && acorn.enable()
        && accepted >= MIN_ACORN_SELECTIVITY
        && accepted
            <= (acorn.maxSelectivity() == null
                ? DEFAULT_ACORN_SELECTIVITY
                : acorn.maxSelectivity());
  }

  /** Returns the limit plus a small margin for rescoring, which covers the quantization error. */
  private int countRescored() {
    int limit = query.search().limit();
    return limit + Math.max(2, limit / 8);
  }

  /** Returns how many candidates to rescore after ranking by these quantized vectors. */
  private int countRescored(QuantizedRows ranking) {
    long coarse = COARSE_RESCORING_FACTOR * countRescored() + COARSE_RESCORING_EXTRA;
    return ranking.bits() == Byte.SIZE ? countRescored() : (int) Math.min(coarse, view.bound());
  }

  /** Returns the cheapest scan, exact or quantized, of a dense vector field. */
  private SegmentSearchStrategy scan(ExactDenseScan rows, DenseFieldStorage dense) {
    var graph = dense.graph();
    if (!QuantizedRows.supports(query.distance())
        || (graph == null && view.bound() < MIN_ROWS_FOR_CODES)) {
      return rows;
    }
    long blocks = BinaryQuantizedScan.estimateBlocks(view.bound(), filter.candidates());
    long least =
        Math.min(rows.costNanos(), SearchCostModel.codes(blocks, dense.rows().scoringCostBytes()));
    var candidates = filter.candidates();
    var ranking = graph == null ? null : graph.rankingVectors();
    if (ranking != null && candidates != null) {
      var estimates = scan(dense, candidates, ranking);
      // The filter lookups count only between scans, because a graph search has them too.
      long lookupNanos = blocks * SearchCostModel.FILTERED_BLOCK_NANOS;
      if (policy.uses(
          PlanOption.CANDIDATE_SCAN,
          estimates.costNanos() < Math.min(rows.costNanos(), least + lookupNanos))) {
        return new OversampleAndRescoreSearch(
            estimates, rows, countRescored(ranking), dense, query.vector(), searched.index(), null);
      }
    }
    if (!policy.uses(PlanOption.BINARY_SCAN, least < rows.costNanos())) {
      return rows;
    }
    if (graph == null && !catchUp(dense.codes(), view.bound(), rows)) {
      return rows;
    }
    var table = graph == null ? dense.codes().upTo(view.bound()) : graph.table();
    var target = coded(dense, table, blocks);
    var bestFirst = new BestFirstScan(target);
    return !filter.exact() && policy.uses(PlanOption.BEST_FIRST_SCAN, bestFirst.isApplicable())
        ? bestFirst
        : new BinaryQuantizedScan(target);
  }

  /** Returns the cheapest scan, exact or quantized, of a multivector field. */
  private SegmentSearchStrategy scan(RowByRowScoringScan rows, MultivectorFieldStorage multi) {
    if (!QuantizedRows.supports(query.distance())
        || multi.first(view.bound()) < MIN_ROWS_FOR_CODES) {
      return rows;
    }
    var codes =
        new QuantizedMultivectorScan(query, searched, multi, multi.rowScoringNanos(query.vector()));
    return policy.uses(PlanOption.BINARY_SCAN, codes.costNanos() < rows.costNanos()) ? codes : rows;
  }

  /**
   * Quantizes the segment a little at a time, so that no search waits long, and returns true once
   * all is done. With a selective filter, spends at most as much time as the exact scan would take.
   */
  private boolean catchUp(
      LazyBinaryQuantizedVectors codes, int vectors, SegmentSearchStrategy exact) {
    boolean isSelective = filter.candidates() != null && !filter.matchesAll();
    return codes.catchUp(
        vectors, isSelective ? exact.costNanos() : Long.MAX_VALUE, query.deadline());
  }
}
