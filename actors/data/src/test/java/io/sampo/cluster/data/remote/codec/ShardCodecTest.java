package io.sampo.cluster.data.remote.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.NumberRange;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ShardCodecTest {
  private static final PointId NUMBER = PointId.num(-1);
  private static final PointId NAME = PointId.uuid(new UUID(-2, 3));
  private static final Payload PAYLOAD = new Payload(new byte[] {(byte) 0xA1, 0x61, 0x61, 0x01});
  private static final Stamp STAMP = new Stamp(new PeerId(1L << 52), 3, 4, Long.MAX_VALUE);
  private static final Map<String, VectorValue> VECTORS =
      Map.of(
          "",
          new VectorValue.Dense(new float[] {0.1f, -2, Float.MIN_VALUE}),
          "s",
          new VectorValue.Sparse(new int[] {1, 7}, new float[] {1, 2}),
          "m",
          new VectorValue.Multi(new float[] {1, 2, 3, 4}, 2));
  private static final Filter FILTER =
      Filter.must(
          Condition.Field.match("a.b[]", new Condition.Match.AnyInt(Set.of(1L, -5L))),
          Condition.Field.match("k", new Condition.Match.ExceptKeyword(Set.of("x", "ü"))),
          Condition.Field.range("r", new Condition.Range(null, 0.5, null, 1e300)),
          Condition.Field.range("t", NumberRange.exactly(Long.MAX_VALUE, null, -3L, null)),
          new Condition.HasId(Set.of(NUMBER, NAME)),
          new Condition.Nested(JsonPath.of("n"), Filter.mustNot(new Condition.HasVector("v"))),
          new Condition.Field(
              JsonPath.of("g"),
              null,
              null,
              new Condition.DatetimeRange(1L, null, null, -9L),
              null,
              new Condition.GeoRadius(new GeoPoint(1, 2), 3.5),
              null,
              new Condition.ValuesCount(1L, null, null, null),
              true,
              null));

  static Stream<ShardRequest<?>> questions() {
    return Stream.of(
        new ReadRequest.GetStats(false),
        new ReadRequest.GetStats(true),
        new ReadRequest.Read(
            new ShardReadRequest.Retrieve(
                List.of(NUMBER, NAME),
                new PayloadSelector.Include(List.of(JsonPath.of("a.b"))),
                new VectorSelector.Named(List.of("", "v")))),
        new ReadRequest.Read(
            new ShardReadRequest.Scroll(
                null, 10, FILTER, PayloadSelector.ALL, VectorSelector.NONE)),
        new ReadRequest.Read(
            new ShardReadRequest.OrderedScrollRead(
                new OrderBy(JsonPath.of("o"), OrderBy.Direction.DESC, new OrderValue.Real(1.5)),
                3,
                Filter.ALL,
                PayloadSelector.NONE,
                VectorSelector.ALL)),
        new ReadRequest.Read(new ShardReadRequest.Count(FILTER, true)),
        new ReadRequest.Read(new ShardReadRequest.MatchingIds(Filter.ALL)),
        new ReadRequest.States(NAME, 100),
        new ReadRequest.Read(new ShardReadRequest.ComputeDigest()),
        new ReplicationRequest.Write(
            new ShardWriteRequest.Barrier(7),
            true,
            WriteOptions.Ordering.STRONG,
            1500L,
            new Handover(new PeerId(5), 1_700_000_000_000L, null, null)),
        new ReplicationRequest.Write(
            new ShardWriteRequest.Points(
                new UpdateRequest.Delete(new PointSelector.Matching(FILTER), null), null, null),
            false,
            WriteOptions.Ordering.WEAK,
            null,
            null));
  }

  @ParameterizedTest
  @MethodSource("questions")
  void aRequestArrivesAsItWas(ShardRequest<?> ask) {
    var request = new RequestEnvelope(new UUID(1, 2), 3, "Query", 4_000, ask);
    assertThat(again(request, RequestEnvelope.class)).isEqualTo(request);
  }

  @ParameterizedTest
  @MethodSource({"questions", "questionsWithArrays"})
  void whatReadsOrWritesPointsIsNoRequestOfManagement(ShardRequest<?> ask) {
    var request = new RequestEnvelope(new UUID(1, 2), 3, "@", 4_000, ask);

    assertThat(
            RequestLane.of(ShardCodec.write(request, RequestEnvelope.class))
                == RequestLane.MANAGEMENT)
        .isEqualTo(
            ask instanceof ReadRequest.GetStats || ask instanceof ReplicationRequest.ReadWal);
  }

  @Test
  void anUndecodableMessageIsNotAManagementRequest() {
    assertThat(RequestLane.of(new byte[0])).isEqualTo(RequestLane.OTHER);
    assertThat(RequestLane.of(new byte[] {(byte) 0xbf, 0x61})).isEqualTo(RequestLane.OTHER);
  }

  @Test
  void aWithdrawalIsToldFromOtherManagementRequests() {
    var request =
        new RequestEnvelope(new UUID(1, 2), 3, "Fencing", 4, new ReplicationRequest.Withdraw());

    assertThat(RequestLane.of(ShardCodec.write(request, RequestEnvelope.class)))
        .isEqualTo(RequestLane.WITHDRAWAL);
  }

  static Stream<ShardRequest<?>> questionsWithArrays() {
    return Stream.of(
        new ReadRequest.Search(
            new ShardVectorSearchRequest(
                "v",
                new VectorValue.Dense(new float[] {1, 2}),
                FILTER,
                SearchParams.DEFAULT,
                Float.NEGATIVE_INFINITY,
                5)),
        new ReadRequest.Read(
            new ShardReadRequest.LoadContent(hits(), PayloadSelector.ALL, VectorSelector.ALL)),
        new ReplicationRequest.ReadWal(7, new byte[] {1, 2}, 100),
        new ReplicationRequest.Write(
            new ShardWriteRequest.Points(
                new UpdateRequest.Upsert(
                    List.of(new Point(NAME, VECTORS, PAYLOAD)),
                    UpdateRequest.UpdateMode.INSERT_ONLY,
                    null,
                    new ShardKeySelector(List.of(new ShardKey.Name("a")), new ShardKey.Num(7))),
                null,
                null),
            true,
            WriteOptions.Ordering.WEAK,
            null,
            null),
        upsert(true, WriteOptions.Ordering.MEDIUM, null, null),
        upsert(
            false, WriteOptions.Ordering.WEAK, 1500L, new Handover(new PeerId(5), -1, null, null)));
  }

  @Test
  void anUpsertToAFallbackKeyNamesItsTarget() {
    var points = List.of(new Point(NUMBER, Map.of(), PAYLOAD));
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    var id = new WriteId(new RequestId(1, 2, 0, 3L), List.of(), 0);
    for (var write :
        List.of(
            new ShardWriteRequest.Points(upsert, null, null).withTarget(new ShardKey.Name("größe")),
            new ShardWriteRequest.Points(upsert, 4L, id).withTarget(new ShardKey.Num(-1)))) {
      var ask = new ReplicationRequest.Write(write, true, WriteOptions.Ordering.WEAK, null, null);
      var request = new RequestEnvelope(new UUID(1, 2), 3, "Update", 4_000, ask);

      assertThat(WriteCodec.isRequest(ShardCodec.write(request, RequestEnvelope.class))).isTrue();
      assertThat(again(request, RequestEnvelope.class))
          .usingRecursiveComparison()
          .isEqualTo(request);
    }
  }

  @Test
  void aWriteThatEndsTooSoonIsRejected() {
    var ask =
        upsert(
            false, WriteOptions.Ordering.WEAK, 1500L, new Handover(new PeerId(5), -1, null, null));
    var bytes =
        ShardCodec.write(
            new RequestEnvelope(new UUID(1, 2), 3, "Update", 4_000, ask), RequestEnvelope.class);
    for (int length = 1; length < bytes.length; length++) {
      var cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> ShardCodec.read(cut, RequestEnvelope.class))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private static ShardRequest<?> upsert(
      boolean await,
      WriteOptions.Ordering ordering,
      @Nullable Long timeoutMillis,
      @Nullable Handover handover) {
    var points = List.of(new Point(NAME, VECTORS, PAYLOAD), new Point(NUMBER, Map.of(), PAYLOAD));
    return new ReplicationRequest.Write(
        new ShardWriteRequest.Points(
            new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null),
            null,
            null),
        await,
        ordering,
        timeoutMillis,
        handover);
  }

  @ParameterizedTest
  @MethodSource("questionsWithArrays")
  void vectorsAndPayloadsArriveAsTheyWere(ShardRequest<?> ask) {
    var request = new RequestEnvelope(new UUID(1, 2), 3, "Query", 4_000, ask);
    assertThat(again(request, RequestEnvelope.class)).usingRecursiveComparison().isEqualTo(request);
  }

  static Stream<ShardResponse> answers() {
    return Stream.of(
        new ShardResponse.Rejected(new Rejection.Timeout("Query", Duration.ofSeconds(3))),
        new ShardResponse.Stats(
            new ReplicaStatusAndCounts(
                CollectionInfo.Status.YELLOW, null, 1, 2, 3, 4, Map.of("a.b", 5L), 6, 0, 0, null)),
        new ShardResponse.Amount(Long.MAX_VALUE),
        new ShardResponse.Records(
            List.of(
                new PointRecord(NUMBER, PAYLOAD, VECTORS, null, new OrderValue.Int(-7)),
                new PointRecord(NAME, null, null, new ShardKey.Num(-1), null),
                new PointRecord(NAME, null, null, new ShardKey.Name("ü7"), null))),
        new ShardResponse.Ids(List.of(NUMBER, NAME)),
        new ShardResponse.Hits(hits()),
        new ShardResponse.Digested(digest()),
        new ShardResponse.States(
            List.of(
                ReplicatedPoint.of(NUMBER, PointWriteTimestamps.deleted(STAMP)),
                new ReplicatedPoint(
                    NAME,
                    new PointWriteTimestamps(
                        Stamp.BEGINNING, true, STAMP, Map.of("a", STAMP), Map.of("", STAMP)),
                    PAYLOAD,
                    VECTORS))),
        new ShardResponse.Updated(new UpdateResult(null, UpdateResult.Status.WAIT_TIMEOUT)),
        new ShardResponse.Updated(new UpdateResult(7L, UpdateResult.Status.COMPLETED)));
  }

  @ParameterizedTest
  @MethodSource("answers")
  void aResponseArrivesAsItWas(ShardResponse response) {
    assertThat(again(response, ShardResponse.class)).usingRecursiveComparison().isEqualTo(response);
  }

  private static Digest digest() {
    var builder = new DigestBuilder();
    builder.add(NAME, PAYLOAD, VECTORS);
    return builder.digest();
  }

  private static List<ScoredPoint> hits() {
    return List.of(
        new ScoredPoint(NUMBER, 1, 0.25f, null, null, null, null),
        new ScoredPoint(NAME, 2, Float.POSITIVE_INFINITY, PAYLOAD, VECTORS, null, null));
  }

  private static <T> T again(T value, Class<T> as) {
    return ShardCodec.read(ShardCodec.write(value, as), as);
  }

  @Test
  void aPayloadKeyOfAnyLengthTravelsWithItsStamp() {
    var stamps = PointWriteTimestamps.keys(List.of("k".repeat(100_000)), STAMP);

    var bytes = ShardCodec.writeCbor(stamps, PointWriteTimestamps.class);

    assertThat(ShardCodec.readCbor(bytes, PointWriteTimestamps.class)).isEqualTo(stamps);
  }
}
