package io.sampo.storage.snapshot;

import io.sampo.storage.hash.Sha256;
import io.sampo.storage.io.IncrementalFsync;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.Reservation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an archive from {@link SnapshotWriter} in one pass. Memory use depends only on the number
 * of files. Not thread-safe.
 */
public final class SnapshotReader {
  /** Marks the names of vector files, in which absent vectors are holes. */
  private static final String VECTORS = "/vectors-";

  /** Size limit for entries that are read into memory, far above any collection's metadata. */
  private static final int MAX_SMALL_BYTES = 64 << 20;

  /** A valid entry name: relative, with no element that starts with a dot. */
  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]*(/\\w[\\w.-]*)*");

  /** Estimated heap per archive entry, for its name and checksum. */
  private static final int BYTES_PER_NAME = 1 << 10;

  private final InputStream in;
  private final Reservation memory;
  private final HashingCopier chunks = new HashingCopier();
  private final IncrementalFsync behind = new IncrementalFsync(LocalDisk.INSTANCE);

  private final Map<String, String> found = new LinkedHashMap<>();

  private final Set<String> folders = new HashSet<>();

  /**
   * Creates a reader at the start of an archive.
   *
   * @param memory charged for the first file and for the names of the others
   */
  public SnapshotReader(InputStream in, Reservation memory) {
    this.memory = memory;
    this.in = in;
  }

  /** Returns the content of the archive's first file, which must have this name. */
  public byte[] first(String name) throws BadSnapshotException {
    try {
      var block = in.readNBytes(Tar.BLOCK);
      if (GzipCompressorInputStream.matches(block, block.length)) {
        throw new BadSnapshotException("it is compressed with gzip; decompress it first");
      }
      var entry = entry(block);
      if (entry == null || !entry.name().equals(name)) {
        throw new BadSnapshotException("it does not begin with " + name);
      }
      var content = small(entry);
      found.put(name, Sha256.of(content));
      return content;
    } catch (IOException e) {
      throw StorageException.of(Path.of(name), e);
    }
  }

  /**
   * Extracts the remaining files into an empty directory.
   *
   * @throws BadSnapshotException if a file is corrupt or missing; the directory must then be
   *     discarded
   */
  public void extract(Path folder) throws BadSnapshotException {
    try {
      for (var entry = next(); entry != null; entry = next()) {
        if (entry.name().equals(SnapshotWriter.SUMS)) {
          compare(new String(small(entry), StandardCharsets.UTF_8));
          behind.await();
          return;
        }
        var file = place(folder, entry.name());
        try (var out =
            entry.name().contains(VECTORS) ? behind.writeWithHoles(file) : behind.write(file)) {
          found.put(entry.name(), copy(entry, out));
        }
      }
    } catch (IOException e) {
      throw StorageException.of(folder, e);
    }
    throw truncated();
  }

  private static BadSnapshotException truncated() {
    return new BadSnapshotException("it is cut short");
  }

  private void compare(String sums) throws BadSnapshotException {
    var text = new StringBuilder();
    found.forEach((name, sum) -> text.append(Sha256.line(sum, name)));
    if (text.toString().equals(sums)) {
      return;
    }
    for (var entry : found.entrySet()) {
      if (!sums.contains(Sha256.line(entry.getValue(), entry.getKey()))) {
        throw new BadSnapshotException("the checksum of " + entry.getKey() + " in it differs");
      }
    }
    throw new BadSnapshotException("files lack in it");
  }

  /** Validates an archive entry's name, creates its parent directory and returns its path. */
  private Path place(Path root, String name) throws BadSnapshotException {
    if (!NAME.matcher(name).matches()) {
      throw new BadSnapshotException("a file in it is named `" + name + "`");
    }
    boolean taken = found.containsKey(name) || folders.contains(name);
    int knownFolders = folders.size();
    for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
      var parent = name.substring(0, end);
      taken |= found.containsKey(parent);
      folders.add(parent);
    }
    if (taken) {
      throw new BadSnapshotException("the name of `" + name + "` is used twice in it");
    }
    int newFolders = folders.size() - knownFolders;
    memory.grow((1L + newFolders) * BYTES_PER_NAME);
    var file = root.resolve(name);
    if (newFolders > 0 || knownFolders == 0) {
      LocalDisk.INSTANCE.createFolder(file.resolveSibling(""));
    }
    return file;
  }

  private byte[] small(Tar.Entry entry) throws IOException, BadSnapshotException {
    if (entry.lengthBytes() > MAX_SMALL_BYTES) {
      throw new BadSnapshotException(entry.name() + " in it is too large");
    }
    memory.grow(2 * entry.lengthBytes());
    var content = new ByteArrayOutputStream((int) entry.lengthBytes());
    copy(entry, content);
    return content.toByteArray();
  }

  /** Copies an entry's content and returns its checksum. */
  private String copy(Tar.Entry entry, OutputStream out) throws IOException, BadSnapshotException {
    var digest = Sha256.digest();
    if (chunks.move(in, entry.lengthBytes(), out, digest) > 0) {
      throw truncated();
    }
    in.readNBytes(entry.padding());
    return Sha256.hex(digest);
  }

  /** Reads the next entry header, or returns {@code null} at the end of the archive. */
  private Tar.@Nullable Entry next() throws IOException, BadSnapshotException {
    return entry(in.readNBytes(Tar.BLOCK));
  }

  private static Tar.@Nullable Entry entry(byte[] header) throws BadSnapshotException {
    if (header.length < Tar.BLOCK) {
      throw truncated();
    }
    return Tar.isEnd(header) ? null : Tar.entry(header);
  }
}
