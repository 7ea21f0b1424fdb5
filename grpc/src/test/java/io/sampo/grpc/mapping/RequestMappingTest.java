package io.sampo.grpc.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.sampo.cluster.api.points.Query;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Common;
import io.sampo.proto.Points;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Filter;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.QuantizationConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Maps requests that use fields which the official Java client lacks. */
class RequestMappingTest {
  @Test
  void readsSliceAndPrefixConditions() throws Exception {
    var scroll =
        TextFormat.parse(
            """
            collection_name: "c"
            filter {
              must { slice { total: 4 index: 3 } }
              must { field { key: "k" match { prefix: "ab" } } }
            }
            """,
            Points.ScrollPoints.class);
    PointRequestValidator.read(scroll);
    assertThat(ReadRequestMapper.scroll(scroll).filter())
        .isEqualTo(
            Filter.must(
                new Condition.Slice(4, 3),
                Condition.Field.match("k", new Condition.Match.Prefix("ab"))));
  }

  @Test
  void rejectsAnUnknownFieldAtEveryLevelOfAFilter() throws Exception {
    var ring = "{ points { lon: 1 } points { lon: 2 } points { lat: 1 } points { lon: 1 } }";
    var filter =
        TextFormat.parse(
            """
            must { field { key: "k" match { keywords { strings: "a" } } range { lt: 1 } } }
            must { field { key: "k" match { except_integers { integers: 1 } } } }
            must { field { key: "k" datetime_range {} } }
            must { field { key: "k" values_count { gt: 1 } } }
            must { field { key: "k" geo_radius { center {} radius: 1 } } }
            must { field { key: "k" geo_bounding_box { top_left {} bottom_right {} } } }
            must { field { key: "k" geo_polygon { exterior %s interiors %1$s } } }
            should { is_empty { key: "k" } } should { is_null { key: "k" } }
            must_not { has_id {} } must_not { has_vector {} } must_not { slice { total: 1 } }
            min_should { min_count: 1 conditions { nested { key: "k" filter { must { filter {} } } } } }
            """
                .formatted(ring),
            Common.Filter.class);
    assertThat(FilterMapper.filter(filter).conditions()).hasSize(13);

    assertThat(withUnknownField(filter))
        .hasSizeGreaterThan(50)
        .allSatisfy(newer ->
            assertThatThrownBy(() -> FilterMapper.filter((Common.Filter) newer))
                .isInstanceOfSatisfying(
                    InvalidArgumentException.class,
                    e -> assertThat(e.text()).startsWith("unknown field number 99 in ")));
  }

  /** Returns a copy of the message for each of its parts, in which that part has field 99. */
  private static List<Message> withUnknownField(Message message) {
    var field = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
    var unknown = UnknownFieldSet.newBuilder().addField(99, field).build();
    var copies = new ArrayList<>(List.of(message.toBuilder().setUnknownFields(unknown).build()));
    message
        .getAllFields()
        .forEach((name, value) -> {
          if (value instanceof Message part) {
            withUnknownField(part)
                .forEach(copy -> copies.add(message.toBuilder().setField(name, copy).build()));
          } else if (value instanceof List<?> parts && parts.getFirst() instanceof Message) {
            for (int i = 0; i < parts.size(); i++) {
              for (var copy : withUnknownField((Message) parts.get(i))) {
                copies.add(message.toBuilder().setRepeatedField(name, i, copy).build());
              }
            }
          }
        });
    return copies;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          delete_points { points { filter { must { field { key: 'k' is_null: false range {} } } } } } | cannot have `range` and `is_null`
          overwrite_payload { key: 'k' points_selector { filter {} } } | has no `key`
          """)
  void rejectsARestrictionThatWouldBeIgnored(String operation, String error) throws Exception {
    var batch =
        TextFormat.parse("operations { " + operation + " }", Points.UpdateBatchPoints.class);

    assertThatThrownBy(() -> UpdateMapper.batch(batch))
        .isInstanceOfSatisfying(
            InvalidArgumentException.class, e -> assertThat(e.text()).contains(error));
  }

  /** The numbers that are not here have limits, or are checked for both protocols later on. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lt              | filter { must { field { key: 'k' range { lt: %s } } } }
          gt              | filter { must_not { field { key: 'k' range { gt: %s } } } }
          gte             | params { idf { corpus { must { field { key: 'k' range { gte: %s } } } } } }
          lte             | query { formula { expression { condition { field { key: 'k' range { lte: %s } } } } } }
          radius          | filter { must { field { key: 'k' geo_radius { center {} radius: %s } } } }
          score_threshold | score_threshold: %s
          score_threshold | prefetch { score_threshold: %s }
          start_from      | query { order_by { key: 'k' start_from { float: %s } } }
          constant        | query { formula { expression { constant: %s } } }
          by_zero_default | query { formula { expression { div { left { constant: 1 } right { constant: 1 } by_zero_default: %s } } } }
          """)
  void rejectsNanWhereAnInfinityHasAMeaning(String name, String request) throws Exception {
    for (var infinity : List.of("inf", "-inf")) {
      var _ =
          QueryMapper.query(
              TextFormat.parse(request.formatted(infinity), Points.QueryPoints.class));
    }
    var query = TextFormat.parse(request.formatted("nan"), Points.QueryPoints.class);

    assertThatThrownBy(() -> QueryMapper.query(query))
        .isInstanceOfSatisfying(
            InvalidArgumentException.class,
            e -> assertThat(e.text()).isEqualTo("`%s` must be a number, not NaN", name));
  }

  @ParameterizedTest
  @CsvSource({"nan", "inf", "-inf"})
  void rejectsALimitOfOversamplingThatJsonCannotShow(String number) throws Exception {
    var create = create("strict_mode_config { search_max_oversampling: " + number + " }");

    assertThatThrownBy(() -> CollectionRequestValidator.create(create))
        .hasMessageContaining("search_max_oversampling: must be finite");
  }

  @Test
  void readsTextQueriesAndExtremes() throws Exception {
    var text =
        TextFormat.parse("query { text { query: 'a' bm25 { b: 0.5 } } }", Points.QueryPoints.class);
    assertThat(QueryMapper.query(text).query()).isEqualTo(new Query.Text("a", null, 0.5f));

    var formula =
        TextFormat.parse(
            "max { max { acosh { constant: 2 } } max { min { min { constant: 2 } } } }",
            Points.Expression.class);
    var two = new Expression.Constant(2);
    assertThat(ExpressionMapper.expression(formula))
        .isEqualTo(
            new Expression.Max(
                List.of(
                    new Expression.Apply(Expression.Function.ACOSH, two),
                    new Expression.Min(List.of(two)))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hnsw_config { ef_construct: %s }                     | 4     | 3     | 4 or larger
          hnsw_config { full_scan_threshold: %s }              | 10    | 9     | 10 or larger
          optimizers_config { vacuum_min_vector_number: %s }   | 100   | 99    | 100 or larger
          optimizers_config { deleted_threshold: %s }          | 1     | 1.5   | from 0.0 to 1.0
          quantization_config { scalar { quantile: %s } }      | 0.5   | 0.25  | from 0.5 to 1.0
          vectors_config { params { size: %s } }               | 65536 | 65537 | from 1 to 65536
          strict_mode_config { max_resident_memory_percent: %s } | 100 | 101   | from 1 to 100
          """)
  void checksTheSharedLimits(String setting, String valid, String invalid, String range)
      throws Exception {
    CollectionRequestValidator.create(create(setting.replace("%s", valid)));
    assertThatThrownBy(
            () -> CollectionRequestValidator.create(create(setting.replace("%s", invalid))))
        .hasMessageEndingWith("value %s invalid, must be %s]", invalid, range);
  }

  private static Collections.CreateCollection create(String setting) throws Exception {
    return TextFormat.parse("collection_name: 'c' " + setting, Collections.CreateCollection.class);
  }

  @Test
  void rejectsASliceBeyondTheTotal() throws Exception {
    var scroll =
        TextFormat.parse(
            "collection_name: 'c' filter { must { slice { total: 4 index: 4 } } }",
            Points.ScrollPoints.class);
    assertThatThrownBy(() -> PointRequestValidator.read(scroll))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("Slice index must be less than the total number of slices");
  }

  @Test
  void readsTheCorpusOfAnIdfSearch() throws Exception {
    var query =
        TextFormat.parse(
            "params { idf { corpus { must { field { key: 'k' match { integer: 1 } } } } } }",
            Points.QueryPoints.class);
    assertThat(QueryMapper.query(query).params().idfCorpus())
        .isEqualTo(Filter.must(Condition.Field.match("k", new Condition.Match.Int(1))));
  }

  @Test
  void readsMemorySettingsAndTurboDatatype() throws Exception {
    var create =
        TextFormat.parse(
            """
            collection_name: "c"
            vectors_config {
              params { size: 4 distance: Dot memory: Cold datatype: Turbo4 }
            }
            hnsw_config { memory: Pinned }
            quantization_config { scalar { type: Int8 memory: Cached } }
            payload { memory: Cached }
            """,
            Collections.CreateCollection.class);
    CollectionRequestValidator.create(create);
    var settings = CollectionRequestMapper.create(create);
    var params = settings.vectors().byName().values().iterator().next();
    assertThat(params.memory()).isEqualTo(Memory.COLD);
    assertThat(params.datatype()).isEqualTo(Datatype.TURBO4);
    assertThat(settings.hnsw().memory()).isEqualTo(Memory.PINNED);
    assertThat(settings.quantization())
        .isEqualTo(new QuantizationConfig.Scalar(null, null, Memory.CACHED));
    assertThat(settings.payloadMemory()).isEqualTo(Memory.CACHED);
  }

  @Test
  void rejectsPinnedVectorsAndPayload() throws Exception {
    var create =
        TextFormat.parse(
            """
            collection_name: "c"
            vectors_config { params { size: 4 distance: Dot memory: Pinned } }
            payload { memory: Pinned }
            """,
            Collections.CreateCollection.class);
    assertThatThrownBy(() -> CollectionRequestValidator.create(create))
        .hasMessageContaining(
            "vectors_config.config.memory: `pinned` memory placement is not supported for dense"
                + " vector storage")
        .hasMessageContaining(
            "payload.memory: `pinned` memory placement is not supported for payload storage");
  }

  @Test
  void indexParametersRoundTrip() throws Exception {
    for (var text :
        List.of(
            "keyword_index_params { is_tenant: true prefix { } memory: Cached }",
            "integer_index_params { nested: 'o[]' }",
            "text_index_params { tokenizer: Word nested: 'o[]' }",
            "integer_index_params { lookup: false range: true memory: Cold }",
            "float_index_params { is_principal: true memory: Cold }",
            "geo_index_params { memory: Pinned nested: 'o[]' }",
            "text_index_params { tokenizer: Code scoring { } }",
            "bool_index_params { on_disk: false memory: Pinned }",
            "datetime_index_params { enable_hnsw: false memory: Pinned }",
            "uuid_index_params { memory: Pinned }",
            "uuid_index_params { is_tenant: false on_disk: true enable_hnsw: true }",
            "bool_index_params { }",
            "text_index_params { tokenizer: Word lowercase: true stemmer { disabled { } } memory: Cold"
                + " stopwords { languages: 'english' custom: 'x' } }")) {
      var type = text.substring(0, text.indexOf('_'));
      var create =
          TextFormat.parse(
              "field_type: FieldType%s field_index_params { %s }"
                  .formatted(Character.toUpperCase(type.charAt(0)) + type.substring(1), text),
              Points.CreateFieldIndexCollection.class);
      FieldSchema schema = PayloadIndexMapper.schema(create);
      assertThat(PayloadIndexMapper.params(schema))
          .as(text)
          .isEqualTo(TextFormat.parse(text, Collections.PayloadIndexParams.class));
    }
  }
}
