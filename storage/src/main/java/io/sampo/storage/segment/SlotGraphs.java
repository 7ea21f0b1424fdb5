package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.index.graph.Inheritance;
import io.sampo.storage.index.graph.Workers;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.segment.SegmentFiles.Place;
import io.sampo.storage.vector.VectorRows;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The graphs of a segment's dense vectors, which are there or come once the segment is sealed. One
 * thread gives them, any thread uses them.
 */
final class SlotGraphs {
  private final VectorField field;
  private volatile @Nullable GraphIndex main;
  private volatile @Nullable GraphIndex groups;

  SlotGraphs(VectorField field) {
    this.field = field;
  }

  /** Of all rows; or of groups, where the user wants no other. */
  @Nullable GraphIndex main() {
    return main;
  }

  /** Links within groups, where the user wants them beside a graph of all rows. */
  @Nullable GraphIndex groups() {
    return groups;
  }

  List<GraphIndex> all() {
    return Stream.of(main, groups).filter(Objects::nonNull).toList();
  }

  Map<String, AppendFile> files() {
    var files = new HashMap<String, AppendFile>();
    for (var graph : all()) {
      files.put(String.valueOf(graph.file().path().getFileName()), graph.file());
    }
    return files;
  }

  /** Takes those that are there from their files. */
  void open(Place place, SegmentFiles files, VectorRows rows) {
    main = open(place, files, SegmentFiles.graph(field), rows);
    groups = open(place, files, SegmentFiles.groups(field), rows);
  }

  private static @Nullable GraphIndex open(
      Place place, SegmentFiles files, String name, VectorRows rows) {
    return files
        .graphFile(name)
        .map(found -> GraphIndex.open(place.disk(), place.file(found), files.extent(found), rows))
        .orElse(null);
  }

  /**
   * Builds those that the vectors should have.
   *
   * @param bytes of all vectors
   * @param members rows that have one
   * @param known what older graphs say
   * @throws java.util.concurrent.CancellationException when it was cancelled
   */
  void build(
      Place place,
      VectorIndexing indexing,
      VectorRows rows,
      long bytes,
      int[] members,
      List<Inheritance> known,
      Workers workers) {
    var wanted = indexing.graphFor(field, bytes);
    if (wanted == null) {
      return;
    }
    var allowed = allowed(workers, indexing.hnsw(field).maxIndexingThreads());
    var builder = new Builder(place, indexing, rows, members, known, allowed);
    main = builder.build(SegmentFiles.graph(field), wanted);
    var beside = indexing.groupsBeside(field, bytes);
    groups = beside == null ? null : builder.build(SegmentFiles.groups(field), beside);
  }

  private record Builder(
      Place place,
      VectorIndexing indexing,
      VectorRows rows,
      int[] members,
      List<Inheritance> known,
      Workers workers) {
    GraphIndex build(String name, GraphSettings settings) {
      return GraphIndex.build(
          place.disk(),
          place.file(name),
          rows,
          members,
          settings.group() == 0 ? List.of(members) : Groups.of(indexing.payloads(), members),
          settings,
          known.stream()
              .filter(graph -> graph.isWorth(settings))
              .max(Comparator.comparingInt(Inheritance::count)),
          workers);
    }
  }

  /** No more threads than the user wants; 0 leaves it to the budget of the node. */
  private static Workers allowed(Workers workers, @Nullable Long most) {
    return most == null || most == 0 || most >= workers.threads()
        ? workers
        : new Workers(workers.executor(), most.intValue(), workers.cancelled());
  }

  /** Whether they should be others. */
  boolean areOutdated(VectorIndexing indexing, long bytes) {
    var built = main;
    if (built == null) {
      return false;
    }
    var wanted = indexing.graph(field, bytes);
    var beside = groups;
    return !all().stream().allMatch(GraphIndex::isReliable)
        || !built.settings().equals(wanted)
        || !Objects.equals(
            beside == null ? null : beside.settings(), indexing.groupsBeside(field, bytes));
  }
}
