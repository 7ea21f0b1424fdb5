package io.sampo.storage.segment;

import io.sampo.storage.filter.Cardinality;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.graph.CompactComparison;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.quantization.CompactRows;
import io.sampo.storage.quantization.SignCodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Picks the cheapest search strategy for each segment: graph search, quantized scan or exact scan.
 * While no segment has a graph, all segments are scanned exactly.
 */
final class SearchPlan {
  /** Error margin for quantized scans, in standard errors; see {@link CodeScan}. */
  private static final float ALL_BUT_CERTAIN = 5;

  private static final float MOST_LIKELY = 2.5f;

  /** Minimum number of rows for which computing 1-bit codes pays off. */
  private static final int FEW = 500;

  /** Default of ACORN's {@code max_selectivity}. */
  private static final double MOST_SKIPPED = 0.4;

  private final NearestQuery query;
  private final SegmentView view;
  private final int segment;
  private final int slot;
  private final FilterPlan filter;

  /** This segment's fraction of all points that may match. */
  private double share = 1;

  /**
   * True if any segment has a graph, which makes the result approximate anyway. Segments without
   * one then use a quantized scan, whose recall is far higher than a graph's.
   */
  private boolean isApproximate;

  private SearchPlan(NearestQuery query, SegmentView view, int segment, int slot) {
    this.query = query;
    this.view = view;
    this.segment = segment;
    this.slot = slot;
    filter = FilterPlan.of(query.search().filter(), view, query.deadline());
  }

  /**
   * Returns a searcher for each segment that may contain hits, largest first, because its hits
   * raise the pruning threshold for the smaller ones.
   */
  static List<Searcher> of(List<SegmentView> views, NearestQuery given) {
    var query = given.weighed(views);
    var plans = new ArrayList<SearchPlan>();
    for (int i : largestFirst(views)) {
      var view = views.get(i);
      var slot = view.slot(query.field());
      if (slot >= 0 && view.bound() > 0 && query.search().limit() > 0) {
        plans.add(new SearchPlan(query.limitedTo(view.bound()), view, i, slot));
      }
    }
    double all = plans.stream().mapToDouble(SearchPlan::expected).sum();
    boolean isApproximate =
        plans.stream().anyMatch(plan -> plan.view.segment().vectors(plan.slot).graph() != null);
    var searchers = new ArrayList<Searcher>();
    for (var plan : plans) {
      plan.share = plan.expected() / all;
      plan.isApproximate = isApproximate;
      var searcher = plan.choose();
      if (searcher != null) {
        searchers.add(searcher);
      }
    }
    return searchers;
  }

  /** Returns the estimated number of matching rows, at least 1 in case the estimate is wrong. */
  private double expected() {
    return Math.max(1, filter.estimate().expected());
  }

  private static List<Integer> largestFirst(List<SegmentView> views) {
    var numbers = new ArrayList<Integer>(views.size());
    for (int i = 0; i < views.size(); i++) {
      numbers.add(i);
    }
    numbers.sort(Comparator.comparingInt(i -> -views.get(i).bound()));
    return numbers;
  }

  private @Nullable Searcher choose() {
    return switch (view.segment().vectors(slot)) {
      case DenseSlot dense -> choose(dense);
      case SparseSlot sparse -> choose(sparse);
      case MultiSlot multi -> choose(multi);
    };
  }

  private @Nullable Searcher choose(MultiSlot multi) {
    var rows = new ScorerScan(query, view, segment, slot, filter, multi.nanosOfOne(query.vector()));
    if (query.search().params().exact()) {
      return rows;
    }
    if (isLeftOut()) {
      return null;
    }
    var graph = multi.graph();
    return graph == null || !graph.isReliable()
        ? rows
        : cheapest(
            multi, query.search().limit(), new Steering.Multivectors(multi), scan(rows, multi));
  }

  /** Chooses between the inverted index and a scan of filter candidates. Both are exact. */
  private Searcher choose(SparseSlot sparse) {
    var postings = new PostingScan(query, view, segment, sparse, filter);
    var rows = new ScorerScan(query, view, segment, slot, filter, SearchCost.SPARSE_ROW);
    return filter.candidates() != null && rows.costNanos() < postings.costNanos() ? rows : postings;
  }

  private @Nullable Searcher choose(DenseSlot dense) {
    var params = query.search().params();
    var graph = dense.graph();
    var matching = filter.estimate();
    var rows = new RowScan(query, view, segment, slot, dense.rows(), filter);
    if (params.exact()) {
      return exact(rows, dense);
    }
    if (isLeftOut()) {
      return null;
    }
    if (graph == null ? !isApproximate : !graph.isReliable()) {
      return exact(rows, dense);
    }
    var compact = graph == null || CompactVectors.areIgnored(params) ? null : graph.compact();
    int limit = query.search().limit();
    if (compact == null) {
      return cheapest(dense, limit, new Steering.Vectors(), scan(rows, dense, matching));
    }
    boolean isRescored = CompactVectors.areRescored(compact.bits(), params);
    int wanted =
        Math.min(view.bound(), CompactVectors.oversampled(isRescored ? widened() : limit, params));
    var estimating =
        cheapest(dense, wanted, new Steering.Quantized(), scan(dense, compact, wanted));
    return isRescored
        ? new Rescoring(estimating, wanted, dense, query.vector(), segment)
        : estimating;
  }

  private boolean isLeftOut() {
    return query.search().params().indexedOnly()
        && view.isLeftOut(query.field(), slot, filter.estimate().max());
  }

  private Searcher exact(RowScan rows, DenseSlot dense) {
    var graph = dense.graph();
    var outlines = graph == null ? null : graph.outlines();
    if (outlines == null) {
      return rows;
    }
    var scan = new OutlineScan(query, view, segment, slot, filter, dense, outlines);
    return scan.costNanos() < rows.costNanos() ? scan : rows;
  }

  /** Returns a scan of the quantized vectors of all matching rows. */
  private Searcher scan(DenseSlot dense, CompactRows compact, int wanted) {
    var codes = new QueryCodes(compact, query.dense());
    long bytes = compact.strideBytes();
    var estimating =
        new ScorerScan(
            query,
            view,
            segment,
            slot,
            filter,
            SearchCost.rows(1, bytes, false),
            bytes,
            () -> codes.get()::score);

    var exact =
        new ScorerScan(
            query, view, segment, slot, filter, SearchCost.rows(1, dense.bytesOfOne(), false));
    return new CheckedScan(estimating, exact, codes, wanted, segment);
  }

  /** Returns a scan of a few candidates that uses the quantized vectors stored in the graph. */
  private Searcher scan(DenseSlot dense, RoaringBitmap few, CompactRows own) {
    var codes = new QueryCodes(own, query.dense());
    var estimating =
        new CandidateScan(
            query,
            view,
            segment,
            slot,
            filter,
            few,
            own.rowBytes(),
            () -> new CompactComparison(own, codes.get())::scores);
    var exact =
        new CandidateScan(
            query,
            view,
            segment,
            slot,
            filter,
            few,
            dense.bytesOfOne(),
            () -> dense.blockScorer(query.dense()));
    return new CheckedScan(estimating, exact, codes, widened(), segment);
  }

  /** Returns a graph search, or {@code scan} if that is cheaper. */
  private Searcher cheapest(GraphSlot vectors, int wanted, Steering steering, Searcher scan) {
    long vectorBytes = Math.min(filter.estimate().max(), view.live()) * vectors.bytesOfOne();
    if (vectorBytes < view.indexing().fullScanBytes(query.field())) {
      return scan;
    }
    var along = along(vectors.graph(), wanted, steering, scan);
    var within = along(vectors.groups(), wanted, steering, scan);
    if (within != null && (along == null || within.costNanos() < along.costNanos())) {
      along = within;
    }
    return along != null && (along.skips() || along.costNanos() < scan.costNanos()) ? along : scan;
  }

  /**
   * Returns a search of this graph, or {@code null} if the graph cannot reach all matching rows or
   * ef is too large.
   */
  private @Nullable GraphSearch along(
      @Nullable GraphIndex graph, int wanted, Steering steering, Searcher scan) {
    int key = graph == null ? 0 : graph.settings().group();
    var group = key == 0 ? null : Groups.of(query.search().filter(), view, key);
    if (graph == null
        || !graph.isReliable()
        || (key != 0 && (group == null || graph.linked() == 0))) {
      return null;
    }
    var given = query.search().params().hnswEf();
    long met = group == null ? view.bound() : group.getLongCardinality();
    double accepted = expected() / met;
    boolean skips = accepted < 1 && skips(accepted);
    // Filtered-out rows are visited too, so ef grows to find as many matches as without a filter.
    var breadth =
        Breadth.of(given == null ? graph.settings().ef() : given, wanted, share)
            .among(skips ? 1 : accepted, graph.linked());
    if (breadth.whole() > Breadth.MAX_EF) {
      return null;
    }
    var way = new GraphSearch.Way(breadth, wanted, steering, skips, group);
    return new GraphSearch(query, view, segment, filter, graph, way, scan);
  }

  /** Returns true if the request enables ACORN and the filter is selective enough for it. */
  private boolean skips(double share) {
    var acorn = query.search().params().acorn();
    return acorn != null
        && acorn.enable()
        && share <= (acorn.maxSelectivity() == null ? MOST_SKIPPED : acorn.maxSelectivity());
  }

  /** Returns the limit plus a small margin for rescoring, which covers the quantization error. */
  private int widened() {
    int limit = query.search().limit();
    return limit + Math.max(2, limit / 8);
  }

  /** Returns the cheapest scan of a dense vector slot. */
  private Searcher scan(RowScan rows, DenseSlot dense, Cardinality matching) {
    var graph = dense.graph();
    if (!SignCodes.supports(query.distance()) || (graph == null && view.bound() < FEW)) {
      return rows;
    }
    long blocks =
        Math.min(
            view.bound() / SignCodes.BLOCK,
            filter.candidates() == null ? Long.MAX_VALUE : matching.max());
    long least = Math.min(rows.costNanos(), SearchCost.codes(blocks, dense.rows().effortBytes()));
    var few = filter.candidates();
    var own = graph == null ? null : graph.ownCodes();
    if (own != null && few != null) {
      var estimates = scan(dense, few, own);
      if (estimates.costNanos() < least) {
        return new Rescoring(estimates, widened(), dense, query.vector(), segment);
      }
    }
    if (rows.costNanos() == least) {
      return rows;
    }
    // Codes are built incrementally so that no search waits long; cheap searches build fewer.
    long worthNanos = few != null && !filter.matchesAll() ? rows.costNanos() : Long.MAX_VALUE;
    if (graph == null && !dense.codes().catchUp(view.bound(), worthNanos, query.deadline())) {
      return rows;
    }
    var table = graph == null ? dense.codes().upTo(view.bound()) : graph.table();
    return new CodeScan(
        query,
        view,
        segment,
        slot,
        dense.rows(),
        filter,
        table,
        blocks,
        graph == null || graph.settings().group() != 0 ? ALL_BUT_CERTAIN : MOST_LIKELY);
  }

  /** Returns the cheapest scan of a multivector slot. */
  private Searcher scan(ScorerScan rows, MultiSlot multi) {
    if (!SignCodes.supports(query.distance()) || multi.first(view.bound()) < FEW) {
      return rows;
    }
    var codes =
        new MultiCodeScan(query, view, segment, multi, filter, multi.nanosOfOne(query.vector()));
    return codes.costNanos() < rows.costNanos() ? codes : rows;
  }
}
