package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.model.NoOpHardwareUsageCounter;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedKernels;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.SearchCostModel;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Searches the segments whose graphs are on disk and not in the page cache. A graph search would
 * need hundreds of dependent disk reads per segment. Instead, this class scans the binary-quantized
 * vectors, which are in memory. It then rescores the best candidates across all segments, and
 * requests their original vectors from disk in parallel.
 */
final class ColdSegmentQuantizedScan implements SegmentSearchStrategy {
  private static final int BLOCK = BinaryQuantizedBlockEncoder.BLOCK;
  private static final int ROWS_PER_TASK = 2048 * BLOCK;

  /**
   * Maximum factor by which the number of rescored candidates may grow. The number doubles for as
   * long as the extra candidates yield better hits.
   */
  private static final int MAX_WIDENING = 4;

  /**
   * Maximum number of asynchronous reads that one search starts to load graphs into the page cache.
   */
  private static final int MAX_PRELOAD_STEPS = 2;

  /** Minimum number of top hits examined to decide whether to rescore more candidates. */
  private static final int MIN_JUDGED_HITS = 10;

  /**
   * More candidates are rescored if at least this fraction of the top hits came from the worse half
   * of the current ones, a sign that the quantized ranking is poor.
   */
  private static final double MIN_GAIN = 0.2;

  /**
   * One segment to scan.
   *
   * @param segment index of the segment in the searched list, recorded in hits
   * @param width number of candidates to rescore
   * @param fallback the search to use if 1-bit codes cannot rank the nearest rows
   */
  record Target(
      int segment,
      int slot,
      DenseFieldStorage vectors,
      BinaryQuantizedVectorTable codes,
      FilterPlan filter,
      int width,
      SegmentSearchStrategy fallback) {}

  private record Task(Target target, int from, int to) {}

  private final NearestQuery query;
  private final List<SegmentView> views;
  private final Map<Integer, Target> targets = new LinkedHashMap<>();
  private final List<Task> tasks = new ArrayList<>();
  private final int width;

  /**
   * The rows with the best quantized scores, shared by all search tasks. Guarded by {@code this}.
   */
  private final TopHits candidates;

  private volatile float minEstimate = Float.NEGATIVE_INFINITY;

  ColdSegmentQuantizedScan(NearestQuery query, List<SegmentView> views, List<Target> cold) {
    this.query = query;
    this.views = views;
    for (var target : cold) {
      targets.put(target.segment(), target);
      int rows = views.get(target.segment()).bound();
      for (int from = 0; from < rows; from += ROWS_PER_TASK) {
        tasks.add(new Task(target, from, Math.min(rows, from + ROWS_PER_TASK)));
      }
    }
    width = cold.stream().mapToInt(Target::width).reduce(2 * judgedHits(), Math::max);
    candidates =
        new TopHits(
            views,
            MAX_WIDENING * width,
            query.distance().largerIsBetter(),
            Float.NEGATIVE_INFINITY,
            query.deadline().memory());
  }

  private int judgedHits() {
    return Math.max(MIN_JUDGED_HITS, query.search().limit());
  }

  @Override
  public int size() {
    return tasks.size();
  }

  @Override
  public int unitsPerTask() {
    return 1;
  }

  @Override
  public long costNanos() {
    long nanos = 0;
    for (var target : targets.values()) {
      long blocks =
          Math.min(views.get(target.segment()).bound() / BLOCK, target.filter().estimate().max());
      nanos += SearchCostModel.codes(blocks, target.vectors().rows().scoringCostBytes());
    }
    return nanos;
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    tasks.subList(from, to).forEach(task -> scan(task, tally));
  }

  private void scan(Task task, UsageCounter tally) {
    var target = task.target();
    var view = views.get(target.segment());
    var codes = target.codes();
    var matching = new FilterMatchingRows(view, target.filter(), tally);
    boolean allHaveVector = target.vectors().allHave(view.bound());
    var kernels = BinaryQuantizedKernels.forWalk();
    var signs = new BinaryQuantizedQuery(codes.space());
    signs.set(query.dense());
    int next = matching.nextCandidate(task.from());
    while (next < task.to()) {
      int start = next - next % BLOCK;
      int above =
          kernels.estimate(
              signs, codes.memory(), codes.offset(start), signs.centroidSimilarity(), minEstimate);
      for (; above != 0; above &= above - 1) {
        int row = start + Integer.numberOfTrailingZeros(above);
        if (row < task.to()
            && matching.matches(row)
            && (allHaveVector || view.segment().rows().hasVector(row, target.slot()))) {
          offer(signs.estimates()[row - start], target.segment(), row);
        }
      }
      next = matching.nextCandidate(start + BLOCK);
    }
  }

  private synchronized void offer(float estimate, int segment, int row) {
    candidates.offer(estimate, segment, row);
    minEstimate = candidates.floor();
  }

  @Override
  public synchronized void finish(TopHits best, UsageCounter tally) {
    preloadGraphs();
    candidates.sort();
    var rescored = best.another(judgedHits());
    var scores = new float[candidates.size()];
    for (int from = 0, to = width; to <= MAX_WIDENING * width; from = to, to *= 2) {
      rescore(from, Math.min(to, scores.length), scores, rescored, tally);
      if (to > scores.length || !isGaining(scores, to, rescored.floor())) {
        best.addAll(rescored);
        return;
      }
    }
    for (var target : targets.values()) {
      target.fallback().search(0, target.fallback().size(), best, tally);
    }
    targets.values().forEach(target -> target.fallback().finish(best, tally));
  }

  /**
   * Starts loading parts of the HNSW graphs into the page cache, if memory is free. A collection
   * that clients search often thus switches from scans back to graph searches.
   */
  private void preloadGraphs() {
    int steps =
        query.deadline().usage() == NoOpHardwareUsageCounter.INSTANCE ? 0 : MAX_PRELOAD_STEPS;
    for (var target : targets.values()) {
      var graph = target.vectors().graph(); // null if it was found damaged meanwhile
      while (graph != null && steps > 0 && graph.preload().demand()) {
        steps--;
      }
    }
  }

  private boolean isGaining(float[] scores, int end, float worstHit) {
    long hits = IntStream.range(end / 2, end).filter(i -> scores[i] > worstHit).count();
    return hits >= MIN_GAIN * judgedHits();
  }

  private void rescore(int from, int to, float[] scores, TopHits rescored, UsageCounter tally) {
    for (int i = from; i < to; i++) {
      var vectors = vectorsOf(i);
      MappedFilePrefetcher.prefetch(
          vectors.rows().file().whole(), vectors.memory(candidates.row(i)));
    }
    for (int i = from; i < to; i++) {
      query.deadline().check();
      var vectors = vectorsOf(i);
      scores[i] = vectors.scorer(query.vector()).score(candidates.row(i));
      rescored.offer(scores[i], candidates.segment(i), candidates.row(i));
      tally.vectorsCompared(vectors.rows().strideBytes());
    }
  }

  private DenseFieldStorage vectorsOf(int candidate) {
    return Objects.requireNonNull(targets.get(candidates.segment(candidate))).vectors();
  }

  @Override
  public void describe(SegmentReport report) {
    for (var target : targets.values()) {
      report.add("binary_scan", target.segment(), target.filter()).put(ProfileDetail.COLD, true);
    }
  }
}
