package io.sampo.storage.index.graph;

import io.sampo.storage.vector.BlockNeighborFinder;
import io.sampo.storage.vector.ByteVectors;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds link candidates for many rows without searching a graph (after "PiPNN", arXiv 2602.21247).
 * Rows are partitioned recursively around leaders into small overlapping leaves, and all pairs of a
 * leaf are compared.
 *
 * <p>Unlike in PiPNN, a row takes candidates only from the rows before it in insertion order, as it
 * would if inserted by a search. The first rows of a tight cluster therefore link out of it.
 *
 * <p>A partition is an ascending array of <em>memberships</em>: a position in the insertion order
 * times {@link #LEAVES}, plus the number of one of that row's leaves. Each membership has its own
 * candidate slots, so threads need no locks and the result is deterministic.
 */
final class BulkNeighborFinder {
  // The number of nearest partitions that a row joins at the first and second recursion levels. At
  // deeper levels, a row joins only the nearest partition.
  private static final int TOP_FANOUT = 8;
  private static final int SECOND_FANOUT = 3;

  /** Maximum number of leaf partitions that contain the same row. */
  static final int LEAVES = TOP_FANOUT * SECOND_FANOUT;

  private static final int MEAN_LEAF_ROWS = 80;
  private static final int MAX_LEAF_ROWS = 320;
  private static final int MAX_LOWER_LEADERS = 256;

  /**
   * Recursion depth at which clustering is abandoned. Partitions that are still too large are then
   * split arbitrarily.
   */
  private static final int MAX_DEPTH = 8;

  private static final int BLOCK = BlockNeighborFinder.BLOCK;

  private final VectorRows rows;
  private final @Nullable ByteVectors codes;
  private final int[] order;
  private final int first;
  private final int perLeaf;
  private final GraphBuildParallelLoop workers;
  private final MemorySegment slots;

  /**
   * Prepares to find {@code perLeaf} neighbor candidates in each leaf partition, for the rows
   * {@code order[first..]}.
   */
  BulkNeighborFinder(
      VectorRows rows,
      @Nullable ByteVectors codes,
      int[] order,
      int first,
      int perLeaf,
      GraphBuildParallelLoop workers,
      GraphBuildMemoryAllocator workspace) {
    this.rows = rows;
    this.codes = codes;
    this.order = order;
    this.first = first;
    this.perLeaf = perLeaf;
    this.workers = workers;
    slots = workspace.allocate(offset(order.length * LEAVES)).fill((byte) AdjacencyLists.FREE);
  }

  private long offset(int membership) {
    return (membership - (long) first * LEAVES) * perLeaf * Integer.BYTES;
  }

  /**
   * Copies the neighbor candidates of the row at this position in the insertion order. The result
   * may contain duplicates, and unused entries are -1.
   */
  void read(int position, int[] into) {
    MemorySegment.copy(
        slots, ValueLayout.JAVA_INT, offset(position * LEAVES), into, 0, LEAVES * perLeaf);
  }

  /**
   * Partitions the rows and finds the neighbor candidates of each new row. Returns all positions in
   * the insertion order, with those of close rows together.
   */
  int[] find() {
    var all = IntStream.range(0, order.length).map(position -> position * LEAVES).toArray();
    // About √n top-level partitions balance the work of the first two levels.
    int leaders =
        Math.clamp((long) Math.sqrt(all.length), TOP_FANOUT, BlockNeighborFinder.MAX_COLUMNS);
    var top = new Split(all, leaders, TOP_FANOUT, SECOND_FANOUT);
    var each = Stream.generate(Worker::new).limit(workers.threads()).toList();
    workers.run(top.blocks(), each, (worker, from, to) -> worker.assign(top, from, to));
    workers.run(
        leaders,
        each,
        (worker, from, to) -> {
          for (var part : top.parts(from, to)) {
            worker.process(part, 1);
          }
        });
    return top.sortByLeaders();
  }

  /**
   * The split of a partition into clusters, each around a center row (its leader).
   *
   * @param start the index of the first leader. Leaders are consecutive members, which are spread
   *     over the data because the insertion order is shuffled.
   * @param leavesPerChoice how many of a row's leaves descend from each leader that it joins
   * @param choices the {@code fanout} nearest leaders of each member
   */
  private record Split(
      int[] members, int start, int leaders, int fanout, int leavesPerChoice, short[] choices) {
    /** Starts at a pseudo-random index, so that overlapping partitions get different leaders. */
    Split(int[] members, int leaders, int fanout, int leavesPerChoice) {
      int start = Math.floorMod(Arrays.hashCode(members), members.length - leaders + 1);
      this(members, start, leaders, fanout, leavesPerChoice, new short[members.length * fanout]);
    }

    /** Returns the indexes of the members, sorted by their nearest two leaders. */
    int[] sortByLeaders() {
      var keys = new long[members.length];
      Arrays.setAll(
          keys,
          i ->
              ((long) choices[i * fanout] * leaders + choices[i * fanout + 1]) << Integer.SIZE | i);
      Arrays.sort(keys);
      return Arrays.stream(keys).mapToInt(key -> (int) key).toArray();
    }

    int blocks() {
      return Math.ceilDiv(members.length, BLOCK);
    }

    /** Returns the members of the clusters numbered {@code [from, to)}. */
    int[][] parts(int from, int to) {
      var sizes = new int[leaders];
      for (short leader : choices) {
        sizes[leader]++;
      }
      var parts = new int[to - from][];
      Arrays.setAll(parts, i -> new int[sizes[from + i]]);
      for (int i = choices.length - 1; i >= 0; i--) {
        int leader = choices[i];
        if (Integer.compareUnsigned(leader - from, parts.length) < 0) {
          parts[leader - from][--sizes[leader]] =
              members[i / fanout] + i % fanout * leavesPerChoice;
        }
      }
      return parts;
    }
  }

  /** Splits partitions and compares their rows on one thread, with reusable buffers. */
  private final class Worker {
    private final BlockNeighborFinder matrix = new BlockNeighborFinder(rows, codes);
    private final int[] block = new int[BLOCK];

    /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
    @SuppressWarnings("unused") // only the writes matter
    private int fetched;

    void process(int[] members, int depth) {
      int size = members.length;
      if (size < 2 || !needsCandidates(members[size - 1]) || workers.cancelled().getAsBoolean()) {
        return;
      }
      if (size <= MAX_LEAF_ROWS && (depth > 1 || size <= MEAN_LEAF_ROWS)) {
        compareAllPairs(members, depth == 1 ? SECOND_FANOUT * perLeaf : perLeaf);
      } else if (depth >= MAX_DEPTH) {
        int parts = Math.ceilDiv(size, MAX_LEAF_ROWS);
        for (int part = 0; part < parts; part++) {
          process(
              IntStream.iterate(part, i -> i < size, i -> i + parts).map(i -> members[i]).toArray(),
              depth);
        }
      } else {
        int fanout = depth == 1 ? SECOND_FANOUT : 1;
        int leaders = Math.clamp(size * fanout / MEAN_LEAF_ROWS, 3 * fanout, MAX_LOWER_LEADERS);
        var split = new Split(members, leaders, fanout, 1);
        assign(split, 0, split.blocks());
        for (var part : split.parts(0, leaders)) {
          process(part, depth + 1);
        }
      }
    }

    private void loadLeaders(Split split) {
      var leaders = Arrays.copyOfRange(split.members, split.start, split.start + split.leaders);
      matrix.reset(ordinary(row(leaders[0]), row(leaders[1]), row(leaders[2])));
      for (int from = 0; from < leaders.length; from += BLOCK) {
        load(leaders, from);
        matrix.addColumns();
      }
    }

    /** Returns one of the closest two rows. An outlier as the origin would blur all distances. */
    private int ordinary(int a, int b, int c) {
      return rows.between(b, c) > Math.max(rows.between(a, b), rows.between(a, c)) ? b : a;
    }

    /** Starts a new matrix, so that its precision does not depend on this thread's earlier work. */
    void assign(Split split, int fromBlock, int toBlock) {
      loadLeaders(split);
      var nearest = new int[split.fanout];
      for (int from = fromBlock * BLOCK; from < toBlock * BLOCK; from += BLOCK) {
        int count = load(split.members, from);
        matrix.multiply();
        for (int i = 0; i < count; i++) {
          int found = matrix.nearest(i, split.leaders, nearest);
          for (int rank = 0; rank < found; rank++) {
            split.choices[(from + i) * split.fanout + rank] = (short) nearest[rank];
          }
        }
      }
    }

    private void compareAllPairs(int[] leaf, int wanted) {
      var nearest = new int[wanted];
      matrix.reset(row(leaf[leaf.length / 2]));
      for (int from = 0; from < leaf.length; from += BLOCK) {
        int end = from + load(leaf, from);
        matrix.addColumns();
        if (needsCandidates(leaf[end - 1])) {
          matrix.multiply();
        }
        for (int i = end - 1; i >= from && needsCandidates(leaf[i]); i--) {
          int found = matrix.nearest(i - from, i, nearest);
          for (int rank = 0; rank < found; rank++) {
            slots.set(
                ValueLayout.JAVA_INT,
                offset(leaf[i]) + (long) rank * Integer.BYTES,
                row(leaf[nearest[rank]]));
          }
        }
      }
    }

    private int load(int[] members, int from) {
      int count = Math.min(BLOCK, members.length - from);
      for (int i = 0; i < count; i++) {
        block[i] = row(members[from + i]);
      }
      if (codes != null) {
        fetched += CpuCachePrefetcher.touchAll(codes, block, count);
      }
      matrix.load(block, count);
      return count;
    }

    private int row(int membership) {
      return order[membership / LEAVES];
    }

    private boolean needsCandidates(int membership) {
      return membership / LEAVES >= first;
    }
  }
}
