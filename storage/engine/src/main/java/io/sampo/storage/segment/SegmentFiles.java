package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.sparse.WeightEncoding;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.io.Unmapper;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.vector.VariableLengthRows;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of a segment by name, each with its valid length and checksums. */
public record SegmentFiles(Map<String, FileLengthAndChecksums> extents) {
  public static final String ROWS = "rows";
  public static final String PAYLOADS = "payloads";
  public static final String DELETED = "deleted";
  public static final String IDS = "ids";
  public static final String UPDATES = "updates";
  public static final String UPDATED_PAYLOADS = "updated-payloads";
  static final String UPDATED_KEYS = "updated-keys";

  private static final String FOLDER = "segment-";

  /** Matches the name of a vector index file, and captures the number of its vector field. */
  private static final Pattern VECTOR_INDEX =
      Pattern.compile("(?:graph|groups|means|quantized|postings)-(\\d+).*");

  public SegmentFiles {
    extents = Map.copyOf(extents);
  }

  public static String vectors(VectorField field) {
    return "vectors-" + field.number();
  }

  /** Returns the name of the file with the end offsets of variable-length vectors. */
  public static String ends(VectorField field) {
    return "ends-" + field.number();
  }

  /** Returns the name of a sparse vector's inverted index file. */
  public static String postings(VectorField field, WeightEncoding encoding) {
    return "postings-" + field.number() + encoding.fileSuffix();
  }

  /** Returns the encoding of a sparse vector's inverted index file, or empty if there is none. */
  public Optional<WeightEncoding> postingsEncoding(VectorField field) {
    return Stream.of(WeightEncoding.values())
        .filter(encoding -> extents.containsKey(postings(field, encoding)))
        .findFirst();
  }

  /** Returns the name of the file with a multivector's quantized vectors. */
  public static String quantized(VectorField field) {
    return "quantized-" + field.number();
  }

  /**
   * Returns the name of the file that holds each multivector's mean. The graph is built on the
   * means.
   */
  public static String means(VectorField field) {
    return "means-" + field.number();
  }

  public static String graph(VectorField field) {
    return "graph-" + field.number();
  }

  /** Returns the file name of the per-payload-value graph (Qdrant's {@code payload_m}). */
  public static String groups(VectorField field) {
    return "groups-" + field.number();
  }

  /** Returns true for a file that grows even after its segment is sealed. */
  public static boolean isLog(String name) {
    return List.of(DELETED, UPDATES, UPDATED_PAYLOADS, UPDATED_KEYS).contains(name);
  }

  /** Returns true if a row has been deleted, or its payload updated. */
  boolean hasLoggedChanges() {
    return extents.entrySet().stream()
        .anyMatch(file -> isLog(file.getKey()) && file.getValue().lengthBytes() > 0);
  }

  /** Returns true for a file that holds payload indexes. */
  public static boolean isPayloadIndex(String name) {
    return name.startsWith("index");
  }

  /** Returns true for an index file, whose content can be computed from the segment's points. */
  public static boolean isDerived(String name) {
    return SegmentIndexFiles.isIndexFile(name) || VECTOR_INDEX.matcher(name).matches();
  }

  /**
   * Returns the listed files that are rebuilt together with a derived file. The index files of one
   * vector field depend on each other; any other index file stands alone.
   */
  public List<String> rebuiltWith(String name) {
    return extents.keySet().stream().filter(other -> unit(other).equals(unit(name))).toList();
  }

  private static String unit(String name) {
    var vectorIndex = VECTOR_INDEX.matcher(name);
    return vectorIndex.matches() ? vectorIndex.group(1) : name;
  }

  /** Returns a copy that does not list these files. */
  public SegmentFiles without(List<String> names) {
    var rest = new LinkedHashMap<>(extents);
    names.forEach(rest::remove);
    return new SegmentFiles(rest);
  }

  /** Returns a copy in which every file has an id. */
  public SegmentFiles identified(Supplier<UUID> ids) {
    var all = new LinkedHashMap<>(extents);
    all.replaceAll((_, extent) -> extent.id() == null ? extent.withId(ids.get()) : extent);
    return new SegmentFiles(all);
  }

  /** Returns a segment's directory within the shard directory. */
  public static Path folder(Path shard, int number) {
    return shard.resolve(FOLDER + number);
  }

  /** Returns true if an entry of the shard directory is named like a segment. */
  public static boolean isSegment(String name) {
    return name.startsWith(FOLDER);
  }

  /** Captures the current lengths and checksums of the files. Writer thread only. */
  public static SegmentFiles of(Map<String, AppendFile> files) {
    var extents = new LinkedHashMap<String, FileLengthAndChecksums>();
    files.forEach((name, file) -> extents.put(name, file.extent()));
    return new SegmentFiles(extents);
  }

  /** Finds the file of the named graph, whose name may carry a format suffix. */
  public Optional<String> graphFile(String name) {
    return GraphIndex.fileNames(name).stream().filter(extents::containsKey).findFirst();
  }

  public FileLengthAndChecksums extent(String name) {
    return extents.getOrDefault(name, FileLengthAndChecksums.EMPTY);
  }

  /** Creates or opens the storage of a variable-length vector field. */
  public static VariableLengthRows variableRows(
      SegmentIo place, AppendFile.Opener files, VectorField field) {
    return new VariableLengthRows(
        files.open(vectors(field), place.vectorChunkBytes()),
        files.open(ends(field), VariableLengthRows.ENDS_CHUNK));
  }

  /** Returns the data file and the offsets file of a variable-length vector field. */
  public static Map<String, AppendFile> of(VectorField field, VariableLengthRows rows) {
    return Map.of(vectors(field), rows.content(), ends(field), rows.ends());
  }

  /** Reverses {@link #of(VectorField, VariableLengthRows)}. */
  public static VariableLengthRows variableRows(VectorField field, Map<String, AppendFile> files) {
    return new VariableLengthRows(
        Objects.requireNonNull(files.get(vectors(field))),
        Objects.requireNonNull(files.get(ends(field))));
  }

  /**
   * The resources of a segment: its disk, directory, mapping size, usage meter and heap.
   *
   * @param mayCache tests whether a cache may reserve this many more bytes
   * @param damage is told of each index file that is discarded as damaged
   */
  public record SegmentIo(
      Disk disk,
      Path folder,
      long vectorChunkBytes,
      ShardIoUsageMeter usage,
      Reservation memory,
      LongPredicate mayCache,
      Consumer<StorageFailure> damage,
      Unmapper unmapper) {

    /** Creates the resources of a segment that serves no requests. */
    public static SegmentIo offline(Disk disk, Path folder, Reservation memory) {
      return new SegmentIo(
          disk,
          folder,
          EngineSettings.DEFAULT_VECTOR_CHUNK_BYTES,
          new ShardIoUsageMeter(),
          memory,
          _ -> false,
          _ -> {},
          new Unmapper(disk, folder.resolveSibling("")));
    }

    public Path file(String name) {
      return folder.resolve(name);
    }

    public AppendFile create(String name, long chunkBytes) {
      return AppendFile.create(disk, file(name), chunkBytes);
    }

    /** Returns an opener of listed files that verifies them, for appending. */
    AppendFile.Opener growing(SegmentFiles listed) {
      return (name, chunkBytes) ->
          AppendFile.open(disk, file(name), chunkBytes, listed.extent(name));
    }

    /** Returns an opener of listed files that only maps them, for reading. */
    AppendFile.Opener sealed(SegmentFiles listed) {
      return (name, chunkBytes) ->
          AppendFile.openSealed(disk, file(name), chunkBytes, listed.extent(name));
    }

    /** Has the mapping of a deleted file end after the reads that have already found it. */
    public void retire(MemorySegment whole) {
      if (whole.byteSize() > 0) {
        unmapper.retireFile(folder, whole);
      }
    }
  }

  /**
   * The row layout of a segment.
   *
   * @param slots the vector fields that it stores
   * @param tombstones true if its rows are tombstones: deleted points, and updates that arrived
   *     before their point
   */
  public record Layout(List<VectorField> slots, boolean tombstones) {
    public static final Layout TOMBSTONES = new Layout(List.of(), true);

    public Layout {
      slots = List.copyOf(slots);
    }

    public static Layout points(List<VectorField> slots) {
      return new Layout(slots, false);
    }

    /** Returns the field's index among the segment's vector fields, or -1 if it is absent. */
    public int slot(VectorField field) {
      for (int i = 0; i < slots.size(); i++) {
        if (slots.get(i).number() == field.number()) {
          return i;
        }
      }
      return -1;
    }
  }
}
