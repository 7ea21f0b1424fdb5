package io.sampo.storage.segment.field;

import io.sampo.runtime.ByteWriter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.VectorValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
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
    var out = ByteWriter.littleEndian();
    var whole = stamps.payload();
    out.flag(whole != null);
    if (whole != null) {
      put(whole, out);
    }
    out.list(stamps.keys().entrySet(), key -> put(key.getValue(), out.text(key.getKey())));
    var fields =
        schema.fields().stream()
            .filter(field -> stamps.vectors().containsKey(field.name()))
            .toList();
    out.int32(fields.size());
    for (var field : fields) {
      put(stamps.ofVector(field.name()), out.int32(field.number()));
      DeletedPointVectorCodec.put(hidden.get(field.name()), out);
    }
    return out.toBytes();
  }

  private static void put(Stamp stamp, ByteWriter out) {
    out.int64(stamp.peer().value()).int32(stamp.clock()).int64(stamp.tick()).int64(stamp.hlt());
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
