package io.sampo.storage.search;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.index.graph.InlineCopy;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Searches the graph index of one segment, on one thread. */
public final class GraphSearch implements SegmentSearchStrategy {
  /**
   * Maximum number of entry points for a graph search that is restricted to rows with the same
   * payload value.
   */
  private static final int MAX_ENTRY_POINTS = 64;

  /** With the graph's own entry points, this many fit into the first step of a walk. */
  static final int MAX_HINTS = 32;

  /** Rows that enter the beam, and are tested, for each one that stays in it. */
  private static final int TESTS_PER_BEAM_ROW = 4;

  /**
   * For more hits, or if a filter rejects more rows, an inline copy is no faster than its graph.
   */
  private static final int MAX_INLINE_LIMIT = 20;

  private static final double MIN_INLINE_ACCEPTED = 0.9;

  /** The share of live rows from which deletions count as few. A vacuum is due at 0.8. */
  private static final double MIN_FEW_DELETED = 0.75;

  /** With this part of a small shard's default beam, a copy finds as much as its graph. */
  private static final double SMALL_INLINE_EF = 0.85;

  private final NearestQuery query;
  private final SearchedSegment segment;
  private final GraphIndex graph;
  private final WalkParams params;
  private final SegmentSearchStrategy fallback;
  private volatile boolean isScanned;
  private volatile boolean isInline;

  /**
   * The parameters of one graph search.
   *
   * @param accepted the estimated fraction of the rows that are live and match the filter
   * @param wanted the result limit
   * @param skips true to traverse non-matching rows without scoring them (ACORN)
   * @param group restricts the search to these rows, which share a payload value; may be {@code
   *     null}
   */
  record WalkParams(
      HnswSearchBeamWidth searchEf,
      double accepted,
      int wanted,
      GraphScoringMode scoringMode,
      boolean skips,
      @Nullable RoaringBitmap group) {
    int ef() {
      return searchEf.ef();
    }

    WalkParams widest() {
      return new WalkParams(searchEf.widest(), accepted, wanted, scoringMode, skips, group);
    }
  }

  /**
   * Creates a segment's search, which uses {@code fallback} if too few rows near the query match,
   * or too many tie.
   */
  GraphSearch(
      NearestQuery query,
      SearchedSegment segment,
      GraphIndex graph,
      WalkParams params,
      SegmentSearchStrategy fallback) {
    this.query = query;
    this.segment = segment;
    this.graph = graph;
    this.params = params;
    this.fallback = fallback;
  }

  /** Returns true if non-matching rows are traversed without scoring (ACORN). */
  boolean skips() {
    return params.skips();
  }

  boolean isTooNarrow(TopHits best) {
    return !isScanned && params.searchEf().isTooNarrow(best.countOf(segment.index()), best.size());
  }

  GraphSearch widest() {
    return new GraphSearch(query, segment, graph, params.widest(), fallback);
  }

  @Override
  public void finish(TopHits best, UsageCounter tally) {
    if (isTooNarrow(best)) {
      best.drop(segment.index());
      widest().search(0, 1, best, tally);
    }
  }

  @Override
  public long costNanos() {
    return costNanos(expectedWidth());
  }

  private long costNanos(int width) {
    double candidateShare = (double) segment.maxMatches() / segment.bound();
    return params.scoringMode().costNanos(graph, width)
        + (long) (candidateShare * TESTS_PER_BEAM_ROW * width * segment.plan().testNanos());
  }

  private int expectedWidth() {
    return HnswSearchBeamWidth.among(
        params.ef(), params.skips() ? 1 : params.accepted(), graph.linked());
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    query.deadline().check();
    int wanted = params.wanted();
    var scope = scope(segment.matching(tally));
    var found = hits.another(wanted);
    boolean keepsEstimates =
        params.scoringMode() instanceof GraphScoringMode.Quantized(var isRescored) && !isRescored;
    var collector = new GraphHits(found, segment.index(), keepsEstimates);
    var form = fastestForm();
    boolean isReliable = params.scoringMode().walk(query, form, ef(), scope, wanted, collector);
    tally.vectorsCompared(params.scoringMode().comparedBytes(query, graph, expectedWidth()));
    if (!isReliable || found.size() < Math.min(wanted, segment.live())) {
      isScanned = true;
      fallback.search(0, fallback.size(), hits, tally);
      return;
    }
    if (params.scoringMode() instanceof GraphScoringMode.Vectors || collector.hasExactScores()) {
      // A walk neither verifies its vectors, nor rounds like a scan. Copies of a vector in other
      // segments and shards must get the same score, or they would not tie on every page.
      var scorer = segment.vectors().scorer(query.vector());
      for (int i = 0; i < found.size(); i++) {
        hits.offer(scorer.score(found.row(i)), segment.index(), found.row(i));
      }
    } else {
      hits.addAll(found);
    }
  }

  /** Returns the graph's inline copy, if that finds as much in less time. */
  private GraphIndex fastestForm() {
    if (params.wanted() > MAX_INLINE_LIMIT
        || params.ef() < SearchPlan.FILTERED_EF_PER_HIT * params.wanted()
        || (params.accepted() < MIN_INLINE_ACCEPTED && !rejectsFew())) {
      return graph;
    }
    if (graph.linked() / query.search().fraction() >= InlineCopy.MIN_SEARCHED_ROWS
        && query.field().isPlain()) {
      graph.inlineCopy().countSearch(query.dense());
    }
    var copy = graph.inlineCopy().index();
    isInline =
        copy != null && graph.cold().cached(segment.view().segment().cache()).hasInlineCopy();
    return copy != null && isInline ? copy : graph;
  }

  /** Returns true if there is no filter, and few rows or none are deleted. */
  private boolean rejectsFew() {
    return segment.plan().matchesAll()
        && params.group() == null
        && params.accepted() >= MIN_FEW_DELETED;
  }

  /** Returns the beam for the form of the graph that was chosen. */
  private int ef() {
    return isInline
            && graph.linked() < InlineCopy.MIN_SEARCHED_ROWS
            && query.search().fraction() < 1
            && (params.accepted() >= 1 || rejectsFew())
            && query.search().params().hnswEf() == null
        ? (int) Math.ceil(SMALL_INLINE_EF * params.ef())
        : params.ef();
  }

  private GraphSearchFilter scope(FilterMatchingRows matching) {
    var group = params.group();
    boolean isWhole =
        segment.live() == segment.bound()
            && (segment.plan().matchesAll()
                || (group != null
                    && segment.plan().exact()
                    && segment.plan().estimate().min() == group.getLongCardinality()));
    @Nullable IntPredicate accepted = isWhole ? null : matching::matches;
    double scanCost = (double) fallback.costNanos() / Math.max(1, costNanos(params.ef()));
    return new GraphSearchFilter(
        accepted,
        group == null ? null : spread(group),
        params.skips() && !isWhole,
        HnswSearchBeamWidth.maxWidening(params.ef(), params.accepted(), scanCost),
        group == null ? excludedRows() : new int[0],
        rejectsFew() && !params.skips());
  }

  /**
   * Returns a few of the rows that the filter excludes by id. They are usually the examples of a
   * recommendation, whose hits lie around each of them, in places that no single walk connects.
   */
  private int[] excludedRows() {
    var ids = new HashSet<PointId>();
    addExcluded(query.search().filter(), ids);
    return ids.isEmpty()
        ? new int[0]
        : segment.view().rowsOf(ids).stream()
            .filter(row -> row < segment.bound())
            .limit(MAX_HINTS)
            .toArray();
  }

  private static void addExcluded(Filter filter, Set<PointId> ids) {
    for (var condition : filter.mustNot() == null ? List.<Condition>of() : filter.mustNot()) {
      if (condition instanceof Condition.HasId(var some) && ids.size() + some.size() <= MAX_HINTS) {
        ids.addAll(some);
      }
    }
    for (var condition : filter.must() == null ? List.<Condition>of() : filter.must()) {
      if (condition instanceof Condition.Sub(var inner)) {
        addExcluded(inner, ids);
      }
    }
  }

  /** Picks evenly spaced graph entry points among the rows in {@code group}. */
  private static int[] spread(RoaringBitmap group) {
    int count = Math.min(MAX_ENTRY_POINTS, group.getCardinality());
    var rows = new int[count];
    for (int i = 0; i < count; i++) {
      rows[i] = group.select((int) ((long) i * group.getCardinality() / count));
    }
    return rows;
  }

  @Override
  public void describe(SegmentReport report) {
    var whole = params.skips() ? "acorn_graph" : isInline ? "inline_graph" : "graph";
    var step = report.add(params.group() == null ? whole : "payload_graph", segment);
    step.set(ProfileDetail.HNSW_EF, ef());
    if (isScanned) {
      step.put(ProfileDetail.FALLBACK, true);
    }
  }
}
