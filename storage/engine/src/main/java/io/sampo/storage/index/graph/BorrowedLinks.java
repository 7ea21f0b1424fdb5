package io.sampo.storage.index.graph;

import io.sampo.storage.io.Disk;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * An off-heap copy of the links of another replica's graph, in the lender's row numbers, and the
 * local row for each of them. Not thread-safe.
 */
public final class BorrowedLinks implements AutoCloseable {
  private final GraphSettings settings;
  private final int[] localRows;
  private final GraphBuildMemoryAllocator allocator;
  private final AdjacencyLists links;
  private int linked;

  /** Makes room for a graph of the lender. {@code scratch} is the stem of temporary file names. */
  public BorrowedLinks(Disk disk, Path scratch, GraphSettings settings, int lentRows) {
    this.settings = settings;
    localRows = new int[lentRows];
    allocator = GraphBuildMemoryAllocator.beside(disk, scratch);
    var memory = allocator.allocate((long) lentRows * rowBytes(settings));
    links = new AdjacencyLists(memory, settings.places(), 0, 0);
  }

  /** Returns the size of one row's links as they are lent. */
  public static int rowBytes(GraphSettings settings) {
    return (int) AdjacencyLists.linkBytes(settings.places(), 0);
  }

  /** Verifies the checksums of the links of the rows {@code [from, to)}. */
  public static void verify(GraphIndex graph, int from, int to) {
    var links = graph.graph().links();
    long offset = graph.file().offsetOf(links.memory()) + links.offset(from);
    graph.file().verify(offset, links.offset(to - from));
  }

  /** Appends the links of a row. */
  public static void lend(GraphIndex graph, int row, ByteBuffer out) {
    var links = graph.graph().links();
    for (int place = 0; place < links.capacity(); place++) {
      out.putInt(links.get(row, place));
    }
  }

  /**
   * Reads the links of a lender's row.
   *
   * @param localRow the local row with the same vector, or -1
   * @throws IllegalArgumentException if a link does not lead to another row
   */
  public void add(int row, int localRow, ByteBuffer in) {
    boolean hasLinks = false;
    for (int place = 0; place < links.capacity(); place++) {
      int target = in.getInt();
      if (target < AdjacencyLists.FREE || target >= localRows.length || target == row) {
        throw new IllegalArgumentException("row " + row + " links to row " + target);
      }
      links.set(row, place, target);
      hasLinks |= target != AdjacencyLists.FREE;
    }
    // A row without links is a duplicate or not indexable, and no link may lead to it.
    localRows[row] = hasLinks ? localRow : -1;
    linked += hasLinks ? 1 : 0;
  }

  /** Returns the number of added rows that have links. */
  public int linked() {
    return linked;
  }

  /**
   * Returns the graph as an input of a merge, after all rows were added. It is valid until {@link
   * #close}.
   *
   * @param rows the row count of the merged segment
   */
  public SegmentMergeInputGraph toInput(int rows, double minRecall) {
    return new SegmentMergeInputGraph(
        new SegmentMergeInputGraph.Source(links, settings, linked, () -> true, minRecall),
        localRows,
        rows);
  }

  @Override
  public void close() {
    allocator.close();
  }
}
