package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorParams;
import java.util.Locale;
import java.util.Optional;

/**
 * Qdrant's storage format for dense vectors: one fixed-size record per vector. A multivector takes
 * several consecutive records.
 */
public record DenseVectorStorageFormat(
    int size, Distance distance, boolean multivector, Datatype datatype)
    implements VectorStorageFormat {
  public static DenseVectorStorageFormat of(ParsedJsonValue params) {
    var datatype = params.get("datatype");
    return new DenseVectorStorageFormat(
        (int) params.get("size").integer(1, VectorParams.MAX_SIZE),
        constant(Distance.class, params.get("distance")),
        !params.get("multivector_config").isNull(),
        datatype.isNull() ? Datatype.FLOAT32 : constant(Datatype.class, datatype));
  }

  private static <E extends Enum<E>> E constant(Class<E> type, ParsedJsonValue word) {
    try {
      return Enum.valueOf(type, word.text().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException _) {
      throw UnreadableQdrantDataException.unsupported(
          word.path(), "the " + word.name() + " `" + word.text() + "`");
    }
  }

  boolean isTurbo() {
    return switch (datatype) {
      case FLOAT32, FLOAT16, UINT8 -> false;
      case TURBO4, TURBO8, TURBO16 -> true;
    };
  }

  int elementBits() {
    return switch (datatype) {
      case FLOAT32 -> 32;
      case FLOAT16, TURBO16 -> 16;
      case UINT8, TURBO8 -> 8;
      case TURBO4 -> 4;
    };
  }

  int recordBytes() {
    return Math.ceilDiv(size * elementBits(), Byte.SIZE)
        + (isTurbo() ? TurboQuant.trailerBytes(distance) : 0);
  }

  @Override
  public VectorValue decode(SourceFile stored) {
    int records = (int) (stored.size() / recordBytes());
    stored.require(
        stored.size() % recordBytes() == 0 && (multivector ? records > 0 : records == 1),
        "a vector has the wrong length");
    var values = new float[records * size];
    var in = stored.read(0, (int) stored.size());
    switch (datatype) {
      case FLOAT32 -> in.asFloatBuffer().get(values);
      case FLOAT16 -> {
        for (int i = 0; i < values.length; i++) {
          values[i] = Float.float16ToFloat(in.getShort());
        }
      }
      case UINT8 -> {
        for (int i = 0; i < values.length; i++) {
          values[i] = Byte.toUnsignedInt(in.get());
        }
      }
      case TURBO4, TURBO8, TURBO16 -> {
        for (int at = 0; at < values.length; at += size) {
          TurboQuant.decode(this, in, values, at);
        }
      }
    }
    return multivector ? new VectorValue.Multi(values, size) : new VectorValue.Dense(values);
  }

  @Override
  public Optional<VectorValue> accept(VectorValue written) {
    return switch (written) {
      case VectorValue.Dense(var values) when values.length == size ->
          Optional.of(multivector ? new VectorValue.Multi(values, size) : written);
      case VectorValue.Multi(_, var dimension) when multivector && dimension == size ->
          Optional.of(written);
      case VectorValue.Dense _, VectorValue.Multi _, VectorValue.Sparse _, VectorValue.Pending _ ->
          Optional.empty();
    };
  }
}
