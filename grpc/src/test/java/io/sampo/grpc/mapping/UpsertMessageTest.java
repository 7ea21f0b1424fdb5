package io.sampo.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.Points;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The generated parser is the judge. */
@SuppressWarnings("deprecation") // the vectors of older clients
class UpsertMessageTest {
  private static final List<Float> NUMBERS = List.of(1f, -2.5f, 3f);
  private static final Points.PointStruct DENSE =
      point(
          Points.Vector.newBuilder().setDense(Points.DenseVector.newBuilder().addAllData(NUMBERS)));
  private static final Points.PointStruct FLAT =
      point(Points.Vector.newBuilder().addAllData(NUMBERS));
  private static final Points.PointStruct MULTI =
      point(Points.Vector.newBuilder().addAllData(NUMBERS).setVectorsCount(3));

  private static Points.PointStruct point(Points.Vector.Builder vector) {
    return Points.PointStruct.newBuilder()
        .setId(PointIdFactory.id(7))
        .putPayload("a", ValueFactory.value("b"))
        .setVectors(Points.Vectors.newBuilder().setVector(vector))
        .build();
  }

  /** Its last two points have their fields in another order, and twice. */
  private static byte[] message() {
    var unusual =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(
                DENSE.toBuilder()
                    .clearId()
                    .build()
                    .toByteString()
                    .concat(DENSE.toBuilder().clearVectors().build().toByteString()))
            .addLengthDelimited(DENSE.toByteString().concat(DENSE.toByteString()))
            .build();
    return Points.UpsertPoints.newBuilder()
        .setCollectionName("c")
        .setWait(true)
        .setTimeout(3)
        .addAllPoints(List.of(DENSE, FLAT, MULTI))
        .setUnknownFields(
            UnknownFieldSet.newBuilder()
                .addField(Points.UpsertPoints.POINTS_FIELD_NUMBER, unusual)
                .build())
        .build()
        .toByteArray();
  }

  private static UpsertMessage read(byte[] bytes) throws IOException {
    return UpsertMessage.read(CodedInputStream.newInstance(bytes));
  }

  @Test
  void plainVectorsAreCopiedOut() throws IOException {
    assertThat(read(message()).points())
        .extracting(point -> point.vector() != null)
        .containsExactly(true, true, false, true, false);
    check(message());
  }

  @Test
  void everyChangedByteAndEveryCutIsReadOrRefusedAlike() throws IOException {
    var whole = message();
    for (int at = 0; at < whole.length; at++) {
      check(Arrays.copyOf(whole, at));
      var changed = whole.clone();
      for (int value = 0; value < 256; value++) {
        changed[at] = (byte) value;
        check(changed);
      }
    }
  }

  private static void check(byte[] bytes) throws IOException {
    Points.UpsertPoints expected;
    try {
      expected = Points.UpsertPoints.parseFrom(bytes);
    } catch (InvalidProtocolBufferException _) {
      assertThatThrownBy(() -> read(bytes)).isInstanceOf(InvalidProtocolBufferException.class);
      return;
    }
    var read = read(bytes);
    var fields = new HashMap<>(expected.getAllFields());
    fields.remove(expected.getDescriptorForType().findFieldByName("points"));
    assertThat(read.rest().getAllFields()).isEqualTo(fields);
    assertThat(read.points()).zipSatisfy(expected.getPointsList(), UpsertMessageTest::check);
  }

  private static void check(UpsertMessage.Entry read, Points.PointStruct expected) {
    var vector = read.vector();
    assertThat(read.message())
        .isEqualTo(vector == null ? expected : expected.toBuilder().clearVectors().build());
    if (vector != null) {
      assertThat(Vectors.byName(expected.getVectors()).get(""))
          .isInstanceOfSatisfying(
              VectorValue.Dense.class,
              dense -> assertThat(dense.values()).isEqualTo(vector.values()));
    }
  }
}
