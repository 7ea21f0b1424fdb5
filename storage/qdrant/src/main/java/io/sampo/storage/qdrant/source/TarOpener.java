package io.sampo.storage.qdrant.source;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;

/** Opens a tar archive on disk, which may be compressed with gzip. */
public final class TarOpener {
  private static final int CHUNK_BYTES = 1 << 16;

  private TarOpener() {}

  /** Returns the name of the first entry, or empty if these bytes are not an archive's start. */
  public static Optional<String> firstName(byte[] start) {
    var plain = new ByteArrayInputStream(start);
    try (var in = isGzip(SourceFile.of("", start)) ? new GZIPInputStream(plain) : plain) {
      return Optional.of(in.readNBytes(TarIndex.BLOCK))
          .filter(header -> header.length == TarIndex.BLOCK && TarUtils.verifyCheckSum(header))
          .map(header -> TarUtils.parseName(header, 0, TarConstants.NAMELEN));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the root folder. A compressed archive is first decompressed into {@code scratch}. */
  public static SourceFolder open(Path file, Path scratch, Arena arena, ImportMemoryTracker heap) {
    var archive = SourceFile.map("", file, arena);
    return TarIndex.open(
        isGzip(archive) ? SourceFile.map("", decompress(archive, scratch), arena) : archive, heap);
  }

  private static boolean isGzip(SourceFile file) {
    return file.has(0, Short.BYTES) && file.bits(0, Short.SIZE) == GZIPInputStream.GZIP_MAGIC;
  }

  /**
   * Decompresses a gzip archive into a sparse file. Runs of zeros become holes, which saves space
   * because Qdrant preallocates most of its files.
   */
  private static Path decompress(SourceFile compressed, Path scratch) {
    var target = scratch.resolve("archive.tar");
    var meter = DiskBudget.of(scratch).meter(DiskBudget.Use.BULK, target);
    var chunk = new byte[CHUNK_BYTES];
    var zeros = new byte[CHUNK_BYTES];
    try (var in = new GZIPInputStream(compressed.stream(), CHUNK_BYTES);
        var out = LocalDisk.INSTANCE.create(target)) {
      long size = 0;
      for (int length; (length = in.readNBytes(chunk, 0, CHUNK_BYTES)) > 0; size += length) {
        if (!Arrays.equals(chunk, 0, length, zeros, 0, length)) {
          meter.accept(length);
          out.write(ByteBuffer.wrap(chunk, 0, length), size);
        }
      }
      if (out.size() < size) {
        out.write(ByteBuffer.allocate(1), size - 1);
      }
      return target;
    } catch (IOException _) {
      throw compressed.damaged("its gzip stream is invalid or cut short");
    }
  }
}
