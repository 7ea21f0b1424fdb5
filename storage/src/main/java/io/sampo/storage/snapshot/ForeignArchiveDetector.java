package io.sampo.storage.snapshot;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** Recognizes files that users mistake for Sampo snapshots, for a specific error message. */
final class ForeignArchiveDetector {
  /** The first tar entry of a Qdrant collection, shard or full snapshot. */
  private static final Pattern QDRANT_ENTRY =
      Pattern.compile(
          "(\\./)?(\\d+/?|(\\d+/)?((segments|wal)(/.*)?|(newest_clocks|oldest_clocks|replica_state"
              + "|shard_config|config|payload_index|shard_key_mapping)\\.json|version\\.info)"
              + "|[^/]+\\.snapshot)");

  private ForeignArchiveDetector() {}

  /**
   * Throws if the file is a Qdrant snapshot or gzip-compressed; only gzip input is read further.
   *
   * @param block the first bytes of the file
   * @param rest the remaining bytes; not closed
   */
  static void reject(byte[] block, InputStream rest) throws BadSnapshotException {
    boolean gzip = block.length > 1 && block[0] == 0x1F && block[1] == (byte) 0x8B;
    var header = gzip ? inflate(block, rest) : block;
    if (header.length == Tar.BLOCK && QDRANT_ENTRY.matcher(Tar.name(header)).matches()) {
      throw new BadSnapshotException(
          "it is a snapshot of Qdrant, and Sampo cannot restore Qdrant's snapshots. Restore it in"
              + " Qdrant and copy the points through the API");
    }
    if (gzip) {
      throw new BadSnapshotException("it is compressed with gzip; decompress it first");
    }
  }

  /** Returns the first decompressed block, or an empty array on failure. */
  private static byte[] inflate(byte[] block, InputStream rest) {
    // Two tar blocks of gzip input suffice to decompress the first one, with its Huffman tables.
    try (var in =
        new GZIPInputStream(
            new SequenceInputStream(
                new ByteArrayInputStream(block),
                new ByteArrayInputStream(rest.readNBytes(2 * Tar.BLOCK))))) {
      return in.readNBytes(Tar.BLOCK);
    } catch (IOException _) {
      return new byte[0];
    }
  }
}
