package io.sampo.storage.snapshot;

import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.hash.Sha256;
import io.sampo.storage.io.BulkInputStream;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.VerifyingInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;
import org.apache.commons.io.IOUtils;

/**
 * Streams files as the archive that {@link SnapshotWriter} would write, generated on the fly. Opens
 * one file at a time. Not thread-safe.
 */
final class SnapshotTarStream extends BulkInputStream {
  private static final int SKIP_BYTES = 256 << 10;

  private final Queue<Supplier<InputStream>> parts = new ArrayDeque<>();
  private final Map<String, MessageDigest> digests = new LinkedHashMap<>();

  /** The checksums in the manifests read so far. Each precedes the files of its shard. */
  private final Map<Path, FileLengthAndChecksums> extents = new HashMap<>();

  private InputStream part = nullInputStream();
  private long sizeBytes;

  SnapshotTarStream(Path folder, List<Tar.Entry> files) {
    for (var file : files) {
      var digest = Sha256.digest();
      digests.put(file.name(), digest);
      add(
          file,
          () ->
              new DigestInputStream(read(folder.resolve(file.name()), file.lengthBytes()), digest));
    }
    // Checksums have a fixed length, so the size is known before any content is read.
    add(new Tar.Entry(SnapshotWriter.SUMS, sums().length), () -> new ByteArrayInputStream(sums()));
    add(new byte[2 * Tar.BLOCK]);
  }

  /** Verifies the files of shards, or the trailing checksums would vouch for damaged content. */
  private InputStream read(Path file, long lengthBytes) {
    if (ImmutableFileOperations.size(file) != lengthBytes) {
      throw StorageException.corrupt(
          file, 0, "it had " + lengthBytes + " bytes when the snapshot was made");
    }
    if (file.endsWith(ShardSnapshotFileEntry.MANIFEST)) {
      ShardSnapshotFileEntry.of(LocalDisk.INSTANCE.read(file))
          .forEach(listed -> extents.put(file.resolveSibling(listed.path()), listed.extent()));
    }
    var extent = extents.remove(file);
    return extent == null
        ? ImmutableFileOperations.read(file)
        : VerifyingInputStream.open(file, extent);
  }

  private void add(Tar.Entry entry, Supplier<InputStream> content) {
    add(Tar.header(entry));
    parts.add(content);
    sizeBytes += entry.lengthBytes();
    add(new byte[entry.padding()]);
  }

  private void add(byte[] bytes) {
    parts.add(() -> new ByteArrayInputStream(bytes));
    sizeBytes += bytes.length;
  }

  private byte[] sums() {
    var text = new StringBuilder();
    digests.forEach((name, digest) -> text.append(Sha256.line(Sha256.hex(digest), name)));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    int read = length == 0 ? 0 : part.read(to, offset, length);
    while (read < 0 && !parts.isEmpty()) {
      part.close();
      part = parts.remove().get();
      read = part.read(to, offset, length);
    }
    return read;
  }

  /** Skips by reading, because the trailing checksums cover the skipped bytes. */
  @Override
  public long skip(long bytes) throws IOException {
    var buffer = new byte[Math.clamp(bytes, 0, SKIP_BYTES)];
    return IOUtils.skip(this, Math.max(bytes, 0), () -> buffer);
  }

  @Override
  public void close() throws IOException {
    parts.clear();
    part.close();
  }
}
