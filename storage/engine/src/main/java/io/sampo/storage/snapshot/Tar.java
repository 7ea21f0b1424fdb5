package io.sampo.storage.snapshot;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.apache.commons.compress.archivers.zip.ZipEncoding;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;

/**
 * The subset of tar that snapshots use: regular files with ustar headers, and GNU's binary sizes
 * from 8 GiB on. Owner and time are zero, so that the same files give the same archive.
 *
 * <p>Commons Compress encodes and parses the headers. Its streams are not used, because they read
 * the extension headers of an untrusted archive into memory without a limit.
 */
final class Tar {
  static final int BLOCK = TarConstants.DEFAULT_RCDSIZE;

  private static final String DAMAGED = "it is no tar archive, or a damaged one";
  private static final ZipEncoding UTF_8 = ZipEncodingHelper.getZipEncoding(StandardCharsets.UTF_8);

  private Tar() {}

  /** The name and length of a file in an archive. */
  record Entry(String name, long lengthBytes) {
    /** Returns the number of zero bytes that pad the file to a whole tar block. */
    int padding() {
      return (int) (-lengthBytes & (BLOCK - 1));
    }
  }

  static byte[] header(Entry entry) {
    if (entry.name().getBytes(StandardCharsets.UTF_8).length > TarConstants.NAMELEN) {
      throw new IllegalArgumentException("too long for an archive: " + entry.name());
    }
    var file = new TarArchiveEntry(entry.name(), /* preserveAbsolutePath= */ true);
    file.setSize(entry.lengthBytes());
    file.setModTime(0);
    var header = new byte[BLOCK];
    try {
      file.writeEntryHeader(header, UTF_8, /* starMode= */ true);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot encode the name " + entry.name(), e);
    }
    return header;
  }

  /** Returns true for the all-zero block that ends a tar archive. */
  static boolean isEnd(byte[] block) {
    return Arrays.equals(block, new byte[BLOCK]);
  }

  /** Parses the header of a regular file, and rejects any other block. */
  static Entry entry(byte[] header) throws BadSnapshotException {
    TarArchiveEntry file;
    try {
      file = new TarArchiveEntry(header, UTF_8);
    } catch (IOException | IllegalArgumentException _) {
      throw new BadSnapshotException(DAMAGED);
    }
    if (!file.isCheckSumOK()) {
      throw new BadSnapshotException(DAMAGED);
    }
    if (file.getLinkFlag() != TarConstants.LF_NORMAL
        && file.getLinkFlag() != TarConstants.LF_OLDNORM) {
      throw new BadSnapshotException("it holds something else than files");
    }
    return new Entry(name(header), file.getSize());
  }

  /**
   * Returns the name field (at most 100 bytes) of any tar header, without validating the header.
   */
  static String name(byte[] header) {
    return TarUtils.parseName(header, 0, TarConstants.NAMELEN);
  }
}
