package io.sampo.storage.qdrant.source;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.apache.commons.compress.archivers.zip.ZipEncoding;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;
import org.jspecify.annotations.Nullable;

/**
 * Lists the files of a tar archive so that they can be read in place. Nothing is extracted, so no
 * name in it reaches the file system. Qdrant writes GNU headers with long names and sparse files;
 * PAX headers come from other tools.
 */
public final class TarIndex {
  static final int BLOCK = TarConstants.DEFAULT_RCDSIZE;

  /** The limit for a long name or a PAX header. */
  private static final int MAX_EXTENSION_BYTES = 8 << 10;

  private static final int HEAP_BYTES_PER_ENTRY = 160;

  /**
   * The offset of the extent list in the tar header of a sparse file. The header holds four
   * extents, and each extension block holds 21.
   */
  private static final int EXTENTS_IN_HEADER = 386;

  private static final int NUMBER_BYTES = 12;
  private static final Pattern PAX_RECORD = Pattern.compile("(?md)^\\d+ ([\\w.]+)=(.*)$");
  private static final ZipEncoding UTF_8 = ZipEncodingHelper.getZipEncoding(StandardCharsets.UTF_8);

  private record Extent(long offset, long length) {}

  private final SourceFile archive;
  private final ImportMemoryTracker heap;
  private final NavigableMap<String, SourceFile> files = new TreeMap<>();
  private long position;

  // Overrides for the next tar entry, set by the extension headers that precede it.
  private @Nullable String nextName;
  private @Nullable Long nextSize;

  private TarIndex(SourceFile archive, ImportMemoryTracker heap) {
    this.archive = archive;
    this.heap = heap;
  }

  /**
   * Indexes a tar archive and returns its root folder. Requires the end-of-archive marker, to
   * detect truncation.
   */
  public static SourceFolder open(SourceFile archive, ImportMemoryTracker heap) {
    return open(archive, heap, true);
  }

  /**
   * Like {@link #open}, for the archive of a segment, which Qdrant writes without an end marker.
   */
  public static SourceFolder openUnterminated(SourceFile archive, ImportMemoryTracker heap) {
    return open(archive, heap, false);
  }

  private static SourceFolder open(
      SourceFile archive, ImportMemoryTracker heap, boolean terminated) {
    var index = new TarIndex(archive, heap);
    try {
      index.readEntries();
      index.readEnd(terminated);
    } catch (IOException | IllegalArgumentException _) {
      throw archive.damaged("a tar header is invalid");
    }
    return new FolderInTar(archive.path(), index.files, "");
  }

  private void readEntries() throws IOException {
    while (position != archive.size() && !isAtZeros()) {
      var block = nextBlock();
      archive.require(TarUtils.verifyCheckSum(block), "a tar header is invalid");
      var header = new TarArchiveEntry(block, UTF_8);
      if (header.isGNULongNameEntry()) {
        nextName = extension(header).replace("\0", "");
      } else if (header.isPaxHeader()) {
        readPax(extension(header));
      } else {
        readEntry(header, block);
      }
    }
  }

  private void readEnd(boolean terminated) {
    archive.require(!terminated || archive.has(position, 2 * BLOCK), "it is cut short");
    // Check that only zeros remain. A range zeroed by corruption also looks like the end marker.
    for (; position + BLOCK <= archive.storedBytes(); position += BLOCK) {
      archive.require(isAtZeros(), "data follows the end of the archive");
    }
  }

  private boolean isAtZeros() {
    return archive.read(position, BLOCK).equals(ByteBuffer.allocate(BLOCK));
  }

  private void readEntry(TarArchiveEntry header, byte[] block) {
    var name = Objects.requireNonNullElse(nextName, header.getName()).replaceFirst("^\\./", "");
    long size = Objects.requireNonNullElse(nextSize, header.getSize());
    nextName = null;
    nextSize = null;
    var file = header.isOldGNUSparse() ? sparse(block, size, header.getRealSize()) : next(size);
    if (header.isLink() || header.isSymbolicLink()) {
      throw archive.damaged("`" + name + "` is a link");
    }
    if (!header.isDirectory() && !header.isGlobalPaxHeader()) {
      heap.retain(HEAP_BYTES_PER_ENTRY + 2L * name.length());
      files.put(name, file); // as in tar, a later duplicate wins
    }
  }

  private SourceFile sparse(byte[] header, long storedSize, long fullSize) {
    var extents = new ArrayList<Extent>();
    boolean more = readExtents(header, EXTENTS_IN_HEADER, 4, extents);
    while (more) {
      more = readExtents(nextBlock(), 0, 21, extents);
    }
    var stored = next(storedSize);
    var parts = new TreeMap<Long, SourceFile>();
    long used = 0;
    long end = 0;
    for (var extent : extents) {
      archive.require(
          extent.offset() >= end && extent.length() <= fullSize - extent.offset(),
          "the map of a sparse file is invalid");
      parts.put(extent.offset(), stored.slice(used, extent.length()));
      used += extent.length();
      end = extent.offset() + extent.length();
    }
    archive.require(used == storedSize && fullSize >= 0, "the map of a sparse file is invalid");
    return stored.withHoles(parts, fullSize);
  }

  /** Adds the non-empty extents of a block, and returns true if another block of them follows. */
  private boolean readExtents(byte[] block, int from, int count, List<Extent> into) {
    int end = from + count * 2 * NUMBER_BYTES;
    for (int at = from; at < end; at += 2 * NUMBER_BYTES) {
      long length = TarUtils.parseOctalOrBinary(block, at + NUMBER_BYTES, NUMBER_BYTES);
      if (length != 0) {
        heap.retain(HEAP_BYTES_PER_ENTRY);
        into.add(new Extent(TarUtils.parseOctalOrBinary(block, at, NUMBER_BYTES), length));
      }
    }
    return block[end] != 0;
  }

  private void readPax(String records) {
    for (var record = PAX_RECORD.matcher(records); record.find(); ) {
      var key = record.group(1);
      if (key.equals("path")) {
        nextName = record.group(2);
      } else if (key.equals("size")) {
        nextSize = Long.parseLong(record.group(2));
      } else if (key.startsWith("GNU.sparse.")) {
        throw UnreadableQdrantDataException.unsupported(
            archive.path(), "the sparse files of PAX archives");
      }
    }
  }

  private String extension(TarArchiveEntry header) {
    archive.require(header.getSize() <= MAX_EXTENSION_BYTES, "a tar header is too long");
    var content = next(header.getSize());
    return StandardCharsets.UTF_8.decode(content.read(0, (int) content.size())).toString();
  }

  private byte[] nextBlock() {
    var block = new byte[BLOCK];
    next(BLOCK).read(0, block, 0, BLOCK);
    return block;
  }

  private SourceFile next(long size) {
    var content = archive.slice(position, size);
    position += Math.ceilDiv(size, BLOCK) * BLOCK;
    return content;
  }
}
