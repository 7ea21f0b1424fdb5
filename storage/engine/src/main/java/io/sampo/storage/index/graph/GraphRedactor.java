package io.sampo.storage.index.graph;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.QuantizedRows;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Copies a graph without the codes of its dead rows. Searches pass through such rows, so each keeps
 * its links, and gets the vector of a live row nearby: its <em>stand-in</em>. That costs a fraction
 * of a merge, which relinks the graph and encodes all rows again.
 */
public final class GraphRedactor {
  /** Marks a row whose vector is not copied, and that has no stand-in. */
  public static final int NONE = -1;

  private final GraphIndex source;
  private final int[] standIns;
  private final MemorySegment copy;

  private GraphRedactor(GraphIndex source, int[] standIns, MemorySegment copy) {
    this.source = source;
    this.standIns = standIns;
    this.copy = copy.copyFrom(source.file().whole());
  }

  /**
   * Chooses the stand-ins for the graphs of one vector field.
   *
   * @param standIns holds each live row's own number, and {@link #NONE} for the rows that need a
   *     stand-in. Those that lead to no live row keep it.
   */
  public static void chooseStandIns(List<GraphIndex> graphs, int[] standIns) {
    for (var index : graphs) {
      // Searches find a live duplicate through its original, whose vector must therefore stay.
      var originals = index.graph().copies().originals(standIns.length);
      for (int row = 0; row < standIns.length; row++) {
        if (standIns[row] == row && standIns[originals[row]] == NONE) {
          standIns[originals[row]] = row;
        }
      }
    }
    var graph = graphs.getFirst().graph();
    var left = IntStream.range(0, standIns.length).filter(row -> standIns[row] == NONE).toArray();
    for (int before = -1; left.length != before; ) {
      before = left.length;
      var found = Arrays.stream(left).map(row -> central(graph, row, standIns)).toArray();
      for (int i = 0; i < found.length; i++) {
        standIns[left[i]] = found[i];
      }
      left = Arrays.stream(left).filter(row -> standIns[row] == NONE).toArray();
    }
  }

  /**
   * Returns the most central one of a row's live neighbors and of its dead ones' stand-ins. That
   * loses less recall than the nearest one, and tells nothing more about the row's own vector.
   */
  private static int central(Graph graph, int row, int[] standIns) {
    var candidates = new int[graph.links().capacity()];
    graph.links().read(row, candidates);
    int count = 0;
    for (int linked : candidates) {
      if (linked != AdjacencyLists.FREE && standIns[linked] != NONE) {
        candidates[count++] = standIns[linked];
      }
    }
    if (count == 0) {
      return NONE;
    }
    var mean = new float[graph.rows().dimension()];
    var vector = new float[mean.length];
    float weight = 1f / count;
    for (int i = 0; i < count; i++) {
      graph.rows().read(candidates[i], vector);
      for (int j = 0; j < mean.length; j++) {
        mean[j] += weight * vector[j];
      }
    }
    var scores = new float[count];
    graph.rows().scores(mean, candidates, count, scores);
    int best = 0;
    for (int i = 1; i < count; i++) {
      best = scores[i] > scores[best] ? i : best;
    }
    return candidates[best];
  }

  /**
   * Appends the copy of a graph to an empty file.
   *
   * @param standIns for each row, the row whose vector it gets
   */
  public static void write(GraphIndex source, int[] standIns, Disk disk, AppendFile to) {
    try (var workspace = GraphBuildMemoryAllocator.beside(disk, to.path())) {
      var copy = workspace.allocate(source.file().lengthBytes());
      new GraphRedactor(source, standIns, copy).redact();
      GraphFile.appendUnpadded(to, copy);
    }
  }

  private void redact() {
    var graph = source.graph();
    var codes =
        Stream.of(InlineQuantizedVectors.all(graph), source.compact(), graph.codes())
            .filter(Objects::nonNull)
            .toList();
    var table =
        new BinaryQuantizedVectorTable.Writer(
            new BinaryQuantizedVectorTable(inCopy(source.table().memory()), graph.space()));
    for (int row = 0; row < standIns.length; row++) {
      if (standIns[row] != row) {
        table.put(row, graph.rows().get(standIns[row]));
        for (var rows : codes) {
          inCopy(codeOf(rows, row)).copyFrom(codeOf(rows, standIns[row]));
        }
      }
    }
    var own = InlineQuantizedVectors.of(graph);
    if (own != null) {
      encodeLinks(graph.links(), own);
    }
    replaceEntryPoints(graph);
  }

  /** Returns a row's code with its error bounds, but without the links that may follow it. */
  private static MemorySegment codeOf(QuantizedRows rows, int row) {
    return rows.memory().asSlice(rows.offset(row), rows.strideBytes() - rows.first());
  }

  /** Encodes the links to and from dead rows again, since each holds a difference of vectors. */
  private void encodeLinks(AdjacencyLists links, QuantizedRows own) {
    var memory = inCopy(links.memory());
    var encoder = new BinaryQuantizedBlockEncoder(own.space());
    var base = new float[own.space().size()];
    var neighbor = new float[base.length];
    for (int row = 0; row < standIns.length; row++) {
      boolean hasBase = false;
      for (int place = 0; place < links.capacity(); place++) {
        int linked = links.get(row, place);
        if (linked != AdjacencyLists.FREE && (standIns[row] != row || standIns[linked] != linked)) {
          if (!hasBase) {
            own.read(standIns[row], base);
            hasBase = true;
          }
          own.read(standIns[linked], neighbor);
          long block = AdjacencyLists.codes(links.block(row, place));
          encoder.put(memory, block, place % BinaryQuantizedBlockEncoder.BLOCK, base, neighbor);
        }
      }
    }
  }

  /** Searches start at the stand-ins. A duplicate has no links, so its original takes its place. */
  private void replaceEntryPoints(Graph graph) {
    var old = graph.entries();
    var live = Arrays.stream(EntryPoints.rows(old)).map(row -> standIns[row]).distinct().toArray();
    var rows = graph.copies().toOriginals(standIns.length).apply(live);
    var entries =
        new AdjacencyLists(inCopy(old.memory()).fill((byte) 0), old.places(), old.size(), 0);
    EntryPoints.write(
        new Graph(graph.rows(), graph.links(), entries, graph.space(), graph.copies(), null), rows);
  }

  private MemorySegment inCopy(MemorySegment part) {
    return copy.asSlice(source.file().offsetOf(part), part.byteSize());
  }
}
