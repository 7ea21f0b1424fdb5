package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.Extent;
import io.sampo.storage.vector.VariableRows;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Names of a segment's files, each with what of it is valid. */
record SegmentFiles(Map<String, Extent> extents) {
  static final String ROWS = "rows";
  static final String PAYLOADS = "payloads";
  static final String DELETED = "deleted";
  static final String INDEXES = "indexes";

  private static final String FOLDER = "segment-";

  SegmentFiles {
    extents = Map.copyOf(extents);
  }

  static String vectors(VectorField field) {
    return "vectors-" + field.number();
  }

  /** Of vectors of any length: where each of them ends. */
  static String ends(VectorField field) {
    return "ends-" + field.number();
  }

  /** The inverted index of a sparse vector. */
  static String postings(VectorField field) {
    return "postings-" + field.number();
  }

  /** Of multivectors that have a graph: the mean of each row's vectors. */
  static String means(VectorField field) {
    return "means-" + field.number();
  }

  static String graph(VectorField field) {
    return "graph-" + field.number();
  }

  /** Links within groups, beside a graph of all rows. */
  static String groups(VectorField field) {
    return "groups-" + field.number();
  }

  /** A segment's folder in the shard's. */
  static Path folder(Path shard, int number) {
    return shard.resolve(FOLDER + number);
  }

  /** Whether a name in the shard's folder is that of a segment. */
  static boolean isSegment(String name) {
    return name.startsWith(FOLDER);
  }

  /** What the files hold now; for the writing thread. */
  static SegmentFiles of(Map<String, AppendFile> files) {
    var extents = new LinkedHashMap<String, Extent>();
    files.forEach((name, file) -> extents.put(name, file.extent()));
    return new SegmentFiles(extents);
  }

  /** The file of the graph with this name, whose format may add a suffix. */
  Optional<String> graphFile(String name) {
    return GraphIndex.fileNames(name).stream().filter(extents::containsKey).findFirst();
  }

  Extent extent(String name) {
    return extents.getOrDefault(name, Extent.EMPTY);
  }

  /** Vectors of any length, of which there are none yet. */
  static VariableRows newVariableRows(Place place, VectorField field) {
    return VariableRows.create(
        place.disk(),
        place.file(vectors(field)),
        place.file(ends(field)),
        place.vectorChunkBytes());
  }

  /** Both files of vectors of any length. */
  static Map<String, AppendFile> of(VectorField field, VariableRows rows) {
    return Map.of(vectors(field), rows.content(), ends(field), rows.ends());
  }

  /** Vectors of any length; {@code growing} if more will come. */
  VariableRows variableRows(Place place, VectorField field, boolean growing) {
    var content = vectors(field);
    var ends = ends(field);
    return growing
        ? VariableRows.open(
            place.disk(),
            place.file(content),
            extent(content),
            place.file(ends),
            extent(ends),
            place.vectorChunkBytes())
        : VariableRows.openSealed(
            place.disk(),
            place.file(content),
            extent(content),
            place.file(ends),
            extent(ends),
            place.vectorChunkBytes());
  }

  /** Where a segment's files are, and how; and who is told of what is read and written. */
  record Place(Disk disk, Path folder, long vectorChunkBytes, UsageMeter usage) {
    Path file(String name) {
      return folder.resolve(name);
    }
  }

  /**
   * What the rows of a segment are.
   *
   * @param slots the stored vectors it has room for
   * @param tombstones whether its rows are points that are not: deleted ones, and what is known of
   *     points that have not come yet
   */
  record Layout(List<VectorField> slots, boolean tombstones) {
    static final Layout TOMBSTONES = new Layout(List.of(), true);

    Layout {
      slots = List.copyOf(slots);
    }

    static Layout points(List<VectorField> slots) {
      return new Layout(slots, false);
    }

    /** Whether there is a slot for each of these. */
    boolean holds(List<VectorField> vectors) {
      return vectors.stream().allMatch(field -> slot(field) >= 0);
    }

    /** The slot of a vector, or -1. */
    int slot(VectorField field) {
      for (int i = 0; i < slots.size(); i++) {
        if (slots.get(i).number() == field.number()) {
          return i;
        }
      }
      return -1;
    }
  }
}
