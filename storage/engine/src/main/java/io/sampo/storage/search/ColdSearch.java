package io.sampo.storage.search;

import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.scoring.QuantizationPolicy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches the segments whose graphs or vectors are not in the page cache. An ordinary search would
 * wait for hundreds of disk reads per segment, one after the other. This one collects the
 * candidates of all segments by their codes, and reads the vectors of the best together.
 */
final class ColdSearch implements SegmentSearchStrategy {
  /** The usual reads are at least this many times the limit. */
  private static final long MIN_OVERSAMPLING = 4;

  /** The reads of candidates, over the usual ones, if the codes rank badly. */
  private static final int CANDIDATE_FACTOR = 2;

  /** The most reads, over the usual ones, that are then spent on each graph or more candidates. */
  private static final int MAX_FACTOR = 16;

  /** If fewer rows match, a graph search by vectors would spend its reads on the others. */
  private static final double MIN_GRAPH_SHARE = 0.25;

  /** The default {@code hnsw_ef}, and the margin of the candidates that are read at that effort. */
  private static final int USUAL_EF = 100;

  private static final float USUAL_ERRORS = 1;

  private record Task(ColdSegment segment, int number) {}

  private final NearestQuery query;
  private final List<ColdSegment> segments;
  private final List<Task> tasks = new ArrayList<>();
  private final ColdRescorer.Effort effort;
  private final boolean followsLinks;
  private final ColdCandidates candidates;
  private volatile @Nullable ColdRescorer rescorer;

  ColdSearch(NearestQuery query, List<ColdSegment> segments) {
    this.query = query;
    this.segments = segments;
    for (var segment : segments) {
      for (int number = 0; number < segment.tasks(); number++) {
        tasks.add(new Task(segment, number));
      }
    }
    var largest = segments.getFirst().graph().settings();
    int usual = (int) usualReads(query, largest.ef());
    followsLinks =
        largest.group() == 0
            && segments.stream().anyMatch(one -> one.matchShare() >= MIN_GRAPH_SHARE);
    int most = usual * (followsLinks ? CANDIDATE_FACTOR : MAX_FACTOR);
    // Each doubling of the effort adds half a standard error.
    double asked =
        Math.max(ef(query, largest.ef()), oversampled(query, ColdRescorer.MIN_JUDGED_HITS));
    float errors = USUAL_ERRORS + (float) (Math.log(asked / USUAL_EF) / Math.log(4));
    effort = new ColdRescorer.Effort(errors, usual, most);
    candidates = newCandidates();
  }

  private static long ef(NearestQuery query, int defaultEf) {
    var given = query.search().params().hnswEf();
    return Math.max(1, given == null ? defaultEf : given);
  }

  private static int oversampled(NearestQuery query, int limit) {
    return QuantizationPolicy.oversampled(limit, query.search().params());
  }

  /** Returns how many vectors a search reads at most, unless the codes rank badly. */
  static long usualReads(NearestQuery query, int defaultEf) {
    int limit = Math.max(query.search().limit(), ColdRescorer.MIN_JUDGED_HITS);
    return Math.max(
        Math.min(ef(query, defaultEf), Integer.MAX_VALUE),
        Math.max(MIN_OVERSAMPLING * limit, oversampled(query, query.search().limit())));
  }

  private ColdCandidates newCandidates() {
    double passRate = segments.stream().mapToDouble(ColdSegment::passRate).min().orElse(1);
    double wanted = Math.max(effort.most(), CANDIDATE_FACTOR * effort.usual() / passRate);
    return newCandidates(wanted);
  }

  private ColdCandidates newCandidates(double wanted) {
    long rows = segments.stream().mapToLong(one -> one.searched().maxMatches()).sum();
    int capacity = (int) Math.max(1, Math.min((long) wanted, rows));
    query.deadline().memory().grow(capacity * ColdCandidates.ENTRY_BYTES);
    return new ColdCandidates(capacity);
  }

  @Override
  public int size() {
    return tasks.size();
  }

  @Override
  public long costNanos() {
    return segments.stream().mapToLong(ColdSegment::costNanos).sum();
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    tasks.subList(from, to).forEach(task -> task.segment.search(task.number, candidates, tally));
  }

  @Override
  public void finish(TopHits best, UsageCounter tally) {
    var reader = new ColdRescorer(query, effort, best, tally);
    rescorer = reader;
    boolean isSettled = reader.rescore(candidates);
    var rescanned =
        isSettled ? List.<ColdSegment>of() : segments.stream().filter(this::needsScan).toList();
    if (!rescanned.isEmpty()) {
      var matches = newCandidates();
      candidates.sorted().stream()
          .filter(one -> !rescanned.contains(one.segment()))
          .forEach(matches::offer);
      rescanned.forEach(segment -> segment.scanAndTest(matches, tally));
      isSettled = reader.rescore(matches);
    }
    if (isSettled) {
      var narrow = segments.stream().filter(segment -> segment.isTooNarrow(best)).toList();
      if (!narrow.isEmpty()) {
        var more = newCandidates();
        narrow.forEach(segment -> segment.widen(more, tally));
        var _ = reader.rescore(more);
      }
    } else if (followsLinks) {
      reader.searchAroundHits((MAX_FACTOR - CANDIDATE_FACTOR) * effort.usual());
      searchBeyondCluster(reader, tally);
    }
    reader.finishHits();
  }

  /**
   * Spends the remaining reads on more candidates if the graph search ended early. Its beam was
   * then filled by a small cluster, such as near copies of one vector, which may hide a nearer one.
   */
  private void searchBeyondCluster(ColdRescorer reader, UsageCounter tally) {
    int reads = segments.stream().mapToInt(reader::reads).sum();
    int remaining = MAX_FACTOR * effort.usual() - reads;
    if (remaining > reads) {
      var more = newCandidates(remaining + effort.most());
      segments.forEach(one -> one.scanAndTest(more, tally));
      reader.rescoreAll(more);
    }
  }

  /**
   * Returns true if only a scan gives an unsettled search enough candidates: the rows near the
   * query may fail the filter more often than others, and a beam holds only a part of a cluster.
   */
  private boolean needsScan(ColdSegment segment) {
    return segment.defersTests() || (!followsLinks && !segment.isScanned());
  }

  @Override
  public void describe(SegmentReport report) {
    var reader = rescorer;
    segments.forEach(one -> one.describe(report, reader == null ? 0 : reader.reads(one)));
  }
}
