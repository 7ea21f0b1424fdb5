package io.sampo.storage.index.graph;

import static io.sampo.storage.io.LittleEndian.FLOAT;
import static io.sampo.storage.io.LittleEndian.INT;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.PreQuantizationVectorTransform;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.quantization.RandomRotation;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The on-disk format of a graph: little-endian, with each section aligned to 64 bytes, and
/// searched directly through its mapping. Quantized rows are aligned to 64 KiB so that they can be
/// pinned in memory separately.
///
/// | section | content |
/// |---|---|
/// | header | 64 bytes; see the constants |
/// | centroid | the centroid of the {@link PreQuantizationVectorTransform} |
/// | entry points | {@link AdjacencyLists} records with codes, one per 32 entry points |
/// | links | {@link AdjacencyLists} of all rows |
/// | 1-bit codes | {@link BinaryQuantizedVectorTable} of all rows, relative to the centroid |
/// | quantized rows | {@link QuantizedRows} of all rows, if quantization is on |
/// | 4-bit codes | {@link QuantizedRows} with error bounds, if searches or scans use them |
/// | duplicates | {@link DuplicateVectorMap}, if there are any |
final class GraphFile {
  static final long CHUNK = 64L << 20;
  private static final int ALIGNMENT = 64;

  /** Alignment that is a multiple of the page size on every platform. */
  private static final int PAGES = 1 << 16;

  /** The current format version. Increment it when the meaning of the bytes changes. */
  private static final int FORMAT = 2;

  /**
   * The original format version. It is still written for graphs that need no newer feature, so that
   * peers on older releases can read them.
   */
  private static final int FIRST_FORMAT = 1;

  /**
   * File name suffix of later formats. An older peer that receives the segment ignores the unknown
   * file and builds its own graph.
   */
  static final String SUFFIX = "-v2";

  private static final int FORMAT_AT = 0;
  private static final int DIMENSION_AT = 4;
  private static final int ROWS_AT = 8;
  private static final int LINKED_AT = 12;
  private static final int M_AT = 16;
  private static final int EF_AT = 20;
  private static final int CODED_AT = 24;
  private static final int ENTRIES_AT = 28;
  private static final int BITS_AT = 32;
  private static final int OWN_AT = 36;

  /**
   * Offset of the header field that holds the bits per dimension of the quantized vectors used to
   * speed up exact scans. The field is 0 if the file has no such vectors.
   */
  private static final int PRUNING_BITS_AT = 40;

  private static final int GROUP_AT = 44;

  private static final int FLAGS_AT = 48;

  private static final int CENTRED_AT = 52;
  private static final int MAX_LENGTH_AT = 56;
  private static final int COPIES_AT = 60;

  /**
   * Header flag that is set if the header records the centering, the maximum vector length and the
   * number of duplicate vectors.
   */
  private static final int FITTED = 1;

  /**
   * Header flag that is set if bulk insertion was disabled; see {@link GraphSettings#pointByPoint}.
   */
  private static final int POINT_BY_POINT = 2;

  private GraphFile() {}

  /**
   * The parsed sections of a graph file.
   *
   * @param linked number of rows in the graph
   * @param table the binary-quantized vectors
   * @param compact the vectors quantized as configured, or {@code null}
   * @param isFitted false if the header lacks what searches need to know of the vectors
   */
  record Content(
      AppendFile file,
      GraphSettings settings,
      int linked,
      Graph graph,
      BinaryQuantizedVectorTable table,
      @Nullable QuantizedRows compact,
      boolean isFitted) {}

  private static long aligned(long bytes) {
    return aligned(bytes, ALIGNMENT);
  }

  private static long aligned(long bytes, long to) {
    return (bytes + to - 1) / to * to;
  }

  /**
   * Writes a graph and seals the file, which is durable after its next {@code force}.
   *
   * @param path the file name, to which {@link #SUFFIX} is added unless the first format suffices
   */
  static AppendFile write(
      Disk disk,
      Path path,
      Graph graph,
      GraphFileSectionEncoder sections,
      GraphSettings settings,
      int linked) {
    var file =
        AppendFile.create(
            disk,
            format(graph) == FIRST_FORMAT ? path : path.resolveSibling(path.getFileName() + SUFFIX),
            CHUNK);
    try (var arena = Arena.ofConfined()) {
      var scanPrefilter = sections.codes();
      var header = arena.allocate(ALIGNMENT);
      header.set(INT, FORMAT_AT, format(graph));
      header.set(INT, DIMENSION_AT, graph.rows().dimension());
      header.set(INT, ROWS_AT, graph.rows().count());
      header.set(INT, LINKED_AT, linked);
      header.set(INT, M_AT, settings.m());
      header.set(INT, EF_AT, settings.ef());
      header.set(INT, CODED_AT, settings.coded() ? 1 : 0);
      header.set(INT, ENTRIES_AT, graph.entries().count());
      header.set(INT, BITS_AT, settings.bits());
      header.set(INT, OWN_AT, (int) sections.ownBytes());
      header.set(INT, GROUP_AT, settings.group());
      header.set(INT, PRUNING_BITS_AT, scanPrefilter == null ? 0 : scanPrefilter.bits());
      header.set(INT, FLAGS_AT, FITTED | (settings.pointByPoint() ? POINT_BY_POINT : 0));
      header.set(INT, CENTRED_AT, graph.space().isCentred() ? 1 : 0);
      header.set(FLOAT, MAX_LENGTH_AT, graph.space().maxLength());
      header.set(INT, COPIES_AT, graph.copies().count());
      append(file, header);
      append(file, arena.allocateFrom(FLOAT, graph.space().centroid()));
      append(file, graph.entries().memory());
      sections.writeLinks(part -> appendUnpadded(file, part));
      sections.writeTable(part -> appendUnpadded(file, part));
      if (settings.bits() != 0) {
        pad(file, PAGES);
        sections.writeQuantized(part -> appendUnpadded(file, part));
        pad(file, ALIGNMENT);
      }
      if (scanPrefilter != null) {
        append(file, scanPrefilter.memory());
      }
      append(file, graph.copies().memory());
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
    file.seal();
    return file;
  }

  /** Writes the mapped content of a deleted file to its former path. */
  static AppendFile rewrite(Disk disk, AppendFile deleted) {
    var file = AppendFile.create(disk, deleted.path(), CHUNK);
    try {
      appendUnpadded(file, deleted.whole());
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
    file.seal();
    return file;
  }

  private static int format(Graph graph) {
    return graph.space().isCentred()
            || graph.copies().count() > 0
            || graph.rows().distance() == Distance.MANHATTAN
        ? FORMAT
        : FIRST_FORMAT;
  }

  private static void append(AppendFile file, MemorySegment part) {
    appendUnpadded(file, part);
    pad(file, ALIGNMENT);
  }

  private static void pad(AppendFile file, int alignment) {
    file.appendHole(aligned(file.lengthBytes(), alignment) - file.lengthBytes());
  }

  static void appendUnpadded(AppendFile file, MemorySegment part) {
    for (long at = 0; at < part.byteSize(); at += CHUNK) {
      file.append(part.asSlice(at, Math.min(CHUNK, part.byteSize() - at)).asByteBuffer());
    }
  }

  static AppendFile open(Disk disk, Path path, FileLengthAndChecksums extent) {
    return AppendFile.openSealed(disk, path, CHUNK, extent);
  }

  /**
   * Parses a graph file.
   *
   * @param rows the vectors that the graph was built on
   * @throws StorageException {@code Corrupt} if the file is for other vectors or has an unknown
   *     format
   */
  static Content read(AppendFile file, VectorRows rows) {
    var memory = file.whole();
    int format = memory.get(INT, FORMAT_AT);
    if (format < FIRST_FORMAT
        || format > FORMAT
        || memory.get(INT, DIMENSION_AT) != rows.dimension()
        || memory.get(INT, ROWS_AT) != rows.count()) {
      throw StorageException.corrupt(file.path(), 0, "the graph is not one of these vectors");
    }
    var settings =
        new GraphSettings(
            memory.get(INT, M_AT),
            memory.get(INT, EF_AT),
            memory.get(INT, CODED_AT) != 0,
            memory.get(INT, BITS_AT),
            memory.get(INT, GROUP_AT),
            (memory.get(INT, FLAGS_AT) & POINT_BY_POINT) != 0);
    int size = RandomRotation.size(rows.dimension());
    int coded = settings.coded() ? size : 0;
    long middleAt = ALIGNMENT;
    long middleBytes = VectorRows.plainBytes(rows.dimension());
    long entriesAt = middleAt + aligned(middleBytes);
    long entriesBytes =
        memory.get(INT, ENTRIES_AT)
            * AdjacencyLists.linkBytes(BinaryQuantizedBlockEncoder.BLOCK, size);
    long linksAt = entriesAt + aligned(entriesBytes);
    long ownBytes = memory.get(INT, OWN_AT);
    long linksBytes =
        rows.count() * (AdjacencyLists.linkBytes(settings.places(), coded) + ownBytes);
    long tableAt = linksAt + aligned(linksBytes);
    long tableBytes = BinaryQuantizedVectorTable.bytes(rows.count(), size);
    long compactAt =
        settings.bits() == 0 ? tableAt + tableBytes : aligned(tableAt + tableBytes, PAGES);
    long compactBytes =
        settings.bits() == 0 ? 0 : rows.count() * QuantizedRows.strideBytes(size, settings.bits());
    int outlineBits = memory.get(INT, PRUNING_BITS_AT);
    long outlinesAt = aligned(compactAt + compactBytes);
    long outlinesBytes =
        outlineBits == 0 ? 0 : rows.count() * QuantizedRows.bytesWithErrorBounds(size, outlineBits);
    long copiesBytes = (long) memory.get(INT, COPIES_AT) * Long.BYTES;

    var entries =
        new AdjacencyLists(
            memory.asSlice(entriesAt, entriesBytes), BinaryQuantizedBlockEncoder.BLOCK, size, 0);
    var space =
        new PreQuantizationVectorTransform(
            rows.distance(),
            memory.asSlice(middleAt, middleBytes).toArray(FLOAT),
            memory.get(INT, CENTRED_AT) != 0,
            memory.get(FLOAT, MAX_LENGTH_AT));
    var graph =
        new Graph(
            rows,
            new AdjacencyLists(
                memory.asSlice(linksAt, linksBytes), settings.places(), coded, ownBytes),
            entries,
            space,
            new DuplicateVectorMap(
                memory.asSlice(aligned(outlinesAt + outlinesBytes), copiesBytes)),
            outlineBits == 0
                ? null
                : QuantizedRows.withErrorBounds(
                    memory.asSlice(outlinesAt, outlinesBytes), space, outlineBits));
    return new Content(
        file,
        settings,
        memory.get(INT, LINKED_AT),
        graph,
        new BinaryQuantizedVectorTable(memory.asSlice(tableAt, tableBytes), space),
        settings.bits() == 0
            ? null
            : new QuantizedRows(memory.asSlice(compactAt, compactBytes), space, settings.bits()),
        (memory.get(INT, FLAGS_AT) & FITTED) != 0);
  }
}
