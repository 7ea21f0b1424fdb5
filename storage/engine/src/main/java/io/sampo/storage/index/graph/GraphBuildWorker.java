package io.sampo.storage.index.graph;

import io.sampo.storage.vector.ByteVectors;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One thread's worker in a graph build: finds neighbors and writes links. */
final class GraphBuildWorker {
  /** Relaxed factor for HNSW neighbor pruning, used when adding links to poorly connected rows. */
  private static final float RELAXED_PRUNING = 0.85f;

  /** Number of top candidates used to check that quantized scores rank neighbors reliably. */
  private static final int RANKED = 60;

  /**
   * Maximum number of candidates from which a row's neighbors are selected. This limits the cost
   * for rows that very many others link to.
   */
  private static final int MAX_CANDIDATES = 2048;

  private final Graph graph;
  private final GraphSettings settings;
  private final InsertionBatch batch;
  private final @Nullable ByteVectors codes;

  private final GraphTraversal walk;
  private final GraphTraversal exactWalk;

  private final NeighborSelector quantizedSelector;
  private final NeighborSelector exactSelector;

  /**
   * For each row, true if its neighbors are so close together that quantized scores cannot rank
   * them. Each entry is written by only one thread.
   */
  private final boolean[] isCrowded;

  private final BeamCandidateList candidates = new BeamCandidateList();
  private final VisitedRows seen = new VisitedRows();
  private final int[] slots;
  private final float[] vector;

  private int[] near = new int[0];
  private float[] scores = new float[0];
  private long[] entries = new long[0];

  /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
  @SuppressWarnings("unused") // only the writes matter
  private int fetched;

  GraphBuildWorker(
      Graph graph,
      GraphSettings settings,
      InsertionBatch batch,
      float[] lengths,
      boolean[] isCrowded,
      @Nullable ByteVectors codes) {
    this.codes = codes;
    this.isCrowded = isCrowded;
    this.graph = graph;
    this.settings = settings;
    this.batch = batch;

    walk = graph.newWalk();
    exactWalk = graph.newExactWalk();
    exactSelector = NeighborSelector.exact(graph, lengths);
    quantizedSelector =
        codes == null
            ? exactSelector
            : new NeighborSelector(
                graph, new CandidateToNeighborScorer.Quantized(codes, settings.places()), lengths);
    slots = new int[graph.links().capacity()];
    vector = new float[graph.rows().dimension()];
  }

  /** Selects neighbors for the batch rows {@code [from, to)}. */
  void find(int from, int to) {
    for (int index = from; index < to; index++) {
      var choice = search(batch.row(index), settings.ef(), GraphSearchFilter.ALL);
      choice.make(batch.row(index), candidates, settings.m());
      batch.put(index, choice.selected(), choice.count());
    }
  }

  /**
   * Searches the graph for a row's neighbor candidates, and returns the selector to prune them
   * with. The selector uses the original vectors if quantized scores cannot rank the candidates.
   */
  private NeighborSelector search(int row, int count, GraphSearchFilter scope) {
    graph.rows().read(row, vector);
    if (!isCrowded[row]) {
      candidates.reset(Math.max(count, RANKED));
      walk.search(graph, vector, GraphSearchStopCriteria.of(count), scope, candidates);
      if (walk.scorer().canRank(candidates, RANKED)) {
        room(candidates.size());
        for (int i = 0; i < candidates.size(); i++) {
          near[i] = BeamCandidateList.row(candidates.get(i));
        }
        prefetch(candidates.size());
        return quantizedSelector;
      }
      isCrowded[row] = true;
    }
    candidates.reset(count);
    exactWalk.search(graph, vector, GraphSearchStopCriteria.of(count), scope, candidates);
    return exactSelector;
  }

  /** Writes the batch's links in both directions, for the target rows {@code [from, to)}. */
  void link(int from, int to) {
    for (int old = from; old < to; old++) {
      var sources = new int[batch.added(old)];
      for (int i = 0; i < sources.length; i++) {
        sources[i] = batch.row(batch.newIndex(old, i));
        graph.links().set(sources[i], batch.place(old, i), batch.old(old));
      }
      addLinks(batch.old(old), sources, settings.places(), 1);
    }
  }

  /**
   * Adds links to a row, and reselects its neighbors if it would have more than {@code most}.
   *
   * @param targets may contain repeated rows and -1
   * @param share the pruning factor of {@link NeighborSelector}
   */
  void addLinks(int row, int[] targets, int most, float share) {
    room(slots.length + targets.length);
    graph.links().read(row, slots);
    seen.reset(graph.rows().count());
    seen.add(row);
    int count = seen.addAll(targets, row, near, seen.addAll(slots, row, near, 0));
    if (count > most) {
      count = prune(row, count, most, share);
    }
    System.arraycopy(near, 0, slots, 0, count);
    Arrays.fill(slots, count, slots.length, AdjacencyLists.FREE);
    graph.links().write(row, slots);
  }

  /** For each row of the insertion batch, finds the neighbors that do not link back to that row. */
  void findOneWay(int from, int to) {
    var links = graph.links();
    room(settings.places());
    for (int index = from; index < to; index++) {
      int row = batch.row(index);
      links.read(row, slots);
      for (int linked : slots) {
        fetched +=
            CpuCachePrefetcher.touch(
                links.memory(), links.offset(Math.max(0, linked)), links.linkBytes());
      }
      int count = 0;
      for (int place = 0; place < slots.length && count < settings.m(); place++) {
        int linked = slots[place];
        if (linked != AdjacencyLists.FREE && !links.hasLink(linked, row)) {
          near[count++] = linked;
        }
      }
      batch.put(index, near, count);
    }
  }

  /**
   * Finds, for each row of the batch, nearby rows that do not link to it yet. The search uses a
   * quarter of the configured ef.
   */
  void findAround(int from, int to) {
    var links = graph.links();
    room(settings.m());
    int wide = Math.max(1, settings.ef() / 4);
    for (int index = from; index < to; index++) {
      int row = batch.row(index);
      var choice = search(row, wide, GraphSearchFilter.of(other -> other != row));
      choice.make(row, candidates, settings.places(), RELAXED_PRUNING);
      int count = 0;
      for (int i = 0; i < choice.count() && count < settings.m(); i++) {
        int other = choice.selected()[i];
        if (!links.hasLink(other, row)) {
          near[count++] = other;
        }
      }
      batch.put(index, near, count);
    }
  }

  /**
   * Adds links from the existing rows {@code [from, to)} back to the newly inserted rows. Uses only
   * free slots, so no existing link is replaced.
   */
  void linkBack(int from, int to) {
    var links = graph.links();
    for (int old = from; old < to; old++) {
      int row = batch.old(old);
      int place = 0;
      for (int i = 0; i < batch.added(old); i++) {
        while (place < settings.places() && links.get(row, place) != AdjacencyLists.FREE) {
          place++;
        }
        if (place == settings.places()) {
          break;
        }
        links.set(row, place, batch.row(batch.newIndex(old, i)));
      }
    }
  }

  /**
   * Selects a row's neighbors among the first {@code count} candidates in {@code near}. Stores them
   * in the same array and returns their count.
   */
  private int prune(int row, int count, int most, float share) {
    var choice = isCrowded[row] ? exactSelector : quantizedSelector;
    prefetch(count);
    rank(row, count, choice);
    if (!choice.canRank(row, candidates)) {
      choice = exactSelector;
      rank(row, count, choice);
    }
    choice.make(row, candidates, most, share);
    System.arraycopy(choice.selected(), 0, near, 0, choice.count());
    return choice.count();
  }

  private void prefetch(int count) {
    if (codes != null) {
      fetched += CpuCachePrefetcher.touchAll(codes, near, count);
    }
  }

  private void rank(int row, int count, NeighborSelector choice) {
    choice.compare(row, near, count, scores);
    candidates.reset(Math.min(count, MAX_CANDIDATES));
    for (int i = 0; i < count; i++) {
      entries[i] = BeamCandidateList.entry(scores[i], near[i]);
    }
    candidates.offerAll(entries, count);
  }

  /** Links the first {@code count} rows among themselves by brute force. */
  void seed(int[] rows, int count) {
    var choice = exactSelector;
    room(count);
    for (int i = 0; i < count; i++) {
      graph.rows().read(rows[i], vector);
      graph.rows().scores(vector, rows, count, scores);
      candidates.reset(count);
      for (int j = 0; j < count; j++) {
        if (j != i) {
          candidates.offer(BeamCandidateList.entry(scores[j], rows[j]));
        }
      }
      choice.make(rows[i], candidates, settings.places());

      for (int place = 0; place < choice.count(); place++) {
        graph.links().set(rows[i], place, choice.selected()[place]);
      }
    }
  }

  private void room(int count) {
    if (near.length < count) {
      near = new int[count];
      scores = new float[count];
      entries = new long[count];
    }
  }
}
