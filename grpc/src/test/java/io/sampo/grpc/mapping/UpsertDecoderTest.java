package io.sampo.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.JsonWithInt;
import io.qdrant.client.grpc.Points;
import io.sampo.grpc.call.DecodedUpsertRequest;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the fast path with the generated parser. */
@SuppressWarnings("deprecation") // the flat vectors of older clients
class UpsertDecoderTest {
  private static final List<Float> NUMBERS = List.of(1f, -2.5f, 3f);
  private static final Points.PointStruct DENSE =
      point(
              Points.Vector.newBuilder()
                  .setDense(Points.DenseVector.newBuilder().addAllData(NUMBERS)))
          .setId(PointIdFactory.id(7))
          .putPayload("a", ValueFactory.value("ä"))
          .putPayload("b", ValueFactory.value(Map.of("a", ValueFactory.value(1.5))))
          .putPayload(
              "c",
              ValueFactory.list(
                  List.of(
                      ValueFactory.value(-3), ValueFactory.value(true), ValueFactory.nullValue())))
          .build();
  private static final Points.PointStruct FLAT =
      point(Points.Vector.newBuilder().addAllData(NUMBERS))
          .setId(PointIdFactory.id(new UUID(1, 2)))
          .build();

  private static Points.PointStruct.Builder point(Points.Vector.Builder vector) {
    return Points.PointStruct.newBuilder()
        .setVectors(Points.Vectors.newBuilder().setVector(vector));
  }

  private static byte[] request(List<Points.PointStruct> points) {
    return Points.UpsertPoints.newBuilder()
        .setCollectionName("c")
        .setWait(true)
        .setTimeout(3)
        .addAllPoints(points)
        .build()
        .toByteArray();
  }

  @Test
  void mutatedRequestsDecodeAlikeOrFallBack() throws IOException {
    var whole = request(List.of(DENSE, FLAT));
    assertThat(decodesAlike(whole)).isTrue();
    for (int at = 0; at < whole.length; at++) {
      decodesAlike(Arrays.copyOf(whole, at));
      var changed = whole.clone();
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        changed[at] = (byte) (whole[at] ^ (1 << bit));
        decodesAlike(changed);
      }
    }
  }

  @Test
  @Tag("long")
  void requestsWithAnyTagOrLengthDecodeAlikeOrFallBack() throws IOException {
    var whole = request(List.of(DENSE, FLAT));
    for (int at = 0; at < whole.length; at++) {
      var changed = whole.clone();
      for (int tagOrLength = 0; tagOrLength < 64; tagOrLength++) {
        changed[at] = (byte) tagOrLength;
        decodesAlike(changed);
      }
    }
  }

  @Test
  void multivectorsAndDeepOrLargePayloadsFallBack() throws IOException {
    JsonWithInt.Value deep = ValueFactory.value(1);
    for (int i = 0; i < 20; i++) {
      deep = ValueFactory.list(List.of(deep));
    }
    var multi = Points.Vector.newBuilder().addAllData(NUMBERS).setVectorsCount(3);
    for (var point :
        List.of(
            point(multi).setId(PointIdFactory.id(1)),
            DENSE.toBuilder().putPayload("d", deep),
            DENSE.toBuilder().putPayload("d", ValueFactory.value("x".repeat(70_000))))) {
      assertThat(decodesAlike(request(List.of(DENSE, point.build())))).isFalse();
    }
  }

  @Test
  void reservesForEveryPointAndStopsWhenMemoryIsDenied() {
    var message = ByteBuffer.wrap(request(Collections.nCopies(1000, FLAT)));
    var totals = new ArrayList<Long>();

    assertThat(UpsertDecoder.tryDecode(message, totals::add)).isNotNull();
    assertThat(totals.getLast()).isGreaterThan(3L * message.limit() + 1000 * 500);
    assertThat(UpsertDecoder.tryDecode(message, total -> total < totals.getLast() / 2)).isNull();
  }

  /** Returns whether the fast path decoded the request, after checking its result. */
  private static boolean decodesAlike(byte[] bytes) throws IOException {
    var frame = ByteBuffer.allocate(5 + bytes.length).put(5, bytes).position(5);
    var fast = UpsertDecoder.tryDecode(frame, _ -> true);
    if (fast == null) {
      return false;
    }
    var parsed = DecodedUpsertRequest.parse(CodedInputStream.newInstance(bytes)).rest();
    var fields = new HashMap<>(parsed.getAllFields());
    fields.remove(parsed.getDescriptorForType().findFieldByName("points"));
    assertThat(fast.rest().getAllFields()).isEqualTo(fields);
    assertThat(fast.decoded())
        .zipSatisfy(
            parsed.getPointsList(),
            (point, expected) -> {
              assertThat(point.id()).isEqualTo(PointIdMapper.id(expected.getId()));
              assertThat(point.payload().cbor())
                  .isEqualTo(JsonValueMapper.payload(expected.getPayloadMap()).cbor());
              assertThat(values(point.vectors()))
                  .isEqualTo(values(VectorMapper.byName(expected.getVectors())));
            });
    return true;
  }

  private static float[] values(Map<String, VectorValue> vectors) {
    assertThat(vectors).containsOnlyKeys("");
    return ((VectorValue.Dense) vectors.values().iterator().next()).values();
  }
}
