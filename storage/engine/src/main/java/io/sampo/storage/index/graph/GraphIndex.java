package io.sampo.storage.index.graph;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.vector.VectorLimits;
import io.sampo.storage.vector.VectorRows;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The memory-mapped approximate nearest-neighbor index of a segment's vectors. Thread-safe. */
public final class GraphIndex {
  /**
   * Minimum bits per dimension that quantized vectors need for early termination of a graph search.
   */
  private static final int MIN_EARLY_STOP_BITS = 4;

  /**
   * Multiplier for ef in ACORN filtered searches. They miss some paths through the graph, and the
   * larger candidate list compensates.
   */
  private static final int ACORN_EF_FACTOR = 2;

  /** Fixed cost of a graph search: preparing the query and scanning the entry points. */
  private static final long START_NANOS = 5_000;

  private final GraphFile.Content content;

  private final PooledGraphSearcher exact;

  /** Reusable searchers that score quantized vectors, or {@code null} if the graph has none. */
  private final @Nullable PooledGraphSearcher estimating;

  /**
   * Reusable searchers that score the original vectors. They are the fallback when quantized scores
   * are too imprecise to rank the hits.
   */
  private final PooledGraphSearcher withoutCodes;

  private volatile boolean isReliable;

  private final ColdGraph cold;
  private final InlineCopy inlineCopy;

  GraphIndex(GraphFile.Content content) {
    this.content = content;
    inlineCopy = new InlineCopy(content);
    cold = new ColdGraph(content, inlineCopy);
    var graph = content.graph();
    var compact = content.compact();
    isReliable = content.isFitted() && VectorLimits.isIndexable(graph.space().centroid());

    withoutCodes = PooledGraphSearcher.asFound(graph, graph::newExactWalk);
    exact =
        InlineQuantizedVectors.of(graph) == null && graph.codes() == null
            ? PooledGraphSearcher.asFound(graph, graph::newWalk)
            : PooledGraphSearcher.rescored(graph, graph::newWalk);
    estimating =
        compact == null
            ? null
            : PooledGraphSearcher.asFound(
                graph, () -> graph.newWalk(new QuantizedQueryScorer(compact)));
  }

  public interface Hits {
    void take(int row, float score);

    /** Called if the codes rank too badly, so that the scores come from the original vectors. */
    default void onExactScores() {}

    /** Returns true if estimates will be returned to the client, rather than be rescored. */
    default boolean keepsEstimates() {
      return false;
    }
  }

  /**
   * Hits that order equal scores themselves. They also get the rows that tie with the last one, and
   * copies in any order. A search fails if more vectors tie than its candidate list holds.
   */
  public interface Collector extends Hits {
    /** Returns the score below which no row is wanted. */
    float floor();

    /** Takes the accepted ones of {@code count} ascending rows, as far as it wants them. */
    void takeEqual(float score, int count, IntUnaryOperator rowAt, IntPredicate accepted);
  }

  /**
   * Builds a graph and writes it to disk.
   *
   * @param rows the sealed vectors
   * @param members the rows that have a vector, ascending; at least one
   * @param groups disjoint subsets of members to link among themselves
   * @param reusableLinks an older graph whose links can be reused
   * @throws java.util.concurrent.CancellationException if the build is cancelled
   */
  public static GraphIndex build(
      Disk disk,
      Path path,
      VectorRows rows,
      int[] members,
      List<int[]> groups,
      GraphSettings settings,
      Optional<SegmentMergeInputGraph> reusableLinks,
      GraphBuildParallelLoop workers) {
    try (var workspace = GraphBuildMemoryAllocator.beside(disk, path)) {
      var builder =
          new GraphBuilder(rows, members, groups, settings, reusableLinks, workers, workspace);
      var graph = builder.build();
      var sections = new GraphFileSectionEncoder(graph, settings, workers, workspace);
      int linked = groups.stream().mapToInt(group -> group.length).sum();
      var file = GraphFile.write(disk, path, graph, sections, settings, linked);
      return new GraphIndex(GraphFile.read(file, rows));
    }
  }

  /** Returns the possible file names of a graph that was built as {@code name}. */
  public static List<String> fileNames(String name) {
    return List.of(name, name + GraphFile.SUFFIX);
  }

  public static GraphIndex open(
      Disk disk, Path path, FileLengthAndChecksums extent, VectorRows rows) {
    return new GraphIndex(GraphFile.read(GraphFile.open(disk, path, extent), rows));
  }

  public GraphSettings settings() {
    return content.settings();
  }

  public AppendFile file() {
    return content.file();
  }

  Graph graph() {
    return content.graph();
  }

  /** Returns false for a faulty graph of an earlier release, which searches must not traverse. */
  public boolean isReliable() {
    return isReliable;
  }

  /** Keeps searches from using this graph and its codes. */
  public void markUnreliable() {
    isReliable = false;
  }

  /** Returns true if all links, entry points and duplicates refer to existing rows. */
  public boolean isValid() {
    var graph = graph();
    int rows = graph.rows().count();
    return linked() >= 0
        && linked() <= rows
        && graph.copies().areBelow(rows)
        && graph.links().leadBelow(rows)
        && graph.entries().leadBelow(rows);
  }

  /** Writes this graph's file again, after its name was given to another graph for a while. */
  public GraphIndex rewrite(Disk disk) {
    return new GraphIndex(GraphFile.read(GraphFile.rewrite(disk, file()), graph().rows()));
  }

  /** Returns the view of this graph for searches that must not wait for the disk. */
  public ColdGraph cold() {
    return cold;
  }

  public InlineCopy inlineCopy() {
    return inlineCopy;
  }

  /** Returns the 4-bit codes with error bounds, or {@code null}. */
  public @Nullable QuantizedRows fourBitCodes() {
    return graph().codes();
  }

  /** Returns the number of rows in the graph. */
  public int linked() {
    return content.linked();
  }

  /** Estimates the single-thread cost of a search with this ef, which is mostly memory latency. */
  public long costNanos(int ef) {
    if (isGuidedByFourBits()) {
      return START_NANOS + (long) (Math.min(ef, linked()) * (500 + 3.6 * graph().space().size()));
    }
    return costNanos(ef, graph().rows().scoringCostBytes());
  }

  private long costNanos(int ef, long bytes) {
    long expanded = Math.min(settings().width(ef), linked());
    return START_NANOS + (long) (expanded * (250 + bytes * (settings().coded() ? 0.45 : 1.4)));
  }

  /** Returns the binary-quantized vectors of all rows, for scans. */
  public BinaryQuantizedVectorTable table() {
    return content.table();
  }

  /** Returns the 8-bit or 4-bit vectors by which {@link #search} ranks rows, or {@code null}. */
  public @Nullable QuantizedRows rankingVectors() {
    return settings().coded() ? InlineQuantizedVectors.of(graph()) : graph().codes();
  }

  /** Returns the quantized vectors that let exact scans skip distant rows, or {@code null}. */
  public @Nullable QuantizedRows pruningVectors() {
    var rows = graph().codes();
    return rows == null
            || !QuantizedScanPrefilter.canSpeedUpScan(graph().rows(), rows.space().size())
        ? null
        : rows;
  }

  /** Estimates the single-thread cost of a graph search on quantized vectors. */
  public long estimateNanos(int ef) {
    return costNanos(widened(ef), Objects.requireNonNull(content.compact()).strideBytes());
  }

  /** Returns the quantized rows, or {@code null} if the graph was built without quantization. */
  public @Nullable QuantizedRows compact() {
    return content.compact();
  }

  /**
   * Passes the top rows for a query to {@code hits}, best first.
   *
   * @param query preprocessed like the stored vectors
   * @param ef number of accepted rows in the candidate list
   * @param limit maximum number of results
   * @return false if the filter rejected so many rows near the query that the hits are unreliable
   */
  public boolean search(float[] query, int ef, GraphSearchFilter scope, int limit, Hits hits) {
    // Raise ef to compensate for quantization error. Filtered searches do not need this, because
    // they never stop early.
    boolean isWidened = isGuidedByFourBits() && scope.allowsEarlyStop();
    return search(exact, query, isWidened ? ef + ef / 3 : ef, scope, limit, hits);
  }

  /**
   * Returns true if searches rank rows by 4-bit quantized vectors. Such searches need a larger ef
   * to compensate for the quantization error.
   */
  private boolean isGuidedByFourBits() {
    return graph().codes() != null && !settings().coded();
  }

  /**
   * Searches the graph with a caller-supplied similarity function.
   *
   * @param near a preprocessed vector that selects the entry points
   */
  public boolean searchBy(
      float[] near,
      QuerySimilarityFunction similarity,
      int ef,
      GraphSearchFilter scope,
      int limit,
      Hits hits) {
    int most = Math.min(limit, linked());
    return PooledGraphSearcher.by(graph(), similarity)
            .search(near, GraphSearchStopCriteria.of(width(ef, scope, most)), scope, most, hits)
        == SearchOutcome.COMPLETE;
  }

  private static int width(int ef, GraphSearchFilter scope, int most) {
    return Math.max(scope.skips() ? ACORN_EF_FACTOR * ef : ef, most);
  }

  /**
   * Like {@link #search}, but with approximate scores from the {@linkplain #compact() quantized
   * rows}, which must exist.
   */
  public boolean estimate(float[] query, int ef, GraphSearchFilter scope, int limit, Hits hits) {
    return search(Objects.requireNonNull(estimating), query, widened(ef), scope, limit, hits);
  }

  /** Raises ef by a quarter for 1-bit quantization, to compensate for its coarse ranking. */
  private int widened(int ef) {
    return settings().bits() == 1 ? ef + ef / 4 : ef;
  }

  private boolean search(
      PooledGraphSearcher searches,
      float[] query,
      int ef,
      GraphSearchFilter scope,
      int limit,
      Hits hits) {
    int most = Math.min(limit, linked());
    int wanted = width(ef, scope, most);
    var isRough = searches == estimating && settings().bits() < MIN_EARLY_STOP_BITS;
    var reach =
        scope.allowsEarlyStop() && !isRough
            ? GraphSearchStopCriteria.of(
                settings(), wanted, most, content.graph().rows().distance())
            : GraphSearchStopCriteria.of(settings().width(wanted));
    var outcome = searches.search(query, reach, scope, most, hits);
    if (outcome == SearchOutcome.TOO_COARSE) {
      // The codes of the entry points may favor a wrong cluster too, which would fill the beam.
      hits.onExactScores();
      var entered = scope.enteringAt(EntryPoints.rows(graph().entries()));
      outcome = withoutCodes.search(query, GraphSearchStopCriteria.of(wanted), entered, most, hits);
    }
    return outcome == SearchOutcome.COMPLETE;
  }
}
