package io.sampo.storage.operation;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadKeyEdit;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.VectorVersions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one operation in the format of {@link OperationCodec}. Every length is checked against
 * the remaining bytes before memory is allocated.
 */
final class OperationReader {
  private final ByteBuffer in;
  private final List<String> names = new ArrayList<>();

  OperationReader(ByteBuffer source) {
    this.in = source.duplicate().order(ByteOrder.LITTLE_ENDIAN);
  }

  LoggedOperation read() {
    int version = octet("version");
    if (version != OperationWireCodes.VERSION) {
      throw new OperationFormatException(
          "operation format %d is not known to this build".formatted(version));
    }
    int code = octet("code");
    long number = number();
    var stamp = stamp();
    var operation = body(code);
    if (in.hasRemaining()) {
      throw new OperationFormatException(
          "%d bytes after the end of the operation".formatted(in.remaining()));
    }
    return new LoggedOperation(number, stamp, operation);
  }

  private UpdateOperation body(int code) {
    return switch (code) {
      case OperationWireCodes.UPSERT -> new UpdateOperation.Upsert(list(this::point));
      case OperationWireCodes.DELETE_POINTS -> new UpdateOperation.DeletePoints(ids());
      case OperationWireCodes.UPDATE_VECTORS ->
          new UpdateOperation.UpdateVectors(list(this::pointVectors));
      case OperationWireCodes.DELETE_VECTORS ->
          new UpdateOperation.DeleteVectors(ids(), list(this::text));
      case OperationWireCodes.SET_PAYLOAD ->
          new UpdateOperation.SetPayload(ids(), payload(), nullable(this::path));
      case OperationWireCodes.OVERWRITE_PAYLOAD ->
          new UpdateOperation.OverwritePayload(ids(), payload());
      case OperationWireCodes.DELETE_PAYLOAD ->
          new UpdateOperation.DeletePayload(ids(), list(this::path));
      case OperationWireCodes.CLEAR_PAYLOAD -> new UpdateOperation.ClearPayload(ids());
      case OperationWireCodes.CREATE_FIELD_INDEX ->
          new UpdateOperation.CreateFieldIndex(path(), schema());
      case OperationWireCodes.DELETE_FIELD_INDEX -> new UpdateOperation.DeleteFieldIndex(path());
      case OperationWireCodes.CREATE_VECTOR_NAME ->
          new UpdateOperation.CreateVectorName(text(), newVector());
      case OperationWireCodes.DELETE_VECTOR_NAME -> new UpdateOperation.DeleteVectorName(text());
      case OperationWireCodes.PUT_PAYLOAD_KEYS ->
          new UpdateOperation.PutPayloadKeys(list(this::payloadKeys));
      case OperationWireCodes.MERGE_POINTS -> new UpdateOperation.MergePoints(list(this::state));
      case OperationWireCodes.RESET -> new UpdateOperation.Reset();
      case OperationWireCodes.SET_SCHEMA ->
          new UpdateOperation.SetSchema(
              new ShardSchema(
                  map(this::text, () -> newVector().shape()),
                  new VectorVersions(number(), number(), map(this::text, this::number)),
                  map(this::path, this::schema)));
      default -> throw unknown("operation", code);
    };
  }

  private <K, V> Map<K, V> map(Supplier<K> key, Supplier<V> value) {
    var map = new LinkedHashMap<K, V>();
    for (int left = count("map"); left > 0; left--) {
      map.put(key.get(), value.get());
    }
    return map;
  }

  private Stamp stamp() {
    need(28, "stamp");
    return new Stamp(new PeerId(in.getLong()), in.getInt(), in.getLong(), in.getLong());
  }

  private PayloadKeyEdit payloadKeys() {
    return new PayloadKeyEdit(id(), payload(), list(this::text));
  }

  private ReplicatedPoint state() {
    var id = id();
    var stamps =
        new PointWriteTimestamps(
            stamp(),
            flag(),
            nullable(this::stamp),
            map(this::text, this::stamp),
            map(this::vectorName, this::stamp));
    return new ReplicatedPoint(id, stamps, payload(), vectors());
  }

  private List<PointId> ids() {
    return list(this::id);
  }

  private Point point() {
    return new Point(id(), vectors(), payload());
  }

  private PointVectors pointVectors() {
    return new PointVectors(id(), vectors());
  }

  private PointId id() {
    int code = octet("id");
    return switch (code) {
      case OperationWireCodes.ID_NUMBER -> new PointId.Num(need(8, "id").getLong());
      case OperationWireCodes.ID_UUID -> new PointId.Uuid(need(16, "id").getLong(), in.getLong());
      default -> throw unknown("id", code);
    };
  }

  private Map<String, VectorValue> vectors() {
    int size = count("vectors");
    if (size == 0) {
      return Map.of();
    }
    if (size == 1) {
      return Map.of(vectorName(), vector());
    }
    var vectors = new LinkedHashMap<String, VectorValue>();
    for (int i = 0; i < size; i++) {
      vectors.put(vectorName(), vector());
    }
    return Collections.unmodifiableMap(vectors);
  }

  private String vectorName() {
    int number = lengthOf("vector name");
    if (number < names.size()) {
      return names.get(number);
    }
    if (number > names.size()) {
      throw unknown("vector name", number);
    }
    String name = text();
    names.add(name);
    return name;
  }

  private VectorValue vector() {
    int code = octet("vector");
    return switch (code) {
      case OperationWireCodes.VECTOR_DENSE -> new VectorValue.Dense(floats());
      case OperationWireCodes.VECTOR_SPARSE -> new VectorValue.Sparse(indices(), floats());
      case OperationWireCodes.VECTOR_MULTI -> {
        int dimension = lengthOf("vector");
        yield new VectorValue.Multi(floats(), dimension);
      }
      default -> throw unknown("vector", code);
    };
  }

  private float[] floats() {
    var values = new float[words()];
    in.asFloatBuffer().get(values);
    in.position(in.position() + values.length * Float.BYTES);
    return values;
  }

  private int[] indices() {
    var values = new int[words()];
    in.asIntBuffer().get(values);
    in.position(in.position() + values.length * Integer.BYTES);
    return values;
  }

  private int words() {
    int words = lengthOf("vector");
    if (in.remaining() / Float.BYTES < words) {
      throw truncated("vector");
    }
    return words;
  }

  private Payload payload() {
    int length = count("payload");
    if (length == 1 && in.get(in.position()) == Payload.EMPTY.cbor()[0]) {
      in.get();
      return Payload.EMPTY;
    }
    return new Payload(bytes(length));
  }

  private JsonPath path() {
    return new JsonPath(text(), list(this::step));
  }

  private JsonPath.Step step() {
    int code = octet("path");
    return switch (code) {
      case OperationWireCodes.STEP_KEY -> new JsonPath.Step.Key(text());
      case OperationWireCodes.STEP_INDEX -> new JsonPath.Step.Index(need(4, "path").getInt());
      case OperationWireCodes.STEP_EACH -> new JsonPath.Step.Each();
      default -> throw unknown("path step", code);
    };
  }

  private FieldSchema schema() {
    var type = code(OperationWireCodes.FIELD_TYPE);
    var nested = skip(OperationWireCodes.NESTED) ? text() : null;
    boolean scored = skip(OperationWireCodes.SCORED);
    return new FieldSchema(
        type,
        scored || flag(),
        new FieldSchema.Params(
            nullable(this::flag),
            nullable(() -> code(OperationWireCodes.MEMORY)),
            nullable(this::flag),
            nullable(this::flag),
            nullable(this::flag),
            nullable(this::flag),
            nullable(this::flag),
            nullable(this::flag),
            nullable(() -> textParams(scored)),
            nested));
  }

  /** Consumes the next byte only if it equals {@code code}. Returns true if it was consumed. */
  private boolean skip(int code) {
    boolean isNext = in.hasRemaining() && in.get(in.position()) == code;
    if (isNext) {
      in.get();
    }
    return isNext;
  }

  private FieldSchema.TextParams textParams(boolean scored) {
    return new FieldSchema.TextParams(
        nullable(() -> code(OperationWireCodes.TOKENIZER)),
        nullable(this::number),
        nullable(this::number),
        nullable(this::flag),
        nullable(this::flag),
        nullable(this::flag),
        nullable(() -> new FieldSchema.Stopwords(flag(), list(this::text), list(this::text))),
        nullable(() -> new FieldSchema.Stemmer(text(), nullable(this::text))),
        scored ? true : null);
  }

  private NewVector newVector() {
    int code = octet("vector");
    return switch (code) {
      case OperationWireCodes.NEW_DENSE ->
          new NewVector.Dense(
              need(4, "vector").getInt(),
              code(OperationWireCodes.DISTANCE),
              flag(),
              nullable(() -> code(OperationWireCodes.DATATYPE)));
      case OperationWireCodes.NEW_SPARSE ->
          new NewVector.Sparse(
              nullable(() -> code(OperationWireCodes.MODIFIER)),
              nullable(() -> code(OperationWireCodes.DATATYPE)));
      default -> throw unknown("vector", code);
    };
  }

  private <E extends Enum<E>> E code(OperationWireCodes.Codes<E> codes) {
    int code = octet(codes.what());
    if (code >= codes.constants().size()) {
      throw unknown(codes.what(), code);
    }
    return codes.constants().get(code);
  }

  private boolean flag() {
    int code = octet("flag");
    return switch (code) {
      case 0 -> false;
      case 1 -> true;
      default -> throw unknown("flag", code);
    };
  }

  private long number() {
    return need(8, "number").getLong();
  }

  private <T> @Nullable T nullable(Supplier<T> read) {
    return flag() ? read.get() : null;
  }

  private <T> List<T> list(Supplier<T> read) {
    int size = count("list");
    var items = new ArrayList<T>(size);
    for (int i = 0; i < size; i++) {
      items.add(read.get());
    }
    return Collections.unmodifiableList(items);
  }

  /**
   * Reads an item count. Each item takes at least one byte, so a count larger than the remaining
   * input is rejected.
   */
  private int count(String what) {
    int count = lengthOf(what);
    if (count > in.remaining()) {
      throw truncated(what);
    }
    return count;
  }

  private int lengthOf(String what) {
    int value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      int octet = octet(what);
      value |= (octet & 0x7F) << shift;
      if (octet < 0x80) {
        if (value < 0) {
          break;
        }
        return value;
      }
    }
    throw truncated(what);
  }

  private String text() {
    var bytes = bytes(count("text"));
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new OperationFormatException("a text of the operation is not UTF-8");
    }
  }

  private byte[] bytes(int length) {
    need(length, "bytes");
    var bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private int octet(String what) {
    return need(1, what).get() & 0xFF;
  }

  /** Returns the input, once it is known to have this many more bytes. */
  private ByteBuffer need(int bytes, String what) {
    if (in.remaining() < bytes) {
      throw truncated(what);
    }
    return in;
  }

  private static OperationFormatException unknown(String what, int code) {
    return new OperationFormatException("unknown %s code %d".formatted(what, code));
  }

  /** Returns the error for an input that ends early, or contains an impossible length. */
  private static OperationFormatException truncated(String what) {
    return new OperationFormatException("operation ends within its " + what);
  }
}
