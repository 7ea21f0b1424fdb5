package io.sampo.storage.index.graph;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.schema.HnswConfig;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A temporary copy of a compact graph's links, with the codes of {@code inline_storage}. A search
 * of it reads half as much memory. Its file has no name, so it is in no manifest, snapshot or
 * transfer, and ends with its mapping. Thread-safe.
 */
public final class InlineCopy {
  /** Fewer rows stay in the processor's caches, where the compact form is as fast. */
  public static final int MIN_SEARCHED_ROWS = 20_000;

  /** A graph of this size gains if it shares the caches with those of other shards. */
  private static final int MIN_ROWS = 5_000;

  /** Writing takes as long as one search per row saves, and begins at this part of that number. */
  private static final int ROWS_PER_SEARCH = 16;

  // Enough usual searches for the JIT to optimize their code.
  private static final int REHEARSALS = 256;
  private static final int LIMIT = 10;

  /** The number of clients' queries by which a copy is judged, beside as many rows. */
  private static final int JUDGING_QUERIES = 64;

  /** The loss of recall up to which a copy counts as equally good. */
  private static final double MAX_LOSS = 0.01;

  /** Recent queries by their hash. Threads race for the slots, and any query will do. */
  private final AtomicReferenceArray<float @Nullable []> queries =
      new AtomicReferenceArray<>(JUDGING_QUERIES);

  private volatile boolean isWorse;
  private final LongAdder searches = new LongAdder();
  private final GraphFile.Content content;
  private final GraphSettings settings;
  private volatile @Nullable GraphIndex index;

  InlineCopy(GraphFile.Content content) {
    this.content = content;
    var compact = content.settings();
    settings = new GraphSettings(compact.m(), compact.ef(), true, 0, 0, compact.pointByPoint());
  }

  /** Returns its size, whether it exists or not, or 0 if it would not be faster, or is worse. */
  public long bytes() {
    var graph = content.graph();
    var compact = content.settings();
    boolean isUseful =
        !isWorse
            && !compact.coded()
            && compact.bits() == 0
            && compact.group() == 0
            && graph.codes() != null
            && content.linked() >= MIN_ROWS
            && graph.rows().dimension() >= HnswConfig.MIN_INLINE_DIMENSION;
    int size = graph.space().size();
    long stride =
        AdjacencyLists.linkBytes(settings.places(), size)
            + InlineQuantizedVectors.bytes(graph.rows(), size, true);
    return isUseful ? stride * graph.rows().count() : 0;
  }

  /** Counts a search of the graph that the copy would have made faster. */
  public void countSearch(float[] query) {
    searches.increment();
    if (index == null && bytes() > 0) {
      queries.set(Math.floorMod(Arrays.hashCode(query), JUDGING_QUERIES), query);
    }
  }

  public boolean isDeserved() {
    return searches.sum() >= content.linked() / ROWS_PER_SEARCH && bytes() > 0;
  }

  /** Returns the graph that searches the copy, or {@code null} while there is none. */
  public @Nullable GraphIndex index() {
    return index;
  }

  /** Returns the mapping of the copy, which is empty while there is none. */
  public MemorySegment memory() {
    var built = index;
    return built == null ? MemorySegment.NULL : built.file().whole();
  }

  /**
   * Writes the copy beside the graph's file, and keeps it if it finds as much as the graph.
   *
   * @param discard gets the mapping of a copy that is not kept
   * @throws java.util.concurrent.CancellationException if the workers are cancelled
   */
  public void build(Disk disk, GraphBuildParallelLoop workers, Consumer<MemorySegment> discard) {
    var graph = content.graph();
    Path source = content.file().path();
    var path = source.resolveSibling(source.getFileName() + ".inline");
    try (var file = AppendFile.createUnmapped(disk, path, GraphFile.CHUNK);
        var workspace = GraphBuildMemoryAllocator.beside(disk, path)) {
      disk.delete(path);
      var sections = new GraphFileSectionEncoder(graph, settings, workers, workspace);
      sections.writeLinks(part -> file.append(part.asByteBuffer()));
      file.seal();
      var links =
          new AdjacencyLists(
              file.whole(), settings.places(), graph.space().size(), sections.ownBytes());
      var coded =
          new Graph(
              graph.rows(), links, graph.entries(), graph.space(), graph.copies(), graph.codes());
      var copy =
          new GraphIndex(
              new GraphFile.Content(
                  file, settings, content.linked(), coded, content.table(), null, false));
      rehearse(copy, workers);
      isWorse = loss(copy) > MAX_LOSS;
      if (isWorse) {
        discard.accept(file.whole());
      } else {
        index = copy;
      }
    }
  }

  /**
   * Searches the copy before any client does. A node's first copy runs code that nothing else has
   * used, and would be slower than its graph until the JIT has compiled that code.
   */
  private void rehearse(GraphIndex copy, GraphBuildParallelLoop workers) {
    var rows = content.graph().rows();
    for (int i = 0; i < REHEARSALS && !workers.cancelled().getAsBoolean(); i++) {
      search(copy, rows.get(i * (rows.count() / REHEARSALS)));
    }
  }

  /** Returns how much lower the copy's recall is, with the best hits of both forms as the truth. */
  private double loss(GraphIndex copy) {
    var rows = content.graph().rows();
    var judging = new ArrayList<float[]>();
    for (int i = 0; i < JUDGING_QUERIES; i++) {
      judging.add(rows.get(i * (rows.count() / JUDGING_QUERIES)));
      Optional.ofNullable(queries.getAndSet(i, null)).ifPresent(judging::add);
    }
    var original = new GraphIndex(content);
    long lost = 0;
    for (var query : judging) {
      var ofOriginal = search(original, query);
      var ofCopy = search(copy, query);
      var both = new HashSet<>(ofOriginal);
      both.addAll(ofCopy);
      double floor =
          both.stream()
              .mapToDouble(row -> rows.score(query, row))
              .sorted()
              .skip(Math.max(0, both.size() - LIMIT))
              .findFirst()
              .orElse(0);
      Predicate<Integer> isTrue = row -> rows.score(query, row) >= floor;
      lost += ofOriginal.stream().filter(isTrue).count() - ofCopy.stream().filter(isTrue).count();
    }
    return (double) lost / (judging.size() * LIMIT);
  }

  private List<Integer> search(GraphIndex form, float[] query) {
    var hits = new ArrayList<Integer>();
    form.search(
        query,
        Math.max(settings.ef(), 2 * LIMIT),
        GraphSearchFilter.ALL,
        LIMIT,
        (row, _) -> hits.add(row));
    return hits;
  }

  public void drop() {
    index = null;
  }
}
