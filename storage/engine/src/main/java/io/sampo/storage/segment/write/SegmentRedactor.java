package io.sampo.storage.segment.write;

import io.sampo.storage.index.graph.GraphRedactor;
import io.sampo.storage.index.sparse.PostingsWriter;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.MultivectorFieldStorage;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentAppender;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.vector.SparseVectorRows;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// Copies a segment without its deleted data. Rows keep their numbers, so no graph is rebuilt.
///
/// | Of the source | The copy has |
/// |---|---|
/// | Payloads | The current one of each live row, without the names of {@link DeletedKeys}. Tombstones have none. |
/// | Vectors | Those of the live rows. In a graph, a dead row has that of its {@linkplain GraphRedactor stand-in}. |
/// | Graphs and quantized vectors | The same with the codes of the stand-ins |
/// | Indexes of sparse vectors | New ones |
/// | Payload indexes | None. Building them costs many times the copy, so a restore does that. |
/// | The id index | The same file, which is not written |
public final class SegmentRedactor {
  private static final long BATCH_BYTES = 1L << 20;

  private final Segment source;
  private final SegmentEntry entry;
  private final DeletedKeys deletedKeys;
  private final Segment copy;
  private final Map<String, FileLengthAndChecksums> extents = new HashMap<>();

  private SegmentRedactor(
      Segment source, SegmentEntry entry, DeletedKeys deletedKeys, Segment copy) {
    this.source = source;
    this.entry = entry;
    this.deletedKeys = deletedKeys;
    this.copy = copy;
  }

  /**
   * Fills and seals the copy, and returns its entry for a manifest. Nothing is fsynced.
   *
   * @param copy a segment with the vector fields to keep, and nothing but the rows to delete
   */
  public static SegmentEntry run(
      Segment source, SegmentEntry entry, VectorSchema schema, Segment copy) {
    return new SegmentRedactor(source, entry, DeletedKeys.all(schema), copy).run();
  }

  private SegmentEntry run() {
    var fields = copy.layout().slots();
    var vectors = fields.stream().map(one -> source.vectors(source.layout().slot(one))).toList();
    var origins = vectors.stream().map(this::origins).toList();
    copyRows(vectors, origins);
    copy.seal();
    copy.files().forEach(this::list);
    for (int slot = 0; slot < fields.size(); slot++) {
      if (copy.vectors(slot).count() > 0) {
        copyIndex(vectors.get(slot), origins.get(slot), copy.vectors(slot));
      }
    }
    if (entry.files().extents().containsKey(SegmentFiles.IDS)) {
      extents.put(SegmentFiles.IDS, entry.files().extent(SegmentFiles.IDS));
    }
    return new SegmentEntry(
        entry.number(),
        entry.sealed(),
        entry.sorted(),
        fields,
        new SegmentFiles(extents),
        copy.vectorCounts(),
        entry.modifierChanged(),
        entry.check());
  }

  private boolean isLive(int row) {
    return copy.deleted().deletedBy(row) == 0;
  }

  private boolean has(VectorFieldStorage vectors, int row) {
    return source.rows().hasVector(row, source.layout().slot(vectors.field()));
  }

  /** Returns, for each row, the row whose vector it gets, or {@link GraphRedactor#NONE}. */
  private int[] origins(VectorFieldStorage vectors) {
    var origins = new int[source.rowCount()];
    Arrays.setAll(origins, row -> isLive(row) && has(vectors, row) ? row : GraphRedactor.NONE);
    int any = Arrays.stream(origins).max().orElse(GraphRedactor.NONE);
    if (any != GraphRedactor.NONE && vectors.graph() != null) {
      GraphRedactor.chooseStandIns(vectors.graphs(), origins);
      Arrays.setAll(
          origins,
          row -> origins[row] != GraphRedactor.NONE ? origins[row] : has(vectors, row) ? any : row);
    }
    return origins;
  }

  private void copyRows(List<VectorFieldStorage> vectors, List<int[]> origins) {
    var tally = copy.place().usage().tally();
    var appender = new SegmentAppender(copy, tally);
    var payloads = source.updates().current();
    for (int row = 0; row < source.rowCount(); row++) {
      for (int slot = 0; slot < vectors.size(); slot++) {
        int origin = origins.get(slot)[row];
        if (origin != GraphRedactor.NONE && has(vectors.get(slot), origin)) {
          appender.copyVector(slot, vectors.get(slot), origin);
        }
      }
      var content =
          isLive(row) && !source.layout().tombstones()
              ? deletedKeys.readWithout(payloads, row, tally)
              : Segment.Content.EMPTY;
      appender.add(
          source.rows().id(row),
          payloads.of(row).operation(),
          source.rows().stamp(row),
          content.payload(),
          content.fieldTimestamps());
      if (appender.isFull()) {
        appender.write(_ -> {});
      }
    }
    appender.write(_ -> {});
  }

  private void copyIndex(VectorFieldStorage from, int[] origins, VectorFieldStorage to) {
    var field = from.field();
    var place = copy.place();
    for (var graph : from.graphs()) {
      var name = String.valueOf(graph.file().path().getFileName());
      write(name, file -> GraphRedactor.write(graph, origins, place.disk(), file));
    }
    if (from instanceof MultivectorFieldStorage multi && multi.graph() != null) {
      copyMultivectorIndex(multi, origins);
    }
    entry
        .files()
        .postingsEncoding(field)
        .ifPresent(encoding -> {
          var name = SegmentFiles.postings(field, encoding);
          var rows = new SparseVectorRows(SegmentFiles.variableRows(field, to.rowFiles()));
          try (var file =
              PostingsWriter.write(
                      place.disk(),
                      place.file(name),
                      rows,
                      copy.rowCount(),
                      encoding,
                      place.memory())
                  .file()) {
            list(name, file);
          }
        });
  }

  private void copyMultivectorIndex(MultivectorFieldStorage from, int[] origins) {
    var name = SegmentFiles.means(from.field());
    var means = Objects.requireNonNull(from.indexFiles().get(name)).whole();
    long meanBytes = VectorRows.plainBytes(from.field().size());
    gather(name, MemorySegment.NULL, origins, row -> means.asSlice(row * meanBytes, meanBytes));
    var codes = from.quantized();
    if (codes != null) {
      gather(
          SegmentFiles.quantized(from.field()),
          codes.memory().asSlice(0, codes.first()),
          origins,
          row -> {
            long start = codes.offset(from.first(row));
            return codes.memory().asSlice(start, codes.offset(from.first(row + 1)) - start);
          });
    }
  }

  /** Writes a file that consists of a header and the given rows. */
  private void gather(
      String name, MemorySegment header, int[] rows, IntFunction<MemorySegment> bytesOfRow) {
    write(
        name,
        file -> {
          var batch = new WriteBuffer(BATCH_BYTES);
          batch.putBytes(header, 0, header.byteSize());
          for (int row : rows) {
            var bytes = bytesOfRow.apply(row);
            batch.putBytes(bytes, 0, bytes.byteSize());
            if (batch.position() >= BATCH_BYTES) {
              batch.drainTo(file);
            }
          }
          file.append(batch.content());
        });
  }

  private void write(String name, Consumer<AppendFile> content) {
    var place = copy.place();
    try (var file =
        AppendFile.createUnmapped(place.disk(), place.file(name), place.vectorChunkBytes())) {
      content.accept(file);
      list(name, file);
    }
  }

  /**
   * Lists a file under an id that follows from its source's id and its own checksums, so that a
   * partial snapshot can omit it if an earlier snapshot had the same copy.
   */
  private void list(String name, AppendFile file) {
    var original = entry.files().extent(name);
    var extent = file.extent().withId(original.id());
    if (original.id() != null && !extent.equals(original)) {
      extent =
          extent.withId(UUID.nameUUIDFromBytes(extent.toString().getBytes(StandardCharsets.UTF_8)));
    }
    extents.put(name, extent);
  }
}
