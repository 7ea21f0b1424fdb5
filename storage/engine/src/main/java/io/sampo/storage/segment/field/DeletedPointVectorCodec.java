package io.sampo.storage.segment.field;

import io.sampo.runtime.ByteWriter;
import io.sampo.storage.model.VectorValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Encodes the vectors that {@link FieldWriteTimestamps} retain for deleted points. Little-endian.
///
/// | 4-byte tag | followed by |
/// |---|---|
/// | -1: no vector, or stored in the row's slot | nothing |
/// | -2: sparse | 4-byte count, the indices, the weights |
/// | -3: multivector | 4-byte dimension, 4-byte count, all float32 values |
/// | otherwise dense; the tag is the dimension | the float32 values |
final class DeletedPointVectorCodec {
  private static final int NONE = -1;
  private static final int SPARSE = -2;
  private static final int MULTI = -3;

  private DeletedPointVectorCodec() {}

  static void put(@Nullable VectorValue vector, ByteWriter out) {
    switch (vector) {
      case null -> out.int32(NONE);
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

  static @Nullable VectorValue get(ByteBuffer in) {
    int kind = in.getInt();
    return switch (kind) {
      case NONE -> null;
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
  static int fitting(int count, int elementBytes, ByteBuffer in) {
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
