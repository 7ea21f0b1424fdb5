package io.sampo.grpc.mapping;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.CodedInputStream;
import io.sampo.grpc.call.DecodedUpsertRequest;
import io.sampo.proto.Common;
import io.sampo.proto.JsonWithInt;
import io.sampo.proto.JsonWithInt.Value;
import io.sampo.proto.Points;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.CborWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for bulk uploads: decodes points that have one unnamed dense vector in a single
 * pass, without protobuf objects. Vectors are copied in bulk and payloads are transcoded to CBOR,
 * so the heap use is linear in the message size and the number of points. Any other request, and
 * any invalid one, is left to the generated parser.
 */
public final class UpsertDecoder {
  private static final int DELIMITED = WIRETYPE_LENGTH_DELIMITED;
  private static final int POINT = Points.UpsertPoints.POINTS_FIELD_NUMBER << 3 | DELIMITED;
  private static final int ID = Points.PointStruct.ID_FIELD_NUMBER << 3 | DELIMITED;
  private static final int PAYLOAD = Points.PointStruct.PAYLOAD_FIELD_NUMBER << 3 | DELIMITED;
  private static final int VECTORS = Points.PointStruct.VECTORS_FIELD_NUMBER << 3 | DELIMITED;
  private static final int NUM = Common.PointId.NUM_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
  private static final int UUID = Common.PointId.UUID_FIELD_NUMBER << 3 | DELIMITED;
  private static final int UNNAMED = Points.Vectors.VECTOR_FIELD_NUMBER << 3 | DELIMITED;
  private static final int DENSE = Points.Vector.DENSE_FIELD_NUMBER << 3 | DELIMITED;

  /**
   * The wire tag of the {@code data} field. It is the same in {@code DenseVector} and in the {@code
   * Vector} message that older clients use.
   */
  private static final int DATA = Points.DenseVector.DATA_FIELD_NUMBER << 3 | DELIMITED;

  private static final int MAP_KEY = 1 << 3 | DELIMITED;
  private static final int MAP_VALUE = 2 << 3 | DELIMITED;
  private static final int MEMBER = JsonWithInt.Struct.FIELDS_FIELD_NUMBER << 3 | DELIMITED;
  private static final int ELEMENT = JsonWithInt.ListValue.VALUES_FIELD_NUMBER << 3 | DELIMITED;
  private static final int NULL = Value.NULL_VALUE_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
  private static final int DOUBLE = Value.DOUBLE_VALUE_FIELD_NUMBER << 3 | WIRETYPE_FIXED64;
  private static final int INTEGER = Value.INTEGER_VALUE_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
  private static final int STRING = Value.STRING_VALUE_FIELD_NUMBER << 3 | DELIMITED;
  private static final int BOOL = Value.BOOL_VALUE_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
  private static final int STRUCT = Value.STRUCT_VALUE_FIELD_NUMBER << 3 | DELIMITED;
  private static final int LIST = Value.LIST_VALUE_FIELD_NUMBER << 3 | DELIMITED;

  /** Heap per message byte: the decoded copy, the normalized vector and the WAL record. */
  private static final long COST_PER_BYTE = 3;

  private static final long COST_PER_POINT = 512;

  /**
   * Worst-case heap usage per encoded byte of the fields other than the points. The generated
   * protobuf parser decodes those fields.
   */
  private static final long COST_PER_OTHER_BYTE = 256;

  private static final int MAX_OTHER_BYTES = 1024;

  /**
   * Maximum encoded size of a point on the fast path. It bounds the scratch buffers, which are not
   * charged to the memory budget.
   */
  private static final int MAX_POINT_BYTES = 64 << 10;

  private static final int MAX_DEPTH = 8;
  private static final int MAX_OPEN_KEYS = 128;

  private final ByteBuffer message;
  private final CodedInputStream in;

  /** Key hashes of the nested payload objects being decoded, to detect duplicate keys. */
  private final int[] keyHashes = new int[MAX_OPEN_KEYS];

  private int keyCount;

  private UpsertDecoder(ByteBuffer message) {
    this.message = message.slice().order(ByteOrder.LITTLE_ENDIAN);
    in =
        CodedInputStream.newInstance(
            message.array(), message.arrayOffset() + message.position(), message.remaining());
  }

  /**
   * Decodes an upsert on the fast path, or returns {@code null} if it needs the generated parser.
   *
   * @param reserve tries to reserve the bytes of the whole decoded request; called at most once
   */
  public static @Nullable DecodedUpsertRequest tryDecode(
      ByteBuffer message, LongPredicate reserve) {
    try {
      return reserve.test(new UpsertDecoder(message).heapCost())
          ? new UpsertDecoder(message).request()
          : null;
    } catch (IOException _) {
      return null;
    }
  }

  /** Estimates the heap of the decoded upsert from its top-level fields, without parsing points. */
  private long heapCost() throws IOException {
    long points = 0;
    int otherBytes = 0;
    while (!in.isAtEnd()) {
      int start = in.getTotalBytesRead();
      int tag = in.readTag();
      require(in.skipField(tag));
      if (tag == POINT) {
        points++;
      } else {
        otherBytes += in.getTotalBytesRead() - start;
        require(otherBytes <= MAX_OTHER_BYTES);
      }
    }
    return COST_PER_BYTE * message.limit()
        + COST_PER_POINT * points
        + COST_PER_OTHER_BYTE * otherBytes;
  }

  private DecodedUpsertRequest request() throws IOException {
    var points = new ArrayList<Point>();
    var other = new ByteArrayOutputStream();
    while (!in.isAtEnd()) {
      int start = in.getTotalBytesRead();
      int tag = in.readTag();
      if (tag == POINT) {
        points.add(point());
      } else {
        require(in.skipField(tag));
        int length = in.getTotalBytesRead() - start;
        other.write(message.array(), message.arrayOffset() + start, length);
      }
    }
    return new DecodedUpsertRequest(Points.UpsertPoints.parseFrom(other.toByteArray()), points);
  }

  private Point point() throws IOException {
    int outer = enter();
    require(in.getBytesUntilLimit() <= MAX_POINT_BYTES);
    PointId id = null;
    float[] vector = null;
    CborWriter payload = null;
    keyCount = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == PAYLOAD) {
        if (payload == null) {
          payload = new CborWriter();
          payload.beginMap();
        }
        member(payload, 0, 1);
      } else if (tag == ID && id == null) {
        id = id();
      } else {
        require(tag == VECTORS && vector == null);
        vector = vector();
      }
    }
    leave(outer);
    if (id == null || vector == null) {
      throw unsupported();
    }
    if (payload != null) {
      payload.end();
    }
    return new Point(
        id,
        Map.of("", new VectorValue.Dense(vector)),
        payload == null ? Payload.EMPTY : payload.toPayload());
  }

  private PointId id() throws IOException {
    int outer = enter();
    var id =
        switch (in.readTag()) {
          case NUM -> PointId.num(in.readUInt64());
          case UUID ->
              PointId.parseUuid(in.readStringRequireUtf8()).orElseThrow(UpsertDecoder::unsupported);
          default -> throw unsupported();
        };
    leave(outer);
    return id;
  }

  private float[] vector() throws IOException {
    int outer = enter();
    require(enterOnlyField() == UNNAMED);
    int tag = enterOnlyField();
    require((tag == DENSE ? enterOnlyField() : tag) == DATA);
    int length = in.getBytesUntilLimit();
    require(length % Float.BYTES == 0);
    var values = new float[length / Float.BYTES];
    message.position(in.getTotalBytesRead()).asFloatBuffer().get(values);
    in.skipRawBytes(length);
    leave(outer);
    return values;
  }

  /**
   * Transcodes one field of a payload object to CBOR. {@code firstKey} is the index of the object's
   * first entry in the array of key hashes, which is used to detect duplicate keys.
   */
  private void member(CborWriter out, int firstKey, int depth) throws IOException {
    int outer = enter();
    require(in.readTag() == MAP_KEY && keyCount < MAX_OPEN_KEYS);
    var key = in.readStringRequireUtf8();
    int hash = key.hashCode();
    for (int i = firstKey; i < keyCount; i++) {
      require(keyHashes[i] != hash);
    }
    keyHashes[keyCount++] = hash;
    out.key(key);
    require(in.readTag() == MAP_VALUE);
    value(out, depth);
    leave(outer);
  }

  private void value(CborWriter out, int depth) throws IOException {
    require(depth <= MAX_DEPTH);
    int outer = enter();
    switch (in.readTag()) {
      case STRING -> out.string(in.readStringRequireUtf8());
      case INTEGER -> out.integer(in.readInt64());
      case BOOL -> out.bool(in.readBool());
      case DOUBLE -> {
        double number = in.readDouble();
        require(Double.isFinite(number));
        out.real(number);
      }
      case NULL -> {
        in.readEnum();
        out.writeNull();
      }
      case STRUCT -> struct(out, depth);
      case LIST -> list(out, depth);
      default -> throw unsupported();
    }
    leave(outer);
  }

  private void struct(CborWriter out, int depth) throws IOException {
    int outer = enter();
    int firstKey = keyCount;
    out.beginMap();
    while (!in.isAtEnd()) {
      require(in.readTag() == MEMBER);
      member(out, firstKey, depth + 1);
    }
    out.end();
    keyCount = firstKey;
    leave(outer);
  }

  private void list(CborWriter out, int depth) throws IOException {
    int outer = enter();
    out.beginArray();
    while (!in.isAtEnd()) {
      require(in.readTag() == ELEMENT);
      value(out, depth + 1);
    }
    out.end();
    leave(outer);
  }

  /** Reads the tag and length of a field that must fill the rest of the current message. */
  private int enterOnlyField() throws IOException {
    int tag = in.readTag();
    require(in.readRawVarint32() == in.getBytesUntilLimit());
    return tag;
  }

  private int enter() throws IOException {
    return in.pushLimit(in.readRawVarint32());
  }

  private void leave(int outerLimit) throws IOException {
    require(in.getBytesUntilLimit() == 0);
    in.popLimit(outerLimit);
  }

  private static void require(boolean supported) throws IOException {
    if (!supported) {
      throw unsupported();
    }
  }

  private static IOException unsupported() {
    return new IOException("the request needs the generated parser");
  }
}
