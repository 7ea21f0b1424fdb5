package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.QuantizationTrainingSample;
import io.sampo.storage.vector.VectorRows;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Reads and writes a graph's entry points, each with its binary-quantized vector. */
final class EntryPoints {
  private static final int MAX_ENTRY_POINTS = 512;

  private EntryPoints() {}

  /** Returns the number of 32-row blocks that hold the entry points of a graph of this size. */
  static int blocks(int rows) {
    return (Math.min(MAX_ENTRY_POINTS, rows) + BinaryQuantizedBlockEncoder.BLOCK - 1)
        / BinaryQuantizedBlockEncoder.BLOCK;
  }

  /** Stores the given rows, up to 512, as the graph's entry points. Returns the number stored. */
  static int write(Graph graph, int[] first) {
    int count = Math.min(MAX_ENTRY_POINTS, first.length);
    var middle = graph.space().encodedCentroid();
    var rotated = new float[middle.length];
    var spare = new float[middle.length];
    var vector = new float[graph.rows().dimension()];
    var codes = new BinaryQuantizedBlockEncoder(graph.space());
    var entries = graph.entries();
    for (int block = 0; block < graph.entryBlocks(); block++) {
      entries.clear(block);
    }
    for (int i = 0; i < count; i++) {
      int block = i / BinaryQuantizedBlockEncoder.BLOCK;
      int place = i % BinaryQuantizedBlockEncoder.BLOCK;
      entries.set(block, place, first[i]);
      graph.rows().read(first[i], vector);
      graph.space().apply(vector, rotated, spare);
      codes.put(
          entries.memory(), AdjacencyLists.codes(entries.offset(block)), place, middle, rotated);
    }
    return count;
  }

  /** Returns the rows of all entry points. */
  static int[] rows(AdjacencyLists entries) {
    int blocks = (int) (entries.memory().byteSize() / entries.strideBytes());
    return IntStream.range(0, blocks * BinaryQuantizedBlockEncoder.BLOCK)
        .map(i ->
            entries.get(
                i / BinaryQuantizedBlockEncoder.BLOCK, i % BinaryQuantizedBlockEncoder.BLOCK))
        .filter(row -> row != AdjacencyLists.FREE)
        .toArray();
  }

  /** Returns the vectors of the leading rows in {@code first}, up to the maximum sample size. */
  static QuantizationTrainingSample sample(VectorRows rows, int[] first) {
    return new QuantizationTrainingSample(
        Arrays.stream(first)
            .limit(QuantizationTrainingSample.size(rows.dimension()))
            .mapToObj(rows::get)
            .toList());
  }
}
