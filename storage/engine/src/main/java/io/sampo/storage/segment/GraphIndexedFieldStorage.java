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

/**
 * A segment's storage for a dense or multivector field, which gets its graphs once it is sealed.
 * One thread sets the graphs, and any may read them.
 */
public abstract sealed class GraphIndexedFieldStorage extends VectorFieldStorage
    permits DenseFieldStorage, MultivectorFieldStorage {
  private static final Logger LOG = LoggerFactory.getLogger(GraphIndexedFieldStorage.class);

  private volatile @Nullable GraphIndex main;
  private volatile @Nullable GraphIndex groups;

  GraphIndexedFieldStorage(VectorField field) {
    super(field);
  }

  /**
   * Returns the main graph, or {@code null} if there is none. This is the graph of all rows, or the
   * {@code payload_m} graph if the HNSW setting m is 0.
   */
  @Override
  public final @Nullable GraphIndex graph() {
    return main;
  }

  /** Returns the additional per-payload-value ({@code payload_m}) graph, or {@code null}. */
  public final @Nullable GraphIndex groups() {
    return groups;
  }

  @Override
  public final List<GraphIndex> graphs() {
    return Stream.of(main, groups).filter(Objects::nonNull).toList();
  }

  @Override
  public Map<String, AppendFile> indexFiles() {
    var files = new HashMap<String, AppendFile>();
    for (var graph : graphs()) {
      files.put(String.valueOf(graph.file().path().getFileName()), graph.file());
    }
    return files;
  }

  @Override
  void dropIndex() {
    groups = null;
    main = null;
  }

  final void openGraphs(SegmentIo place, SegmentFiles files, VectorRows rows) {
    main = open(place, files, SegmentFiles.graph(field()), rows);
    groups = open(place, files, SegmentFiles.groups(field()), rows);
  }

  private static @Nullable GraphIndex open(
      SegmentIo place, SegmentFiles files, String name, VectorRows rows) {
    return files
        .graphFile(name)
        .map(found -> GraphIndex.open(place.disk(), place.file(found), files.extent(found), rows))
        .orElse(null);
  }

  /** Builds the graphs that the settings call for, and returns the result of their checks. */
  final IndexCheck buildGraphs(IndexBuild build, VectorRows rows) {
    var indexing = build.indexing();
    var wanted = indexing.graphFor(field(), bytes());
    if (wanted == null) {
      return IndexCheck.NONE;
    }
    var check = buildGraph(build, rows, SegmentFiles.graph(field()), wanted, graph -> main = graph);
    var beside = indexing.additionalGroupGraph(field());
    return beside == null
        ? check
        : check.plus(
            buildGraph(build, rows, SegmentFiles.groups(field()), beside, graph -> groups = graph));
  }

  /** Checks the graphs that an earlier release has built. */
  final IndexCheck checkGraphs(SegmentView view, int[] members, GraphBuildParallelLoop workers) {
    var indexing = view.indexing().of(view.segment());
    var sum = IndexCheck.NONE;
    for (var graph : graphs()) {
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

  /**
   * Builds a graph, and once more from scratch if it falls short.
   *
   * @param owner gets each graph as soon as it exists, and the better one last
   */
  private IndexCheck buildGraph(
      IndexBuild inputs,
      VectorRows rows,
      String name,
      GraphSettings settings,
      Consumer<GraphIndex> owner) {
    var place = inputs.place();
    var members = inputs.members();
    var workers = allowed(inputs.workers(), inputs.indexing().hnsw(field()).maxIndexingThreads());
    var groups = linkedGroups(inputs.indexing(), settings, members);
    var reused =
        inputs.known().stream()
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
    delete(place, first);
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
      delete(place, second);
      place.retire(second.file().whole());
      owner.accept(first.rewrite(place.disk()));
    }
    place.retire(first.file().whole());
    return (isBetter ? ofSecond : ofFirst).plus(IndexCheck.REBUILT);
  }

  private static void delete(SegmentIo place, GraphIndex graph) {
    graph.file().close();
    place.disk().delete(graph.file().path());
  }

  /** Applies {@code max_indexing_threads}; 0 means the node's own limit. */
  private static GraphBuildParallelLoop allowed(
      GraphBuildParallelLoop workers, @Nullable Long most) {
    return most == null || most == 0 || most >= workers.threads()
        ? workers
        : new GraphBuildParallelLoop(workers.executor(), most.intValue(), workers.cancelled());
  }

  /** Returns true if the graphs need a rebuild: their recall is poor or the settings changed. */
  @Override
  public boolean isOutdated(VectorIndexPolicy indexing) {
    var built = main;
    if (built == null) {
      return false;
    }
    var wanted = indexing.graph(field());
    if (wanted != null
        && wanted.coded() != built.settings().coded()
        && indexing.graphFor(field(), bytes()) == null) {
      // Below the indexing threshold, a conversion of the layout would drop the graph.
      return false;
    }
    var beside = groups;
    return !built.settings().equals(wanted)
        || !Objects.equals(
            beside == null ? null : beside.settings(), indexing.additionalGroupGraph(field()))
        || !graphs().stream().allMatch(GraphIndex::isReliable);
  }

  @Override
  public final long unindexedBytes(VectorIndexPolicy indexing) {
    return graph() == null && indexing.graph(field()) != null ? bytes() : 0;
  }
}
