package io.sampo.storage.snapshot;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WriteBehind;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.snapshot.Tar.BadHeader;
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
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link SnapshotWriter} wrote, once from its beginning to its end, with memory that
 * depends only on its number of files. One thread.
 */
public final class SnapshotReader {
  /** Far above what describes any collection, far below what fills a heap. */
  private static final int MAX_SMALL_BYTES = 64 << 20;

  /** Relative, and without elements that begin with a dot. */
  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]*(/\\w[\\w.-]*)*");

  /** A name of 100 bytes and its checksum: in the map, and in two lists of checksums. */
  private static final int BYTES_PER_NAME = 1 << 10;

  private final InputStream in;
  private final Reservation memory;
  private final Pieces pieces = new Pieces();
  private final WriteBehind behind = new WriteBehind(LocalDisk.INSTANCE);

  /** Checksums of the files that have come, by name. */
  private final Map<String, String> found = new LinkedHashMap<>();

  private final Set<String> folders = new HashSet<>();

  /**
   * At the beginning of an archive.
   *
   * @param memory grows by the first file and by what is remembered of the others
   */
  public SnapshotReader(InputStream in, Reservation memory) {
    this.memory = memory;
    this.in = in;
  }

  /** The first file of the archive, which must have this name; compared with the others' later. */
  public byte[] first(String name) throws BadSnapshotException {
    try {
      var block = in.readNBytes(Tar.BLOCK);
      ForeignArchives.reject(block, in);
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
   * Puts all files that follow below an empty folder.
   *
   * @throws BadSnapshotException if any is not as it was written, or lacks; what lies in the folder
   *     then is worth nothing
   */
  public void extract(Path folder) throws BadSnapshotException {
    try {
      for (var entry = next(); entry != null; entry = next()) {
        if (entry.name().equals(SnapshotWriter.SUMS)) {
          compare(new String(small(entry), StandardCharsets.UTF_8));
          behind.await();
          return;
        }
        try (var out = behind.write(place(folder, entry.name()))) {
          found.put(entry.name(), copy(entry, out));
        }
      }
    } catch (IOException e) {
      throw StorageException.of(folder, e);
    }
    throw cutShort();
  }

  private static BadSnapshotException cutShort() {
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

  /** Validates the name of a file, and creates its folder. */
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

  /** Copies the file behind a header and says its checksum. */
  private String copy(Tar.Entry entry, OutputStream out) throws IOException, BadSnapshotException {
    var digest = Sha256.digest();
    if (pieces.move(in, entry.lengthBytes(), out, digest) > 0) {
      throw cutShort();
    }
    in.readNBytes(entry.padding());
    return Sha256.hex(digest);
  }

  /** {@code null} at the end. */
  private Tar.@Nullable Entry next() throws IOException, BadSnapshotException {
    return entry(in.readNBytes(Tar.BLOCK));
  }

  private static Tar.@Nullable Entry entry(byte[] header) throws BadSnapshotException {
    if (header.length < Tar.BLOCK) {
      throw cutShort();
    }
    try {
      return Tar.isEnd(header) ? null : Tar.entry(header);
    } catch (BadHeader e) {
      throw new BadSnapshotException(String.valueOf(e.getMessage()));
    }
  }
}
