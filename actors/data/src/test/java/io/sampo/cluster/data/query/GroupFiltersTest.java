package io.sampo.cluster.data.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.PointGroup;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.filter.FilterableSegment;
import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.shard.Deadline;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the filters on every payload of up to two values, with every kind of index. */
class GroupFiltersTest {
  private static final String UUID = "550e8400-e29b-41d4-a716-446655440001";
  private static final List<Object> VALUES =
      List.of(
          "a",
          "b",
          UUID,
          UUID.toUpperCase(Locale.ROOT),
          1L,
          2L,
          1.0,
          2.5,
          BigInteger.TWO.pow(63),
          true,
          Map.of(),
          List.of("a"));

  private static final PointGroup.Id TEXT = new PointGroup.Id.Text("a");
  private static final PointGroup.Id NUMBER = new PointGroup.Id.Int(1);
  private static final List<Set<PointGroup.Id>> LISTS =
      List.of(
          Set.of(TEXT), Set.of(NUMBER), Set.of(TEXT, NUMBER), Set.of(new PointGroup.Id.Text(UUID)));

  private record Segment(List<Payload> payloads, SegmentPayloadIndexes indexes)
      implements FilterableSegment {
    static Segment of(List<Payload> payloads, JsonPath path, @Nullable FieldSchema schema) {
      var indexes = SegmentPayloadIndexes.empty();
      if (schema != null) {
        indexes.createOrThrow(path, schema, payloads.size(), payloads::get);
      }
      return new Segment(payloads, indexes);
    }

    @Override
    public int rows() {
      return payloads.size();
    }

    @Override
    public PointId id(int row) {
      return PointId.num(row);
    }

    @Override
    public boolean hasVector(int row, String name) {
      return true;
    }

    FilterPlan plan(Filter filter) {
      return FilterPlan.of(filter, this, Deadline.in("test", Duration.ofDays(1)));
    }

    List<Integer> matching(Filter filter) {
      return IntStream.range(0, rows())
          .filter(plan(filter).newTest(payloads::get))
          .boxed()
          .toList();
    }
  }

  private static Payload payload(Object field, List<Object> values) {
    Map<String, @Nullable Object> payload = new HashMap<>();
    payload.put("k", field);
    var elements = values.stream().map(value -> Map.of("k", value));
    payload.put("o", Stream.concat(elements, Stream.of(Map.of())).toList());
    return Payloads.encode(payload);
  }

  private static List<Payload> payloads() {
    var payloads = new ArrayList<>(List.of(Payload.EMPTY, payload(List.of(), List.of())));
    for (var one : VALUES) {
      payloads.add(payload(one, List.of(one)));
      payloads.add(payload(List.of(one), List.of(List.of(one))));
      VALUES.forEach(other -> payloads.add(payload(List.of(one, other), List.of(one, other))));
    }
    return payloads;
  }

  @ParameterizedTest
  @CsvSource({"k, ''", "k[], ''", "o[].k, ''", "o[].k, o[]"})
  void noIndexHidesAGroupOrChangesTheCandidatesOfAPrefetch(String field, String nested) {
    var path = JsonPath.of(field);
    var payloads = payloads();
    var groups = payloads.stream().map(new GroupIdExtractor(path)::of).toList();
    var plain = Segment.of(payloads, path, null);
    var alone = new GroupFilters(path, false);
    var overPrefetch = new GroupFilters(path, true);
    for (var type : FieldType.values()) {
      var indexed = Segment.of(payloads, path, FieldSchema.of(type, nested));
      for (var ids : LISTS) {
        var inAny = indexed.matching(alone.inAny(ids));
        var inOther = indexed.matching(alone.inOtherThan(ids));
        for (int row = 0; row < payloads.size(); row++) {
          var own = groups.get(row);
          if (own.stream().anyMatch(ids::contains)) {
            assertThat(inAny).as("%s, %s", type, own).contains(row);
          }
          if (!ids.containsAll(own)) {
            assertThat(inOther).as("%s, %s beside %s", type, own, ids).contains(row);
          } else if (own.size() == 1) {
            assertThat(inOther).as("%s, %s is full", type, own).doesNotContain(row);
          }
        }
        for (var filter : List.of(overPrefetch.inAny(ids), overPrefetch.inOtherThan(ids))) {
          assertThat(indexed.matching(filter))
              .as("%s, %s", type, filter)
              .isEqualTo(plain.matching(filter));
        }
      }
    }
  }

  @Test
  void anIndexOfSingleValuesDecidesWithoutPayloads() {
    var path = JsonPath.of("k");
    var payloads = Stream.of("a", "b", 1L, 2L).map(value -> payload(value, List.of())).toList();
    var filters = new GroupFilters(path, false);

    Map.of(FieldType.KEYWORD, Set.of(TEXT), FieldType.INTEGER, Set.of(NUMBER))
        .forEach((type, ids) -> {
          var segment = Segment.of(payloads, path, FieldSchema.of(type));
          assertThat(segment.plan(filters.inAny(ids)).exact()).isTrue();
          assertThat(segment.plan(filters.inOtherThan(ids)).exact()).isTrue();
        });
  }
}
