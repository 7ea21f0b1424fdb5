package io.sampo.storage.index.graph;

import io.sampo.storage.vector.BlockNeighborFinder;
import io.sampo.storage.vector.ByteVectors;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Inserts many rows into a graph at once, which is much cheaper than one graph search per row. Each
 * row first selects its neighbors among the candidates from {@link BulkNeighborFinder}. Then all
 * reverse links are added, so that each neighbor list is pruned at most once.
 */
final class BulkGraphInserter {
  /** Minimum new rows for a bulk build. Fewer rows are inserted quickly by searches. */
  static final int MIN_ROWS = 2048;

  /**
   * Before a bulk build, 1/16 of the new rows are inserted on their own. This creates the
   * long-range links, on which a search depends to get from one tight cluster to another.
   */
  private static final int EARLY_ROWS_DIVISOR = 16;

  /**
   * A bulk build is used only if at least 1/5 of all rows are new, because it also has to process
   * the existing rows.
   */
  private static final int MIN_NEW_ROWS_DIVISOR = 5;

  /**
   * Largest {@code ef_construct} for which a bulk build is used. With a larger value, inserting
   * each row by a search gives a better graph.
   */
  private static final int MAX_EF = 256;

  /**
   * Largest dimension for a bulk build, which limits a thread's {@link BlockNeighborFinder} to 16
   * MiB.
   */
  private static final int MAX_DIMENSION = 4096;

  /**
   * Maximum ratio of the longest vector's length to the mean length for a bulk build with the dot
   * product. A bulk build finds neighbors by Euclidean distance, which ranks like the dot product
   * only if the lengths are similar.
   */
  private static final double MAX_LENGTH_RATIO = 1.1;

  // The factors that make HNSW neighbor pruning less strict in a bulk build, for a row's own links
  // and for the reverse ones. Rows keep more links, because no later insertions will add any.
  private static final float FORWARD_PRUNING = 0.975f;
  private static final float BACKWARD_PRUNING = 0.9f;

  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;

  private final Graph graph;
  private final @Nullable ByteVectors codes;
  private final GraphSettings settings;
  private final GraphBuildParallelLoop workers;
  private final List<GraphBuildWorker> linkers;

  BulkGraphInserter(
      Graph graph,
      @Nullable ByteVectors codes,
      GraphSettings settings,
      GraphBuildParallelLoop workers,
      List<GraphBuildWorker> linkers) {
    this.graph = graph;
    this.codes = codes;
    this.settings = settings;
    this.workers = workers;
    this.linkers = linkers;
  }

  /**
   * Returns the position in {@code order} at which bulk insertion starts, or {@code order.length}
   * if it does not apply.
   *
   * @param linked number of leading rows that are linked already
   * @param lengths vector length per row, for the dot product
   */
  int start(int[] order, int linked, float[] lengths) {
    int size = order.length;
    boolean applies =
        !settings.pointByPoint()
            && size - linked >= Math.max(MIN_ROWS, size / MIN_NEW_ROWS_DIVISOR)
            && size < Integer.MAX_VALUE / Math.max(BulkNeighborFinder.LEAVES, settings.m())
            && Math.max(settings.ef(), settings.places()) <= MAX_EF
            && graph.rows().dimension() <= MAX_DIMENSION
            && BlockNeighborFinder.isSupported()
            && ranksLikeEuclid(order, lengths);
    return applies ? linked + (size - linked) / EARLY_ROWS_DIVISOR : size;
  }

  private boolean ranksLikeEuclid(int[] order, float[] lengths) {
    return switch (graph.rows().distance()) {
      case COSINE, EUCLID -> true;
      case MANHATTAN -> false;
      case DOT -> {
        var all = Arrays.stream(order).mapToDouble(row -> lengths[row]).summaryStatistics();
        yield !graph.space().isCentred() && all.getMax() <= MAX_LENGTH_RATIO * all.getAverage();
      }
    };
  }

  /**
   * Links the rows {@code order[first..]} to the earlier ones and to each other. Returns all rows
   * with close ones together, so that work in that order finds their neighbors in the CPU cache.
   */
  int[] insert(int[] order, int first, GraphBuildMemoryAllocator workspace) {
    int[] nearby;
    try (var scratch = workspace.sibling()) {
      nearby = linkForward(order, first, scratch);
    }
    try (var scratch = workspace.sibling()) {
      linkBackward(order, first, nearby, scratch);
    }
    return nearby;
  }

  private int[] linkForward(int[] order, int first, GraphBuildMemoryAllocator scratch) {
    int perLeaf =
        Math.max(2, Math.max(settings.ef(), 2 * settings.places()) / BulkNeighborFinder.LEAVES);
    var candidates =
        new BulkNeighborFinder(graph.rows(), codes, order, first, perLeaf, workers, scratch);
    var positions = candidates.find();
    workers.run(
        positions.length,
        linkers,
        (linker, from, to) -> {
          var slots = new int[BulkNeighborFinder.LEAVES * perLeaf];
          for (int i = from; i < to; i++) {
            if (positions[i] >= first) {
              candidates.read(positions[i], slots);
              linker.addLinks(order[positions[i]], slots, settings.m(), FORWARD_PRUNING);
            }
          }
        });
    return Arrays.stream(positions).map(position -> order[position]).toArray();
  }

  /** Adds the reverse of each new link, after grouping the links by target with a counting sort. */
  private void linkBackward(
      int[] order, int first, int[] nearby, GraphBuildMemoryAllocator scratch) {
    var starts = new int[graph.rows().count() + 1];
    forEachLink(order, first, (_, target) -> starts[target]++);
    for (int row = 1; row < starts.length; row++) {
      starts[row] += starts[row - 1];
    }
    var sources = scratch.allocate((long) starts[starts.length - 1] * Integer.BYTES);
    forEachLink(
        order, first, (source, target) -> sources.setAtIndex(INT, --starts[target], source));
    workers.run(
        nearby.length,
        linkers,
        (linker, from, to) -> {
          for (int i = from; i < to; i++) {
            int row = nearby[i];
            var incoming = new int[starts[row + 1] - starts[row]];
            if (incoming.length > 0) {
              MemorySegment.copy(
                  sources, INT, (long) starts[row] * Integer.BYTES, incoming, 0, incoming.length);
              linker.addLinks(row, incoming, settings.places(), BACKWARD_PRUNING);
            }
          }
        });
  }

  private interface LinkConsumer {
    void accept(int source, int target);
  }

  private void forEachLink(int[] order, int first, LinkConsumer consumer) {
    var slots = new int[graph.links().capacity()];
    for (int position = first; position < order.length; position++) {
      graph.links().read(order[position], slots);
      for (int target : slots) {
        if (target != AdjacencyLists.FREE) {
          consumer.accept(order[position], target);
        }
      }
    }
  }
}
