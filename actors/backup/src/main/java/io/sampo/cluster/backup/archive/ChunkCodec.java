package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.Origin;
import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.operation.OperationSizeEstimator;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored form of a chunk, big-endian. The header has its own checksum, so that it can be read
/// alone.
///
/// | Part | Content |
/// |---|---|
/// | Prefix | Format, length and CRC32C of the header: 4 bytes each |
/// | Header | JSON: the cursor, the definitions, and the shards with their numbers of operations |
/// | Operations | Each: time (8 bytes), origin (1), vector version (8, if the origin's high bit is set), length (4), and the record of the WAL |
/// | Checksum | CRC32C of all earlier bytes |
final class ChunkCodec {
  static final int PREFIX_BYTES = 3 * Integer.BYTES;

  private static final int FORMAT = 1;
  private static final int FRAME_BYTES = 2 * Long.BYTES + 1 + Integer.BYTES;

  private static final int HAS_VECTOR_VERSION = 0x80;

  record Header(String cursor, List<Chunk.Definition> definitions, List<Shard> shards) {}

  record Shard(int id, long incarnation, @Nullable ShardKey key, int operations) {}

  private ChunkCodec() {}

  static long estimateBytes(FeedOperation operation) {
    return FRAME_BYTES + OperationSizeEstimator.estimateBytes(operation.update());
  }

  static long estimateBytes(byte[] header, Chunk chunk) {
    return header.length + chunk.operations().mapToLong(ChunkCodec::estimateBytes).sum();
  }

  static byte[] write(Chunk chunk) {
    var header = header(chunk);
    return OperationCodec.bytes(estimateBytes(header, chunk), out -> write(header, chunk, out));
  }

  static byte[] header(Chunk chunk) {
    var shards =
        chunk.sections().stream()
            .map(section ->
                new Shard(
                    section.log().shard().value(),
                    section.log().incarnation(),
                    section.log().key(),
                    section.operations().size()))
            .toList();
    return CatalogCodec.write(
        new Header(chunk.cursor(), chunk.definitions(), shards), Header.class);
  }

  /** Writes a chunk, with its {@link #header}, to the start of a buffer. */
  static void write(byte[] header, Chunk chunk, ByteBuffer out) {
    out.putInt(FORMAT).putInt(header.length).putInt(Crc32c.of(header)).put(header);
    chunk.operations().forEach(operation -> write(operation, out));
    out.putInt(Crc32c.of(out.slice(0, out.position())));
  }

  private static void write(FeedOperation operation, ByteBuffer out) {
    out.putLong(operation.time().toEpochMilli());
    if (operation.vectorVersion() == 0) {
      out.put(operation.origin().code());
    } else {
      out.put((byte) (operation.origin().code() | HAS_VECTOR_VERSION))
          .putLong(operation.vectorVersion());
    }
    out.putInt(0);
    int start = out.position();
    OperationCodec.write(operation.update(), operation.stamp(), 0, out);
    out.putInt(start - Integer.BYTES, out.position() - start);
  }

  /** Returns the checksum at the end of a whole chunk. */
  static int checksum(byte[] bytes) {
    return checksum(ByteBuffer.wrap(bytes));
  }

  static int checksum(ByteBuffer bytes) {
    return bytes.getInt(bytes.limit() - Integer.BYTES);
  }

  /** Returns the length of prefix and header, given at least the prefix. */
  static long headerEnd(byte[] start) throws BadSnapshotException {
    if (start.length < PREFIX_BYTES) {
      throw new BadSnapshotException("it is truncated");
    }
    var in = ByteBuffer.wrap(start);
    if (in.getInt() != FORMAT) {
      throw new BadSnapshotException("it is damaged, or written by a later version of Sampo");
    }
    return PREFIX_BYTES + Integer.toUnsignedLong(in.getInt());
  }

  static Header readHeader(byte[] start) throws BadSnapshotException {
    long end = headerEnd(start);
    if (end > start.length
        || ByteBuffer.wrap(start).getInt(2 * Integer.BYTES)
            != Crc32c.of(start, PREFIX_BYTES, (int) end - PREFIX_BYTES)) {
      throw new BadSnapshotException("its header does not match its checksum");
    }
    try {
      return CatalogCodec.read(Arrays.copyOfRange(start, PREFIX_BYTES, (int) end), Header.class);
    } catch (UncheckedIOException e) {
      throw new BadSnapshotException(String.valueOf(e.getMessage()));
    }
  }

  static Chunk read(byte[] bytes) throws BadSnapshotException {
    var header = readHeader(bytes);
    if (checksum(bytes) != Crc32c.of(bytes, 0, bytes.length - Integer.BYTES)) {
      throw new BadSnapshotException("it does not match its checksum");
    }
    var in = ByteBuffer.wrap(bytes).position((int) headerEnd(bytes));
    var sections = new ArrayList<Chunk.Section>();
    for (var shard : header.shards()) {
      var operations = new ArrayList<FeedOperation>();
      while (operations.size() < shard.operations()) {
        operations.add(readOperation(in));
      }
      var log = new ShardLog(new ShardId(shard.id()), shard.incarnation(), shard.key());
      sections.add(new Chunk.Section(log, operations));
    }
    return new Chunk(header.cursor(), header.definitions(), sections);
  }

  private static FeedOperation readOperation(ByteBuffer in) {
    var time = Instant.ofEpochMilli(in.getLong());
    int code = Byte.toUnsignedInt(in.get());
    var origin = Origin.ofCode(code & ~HAS_VECTOR_VERSION);
    long vectorVersion = (code & HAS_VECTOR_VERSION) == 0 ? 0 : in.getLong();
    int length = in.getInt();
    var logged = OperationCodec.read(in.slice(in.position(), length));
    in.position(in.position() + length);
    return new FeedOperation(logged.stamp(), logged.operation(), origin, time, vectorVersion);
  }
}
