package io.sampo.storage.snapshot;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** Recognises files that users mistake for snapshots of Sampo, so that the error can say so. */
final class ForeignArchives {
  /** The first entry of a snapshot of Qdrant: of a collection, a shard or a whole node. */
  private static final Pattern QDRANT_ENTRY =
      Pattern.compile(
          "(\\./)?(\\d+/?|(\\d+/)?((segments|wal)(/.*)?|(newest_clocks|oldest_clocks|replica_state"
              + "|shard_config|config|payload_index|shard_key_mapping)\\.json|version\\.info)"
              + "|[^/]+\\.snapshot)");

  private ForeignArchives() {}

  /**
   * Fails for a snapshot of Qdrant and for a compressed file; reads nothing otherwise.
   *
   * @param block the first bytes of the file
   * @param rest the bytes that follow; not closed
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

  /** The first block of the content; empty if it cannot be read. */
  private static byte[] inflate(byte[] block, InputStream rest) {
    // Twice the block is more than deflate needs to encode it, its Huffman tables included.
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
