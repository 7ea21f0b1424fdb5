package io.sampo.storage.index.graph;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.Extent;
import io.sampo.storage.quantization.CompactRows;
import io.sampo.storage.quantization.SignTable;
import io.sampo.storage.vector.VectorRows;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The graph of a segment's vectors, on the disk and in use. Any thread. */
public final class GraphIndex {
  /** With fewer bits estimates do not say where nothing nearer can come. */
  private static final int SURE_BITS = 4;

  /** How much wider a search has to be that skips rows: it misses some ways. */
  private static final int SKIPPING = 2;

  private final GraphFile.Content content;

  private final Searches exact;

  /** {@code null} if there are no compact rows. */
  private final @Nullable Searches estimating;

  /** Where codes cannot rank the nearest rows of a query. */
  private final Searches withoutCodes;

  private final boolean isReliable;

  private GraphIndex(GraphFile.Content content) {
    this.content = content;
    var graph = content.graph();
    var compact = content.compact();
    isReliable = !content.isLegacy() || LegacyGraphs.isReliable(graph);
    withoutCodes = Searches.asFound(graph, graph::newExactWalk);
    exact =
        OwnCodes.of(graph) == null
            ? Searches.asFound(graph, graph::newWalk)
            : Searches.rescored(graph, graph::newWalk);
    estimating =
        compact == null
            ? null
            : Searches.asFound(graph, () -> graph.newWalk(new CompactComparison(compact)));
  }

  /** Told the rows that a search has found. */
  public interface Hits {
    void take(int row, float score);
  }

  /** Builds a graph of rows about which nothing is known. */
  public static GraphIndex build(
      Disk disk,
      Path path,
      VectorRows rows,
      int[] members,
      GraphSettings settings,
      Workers workers) {
    return build(disk, path, rows, members, List.of(members), settings, Optional.empty(), workers);
  }

  /**
   * Builds a graph and writes it.
   *
   * @param rows sealed
   * @param members those that have a vector, ascending, at least one
   * @param groups those of them that are linked with each other: all, or several without any in
   *     common
   * @param inheritance links that need not be looked for again
   * @throws java.util.concurrent.CancellationException when it was cancelled
   */
  public static GraphIndex build(
      Disk disk,
      Path path,
      VectorRows rows,
      int[] members,
      List<int[]> groups,
      GraphSettings settings,
      Optional<Inheritance> inheritance,
      Workers workers) {
    try (var workspace = Workspace.beside(disk, path)) {
      var builder =
          new GraphBuilder(rows, members, groups, settings, inheritance, workers, workspace);
      var graph = builder.build();
      var table = builder.table();
      var compact = builder.compact();
      int linked = groups.stream().mapToInt(group -> group.length).sum();
      var file =
          GraphFile.write(disk, path, graph, table, compact, builder.outlines(), settings, linked);
      return new GraphIndex(GraphFile.read(file, rows));
    }
  }

  /** The names that the file of a graph can have, if it was built under {@code name}. */
  public static List<String> fileNames(String name) {
    return List.of(name, name + GraphFile.SUFFIX);
  }

  /** Opens what {@link #build} wrote. */
  public static GraphIndex open(Disk disk, Path path, Extent extent, VectorRows rows) {
    return new GraphIndex(GraphFile.read(GraphFile.open(disk, path, extent), rows));
  }

  public GraphSettings settings() {
    return content.settings();
  }

  public AppendFile file() {
    return content.file();
  }

  Graph graph() {
    return content.graph();
  }

  /** Whether searches may use it. If not, it has to be rebuilt; its outlines are still valid. */
  public boolean isReliable() {
    return isReliable;
  }

  boolean isLegacy() {
    return content.isLegacy();
  }

  /** Rows that can be found. */
  public int linked() {
    return content.linked();
  }

  /** What a search of this width takes on one thread, roughly: most of it is waiting for memory. */
  public long costNanos(int ef) {
    return costNanos(ef, content.graph().rows().effortBytes());
  }

  private long costNanos(int ef, long bytes) {
    long expanded = Math.min(settings().width(ef), linked());
    return 5_000 + (long) (expanded * (250 + bytes * (settings().coded() ? 0.45 : 1.4)));
  }

  /** Codes of all rows, for scans. */
  public SignTable table() {
    return content.table();
  }

  /** The 8-bit codes that rows have beside their links; {@code null} if there are none. */
  public @Nullable CompactRows ownCodes() {
    return OwnCodes.of(content.graph());
  }

  /** What an exact search can rule rows out by, {@code null} if there is nothing. */
  public @Nullable Outlines outlines() {
    var rows = content.outlines();
    return rows == null ? null : new Outlines(rows);
  }

  /** The same of an {@link #estimate}. */
  public long estimateNanos(int ef) {
    return costNanos(widened(ef), Objects.requireNonNull(content.compact()).strideBytes());
  }

  /** All rows in a few bits a dimension, {@code null} if the graph was built without. */
  public @Nullable CompactRows compact() {
    return content.compact();
  }

  /**
   * Tells the best rows for a query, best first.
   *
   * @param query prepared as rows are
   * @param ef how widely is searched: at least as many rows are looked at
   * @param limit most rows to be told
   */
  public void search(float[] query, int ef, Scope scope, int limit, Hits hits) {
    search(exact, query, ef, scope, limit, hits);
  }

  /**
   * Tells the best rows by a measure of the caller's, which also steers the walk; the graph must
   * have no codes.
   *
   * @param near prepared as rows are: the walk begins at rows that are near to it
   */
  public void climb(
      float[] near, Similarity similarity, int ef, Scope scope, int limit, Hits hits) {
    int most = Math.min(limit, linked());
    var _ =
        Searches.by(graph(), similarity)
            .search(near, Reach.of(width(ef, scope, most)), scope, most, hits);
  }

  private static int width(int ef, Scope scope, int most) {
    return Math.max(scope.skips() ? SKIPPING * ef : ef, most);
  }

  /**
   * A {@link #search} by {@linkplain #compact() compact rows}, which there must be: scores are
   * estimates.
   */
  public void estimate(float[] query, int ef, Scope scope, int limit, Hits hits) {
    search(Objects.requireNonNull(estimating), query, widened(ef), scope, limit, hits);
  }

  /** With one bit the order is so rough that it takes a quarter more rows to find as much. */
  private int widened(int ef) {
    return settings().bits() == 1 ? ef + ef / 4 : ef;
  }

  private void search(Searches searches, float[] query, int ef, Scope scope, int limit, Hits hits) {
    int most = Math.min(limit, linked());
    int wanted = width(ef, scope, most);
    var isRough = searches == estimating && settings().bits() < SURE_BITS;
    var reach =
        scope.accepted() == null && !isRough
            ? Reach.of(settings(), wanted, most, content.graph().rows().distance())
            : Reach.of(settings().width(wanted));
    if (!searches.search(query, reach, scope, most, hits)) {
      var _ = withoutCodes.search(query, Reach.of(wanted), scope, most, hits);
    }
  }
}
