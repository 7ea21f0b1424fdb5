package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphCheck;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.index.graph.SegmentMergeInputGraph;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.vector.VectorRows;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The graphs of one dense vector field of a sealed segment. Set by one thread, read by any. */
public final class VectorFieldGraphIndexes {
  private static final Logger LOG = LoggerFactory.getLogger(VectorFieldGraphIndexes.class);

  private final VectorField field;
  private volatile @Nullable GraphIndex main;
  private volatile @Nullable GraphIndex groups;

  VectorFieldGraphIndexes(VectorField field) {
    this.field = field;
  }

  /**
   * Returns the main graph, or {@code null} if there is none. This is the graph of all rows, or the
   * {@code payload_m} graph if the HNSW setting m is 0.
   */
  @Nullable GraphIndex main() {
    return main;
  }

  /** Returns the additional per-payload-value ({@code payload_m}) graph, or {@code null}. */
  @Nullable GraphIndex groups() {
    return groups;
  }

  public List<GraphIndex> all() {
    return Stream.of(main, groups).filter(Objects::nonNull).toList();
  }

  Map<String, AppendFile> files() {
    var files = new HashMap<String, AppendFile>();
    for (var graph : all()) {
      files.put(String.valueOf(graph.file().path().getFileName()), graph.file());
    }
    return files;
  }

  void drop() {
    groups = null;
    main = null;
  }

  void open(SegmentIo place, SegmentFiles files, VectorRows rows) {
    main = open(place, files, SegmentFiles.graph(field), rows);
    groups = open(place, files, SegmentFiles.groups(field), rows);
  }

  private static @Nullable GraphIndex open(
      SegmentIo place, SegmentFiles files, String name, VectorRows rows) {
    return files
        .graphFile(name)
        .map(found -> GraphIndex.open(place.disk(), place.file(found), files.extent(found), rows))
        .orElse(null);
  }

  /**
   * Builds the graphs that the settings call for, and returns the result of their checks.
   *
   * @param bytes total size of the vectors
   * @param members the rows that have the vector
   * @param known the source segments' graphs, whose links may be reused
   * @throws java.util.concurrent.CancellationException if the build is cancelled
   */
  IndexCheck build(
      SegmentIo place,
      VectorIndexPolicy indexing,
      VectorRows rows,
      long bytes,
      int[] members,
      List<SegmentMergeInputGraph> known,
      GraphBuildParallelLoop workers) {
    var wanted = indexing.graphFor(field, bytes);
    if (wanted == null) {
      return IndexCheck.NONE;
    }
    var allowed = allowed(workers, indexing.hnsw(field).maxIndexingThreads());
    var builder = new Builder(place, indexing, rows, members, known, allowed);
    var check = builder.build(SegmentFiles.graph(field), wanted, graph -> main = graph);
    var beside = indexing.additionalGroupGraph(field);
    return beside == null
        ? check
        : check.plus(builder.build(SegmentFiles.groups(field), beside, graph -> groups = graph));
  }

  /** Checks the graphs that an earlier release has built. */
  IndexCheck check(SegmentView view, int[] members, GraphBuildParallelLoop workers) {
    var indexing = view.indexing().of(view.segment());
    var sum = IndexCheck.NONE;
    for (var graph : all()) {
      if (!graph.isReliable()) {
        return IndexCheck.FAILED;
      }
      graph.file().verify();
      var check =
          new GraphCheck(
              graph,
              linkedGroups(indexing, graph.settings(), members),
              GraphCheck.leastLinkedRun(graph, view.segment().rows()::operation),
              workers);
      sum = sum.plus(check.hasWorseSuspects() ? IndexCheck.FAILED : check.result());
    }
    return sum;
  }

  private static List<int[]> linkedGroups(
      VectorIndexPolicy indexing, GraphSettings settings, int[] members) {
    return settings.group() == 0
        ? List.of(members)
        : RowsByPayloadValueGrouper.of(indexing.payloads(), members);
  }

  private record Builder(
      SegmentIo place,
      VectorIndexPolicy indexing,
      VectorRows rows,
      int[] members,
      List<SegmentMergeInputGraph> known,
      GraphBuildParallelLoop workers) {
    /**
     * Builds a graph, and once more from scratch if it falls short.
     *
     * @param owner gets each graph as soon as it exists, and the better one last
     */
    IndexCheck build(String name, GraphSettings settings, Consumer<GraphIndex> owner) {
      var groups = linkedGroups(indexing, settings, members);
      var reused =
          known.stream()
              .filter(graph -> graph.isWorthReusing(settings))
              .max(Comparator.comparingInt(SegmentMergeInputGraph::count));
      Function<Optional<SegmentMergeInputGraph>, GraphIndex> build =
          links ->
              GraphIndex.build(
                  place.disk(), place.file(name), rows, members, groups, settings, links, workers);
      var first = build.apply(reused);
      owner.accept(first);
      var check =
          new GraphCheck(first, groups, row -> reused.isEmpty() || !reused.get().has(row), workers);
      var ofFirst = check.result();
      double minRecall = reused.map(SegmentMergeInputGraph::minRecall).orElse(0.0);
      if (ofFirst.failed() == 0 && ofFirst.recall() >= minRecall && !check.hasWorseSuspects()) {
        return ofFirst;
      }
      delete(first);
      var second = build.apply(Optional.empty());
      owner.accept(second);
      var ofSecond = check.resultOf(second);
      LOG.warn(
          "{} fell short in its check, and was built again. Of {} true neighbors it found {}, and then {}",
          place.file(name),
          ofFirst.expected(),
          ofFirst.found(),
          ofSecond.found());
      boolean isBetter = ofSecond.found() >= ofFirst.found();
      if (!isBetter) {
        delete(second);
        place.retire(second.file().whole());
        owner.accept(first.rewrite(place.disk()));
      }
      place.retire(first.file().whole());
      return (isBetter ? ofSecond : ofFirst).plus(IndexCheck.REBUILT);
    }

    private void delete(GraphIndex graph) {
      graph.file().close();
      place.disk().delete(graph.file().path());
    }
  }

  /** Applies {@code max_indexing_threads}; 0 means the node's own limit. */
  private static GraphBuildParallelLoop allowed(
      GraphBuildParallelLoop workers, @Nullable Long most) {
    return most == null || most == 0 || most >= workers.threads()
        ? workers
        : new GraphBuildParallelLoop(workers.executor(), most.intValue(), workers.cancelled());
  }

  /** Returns true if the graphs need a rebuild: their recall is poor or the settings changed. */
  boolean areOutdated(VectorIndexPolicy indexing, long bytes) {
    var built = main;
    if (built == null) {
      return false;
    }
    var wanted = indexing.graph(field);
    if (wanted != null
        && wanted.coded() != built.settings().coded()
        && indexing.graphFor(field, bytes) == null) {
      // Below the indexing threshold, a conversion of the layout would drop the graph.
      return false;
    }
    var beside = groups;
    return !built.settings().equals(wanted)
        || !Objects.equals(
            beside == null ? null : beside.settings(), indexing.additionalGroupGraph(field))
        || !all().stream().allMatch(GraphIndex::isReliable);
  }
}
