package io.sampo.grpc.mapping;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.qdrant.client.grpc.Points;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An {@code UpsertPoints} whose plain vectors were copied out in one piece each. The generated
 * parser reads numbers one by one, which takes a tenth of an upload's time. It still reads all
 * else, and each point of another form.
 *
 * @param rest the message without its points
 */
public record UpsertMessage(Points.UpsertPoints rest, List<Entry> points) {
  private static final int POINT = tag(Points.UpsertPoints.POINTS_FIELD_NUMBER);
  private static final int VECTORS = tag(Points.PointStruct.VECTORS_FIELD_NUMBER);
  private static final int UNNAMED = tag(Points.Vectors.VECTOR_FIELD_NUMBER);
  private static final int DENSE = tag(Points.Vector.DENSE_FIELD_NUMBER);

  /** The same in a {@code DenseVector} and in the {@code Vector} of older clients. */
  private static final int DATA = tag(Points.DenseVector.DATA_FIELD_NUMBER);

  /**
   * One point.
   *
   * @param vector its only one, unnamed; {@code null} where the message has its vectors
   */
  public record Entry(Points.PointStruct message, VectorValue.@Nullable Dense vector) {}

  /** Reads one, up to the end of the input. */
  public static UpsertMessage read(CodedInputStream in) throws IOException {
    var points = new ArrayList<Entry>();
    var rest = UnknownFieldSet.newBuilder();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (tag == POINT) {
        points.add(point(in.readByteArray()));
      } else if (!rest.mergeFieldFrom(tag, in)) {
        break;
      }
    }
    in.checkLastTagWas(0);
    return new UpsertMessage(Points.UpsertPoints.parseFrom(rest.build().toByteString()), points);
  }

  private static Entry point(byte[] bytes) throws IOException {
    var in = CodedInputStream.newInstance(bytes);
    int start = 0;
    int tag = in.readTag();
    while (tag != 0 && tag != VECTORS && in.skipField(tag)) {
      start = in.getTotalBytesRead();
      tag = in.readTag();
    }
    if (tag == VECTORS && entersNumbers(in)) {
      int from = in.getTotalBytesRead();
      int end = from + in.getBytesUntilLimit();
      var rest =
          Points.PointStruct.newBuilder()
              .mergeFrom(bytes, 0, start)
              .mergeFrom(bytes, end, bytes.length - end);
      if (!rest.hasVectors()) { // a field that comes twice has to be merged
        var values = new float[(end - from) / Float.BYTES];
        ByteBuffer.wrap(bytes, from, end - from)
            .order(ByteOrder.LITTLE_ENDIAN)
            .asFloatBuffer()
            .get(values);
        return new Entry(rest.build(), new VectorValue.Dense(values));
      }
    }
    return new Entry(Points.PointStruct.parseFrom(bytes), null);
  }

  /**
   * Whether the {@code Vectors} that follow hold nothing but packed numbers; these are left to read
   * then.
   */
  private static boolean entersNumbers(CodedInputStream in) throws IOException {
    in.pushLimit(in.readRawVarint32());
    if (enterOnlyField(in) != UNNAMED) {
      return false;
    }
    int tag = enterOnlyField(in);
    if (tag == DENSE) {
      tag = enterOnlyField(in);
    }
    return tag == DATA && in.getBytesUntilLimit() % Float.BYTES == 0;
  }

  /** The tag of the next field if its content is all that is left, else 0. */
  private static int enterOnlyField(CodedInputStream in) throws IOException {
    int tag = in.readTag();
    return WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
            && in.readRawVarint32() == in.getBytesUntilLimit()
        ? tag
        : 0;
  }

  private static int tag(int field) {
    return field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }
}
