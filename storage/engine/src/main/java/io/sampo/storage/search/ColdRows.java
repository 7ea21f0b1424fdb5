package io.sampo.storage.search;

import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.index.graph.QuerySimilarityFunction;
import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.search.ColdCandidates.Candidate;
import io.sampo.storage.segment.RowScorer;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.roaringbitmap.RoaringBitmap;

/** Reads the vectors and payloads of one cold segment for one search. Not thread-safe. */
final class ColdRows implements QuerySimilarityFunction {
  /** The heap of a remembered score. */
  private static final long SCORE_BYTES = 72;

  /** The number of scores for which memory is reserved at a time. */
  private static final int RESERVED_SCORES = 256;

  private final NearestQuery query;
  private final ColdSegment segment;
  private final FilterMatchingRows matching;
  private final RowScorer scorer;
  private final UsageCounter tally;
  private final RoaringBitmap taken = new RoaringBitmap();
  private final Map<Integer, Float> scores = new HashMap<>();
  private int maxReads;

  ColdRows(NearestQuery query, ColdSegment segment, UsageCounter tally) {
    this.query = query;
    this.segment = segment;
    this.tally = tally;
    matching = segment.searched().matching(tally);
    scorer = segment.vectors().unverifiedScorer(query.vector());
  }

  /** Returns false if this search has taken the row before. */
  boolean take(int row) {
    return taken.checkedAdd(row);
  }

  /** Returns the number of vectors that it has scored. */
  int reads() {
    return scores.size();
  }

  void prefetchMetadata(int row) {
    segment.searched().view().segment().rows().prefetch(row);
  }

  void prefetchPayload(int row) {
    segment.searched().view().payloads().of(row).prefetch();
  }

  /**
   * Returns the matching rows of a candidate that win their tie for the places of {@code copies}.
   */
  int[] matches(Candidate candidate, TopHits copies) {
    query.deadline().check();
    var rows = candidate.rows() == null ? new int[] {candidate.row()} : candidate.rows().toArray();
    copies.offerEqual(0, segment.index(), rows.length, i -> rows[i], this::passes);
    return IntStream.range(0, copies.size()).map(copies::row).toArray();
  }

  private boolean passes(int row) {
    return !segment.defersTests() || matching.matches(row);
  }

  void prefetchVector(int row) {
    if (!scores.containsKey(row)) {
      MappedFilePrefetcher.prefetch(segment.vectors().rows().file().whole(), memory(row));
    }
  }

  @Override
  public int prefetch(int[] rows, int count) {
    query.deadline().check();
    int allowed = Math.clamp(maxReads - reads(), 0, count);
    for (int i = 0; i < allowed; i++) {
      prefetchVector(rows[i]);
    }
    return allowed;
  }

  @Override
  public float score(int row) {
    return scores.computeIfAbsent(row, this::read);
  }

  @Override
  public boolean scoresCopiesAlike() {
    return true;
  }

  private float read(int row) {
    if (reads() % RESERVED_SCORES == 0) {
      query.deadline().memory().grow(RESERVED_SCORES * SCORE_BYTES);
    }
    tally.vectorsCompared(segment.vectors().rows().strideBytes());
    return scorer.score(row);
  }

  @Override
  public MemorySegment memory(int row) {
    return segment.vectors().memory(row);
  }

  /**
   * Searches the graph by the vectors themselves, from its entry points and the given rows, with at
   * most {@code budget} reads. Passes on the hits that have not been taken before.
   */
  void searchAround(
      int[] first, int ef, int budget, TopHits found, BiConsumer<Integer, Float> hits) {
    maxReads = reads() + budget;
    var view = segment.searched().view();
    boolean isWhole = segment.searched().plan().matchesAll() && view.live() == view.bound();
    var hints = Arrays.copyOf(first, Math.min(first.length, GraphSearch.MAX_HINTS));
    var scope =
        new GraphSearchFilter(isWhole ? null : matching::matches, null, false, budget, hints);
    var _ =
        segment
            .graph()
            .searchBy(
                query.dense(),
                this,
                ef,
                scope,
                query.search().limit(),
                new GraphHits(found, segment.index()));
    for (int i = 0; i < found.size(); i++) {
      if (take(found.row(i))) {
        hits.accept(found.row(i), found.score(i));
      }
    }
  }
}
