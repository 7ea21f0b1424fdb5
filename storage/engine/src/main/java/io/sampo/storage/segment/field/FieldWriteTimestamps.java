package io.sampo.storage.segment.field;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.VectorValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The per-field write stamps of a row that differ from the row's own stamp, and the retained
/// vectors of a deleted point. Stored after the payload, little-endian.
///
/// | bytes | content |
/// |---|---|
/// | 1 | 1 if the payload as a whole has its own stamp |
/// | 0 or 28 | that stamp: peer, clock, tick, hybrid logical time |
/// | 4 | number of payload keys; each has a 4-byte length, UTF-8 name and stamp |
/// | 4 | number of vectors; each has a 4-byte field number, stamp and {@link DeletedPointVectorCodec} entry |
///
/// Vectors are identified by field number, so that stamps of a dropped vector do not apply to a
/// later one of the same name.
///
/// @param vectors the retained vectors of a deleted point, by name
public record FieldWriteTimestamps(PointWriteTimestamps stamps, Map<String, VectorValue> vectors) {
  private static final int STAMP_BYTES = 28;
  private static final byte[] NONE = {};

  /**
   * Encodes per-field write timestamps; the result is empty if all equal the row's own.
   *
   * @param hidden the vectors of a deleted point, which are stored here instead of in vector files
   */
  public static byte[] encode(
      PointWriteTimestamps stamps, Map<String, VectorValue> hidden, VectorSchema schema) {
    if (stamps.isPlain()) {
      return NONE;
    }
    var names = new ArrayList<byte[]>();
    int size = 1 + STAMP_BYTES + 2 * Integer.BYTES;
    for (var name : stamps.keys().keySet()) {
      var bytes = name.getBytes(StandardCharsets.UTF_8);
      names.add(bytes);
      size += Integer.BYTES + bytes.length + STAMP_BYTES;
    }
    var fields = new ArrayList<VectorField>();
    for (var field : schema.fields()) {
      if (stamps.vectors().containsKey(field.name())) {
        fields.add(field);
        size +=
            Integer.BYTES + STAMP_BYTES + DeletedPointVectorCodec.bytes(hidden.get(field.name()));
      }
    }
    var out = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    write(stamps, names, fields, hidden, out);
    return Arrays.copyOf(out.array(), out.position());
  }

  private static void write(
      PointWriteTimestamps stamps,
      List<byte[]> names,
      List<VectorField> fields,
      Map<String, VectorValue> hidden,
      ByteBuffer out) {
    var whole = stamps.payload();
    out.put((byte) (whole == null ? 0 : 1));
    if (whole != null) {
      put(whole, out);
    }
    out.putInt(names.size());
    var name = names.iterator();
    for (var stamp : stamps.keys().values()) {
      var bytes = name.next();
      out.putInt(bytes.length).put(bytes);
      put(stamp, out);
    }
    out.putInt(fields.size());
    for (var field : fields) {
      out.putInt(field.number());
      put(stamps.ofVector(field.name()), out);
      DeletedPointVectorCodec.put(hidden.get(field.name()), out);
    }
  }

  private static void put(Stamp stamp, ByteBuffer out) {
    out.putLong(stamp.peer().value())
        .putInt(stamp.clock())
        .putLong(stamp.tick())
        .putLong(stamp.hlt());
  }

  private static Stamp stamp(ByteBuffer in) {
    return new Stamp(new PeerId(in.getLong()), in.getInt(), in.getLong(), in.getLong());
  }

  /**
   * Decodes per-field write timestamps. {@code existence} is the timestamp of the point's latest
   * upsert or delete.
   */
  public static FieldWriteTimestamps decode(
      Stamp existence, boolean alive, byte[] fieldTimestamps, VectorSchema schema) {
    if (fieldTimestamps.length == 0) {
      return new FieldWriteTimestamps(
          new PointWriteTimestamps(existence, alive, null, Map.of(), Map.of()), Map.of());
    }
    var in = ByteBuffer.wrap(fieldTimestamps).order(ByteOrder.LITTLE_ENDIAN);
    var whole = in.get() == 0 ? null : stamp(in);
    var keys = new HashMap<String, Stamp>();
    for (int i = in.getInt(); i > 0; i--) {
      var name = new byte[DeletedPointVectorCodec.fitting(in.getInt(), 1, in)];
      in.get(name);
      keys.put(new String(name, StandardCharsets.UTF_8), stamp(in));
    }
    var vectors = new HashMap<String, Stamp>();
    var hidden = new HashMap<String, VectorValue>();
    for (int i = in.getInt(); i > 0; i--) {
      var field = schema.find(in.getInt());
      var stamp = stamp(in);
      var vector = DeletedPointVectorCodec.get(in);
      if (field != null) {
        vectors.put(field.name(), stamp);
        if (vector != null) {
          hidden.put(field.name(), vector);
        }
      }
    }
    return new FieldWriteTimestamps(
        new PointWriteTimestamps(existence, alive, whole, keys, vectors), hidden);
  }
}
