package io.sampo.storage.segment.field;

import io.sampo.runtime.ByteWriter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.VectorValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The per-field write stamps of a row that differ from the row's own stamp, and the retained
/// vectors of a deleted point. Stored after the payload, little-endian.
///
/// | bytes | content |
/// |---|---|
/// | 1 | 1 if the payload as a whole has its own stamp |
/// | 0 or 28 | that stamp: peer, clock, tick, hybrid logical time |
/// | 4 | number of payload keys; each has a 4-byte length, UTF-8 name and stamp |
/// | 4 | number of vectors; each has a 4-byte field number, stamp and tagged value |
///
/// | 4-byte tag | followed by |
/// |---|---|
/// | -1: no vector, or stored in the row's slot | nothing |
/// | -2: sparse | 4-byte count, the indices, the weights |
/// | -3: multivector | 4-byte dimension, 4-byte count, all float32 values |
/// | otherwise dense; the tag is the dimension | the float32 values |
///
/// Vectors are identified by field number, so that stamps of a dropped vector do not apply to a
/// later one of the same name.
///
/// @param vectors the retained vectors of a deleted point, by name
public record FieldWriteTimestamps(PointWriteTimestamps stamps, Map<String, VectorValue> vectors) {
  private static final byte[] NONE = {};
  private static final int NO_VECTOR = -1;
  private static final int SPARSE = -2;
  private static final int MULTI = -3;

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
      put(hidden.get(field.name()), out);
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
      var name = new byte[fitting(in.getInt(), 1, in)];
      in.get(name);
      keys.put(new String(name, StandardCharsets.UTF_8), stamp(in));
    }
    var vectors = new HashMap<String, Stamp>();
    var hidden = new HashMap<String, VectorValue>();
    for (int i = in.getInt(); i > 0; i--) {
      var field = schema.find(in.getInt());
      var stamp = stamp(in);
      var vector = vector(in);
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

  private static void put(@Nullable VectorValue vector, ByteWriter out) {
    switch (vector) {
      case null -> out.int32(NO_VECTOR);
      case VectorValue.Dense(var values) -> put(values, out.int32(values.length));
      case VectorValue.Sparse(var indices, var values) -> {
        out.int32(SPARSE).int32(indices.length);
        Arrays.stream(indices).forEach(out::int32);
        put(values, out);
      }
      case VectorValue.Pending pending -> throw pending.unresolved();
      case VectorValue.Multi(var flat, var dimension) ->
          put(flat, out.int32(MULTI).int32(dimension).int32(flat.length));
    }
  }

  private static void put(float[] values, ByteWriter out) {
    for (float value : values) {
      out.int32(Float.floatToRawIntBits(value));
    }
  }

  private static @Nullable VectorValue vector(ByteBuffer in) {
    int kind = in.getInt();
    return switch (kind) {
      case NO_VECTOR -> null;
      case SPARSE -> {
        var indices = new int[fitting(in.getInt(), Integer.BYTES, in)];
        in.asIntBuffer().get(indices);
        in.position(in.position() + indices.length * Integer.BYTES);
        yield new VectorValue.Sparse(indices, floats(indices.length, in));
      }
      case MULTI -> {
        int dimension = in.getInt();
        yield new VectorValue.Multi(floats(in.getInt(), in), dimension);
      }
      default -> new VectorValue.Dense(floats(kind, in));
    };
  }

  /**
   * Checks that the buffer has enough bytes left for {@code count} elements, and returns the count.
   */
  private static int fitting(int count, int elementBytes, ByteBuffer in) {
    if (count < 0 || count > in.remaining() / elementBytes) {
      throw new IllegalArgumentException("the field timestamps of a row are truncated");
    }
    return count;
  }

  private static float[] floats(int count, ByteBuffer in) {
    var values = new float[fitting(count, Float.BYTES, in)];
    in.asFloatBuffer().get(values);
    in.position(in.position() + count * Float.BYTES);
    return values;
  }
}
