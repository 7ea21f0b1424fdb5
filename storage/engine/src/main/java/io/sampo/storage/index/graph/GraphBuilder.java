package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.PreQuantizationVectorTransform;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.vector.ByteVectors;
import io.sampo.storage.vector.VectorRows;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a graph in off-heap memory. The result does not depend on the number of threads. It may
 * change when the JIT compiles a kernel, because that changes the last bits of similarities.
 */
final class GraphBuilder {
  /**
   * Limits an insertion batch to 1/50 of all rows. Batches must be small, because rows in the same
   * batch cannot find each other as neighbors.
   */
  private static final int BATCH_SIZE_DIVISOR = 50;

  private static final int MIN_BATCH = 32;

  /** Minimum dimension for quantized vectors, which are padded to a multiple of 64 dimensions. */
  private static final int MIN_QUANTIZED_DIMENSION = 64;

  /**
   * Minimum number of rows whose links must be reusable for an older graph to be used. Fewer rows
   * form too small a starting graph for the remaining insertions.
   */
  private static final int MIN_REUSED_ROWS = 512;

  private final GraphSettings settings;
  private final GraphBuildParallelLoop workers;

  /**
   * The rows of each subgraph, such as a tenant's, in insertion order. Rows whose vectors are
   * duplicates or not indexable are left out.
   */
  private final List<int[]> groups;

  private final int[] all;
  private final float[] lengths;
  private final Graph graph;
  private final @Nullable ByteVectors bytes;
  private final Optional<SegmentMergeInputGraph> reusableLinks;
  private final InsertionBatch batch;
  private final List<GraphBuildWorker> linkers = new ArrayList<>();
  private final GraphBuildMemoryAllocator workspace;

  /**
   * Prepares a build.
   *
   * @param members the rows that have the vector, ascending
   * @param groups the subsets of members to link among themselves, each ascending
   */
  GraphBuilder(
      VectorRows rows,
      int[] members,
      List<int[]> groups,
      GraphSettings settings,
      Optional<SegmentMergeInputGraph> reusableLinks,
      GraphBuildParallelLoop workers,
      GraphBuildMemoryAllocator workspace) {

    this.workspace = workspace;
    this.settings = settings;
    this.workers = workers;
    this.reusableLinks = reusableLinks.filter(known -> known.isWorthReusing(settings));
    var copies =
        DuplicateVectorMap.find(
            rows,
            groups,
            row -> this.reusableLinks.isPresent() && this.reusableLinks.get().has(row));
    // Shuffle before removing duplicates, so that a vector with many copies tends to come early and
    // become an entry point.
    var originals = copies.toOriginals(rows.count());
    var extreme = new BitSet();
    Arrays.stream(members).filter(row -> !rows.isIndexable(row)).forEach(extreme::set);
    UnaryOperator<int[]> toLinked =
        some ->
            Arrays.stream(originals.apply(spread(some))).filter(row -> !extreme.get(row)).toArray();
    this.groups = groups.stream().map(toLinked).toList();
    all = toLinked.apply(members);
    lengths = lengths(rows);
    var sample = EntryPoints.sample(rows, all.length == 0 ? members : all);
    float maxLength =
        sample.maxLength(IntStream.range(0, lengths.length).mapToDouble(row -> lengths[row]));
    var space = PreQuantizationVectorTransform.fitting(rows.distance(), sample, maxLength);
    long stride = AdjacencyLists.linkBytes(settings.places(), 0);
    var links =
        new AdjacencyLists(workspace.allocate(rows.count() * stride), settings.places(), 0, 0);
    long entriesBytes =
        EntryPoints.blocks(all.length)
            * AdjacencyLists.linkBytes(BinaryQuantizedBlockEncoder.BLOCK, space.size());
    var entries =
        new AdjacencyLists(
            workspace.allocate(entriesBytes), BinaryQuantizedBlockEncoder.BLOCK, space.size(), 0);
    graph = new Graph(rows, links, entries, space, copies, allocateCodes(rows, space, workspace));
    bytes =
        graph.codes() == null ? null : new ByteVectors(rows, space.centroid(), workspace::allocate);
    var isCrowded = new boolean[rows.count()];
    batch = new InsertionBatch(settings.m());
    for (int i = 0; i < workers.threads(); i++) {
      linkers.add(new GraphBuildWorker(graph, settings, batch, lengths, isCrowded, bytes));
    }
  }

  /** Returns each row's vector length for the dot product, and otherwise an empty array. */
  private static float[] lengths(VectorRows rows) {
    var lengths = new float[rows.distance().largerIsBetter() ? rows.count() : 0];
    for (int row = 0; row < lengths.length; row++) {
      lengths[row] = (float) Math.sqrt(rows.between(row, row));
    }
    return lengths;
  }

  /**
   * Shuffles rows deterministically, using a golden-ratio stride. Consecutive rows are often
   * similar, and should not be inserted in the same batch.
   */
  private static int[] spread(int[] members) {
    int count = members.length;
    var order = new int[count];
    int step = Math.max(1, (int) (count * 0.6180339887));
    while (count > 1 && BigInteger.valueOf(step).gcd(BigInteger.valueOf(count)).intValue() != 1) {
      step++;
    }
    for (int i = 0; i < count; i++) {
      order[i] = members[(int) ((long) i * step % count)];
    }
    return order;
  }

  /**
   * Builds the graph.
   *
   * @throws java.util.concurrent.CancellationException if the build is cancelled
   */
  Graph build() {
    quantize();
    graph.links().memory().fill((byte) AdjacencyLists.FREE);

    for (var group : groups) {
      link(group);
    }
    if (groups.size() != 1 || reusableLinks.isPresent()) {
      // Pick the entry points again, now among all rows instead of one subgraph or the reused rows.
      EntryPoints.write(graph, all);
    }
    return graph;
  }

  /** Inserts the rows in {@code order} into the graph, linking them only to each other. */
  private void link(int[] order) {
    int inherited = reusableLinks.map(known -> inherit(known, order)).orElse(0);
    int done = inherited == 0 ? seed(order) : inherited;
    var nearby = insert(order, inherited, done);
    linkBack(nearby);
    linkTo(poorlyConnected(nearby));
  }

  /**
   * Inserts {@code order[done..]}. Returns all rows of {@code order}, after a bulk insertion with
   * close ones together.
   */
  private int[] insert(int[] order, int inherited, int done) {
    var bulk = new BulkGraphInserter(graph, bytes, settings, workers, linkers);
    int bulkStart = bulk.start(order, done, lengths);
    if (bulkStart == order.length) {
      if (done < order.length) {
        insertBySearch(order, inherited, done);
      }
      return order;
    }
    insert(Arrays.copyOf(order, bulkStart), inherited, done);
    return bulk.insert(order, bulkStart, workspace);
  }

  /**
   * Inserts {@code order[from..]} in batches, searching the graph for each row's neighbors. Batches
   * grow with the new rows that are linked, not with the inherited ones, because the new rows may
   * have neighbors only among themselves.
   */
  private void insertBySearch(int[] order, int inherited, int from) {
    int to = order.length;
    var tour = new CacheFriendlyInsertionOrder(graph, order, from, to, workers);
    int done = from;
    while (done < to) {
      int size =
          Math.clamp((done - inherited) / 8, 1, Math.max(MIN_BATCH, to / BATCH_SIZE_DIVISOR));
      int end = Math.min(to, done + Math.min(size, InsertionBatch.MAX_ROWS));
      tour.sort(order, done, end);
      batch.begin(order, done, end);
      workers.run(end - done, linkers, GraphBuildWorker::find);
      batch.groupByTarget(end - done);
      workers.run(batch.targetCount(), linkers, GraphBuildWorker::link);
      done = end;
    }
  }

  /** Links the first rows by brute force and makes them the entry points. Returns their count. */
  private int seed(int[] order) {
    int count = EntryPoints.write(graph, order);
    linkers.getFirst().seed(order, count);
    return count;
  }

  /**
   * Copies links from the old graph, and moves the rows that receive them to the front of {@code
   * order}. Returns the number of these rows. Does nothing and returns 0 if there are too few.
   */
  private int inherit(SegmentMergeInputGraph from, int[] order) {
    var old = Arrays.stream(order).filter(from::has).toArray();
    if (old.length < Math.min(order.length, MIN_REUSED_ROWS)) {
      return 0;
    }
    var others = Arrays.stream(order).filter(row -> !from.has(row)).toArray();
    System.arraycopy(old, 0, order, 0, old.length);
    System.arraycopy(others, 0, order, old.length, others.length);
    var heirs = linkers.stream().map(_ -> new GraphLinkRepairer(graph, from, lengths)).toList();
    workers.run(
        old.length,
        heirs,
        (heir, first, end) -> {
          for (int i = first; i < end; i++) {
            heir.take(old[i]);
          }
        });
    EntryPoints.write(graph, old);
    return old.length;
  }

  /** Adds reverse links to rows with spare link capacity, which raises recall for free. */
  private void linkBack(int[] order) {
    inBatches(order, GraphBuildWorker::findOneWay);
  }

  /**
   * Adds incoming links to the rows, one batch at a time. {@code find} proposes the links, and a
   * link is added only if its source row has a free slot.
   */
  private void inBatches(int[] order, GraphBuildParallelLoop.Work<GraphBuildWorker> find) {
    for (int done = 0; done < order.length; done += InsertionBatch.MAX_ROWS) {
      int size = Math.min(InsertionBatch.MAX_ROWS, order.length - done);
      batch.begin(order, done, done + size);
      workers.run(size, linkers, find);
      batch.groupByTarget(size);
      workers.run(batch.targetCount(), linkers, GraphBuildWorker::linkBack);
    }
  }

  /** Returns the rows with an in-degree of at most {@code m / 2}. */
  private int[] poorlyConnected(int[] order) {
    var leading = graph.links().inDegrees(order, graph.rows().count());
    return Arrays.stream(order).filter(row -> leading[row] <= settings.m() / 2).toArray();
  }

  /**
   * Adds incoming links to poorly connected rows, which cause most missed results. Rows inserted
   * early had few close neighbors to choose from, and rows inserted late are rarely linked to.
   */
  private void linkTo(int[] order) {
    inBatches(order, GraphBuildWorker::findAround);
  }

  /** Allocates the 4-bit vectors, or returns {@code null} if the build must use the originals. */
  private static @Nullable QuantizedRows allocateCodes(
      VectorRows rows, PreQuantizationVectorTransform space, GraphBuildMemoryAllocator workspace) {
    if (!QuantizedRows.supports(rows.distance()) || rows.dimension() < MIN_QUANTIZED_DIMENSION) {
      return null;
    }
    int bits = QuantizedScanPrefilter.BITS;
    return QuantizedRows.withErrorBounds(
        workspace.allocate(rows.count() * QuantizedRows.bytesWithErrorBounds(space.size(), bits)),
        space,
        bits);
  }

  /** Writes both kinds of quantized vectors in one pass, as the originals may not fit in memory. */
  private void quantize() {
    var codes = graph.codes();
    if (codes == null || bytes == null) {
      return;
    }
    workers.forEachVector(
        graph.rows(),
        0,
        graph.rows().count(),
        () -> {
          var writer = new QuantizedRows.Writer(codes);
          var scratch = new byte[bytes.size()];
          return (row, vector) -> {
            writer.put(row, vector);
            bytes.put(row, vector, scratch);
          };
        });
  }
}
