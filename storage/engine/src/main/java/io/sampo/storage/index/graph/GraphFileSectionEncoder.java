package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.PreQuantizationVectorTransform;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the per-row sections of a {@link GraphFile} from a built graph. Sections pass through a
 * small buffer, so a build never holds a whole one in memory.
 */
final class GraphFileSectionEncoder {
  private static final long BUFFER_BYTES = 4L << 20;
  private static final int BLOCK = BinaryQuantizedBlockEncoder.BLOCK;

  private final Graph graph;
  private final PreQuantizationVectorTransform space;
  private final GraphSettings settings;
  private final GraphBuildParallelLoop workers;
  private final GraphBuildMemoryAllocator workspace;

  /** Creates a per-thread vector quantizer, whose output buffer starts at row {@code first}. */
  private interface Encoders {
    GraphBuildParallelLoop.VectorConsumer create(MemorySegment buffer, int first);
  }

  GraphFileSectionEncoder(
      Graph graph,
      GraphSettings settings,
      GraphBuildParallelLoop workers,
      GraphBuildMemoryAllocator workspace) {
    this.graph = graph;
    this.settings = settings;
    this.workers = workers;
    this.workspace = workspace;
    space = graph.space();
  }

  /** Returns the bytes of the quantized vector that follows each adjacency list. */
  long ownBytes() {
    // Quantization to 2 or more bits adds a 1-bit copy, which lets a search skip distant rows.
    return settings.coded() || settings.bits() > 1
        ? InlineQuantizedVectors.bytes(graph.rows(), space.size(), settings.coded())
        : 0;
  }

  /**
   * Returns the 4-bit vectors if graph searches or exact scans need them, otherwise {@code null}.
   */
  @Nullable QuantizedRows codes() {
    boolean guideSearches = !settings.coded() && settings.bits() == 0;
    return guideSearches || QuantizedScanPrefilter.canSpeedUpScan(graph.rows(), space.size())
        ? graph.codes()
        : null;
  }

  /**
   * Writes the neighbor lists, including any quantized vectors that are stored inline with them.
   */
  void writeLinks(Consumer<MemorySegment> out) {
    if (ownBytes() == 0) {
      out.accept(graph.links().memory());
      return;
    }
    int count = graph.rows().count();
    int bits = InlineQuantizedVectors.bits(settings.coded());
    var own =
        new QuantizedRows(
            workspace.allocate(count * QuantizedRows.strideBytes(space.size(), bits)), space, bits);
    workers.forEachVector(graph.rows(), 0, count, () -> new QuantizedRows.Writer(own)::put);
    int size = settings.coded() ? space.size() : 0;
    long stride = AdjacencyLists.linkBytes(settings.places(), size) + ownBytes();
    write(
        rows -> rows * stride,
        (buffer, first) ->
            linkEncoder(
                new AdjacencyLists(buffer, settings.places(), size, ownBytes()), first, own),
        out);
  }

  private GraphBuildParallelLoop.VectorConsumer linkEncoder(
      AdjacencyLists links, int first, QuantizedRows own) {
    var block = new BinaryQuantizedBlockEncoder(space);
    var slots = new int[links.capacity()];
    var base = new float[space.size()];
    var neighbor = new float[space.size()];
    return (index, _) -> {
      int row = first + index;
      MemorySegment.copy(
          own.memory(),
          own.offset(row),
          links.memory(),
          links.offset(index) + links.linkBytes(),
          own.rowBytes());
      if (links.areCoded()) {
        own.read(row, base);
      }
      graph.links().read(row, slots);
      // Estimates that start from an outlier have errors of its size, and would fill the beam.
      boolean isOutlier = links.areCoded() && isOutlier(row);
      for (int place = 0; place < slots.length; place++) {
        if (slots[place] == AdjacencyLists.FREE || (isOutlier && !isOutlier(slots[place]))) {
          links.free(index, place);
          continue;
        }
        links.set(index, place, slots[place]);
        if (links.areCoded()) {
          own.read(slots[place], neighbor);
          block.put(
              links.memory(),
              AdjacencyLists.codes(links.block(index, place)),
              place % BLOCK,
              base,
              neighbor);
        }
      }
    };
  }

  private boolean isOutlier(int row) {
    return graph.rows().distance() == Distance.DOT
        && Math.sqrt(graph.rows().between(row, row)) > 2 * space.maxLength();
  }

  /** Writes the 1-bit vectors of all rows, including those outside the graph. */
  void writeTable(Consumer<MemorySegment> out) {
    write(
        rows -> BinaryQuantizedVectorTable.bytes(rows, space.size()),
        (buffer, _) ->
            new BinaryQuantizedVectorTable.Writer(new BinaryQuantizedVectorTable(buffer, space))
                ::put,
        out);
  }

  /** Writes all rows in the configured quantization. */
  void writeQuantized(Consumer<MemorySegment> out) {
    write(
        rows -> rows * QuantizedRows.strideBytes(space.size(), settings.bits()),
        (buffer, _) ->
            new QuantizedRows.Writer(new QuantizedRows(buffer, space, settings.bits()))::put,
        out);
  }

  private void write(
      IntToLongFunction bytesOfRows, Encoders encoders, Consumer<MemorySegment> out) {
    int count = graph.rows().count();
    int step = BLOCK * (int) Math.max(1, BUFFER_BYTES / bytesOfRows.applyAsLong(BLOCK));
    var buffer = workspace.allocate(bytesOfRows.applyAsLong(Math.min(step, count)));
    for (int from = 0; from < count; from += step) {
      int first = from;
      int rows = Math.min(step, count - from);
      buffer.fill((byte) 0);
      workers.forEachVector(graph.rows(), first, rows, () -> encoders.create(buffer, first));
      out.accept(buffer.asSlice(0, bytesOfRows.applyAsLong(rows)));
    }
  }
}
