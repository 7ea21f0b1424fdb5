package io.sampo.storage.index.graph;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.schema.HnswConfig;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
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
  private static final int REHEARSAL_EF = 100;
  private static final int REHEARSAL_LIMIT = 10;

  private final LongAdder searches = new LongAdder();
  private final GraphFile.Content content;
  private final GraphSettings settings;
  private volatile @Nullable GraphIndex index;

  InlineCopy(GraphFile.Content content) {
    this.content = content;
    var compact = content.settings();
    settings = new GraphSettings(compact.m(), compact.ef(), true, 0, 0, compact.pointByPoint());
  }

  /** Returns its size, whether it exists or not, or 0 if it would not make searches faster. */
  public long bytes() {
    var graph = content.graph();
    var compact = content.settings();
    boolean isUseful =
        !compact.coded()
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
  public void countSearch() {
    searches.increment();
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
   * Writes the copy beside the graph's file.
   *
   * @throws java.util.concurrent.CancellationException if the workers are cancelled
   */
  public void build(Disk disk, GraphBuildParallelLoop workers) {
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
      index = copy;
    }
  }

  /**
   * Searches the copy before any client does. A node's first copy runs code that nothing else has
   * used, and would be slower than its graph until the JIT has compiled that code.
   */
  private void rehearse(GraphIndex copy, GraphBuildParallelLoop workers) {
    var rows = content.graph().rows();
    for (int i = 0; i < REHEARSALS && !workers.cancelled().getAsBoolean(); i++) {
      var query = rows.get(i * (rows.count() / REHEARSALS));
      var _ =
          copy.search(query, REHEARSAL_EF, GraphSearchFilter.ALL, REHEARSAL_LIMIT, (_, _) -> {});
    }
  }

  public void drop() {
    index = null;
  }
}
