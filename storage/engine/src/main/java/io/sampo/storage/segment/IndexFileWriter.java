package io.sampo.storage.segment;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Writes index files into a segment's directory. If a write fails, the file is deleted.
 *
 * @param cancelled polled while writing; true causes a {@link CancellationException}
 */
record IndexFileWriter(SegmentIo place, BooleanSupplier cancelled) {
  static final long CHUNK_BYTES = 16L << 20;

  /** Name of the temporary files of an index build, which are unlinked once they are mapped. */
  static final String SPILL = SegmentIndexFiles.PREFIX + "spill";

  private static final String SCRATCH = SegmentIndexFiles.PREFIX + "scratch";

  /** Largest scratch table in anonymous memory. Larger ones are backed by a file. */
  private static final long MAX_ANONYMOUS_BYTES = 4L << 20;

  /** A smaller file is written on any disk, so that a vacuum of a nearly empty segment can end. */
  private static final long MAX_UNMETERED_BYTES = 64 << 10;

  /** Writes a file and makes it durable, so that any later manifest can list it. */
  AppendFile write(String name, Consumer<IndexFileSectionWriter> content) {
    return write(
        name,
        content,
        file -> {
          file.force();
          place.disk().forceFolder(place.folder());
        });
  }

  /**
   * Writes a temporary file, whose space is freed once it is {@linkplain SegmentIo#retire retired}.
   */
  AppendFile spill(Consumer<IndexFileSectionWriter> content) {
    return write(SPILL, content, file -> place.disk().delete(file.path()));
  }

  void checkCancelled() {
    if (cancelled.getAsBoolean()) {
      throw new CancellationException("the index build was cancelled");
    }
  }

  private AppendFile write(
      String name, Consumer<IndexFileSectionWriter> content, Consumer<AppendFile> whenSealed) {
    var path = place.file(name);
    var meter = place.disk().budget(path).meter(DiskBudget.Use.REWRITE, path);
    try (var arena = Arena.ofConfined();
        var file = AppendFile.createUnmapped(place.disk(), path, CHUNK_BYTES)) {
      content.accept(
          new IndexFileSectionWriter(
              bytes -> {
                checkCancelled();
                WritePool.offerTurn();
                if (file.lengthBytes() + bytes.remaining() > MAX_UNMETERED_BYTES) {
                  meter.accept(bytes.remaining());
                }
                file.append(bytes);
              },
              bytes -> scratch(bytes, arena)));
      file.seal();
      whenSealed.accept(file);
      return file;
    } catch (RuntimeException e) {
      place.disk().delete(path);
      throw e;
    }
  }

  private MemorySegment scratch(long bytes, Arena arena) {
    return bytes <= MAX_ANONYMOUS_BYTES
        ? arena.allocate(bytes, Long.BYTES)
        : place.disk().scratch(place.file(SCRATCH), bytes, arena);
  }
}
