package io.sampo.cluster.data.strict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests strict mode behavior that the recorded Qdrant responses do not cover. */
class StrictModeTest {
  private static final Query NEAREST =
      new Query.Nearest(new VectorInput.Raw(new VectorValue.Dense(new float[] {1, 0})), null);

  private static CollectionConfig config(StrictModeConfig limits, HnswConfig hnsw) {
    return new CollectionConfig(
        new CollectionParams(
            VectorsConfig.unnamed(
                new VectorParams(2, Distance.DOT, null, null, null, null, null, false)),
            Map.of(),
            1,
            null,
            1,
            1,
            null,
            null,
            true,
            null,
            null,
            null,
            null),
        hnsw,
        OptimizersConfig.DEFAULTS,
        WalConfig.DEFAULTS,
        null,
        limits,
        null,
        null);
  }

  /**
   * Returns a configuration that forbids exact search and unindexed filters, with the given size
   * limits.
   */
  private static StrictModeConfig limits(boolean enabled, long points, long vectorBytes) {
    return new StrictModeConfig(
        enabled,
        null,
        null,
        false,
        false,
        null,
        false,
        null,
        null,
        null,
        vectorBytes,
        null,
        points,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  private static StrictMode mode(HnswConfig hnsw, Map<String, FieldSchema> indexes) {
    return StrictMode.of(config(limits(true, 10, 3 << 19), hnsw), indexes).orElseThrow();
  }

  private static HnswConfig links(long m, long payloadM) {
    return new HnswConfig(m, null, null, null, null, payloadM, null, null, null, null)
        .over(HnswConfig.DEFAULTS);
  }

  private static QueryRequest query(Query query, Filter filter) {
    return new QueryRequest(
        List.of(),
        query,
        "",
        filter,
        SearchParams.DEFAULT,
        null,
        10,
        0,
        PayloadSelector.NONE,
        VectorSelector.NONE,
        null,
        null,
        false);
  }

  @Test
  void limitsOfACollectionWhereStrictModeIsOffDoNotHold() {
    var off = config(limits(false, 1, 1), HnswConfig.DEFAULTS);
    assertThat(StrictMode.of(off, Map.of())).isEmpty();
  }

  @Test
  void aVectorWithoutAGraphIsSearchedForWithinOneTenantAlone() {
    var tenant =
        new FieldSchema(
            FieldType.KEYWORD,
            true,
            new FieldSchema.Params(null, null, null, true, null, null, null, null, null, null));
    var indexes = Map.of("tenant", tenant);
    var ofOne = Filter.must(Condition.Field.match("tenant", new Match.Keyword("a")));

    assertThatThrownBy(() -> mode(links(0, 16), indexes).check(query(NEAREST, Filter.ALL)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("hnsw_config.m = 0");
    assertThatCode(() -> mode(links(0, 16), indexes).check(query(NEAREST, ofOne)))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> mode(links(0, 0), indexes).check(query(NEAREST, ofOne)))
        .hasMessageContaining("hnsw_config.m = 0");
    assertThatCode(() -> mode(links(16, 0), indexes).check(query(NEAREST, Filter.ALL)))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({"0, 0, ''", "9, 1572863, ''", "10, 0, Max points count limit of 10 reached!"})
  void aCollectionIsFullWhenALimitIsReached(long points, long vectorBytes, String reason) {
    var rejection =
        mode(HnswConfig.DEFAULTS, Map.of()).full(new PointCountAndBytes(points, vectorBytes, 0));
    assertThat(rejection.map(each -> each.text()).orElse("")).endsWith(reason);
    assertThat(rejection.isPresent()).isEqualTo(!reason.isEmpty());
  }

  @Test
  void sizesAreToldInMegabytes() {
    var rejection = mode(HnswConfig.DEFAULTS, Map.of()).full(new PointCountAndBytes(0, 3 << 19, 0));
    assertThat(rejection.orElseThrow().text())
        .isEqualTo("Bad request: Max vector storage size limit of 1.5MB reached!");
  }

  @Test
  void partsOfWordsNeedAnIndexOfPrefixes() {
    var part = Filter.must(Condition.Field.match("k", new Match.Substring("x")));
    var plain = Map.of("k", FieldSchema.of(FieldType.KEYWORD));
    var change =
        new UpdateRequest.DeletePayload(
            List.of(JsonPath.of("a")), new PointSelector.Matching(part), null);
    assertThatThrownBy(() -> mode(HnswConfig.DEFAULTS, plain).check(change))
        .hasMessageContaining("keyword (with prefix: true)");
  }

  @Test
  void anIndexOfAnArrayServesItsName() {
    var filter = Filter.must(Condition.Field.match("tags", new Match.Keyword("x")));
    var indexes = Map.of("tags[]", FieldSchema.of(FieldType.KEYWORD));
    assertThatCode(() -> mode(HnswConfig.DEFAULTS, indexes).check(query(NEAREST, filter)))
        .doesNotThrowAnyException();
  }
}
