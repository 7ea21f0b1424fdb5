package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.QuantizedQuery;
import io.sampo.storage.quantization.QuantizedRows;
import org.jspecify.annotations.Nullable;

/** One thread's worker in a graph build: finds neighbors and writes links. */
final class GraphBuildLinker {
  /** Relaxed factor for HNSW neighbor pruning, used when adding links to poorly connected rows. */
  private static final float NEARER = 0.85f;

  private final Graph graph;
  private final GraphSettings settings;
  private final InsertionBatch batch;

  /** The 8-bit vectors used to binary-quantize neighbors; null if links are plain row numbers. */
  private final @Nullable QuantizedRows codes;

  private final GraphTraversal walk;
  private final GraphTraversal exactWalk;
  private final LinkWriter writer;
  private final NeighborSelector codedChoice;
  private final NeighborSelector exactChoice;

  /** Per row, true if its neighbors are too close to rank when quantized. One writer per row. */
  private final boolean[] isCrowded;

  private final BeamCandidateList candidates = new BeamCandidateList();
  private final float[] vector;
  private final float[] own;
  private final float[] other;
  private int[] near = new int[0];
  private float[] scores = new float[0];

  GraphBuildLinker(
      Graph graph,
      GraphSettings settings,
      InsertionBatch batch,
      float[] lengths,
      boolean[] isCrowded,
      BuildArena workspace) {
    this.isCrowded = isCrowded;
    this.graph = graph;
    this.settings = settings;
    this.batch = batch;
    var size = graph.space().size();
    walk = graph.newWalk();
    exactWalk = graph.newExactWalk();
    writer = new LinkWriter(graph.links(), graph.space());
    codes = InlineQuantizedVectors.of(graph);
    codedChoice =
        new NeighborSelector(
            graph, NeighborPairScorer.of(graph, workspace, settings.places()), lengths);
    exactChoice = NeighborSelector.exact(graph, lengths);
    vector = new float[graph.rows().dimension()];
    own = new float[size];
    other = new float[size];
  }

  /** Selects neighbors for the batch rows {@code [from, to)}. */
  void find(int from, int to) {
    for (int index = from; index < to; index++) {
      var choice =
          search(batch.row(index), settings.ef(), settings.buildWidth(), GraphSearchFilter.ALL);
      choice.make(batch.row(index), candidates, settings.m());
      batch.put(index, choice);
    }
  }

  /** Searches a row's link candidates; returns the selector (quantized or exact) to prune them. */
  private NeighborSelector search(int row, int count, int width, GraphSearchFilter scope) {
    graph.rows().read(row, vector);
    if (!isCrowded[row]) {
      candidates.reset(count);
      walk.search(graph, vector, StopCriteria.of(width), scope, candidates);
      if (walk.canRank(candidates, QuantizedQuery.MIN_RANKED)) {
        return codedChoice;
      }
      isCrowded[row] = true;
    }
    candidates.reset(count);
    exactWalk.search(graph, vector, StopCriteria.of(count), scope, candidates);
    return exactChoice;
  }

  /** Returns the selector to prune a row's links: exact if quantization is too coarse for it. */
  private NeighborSelector choiceFor(int old) {
    boolean isExact = isCrowded[batch.old(old)];
    for (int i = 0; i < batch.added(old) && !isExact; i++) {
      isExact = isCrowded[batch.row(batch.newIndex(old, i))];
    }
    return isExact ? exactChoice : codedChoice;
  }

  private void load(int row, float[] rotated) {
    if (codes != null) {
      codes.read(row, rotated);
    }
  }

  /** Writes the batch's links in both directions, for the target rows {@code [from, to)}. */
  void link(int from, int to) {
    for (int old = from; old < to; old++) {
      int row = batch.old(old);
      load(row, own);
      int added = batch.added(old);
      int free = 0;
      for (int place = 0; place < settings.places(); place++) {
        free += graph.links().get(row, place) == AdjacencyLists.FREE ? 1 : 0;
      }
      boolean isFull = added > free;
      var choice = isFull ? choiceFor(old) : codedChoice;
      if (isFull) {
        prune(row, old, added, choice);
      }
      int place = 0;
      for (int i = 0; i < added; i++) {
        int index = batch.newIndex(old, i);
        load(batch.row(index), other);
        writer.put(batch.row(index), batch.place(old, i), row, other, own);
        if (!isFull || choice.contains(batch.row(index))) {
          while (graph.links().get(row, place) != AdjacencyLists.FREE) {
            place++;
          }
          writer.put(row, place, batch.row(index), own, other);
        }
      }
    }
  }

  /** Finds, for each batch row, the neighbors that do not link back to it. */
  void findOneWay(int from, int to) {
    var links = graph.links();
    room(settings.places());
    for (int index = from; index < to; index++) {
      int row = batch.row(index);
      int count = 0;
      for (int place = 0; place < links.capacity() && count < settings.m(); place++) {
        int linked = links.get(row, place);
        if (linked != AdjacencyLists.FREE && !links.hasLink(linked, row)) {
          near[count++] = linked;
        }
      }
      batch.put(index, near, count);
    }
  }

  /** Finds, for each batch row, nearby rows that do not link to it yet, using a quarter of ef. */
  void findAround(int from, int to) {
    var links = graph.links();
    room(settings.m());
    int wide = Math.max(1, settings.ef() / 4);
    for (int index = from; index < to; index++) {
      int row = batch.row(index);
      var choice =
          search(row, wide, settings.width(wide), GraphSearchFilter.of(other -> other != row));
      choice.make(row, candidates, settings.places(), NEARER);
      int count = 0;
      for (int i = 0; i < choice.count() && count < settings.m(); i++) {
        int other = BeamCandidateList.row(choice.get(i));
        if (!links.hasLink(other, row)) {
          near[count++] = other;
        }
      }
      batch.put(index, near, count);
    }
  }

  /** Adds reverse links from existing rows {@code [from, to)} to batch rows, in free slots only. */
  void linkBack(int from, int to) {
    var links = graph.links();
    for (int old = from; old < to; old++) {
      int row = batch.old(old);
      load(row, own);
      int place = 0;
      for (int i = 0; i < batch.added(old); i++) {
        while (place < settings.places() && links.get(row, place) != AdjacencyLists.FREE) {
          place++;
        }
        if (place == settings.places()) {
          break;
        }
        int index = batch.newIndex(old, i);
        load(batch.row(index), other);
        writer.put(row, place, batch.row(index), own, other);
      }
    }
  }

  /** Reselects a row's neighbors when the {@code added} incoming links exceed its capacity. */
  private void prune(int row, int old, int added, NeighborSelector choice) {
    var links = graph.links();
    int count = 0;
    room(settings.places());
    for (int place = 0; place < settings.places(); place++) {
      if (links.get(row, place) != AdjacencyLists.FREE) {
        near[count++] = links.get(row, place);
      }
    }
    choice.compare(row, near, count, scores);
    candidates.reset(count + added);
    for (int i = 0; i < count; i++) {
      candidates.offer(BeamCandidateList.entry(scores[i], near[i]));
    }
    for (int i = 0; i < added; i++) {
      candidates.offer(
          BeamCandidateList.entry(batch.score(old, i), batch.row(batch.newIndex(old, i))));
    }
    choice.make(row, candidates, settings.places());
    for (int place = 0; place < settings.places(); place++) {
      int linked = links.get(row, place);
      if (linked != AdjacencyLists.FREE && !choice.contains(linked)) {
        links.free(row, place);
      }
    }
  }

  /** Links the first {@code count} rows among themselves by brute force. */
  void seed(int[] rows, int count) {
    var choice = exactChoice;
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
      load(rows[i], own);
      for (int place = 0; place < choice.count(); place++) {
        int linked = BeamCandidateList.row(choice.get(place));
        load(linked, other);
        writer.put(rows[i], place, linked, own, other);
      }
    }
  }

  private void room(int count) {
    if (near.length < count) {
      near = new int[count];
      scores = new float[count];
    }
  }
}
