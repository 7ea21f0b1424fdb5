package io.sampo.cluster.data.remote.codec;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.ByteBuffer;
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

class SearchCodecTest {
  private static final PointId NUMBER = PointId.num(-1);
  private static final PointId NAME = PointId.uuid(new UUID(-2, 3));
  private static final VectorValue DENSE =
      new VectorValue.Dense(new float[] {0.1f, -2, Float.MIN_VALUE, Float.NEGATIVE_INFINITY});
  private static final VectorValue SPARSE =
      new VectorValue.Sparse(new int[] {1, 7}, new float[] {1, 2});
  private static final VectorValue LONG = new VectorValue.Dense(new float[4096]);
  private static final Payload PAYLOAD = new Payload(new byte[] {(byte) 0xA1, 0x61, 0x61, 0x01});
  private static final Filter FILTER =
      Filter.must(
          Condition.Field.match("a.b[]", new Condition.Match.AnyInt(Set.of(1L, -5L))),
          new Condition.HasId(Set.of(NUMBER, NAME)));

  private static final ShardShare SHARE = new ShardShare(0.1, 30, -7);

  static Stream<ShardRequest<?>> searches() {
    var usual = new ShardVectorSearchRequest("", DENSE, Filter.ALL, SearchParams.DEFAULT, null, 10);
    return Stream.of(
        new ReadRequest.Search(usual),
        new ReadRequest.Search(usual.withShare(SHARE)),
        new ReadRequest.Read(
            new ShardReadRequest.Search(
                usual.withShare(SHARE), PayloadSelector.ALL, VectorSelector.NONE)),
        new ReadRequest.Search(
            new ShardVectorSearchRequest(
                "ü", SPARSE, FILTER, params(null, true, false), -0.5f, Integer.MAX_VALUE)),
        new ReadRequest.Search(
            new ShardVectorSearchRequest(
                "v", LONG, Filter.ALL, params(64L, false, true), Float.MIN_VALUE, 0)),
        new ReadRequest.Search(
            new ShardVectorSearchRequest(
                "v",
                new VectorValue.Multi(new float[] {1, 2, 3, 4}, 2),
                Filter.ALL,
                new SearchParams(
                    8L,
                    true,
                    true,
                    new SearchParams.Quantization(true, null, 2.0),
                    new SearchParams.Acorn(true, 0.4),
                    FILTER),
                null,
                1)),
        new ReadRequest.Read(
            new ShardReadRequest.Search(usual, PayloadSelector.ALL, VectorSelector.NONE)),
        new ReadRequest.Read(
            new ShardReadRequest.Search(usual, PayloadSelector.NONE, VectorSelector.ALL)),
        new ReadRequest.Read(
            new ShardReadRequest.Search(
                usual,
                new PayloadSelector.Exclude(List.of(JsonPath.of("a.b"))),
                new VectorSelector.Named(List.of("", "v")))));
  }

  private static SearchParams params(@Nullable Long ef, boolean exact, boolean indexedOnly) {
    return new SearchParams(ef, exact, indexedOnly, null, null, null);
  }

  @ParameterizedTest
  @MethodSource("searches")
  void aSearchArrivesAsItWas(ShardRequest<?> ask) {
    var request = new RequestEnvelope(new UUID(-1, 2), 3, "Query", 4_000, ask);

    var bytes = requireNonNull(SearchCodec.write(request));

    assertThat(SearchCodec.isRequest(bytes)).isTrue();
    assertThat(SearchCodec.read(bytes)).usingRecursiveComparison().isEqualTo(request);
    assertThat(ShardCodec.read(bytes, RequestEnvelope.class))
        .usingRecursiveComparison()
        .isEqualTo(request);
  }

  @ParameterizedTest
  @MethodSource("searches")
  void aSearchKeepsItsLease(ShardRequest<?> ask) {
    for (var lease : List.of(new ViewLease(-1, 2, true), new ViewLease(3, Long.MAX_VALUE, false))) {
      var request = new RequestEnvelope(new UUID(-1, 2), 3, "Query", 4_000, ask, null, lease);

      var bytes = ShardCodec.write(request, RequestEnvelope.class);

      assertThat(SearchCodec.isRequest(bytes)).isTrue();
      assertThat(SearchCodec.read(bytes)).usingRecursiveComparison().isEqualTo(request);
    }
  }

  /** A peer of 0.4.0 reads an optional byte limit after the search, and nothing after that. */
  @Test
  void aShareFollowsAllThatOlderPeersRead() {
    var search = new ShardVectorSearchRequest("", DENSE, Filter.ALL, SearchParams.DEFAULT, null, 5);
    var older = new RequestEnvelope(new UUID(1, 2), 3, "Query", 4, new ReadRequest.Search(search));
    var newer =
        new RequestEnvelope(
            new UUID(1, 2), 3, "Query", 4, new ReadRequest.Search(search.withShare(SHARE)));
    var known = requireNonNull(SearchCodec.write(older));

    var bytes = requireNonNull(SearchCodec.write(newer));

    assertThat(bytes).startsWith(known);
    assertThat(ByteBuffer.wrap(bytes).getLong(known.length)).isEqualTo(Deadline.ALL_CONTENT);
  }

  private static ShardResponse.Hits hits() {
    return new ShardResponse.Hits(
        List.of(
            new ScoredPoint(NUMBER, 1, 0.25f, null, null, null, null),
            new ScoredPoint(
                NAME,
                Long.MAX_VALUE,
                Float.NEGATIVE_INFINITY,
                PAYLOAD,
                Map.of("", DENSE, "s", SPARSE, "long", LONG),
                new ShardKey.Name("ü7"),
                new OrderValue.Int(-7)),
            new ScoredPoint(NUMBER, 0, 0, Payload.EMPTY, Map.of(), null, null)));
  }

  @Test
  void hitsArriveAsTheyWere() {
    var bytes = requireNonNull(SearchCodec.write(hits()));

    assertThat(SearchCodec.matches(bytes)).isTrue();
    assertThat(ShardCodec.read(bytes, ShardResponse.class))
        .usingRecursiveComparison()
        .isEqualTo(hits());
    assertThat(
            SearchCodec.read(requireNonNull(SearchCodec.write(new ShardResponse.Hits(List.of())))))
        .isEqualTo(new ShardResponse.Hits(List.of()));
  }

  @Test
  void otherMessagesUseAnotherEncoding() {
    var request =
        new RequestEnvelope(
            new UUID(1, 1),
            0,
            "Count",
            1,
            new ReadRequest.Read(new ShardReadRequest.Count(Filter.ALL, true)));

    assertThat(SearchCodec.write(request)).isNull();
    assertThat(SearchCodec.write(new ShardResponse.Amount(3))).isNull();
    assertThat(SearchCodec.matches(ShardCodec.write(request, RequestEnvelope.class))).isFalse();
    assertThat(SearchCodec.matches(new byte[0])).isFalse();
  }

  @Test
  void whatEndsTooSoonIsRejected() {
    var bytes = requireNonNull(SearchCodec.write(hits()));
    for (int length = 1; length < bytes.length; length++) {
      var cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> SearchCodec.read(cut)).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
