package io.sampo.storage.search;

import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.index.graph.QuerySimilarityFunction;
import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.segment.RowScorer;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.lang.foreign.MemorySegment;
import java.util.function.BiConsumer;
import org.roaringbitmap.RoaringBitmap;

/** Reads the vectors and payloads of one cold segment for one search. Not thread-safe. */
final class ColdRows implements QuerySimilarityFunction {
  private final NearestQuery query;
  private final ColdSegment segment;
  private final FilterMatchingRows matching;
  private final RowScorer scorer;
  private final UsageCounter tally;
  private final RoaringBitmap taken = new RoaringBitmap();
  private int reads;
  private int maxReads;

  ColdRows(NearestQuery query, ColdSegment segment, UsageCounter tally) {
    this.query = query;
    this.segment = segment;
    this.tally = tally;
    matching = new FilterMatchingRows(segment.view(), segment.filter(), tally);
    scorer = segment.vectors().scorer(query.vector());
  }

  /** Returns false if this search has taken the row before. */
  boolean take(int row) {
    return taken.checkedAdd(row);
  }

  /** Returns the number of vectors that it has scored. */
  int reads() {
    return reads;
  }

  void prefetchMetadata(int row) {
    segment.view().segment().rows().prefetch(row);
  }

  void prefetchPayload(int row) {
    segment.view().payloads().of(row).prefetch();
  }

  boolean matches(int row) {
    return matching.matches(row);
  }

  void prefetchVector(int row) {
    MappedFilePrefetcher.prefetch(segment.vectors().rows().file().whole(), memory(row));
  }

  @Override
  public int prefetch(int[] rows, int count) {
    query.deadline().check();
    int allowed = Math.clamp(maxReads - reads, 0, count);
    for (int i = 0; i < allowed; i++) {
      prefetchVector(rows[i]);
    }
    return allowed;
  }

  @Override
  public float score(int row) {
    reads++;
    tally.vectorsCompared(segment.vectors().rows().strideBytes());
    return scorer.score(row);
  }

  @Override
  public MemorySegment memory(int row) {
    return segment.vectors().memory(row);
  }

  /**
   * Searches the graph by the vectors themselves, from the given rows and with at most {@code
   * budget} reads. Passes on the hits that have not been taken before.
   */
  void searchAround(int[] first, int budget, BiConsumer<Integer, Float> hits) {
    maxReads = reads + budget;
    var view = segment.view();
    boolean isWhole = segment.filter().matchesAll() && view.live() == view.bound();
    var scope = new GraphSearchFilter(isWhole ? null : matching::matches, first, false, budget);
    var _ =
        segment
            .graph()
            .searchBy(
                query.dense(),
                this,
                segment.beam().ef(),
                scope,
                query.search().limit(),
                (row, score) -> {
                  if (take(row)) {
                    hits.accept(row, score);
                  }
                });
  }
}
