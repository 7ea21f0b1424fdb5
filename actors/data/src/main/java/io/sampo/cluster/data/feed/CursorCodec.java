package io.sampo.cluster.data.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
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

  interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  private CursorCodec() {}

  static String encode(byte format, Writer writer) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(format);
      writer.write(out);
      out.writeInt(Crc32c.of(bytes.toByteArray()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
  }

  static <T> T decode(byte format, String text, Reader<T> reader) {
    try {
      var bytes = Base64.getUrlDecoder().decode(text);
      int end = bytes.length - Integer.BYTES;
      if (end < 1
          || bytes[0] != format
          || ByteBuffer.wrap(bytes).getInt(end) != Crc32c.of(bytes, 0, end)) {
        throw new RejectedException(MALFORMED);
      }
      var in = new DataInputStream(new ByteArrayInputStream(bytes, 1, end - 1));
      var cursor = reader.read(in);
      if (in.available() > 0) {
        throw new RejectedException(MALFORMED);
      }
      return cursor;
    } catch (IOException | IllegalArgumentException | BufferUnderflowException _) {
      throw new RejectedException(MALFORMED);
    }
  }

  static void write(FeedCursor cursor, DataOutputStream out) throws IOException {
    out.writeLong(cursor.collection().getMostSignificantBits());
    out.writeLong(cursor.collection().getLeastSignificantBits());
    out.writeLong(cursor.index());
    var keys = cursor.keys();
    long vectorVersion = cursor.vectorVersion();
    out.writeByte((keys == null ? 0 : HAS_KEYS) | (vectorVersion == 0 ? 0 : HAS_VECTOR_VERSION));
    if (vectorVersion != 0) {
      out.writeLong(vectorVersion);
    }
    if (keys != null) {
      out.writeInt(keys.size());
      for (var key : keys) {
        writeKey(key, out);
      }
    }
    out.writeLong(cursor.migration().ring());
    out.writeInt(cursor.positions().size());
    for (var position : cursor.positions().entrySet()) {
      var log = position.getKey();
      out.writeInt(log.shard().value());
      out.writeLong(log.incarnation());
      writeKey(log.key(), out);
      writeVersions(position.getValue(), out);
      var unconfirmed = cursor.migration().unconfirmed().get(log);
      out.writeBoolean(unconfirmed != null);
      if (unconfirmed != null) {
        writeVersions(unconfirmed, out);
      }
    }
  }

  static FeedCursor readCursor(DataInputStream in) throws IOException {
    var collection = new UUID(in.readLong(), in.readLong());
    long index = in.readLong();
    int flags = in.readByte();
    long vectorVersion = (flags & HAS_VECTOR_VERSION) == 0 ? 0 : in.readLong();
    Set<ShardKey> keys = null;
    if ((flags & HAS_KEYS) != 0) {
      keys = new LinkedHashSet<>();
      for (int left = in.readInt(); left > 0; left--) {
        keys.add(Optional.ofNullable(readKey(in)).orElseThrow(IllegalArgumentException::new));
      }
    }
    long ring = in.readLong();
    var positions = new TreeMap<ShardLog, VersionVector>();
    var unconfirmed = new HashMap<ShardLog, VersionVector>();
    for (int left = in.readInt(); left > 0; left--) {
      var log = new ShardLog(new ShardId(in.readInt()), in.readLong(), readKey(in));
      if (keys != null && !keys.contains(log.key())) {
        // A client's rights are checked against the keys, so no log may belong to another key.
        throw new RejectedException(MALFORMED);
      }
      positions.put(log, readVersions(in));
      if (in.readBoolean()) {
        unconfirmed.put(log, readVersions(in));
      }
    }
    return new FeedCursor(
        collection, index, keys, positions, new MigrationCheck(ring, unconfirmed), vectorVersion);
  }

  static void writeVersions(VersionVector versions, DataOutputStream out) throws IOException {
    writeBytes(VersionVectorCodec.write(versions), out);
  }

  static VersionVector readVersions(DataInputStream in) throws IOException {
    var bytes = readBytes(in);
    if (bytes.length > MAX_VERSIONS_BYTES) {
      throw new RejectedException(MALFORMED);
    }
    return VersionVectorCodec.read(bytes);
  }

  static void writeText(String text, DataOutputStream out) throws IOException {
    writeBytes(text.getBytes(UTF_8), out);
  }

  static String readText(DataInputStream in) throws IOException {
    return new String(readBytes(in), UTF_8);
  }

  static void writeId(@Nullable PointId id, DataOutputStream out) throws IOException {
    switch (id) {
      case null -> out.writeByte(ABSENT);
      case PointId.Num(var number) -> {
        out.writeByte(NUMBER);
        out.writeLong(number);
      }
      case PointId.Uuid(var high, var low) -> {
        out.writeByte(UUID_ID);
        out.writeLong(high);
        out.writeLong(low);
      }
    }
  }

  static @Nullable PointId readId(DataInputStream in) throws IOException {
    byte kind = in.readByte();
    if (kind == ABSENT) {
      return null;
    }
    return kind == NUMBER
        ? PointId.num(in.readLong())
        : new PointId.Uuid(in.readLong(), in.readLong());
  }

  private static void writeKey(@Nullable ShardKey key, DataOutputStream out) throws IOException {
    switch (key) {
      case null -> out.writeByte(ABSENT);
      case ShardKey.Num(var number) -> {
        out.writeByte(NUMBER);
        out.writeLong(number);
      }
      case ShardKey.Name(var name) -> {
        out.writeByte(NAME);
        writeText(name, out);
      }
    }
  }

  private static @Nullable ShardKey readKey(DataInputStream in) throws IOException {
    byte kind = in.readByte();
    if (kind == ABSENT) {
      return null;
    }
    return kind == NUMBER ? new ShardKey.Num(in.readLong()) : new ShardKey.Name(readText(in));
  }

  private static void writeBytes(byte[] bytes, DataOutputStream out) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length > in.available()) {
      throw new EOFException();
    }
    return in.readNBytes(length);
  }
}
