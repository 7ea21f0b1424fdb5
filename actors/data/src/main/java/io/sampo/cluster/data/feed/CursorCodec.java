package io.sampo.cluster.data.feed;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes cursors as Base64 of a format byte, their fields and a CRC32C. */
final class CursorCodec {
  static final Rejection MALFORMED =
      new Rejection.BadRequest("the cursor is malformed; pass it exactly as a response gave it");

  /**
   * The limit of an encoded version vector. Each start of a replica can add a writer to it, and
   * this fits 10,000 of them.
   */
  private static final int MAX_VERSIONS_BYTES = 256 << 10;

  private static final byte ABSENT = 0;
  private static final byte NUMBER = 1;
  private static final byte NAME = 2;
  private static final byte UUID_ID = 3;

  private static final int HAS_KEYS = 1;

  /** The flag of a cursor with a vector version. */
  private static final int HAS_VECTOR_VERSION = 2;

  private CursorCodec() {}

  static String encode(byte format, Consumer<ByteWriter> writer) {
    var out = new ByteWriter().int8(format);
    writer.accept(out);
    out.int32(Crc32c.of(out.toBytes()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes());
  }

  static <T> T decode(byte format, String text, Function<ByteReader, T> reader) {
    try {
      var bytes = Base64.getUrlDecoder().decode(text);
      int end = bytes.length - Integer.BYTES;
      if (end < 1
          || bytes[0] != format
          || ByteBuffer.wrap(bytes).getInt(end) != Crc32c.of(bytes, 0, end)) {
        throw new RejectedException(MALFORMED);
      }
      var in = new ByteReader(ByteBuffer.wrap(bytes, 1, end - 1));
      var cursor = reader.apply(in);
      in.end();
      return cursor;
    } catch (IllegalArgumentException | BufferUnderflowException _) {
      throw new RejectedException(MALFORMED);
    }
  }

  static void write(FeedCursor cursor, ByteWriter out) {
    out.uuid(cursor.collection()).int64(cursor.index());
    var keys = cursor.keys();
    long vectorVersion = cursor.vectorVersion();
    out.int8((keys == null ? 0 : HAS_KEYS) | (vectorVersion == 0 ? 0 : HAS_VECTOR_VERSION));
    if (vectorVersion != 0) {
      out.int64(vectorVersion);
    }
    if (keys != null) {
      out.list(keys, key -> writeKey(key, out));
    }
    out.int64(cursor.migration().ring());
    out.int32(cursor.positions().size());
    for (var position : cursor.positions().entrySet()) {
      var log = position.getKey();
      out.int32(log.shard().value()).int64(log.incarnation());
      writeKey(log.key(), out);
      writeVersions(position.getValue(), out);
      var unconfirmed = cursor.migration().unconfirmed().get(log);
      out.flag(unconfirmed != null);
      if (unconfirmed != null) {
        writeVersions(unconfirmed, out);
      }
    }
  }

  static FeedCursor readCursor(ByteReader in) {
    var collection = in.uuid();
    long index = in.int64();
    int flags = in.int8();
    long vectorVersion = (flags & HAS_VECTOR_VERSION) == 0 ? 0 : in.int64();
    Set<ShardKey> keys = null;
    if ((flags & HAS_KEYS) != 0) {
      keys = new LinkedHashSet<>();
      for (int left = in.int32(); left > 0; left--) {
        keys.add(Optional.ofNullable(readKey(in)).orElseThrow(IllegalArgumentException::new));
      }
    }
    long ring = in.int64();
    var positions = new TreeMap<ShardLog, VersionVector>();
    var unconfirmed = new HashMap<ShardLog, VersionVector>();
    for (int left = in.int32(); left > 0; left--) {
      var log = new ShardLog(new ShardId(in.int32()), in.int64(), readKey(in));
      if (keys != null && !keys.contains(log.key())) {
        // A client's rights are checked against the keys, so no log may belong to another key.
        throw new RejectedException(MALFORMED);
      }
      positions.put(log, readVersions(in));
      if (in.flag()) {
        unconfirmed.put(log, readVersions(in));
      }
    }
    return new FeedCursor(
        collection, index, keys, positions, new MigrationCheck(ring, unconfirmed), vectorVersion);
  }

  static void writeVersions(VersionVector versions, ByteWriter out) {
    out.block(VersionVectorCodec.write(versions));
  }

  static VersionVector readVersions(ByteReader in) {
    var bytes = in.block();
    if (bytes.length > MAX_VERSIONS_BYTES) {
      throw new RejectedException(MALFORMED);
    }
    return VersionVectorCodec.read(bytes);
  }

  static void writeId(@Nullable PointId id, ByteWriter out) {
    switch (id) {
      case null -> out.int8(ABSENT);
      case PointId.Num(var number) -> out.int8(NUMBER).int64(number);
      case PointId.Uuid(var high, var low) -> out.int8(UUID_ID).int64(high).int64(low);
    }
  }

  static @Nullable PointId readId(ByteReader in) {
    byte kind = in.int8();
    if (kind == ABSENT) {
      return null;
    }
    return kind == NUMBER ? PointId.num(in.int64()) : new PointId.Uuid(in.int64(), in.int64());
  }

  private static void writeKey(@Nullable ShardKey key, ByteWriter out) {
    switch (key) {
      case null -> out.int8(ABSENT);
      case ShardKey.Num(var number) -> out.int8(NUMBER).int64(number);
      case ShardKey.Name(var name) -> out.int8(NAME).text(name);
    }
  }

  private static @Nullable ShardKey readKey(ByteReader in) {
    byte kind = in.int8();
    if (kind == ABSENT) {
      return null;
    }
    return kind == NUMBER ? new ShardKey.Num(in.int64()) : new ShardKey.Name(in.text());
  }
}
