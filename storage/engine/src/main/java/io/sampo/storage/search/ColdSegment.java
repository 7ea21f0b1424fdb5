package io.sampo.storage.search;

import static io.sampo.storage.quantization.BinaryQuantizedBlockEncoder.BLOCK;

import io.sampo.storage.index.graph.ColdGraph;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.memory.PageSize;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.search.ColdCandidates.Candidate;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.scoring.SearchCostModel;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the candidates of one segment of a {@link ColdSearch} by their codes: on the graph if its
 * links are cached and that is cheaper, and otherwise by a scan. Its tasks may run in parallel.
 */
final class ColdSegment {
  private static final int ROWS_PER_TASK = 2048 * BLOCK;

  /** Widens the beam of a graph search by the error of its codes. */
  private static final double FINE_EF_FACTOR = 1.5;

  private static final double COARSE_EF_FACTOR = 2;

  /** The rows that a graph search scores for each one in its beam. */
  private static final int VISITS_PER_EF = 12;

  /** A graph search from disk reads about this much for each row in its beam. */
  private static final long DISK_BYTES_PER_EF = (VISITS_PER_EF + 1) * PageSize.BYTES;

  /** A scan tests the 4-bit code of a row whose 1-bit estimate is this many errors too low. */
  private static final float PRUNING_ERRORS = 1.5f;

  /** Testing more than this share of the payloads one by one costs as much as reading them all. */
  private static final double MAX_TESTED_SHARE = 0.02;

  private static final int MAX_SINGLE_ROWS = 2;

  private static final int MAX_TESTS = 1 << 15;

  /** A sample in which all rows match does not show that all do. */
  private static final double MAX_PASS_RATE = 0.9;

  private final NearestQuery query;
  private final SearchedSegment searched;
  private final GraphIndex graph;
  private final ColdGraph.Cached cached;
  private final HnswSearchBeamWidth beam;
  private final ColdGraph.@Nullable Guide guide;

  /** The share of the candidates that is expected to pass the test of their payloads. */
  private volatile double passRate = 1;

  private volatile boolean isScanned;

  /**
   * Plans the search of a segment.
   *
   * @param beam the beam of an ordinary search of its graph
   */
  ColdSegment(
      NearestQuery query,
      SearchedSegment searched,
      GraphIndex graph,
      ColdGraph.Cached cached,
      HnswSearchBeamWidth beam,
      PlanOption.Policy policy) {
    this.query = query;
    this.searched = searched;
    this.graph = graph;
    this.cached = cached;
    this.beam = beam;
    if (!searched.plan().exact()) {
      double rate =
          (double) searched.plan().estimate().expected() / Math.max(1, searched.maxMatches());
      double tests = beam.ef() / rate;
      boolean isCheaper = tests <= Math.min(MAX_TESTS, MAX_TESTED_SHARE * searched.bound());
      passRate =
          policy.uses(PlanOption.DEFERRED_TESTS, isCheaper) ? Math.min(rate, MAX_PASS_RATE) : 1;
    }
    guide = chooseGuide(policy);
  }

  private ColdGraph.@Nullable Guide chooseGuide(PlanOption.Policy policy) {
    if (graph.settings().group() != 0 || (!searched.plan().exact() && !defersTests())) {
      return null;
    }
    var inMemory = cached.guide();
    var chosen = inMemory == null ? graph.cold().diskGuide() : inMemory;
    int width = width(chosen, beam);
    if (width > HnswSearchBeamWidth.MAX_EF) {
      return null;
    }
    if (inMemory != null) {
      return policy.uses(PlanOption.GRAPH, walkNanos(chosen) < scanNanos()) ? chosen : null;
    }
    var table = graph.table().memory();
    long scanBytes = Math.min(table.byteSize(), searched.maxMatches() * PageSize.BYTES);
    return searched.view().segment().cache().drops(table)
            && policy.uses(PlanOption.GRAPH, width * DISK_BYTES_PER_EF < scanBytes)
        ? chosen
        : null;
  }

  private int ef(ColdGraph.Guide codes, HnswSearchBeamWidth width) {
    double factor = graph.cold().isCoarse(codes) ? COARSE_EF_FACTOR : FINE_EF_FACTOR;
    return (int) Math.min(factor * width.ef() / passRate, graph.linked());
  }

  /**
   * Returns the expected size of the beam, including the rows that an index or deletion rejects.
   */
  private int width(ColdGraph.Guide codes, HnswSearchBeamWidth width) {
    return HnswSearchBeamWidth.among(ef(codes, width), accepted(), graph.linked());
  }

  private double accepted() {
    return Math.min(1, matchShare() / passRate);
  }

  /** Returns the share of the rows that are expected to be live and to match. */
  double matchShare() {
    return FilterMatchingRows.estimate(searched.view(), searched.plan()) / searched.bound();
  }

  private long walkNanos(ColdGraph.Guide codes) {
    int width = width(codes, beam);
    return codes == ColdGraph.Guide.ONE_BIT
        ? 2 * SearchCostModel.codes((long) VISITS_PER_EF * width, scoringBytes())
        : graph.costNanos(width);
  }

  private long scanNanos() {
    long blocks = Math.min(searched.bound() / BLOCK, searched.maxMatches());
    return SearchCostModel.codes(blocks, scoringBytes());
  }

  private long scoringBytes() {
    return vectors().rows().scoringCostBytes();
  }

  long costNanos() {
    return guide == null ? scanNanos() : walkNanos(guide);
  }

  int tasks() {
    return guide == null ? Math.ceilDiv(searched.bound(), ROWS_PER_TASK) : 1;
  }

  void search(int task, ColdCandidates candidates, UsageCounter tally) {
    if (guide == null) {
      int from = task * ROWS_PER_TASK;
      scan(from, (int) Math.min(searched.bound(), (long) from + ROWS_PER_TASK), candidates, tally);
    } else {
      walk(guide, beam, candidates, tally);
    }
  }

  /** Returns true if it has more than its share of the hits, and so needs the full beam. */
  boolean isTooNarrow(TopHits best) {
    return guide != null
        && !isScanned
        && beam.isTooNarrow(best.countOf(searched.index()), best.size());
  }

  void widen(ColdCandidates candidates, UsageCounter tally) {
    walk(Objects.requireNonNull(guide), beam.widest(), candidates, tally);
  }

  /** Scans all rows, and tests their payloads in the order of the file. */
  void scanAndTest(ColdCandidates candidates, UsageCounter tally) {
    passRate = 1;
    scan(0, searched.bound(), candidates, tally);
  }

  private void walk(
      ColdGraph.Guide codes,
      HnswSearchBeamWidth width,
      ColdCandidates candidates,
      UsageCounter tally) {
    query.deadline().check();
    int ef = ef(codes, width);
    boolean isWhole = searched.live() == searched.bound() && !hasIndexedCondition();
    double scanCost = (double) scanNanos() / Math.max(1, walkNanos(codes)) / accepted();
    var scope =
        new GraphSearchFilter(
            isWhole ? null : acceptance(searched.matching(tally)),
            null,
            false,
            HnswSearchBeamWidth.maxWidening(ef, accepted(), scanCost));
    int limit = defersTests() ? searched.bound() : query.search().limit();
    ColdGraph.Estimates estimates =
        (row, estimate, error) -> candidates.offer(new Candidate(this, row, estimate, error));
    if (graph.cold().search(codes, query.dense(), ef, scope, limit, estimates)) {
      candidates.markPartial();
    } else {
      scan(0, searched.bound(), candidates, tally);
    }
  }

  private boolean hasIndexedCondition() {
    return !searched.plan().matchesAll() && searched.plan().candidates() != null;
  }

  private IntPredicate acceptance(FilterMatchingRows matching) {
    var indexed = matching.candidates();
    return defersTests()
        ? row -> (indexed == null || indexed.contains(row)) && searched.view().isAlive(row)
        : matching::matches;
  }

  private void scan(int from, int to, ColdCandidates candidates, UsageCounter tally) {
    query.deadline().check();
    isScanned = true;
    var table = graph.table();
    var fourBits = cached.hasFourBits() ? graph.fourBitCodes() : null;
    var finer = fourBits == null ? null : new LazyQuantizedQuery(fourBits, query.dense());
    float errors = finer == null ? 1 : PRUNING_ERRORS;
    var estimator =
        new BlockEstimator(new CodedSegment(query, searched, vectors().rows(), table, 0, errors));
    var matching = searched.matching(tally);
    var accepted = acceptance(matching);
    var bounds = new float[BLOCK];
    var masks = FilterMatchingRows.masks(matching.candidates(), from, to);
    for (int block = 0; block < masks.length; block++) {
      int start = from + block * BLOCK;
      int open = masks[block];
      // For a row or two, their 4-bit codes are less to read than the block.
      boolean isEstimated =
          open != 0 && (finer == null || Integer.bitCount(open) > MAX_SINGLE_ROWS);
      if (isEstimated) {
        readAhead(start);
        var _ = estimator.estimate(start, Float.POSITIVE_INFINITY);
        open = estimator.plainBound(bounds, 0) < candidates.floor() ? 0 : open;
      }
      for (; open != 0; open &= open - 1) {
        int place = Integer.numberOfTrailingZeros(open);
        if (!isEstimated || !(bounds[place] < candidates.floor())) {
          int row = start + place;
          float estimate = finer == null ? estimator.estimateAt(place) : finer.get().score(row);
          float error = finer == null ? bounds[place] - estimate : finer.get().standardError(row);
          if (!(estimate + error < candidates.floor()) && accepted.test(row) && hasVector(row)) {
            candidates.offer(new Candidate(this, row, estimate, error));
          }
        }
      }
    }
  }

  private void readAhead(int firstRow) {
    if (!cached.hasTable()) {
      var file = graph.file().whole();
      var table = graph.table();
      long offset = table.memory().address() - file.address() + table.offset(firstRow);
      MappedFilePrefetcher.readAhead(file, offset, table.offset(BLOCK));
    }
  }

  private boolean hasVector(int row) {
    return vectors().allHave(searched.bound()) || searched.hasVector(row);
  }

  /** Returns true if the candidates have yet to pass the test of their payloads. */
  boolean defersTests() {
    return passRate < 1;
  }

  boolean isScanned() {
    return isScanned;
  }

  double passRate() {
    return passRate;
  }

  int index() {
    return searched.index();
  }

  SearchedSegment searched() {
    return searched;
  }

  GraphIndex graph() {
    return graph;
  }

  HnswSearchBeamWidth beam() {
    return beam;
  }

  DenseFieldStorage vectors() {
    return (DenseFieldStorage) searched.vectors();
  }

  void describe(SegmentReport report, int reads) {
    var method = guide == ColdGraph.Guide.ONE_BIT ? "binary_graph" : "graph";
    var step = report.add(guide == null ? "binary_scan" : method, searched);
    step.put(ProfileDetail.COLD, true).set(ProfileDetail.RESCORED_ROWS, reads);
    if (guide != null) {
      step.set(ProfileDetail.HNSW_EF, beam.ef());
      if (isScanned) {
        step.put(ProfileDetail.FALLBACK, true);
      }
    }
  }
}
