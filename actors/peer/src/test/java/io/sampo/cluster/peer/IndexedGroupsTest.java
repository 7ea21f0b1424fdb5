package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No index on the {@code group_by} field changes a group. Each point has the same values in one
 * field per kind of index and shape of path. Its id is its distance from the query.
 */
class IndexedGroupsTest {
  private static final int POINTS = 100;
  private static final String UNINDEXED = "none";
  private static final String UUID = "550e8400-e29b-41d4-a716-44665544000";
  private static final Map<String, FieldSchema> INDEXES = indexes();
  private static final List<TestNode> PEERS = new ArrayList<>();

  /** The values from which a collection's payloads are drawn. */
  enum Values {
    TEXTS_AND_INTEGERS,
    INTEGERS_AND_REALS,
    UUID_SPELLINGS,
    EVERYTHING;

    List<Object> list() {
      return switch (this) {
        case TEXTS_AND_INTEGERS -> List.of("a", "b", "c d", "1", 1L, 2L, 3L, -4L);
        case INTEGERS_AND_REALS ->
            List.of(1L, 2L, 3L, 1.0, 2.0, 2.5, Long.MAX_VALUE, BigInteger.TWO.pow(63));
        case UUID_SPELLINGS ->
            Stream.of(UUID + 1, UUID + 2)
                .<Object>flatMap(id ->
                    Stream.of(
                        id, id.toUpperCase(Locale.ROOT), id.replace("-", ""), "urn:uuid:" + id))
                .toList();
        case EVERYTHING ->
            List.of(
                "a",
                "A",
                "",
                UUID + 1,
                "2024-01-01T00:00:00Z",
                "2024-01-01",
                1L,
                2L,
                1.0,
                BigInteger.TWO.pow(63),
                true,
                Map.of("lat", 1L, "lon", 2L));
      };
    }
  }

  /** The prefixes of the paths. The arrays have one element per value, and an empty one. */
  private static final List<String> SHAPES = List.of("", "object.", "array[].", "nested[].");

  private record Group(Object id, List<PointId> hits) {}

  private static Map<String, FieldSchema> indexes() {
    var indexes = new TreeMap<String, FieldSchema>();
    for (var type : FieldType.values()) {
      indexes.put(type.name(), FieldSchema.of(type));
    }
    for (boolean lookup : List.of(true, false)) {
      var params =
          new FieldSchema.Params(null, null, null, null, null, lookup, !lookup, null, null, null);
      indexes.put(lookup ? "LOOKUP" : "RANGE", new FieldSchema(FieldType.INTEGER, true, params));
    }
    return indexes;
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    TestNode.startAll(folder, 2, PEERS);
    PEERS.getFirst().create(2, 1, null);
    for (var shape : SHAPES) {
      INDEXES.forEach((name, plain) -> {
        var schema =
            shape.equals("nested[].")
                ? new FieldSchema(plain.type(), true, plain.params().within("nested[]"))
                : plain;
        var collections = PEERS.getFirst().node().collections();
        get(
            collections.createFieldIndex(
                "c", JsonPath.of(shape + name), schema, WriteOptions.WAIT));
      });
    }
  }

  @AfterAll
  static void stop() {
    PEERS.reversed().forEach(TestNode::close);
  }

  @ParameterizedTest
  @EnumSource(Values.class)
  void groupsAreThoseOfBruteForceWithEveryIndex(Values values) {
    var random = new Random(values.name().hashCode());
    for (var shape : SHAPES) {
      var points = draw(values.list(), random);
      upsert(points);
      int limit = 3 + random.nextInt(3);
      int size = 2;
      var expected = bruteForce(points, limit, size);
      var prefetches = List.of(prefetch(0, 12), prefetch(POINTS / 2, 2));
      var fused = query(prefetches, new Query.Fuse(Query.Fusion.RRF), limit);
      // Prefetches see only a part of the points, so the unindexed field is their reference.
      var expectedFused = groups(fused, shape + UNINDEXED, size);
      assertThat(expectedFused).isNotEmpty();

      for (var name : fields()) {
        var path = shape + name;
        assertThat(groups(query(List.of(), nearest(0), limit), path, size))
            .as(path)
            .isEqualTo(expected);
        assertThat(groups(fused, path, size)).as(path + ", fused").isEqualTo(expectedFused);
      }
    }
  }

  private static List<String> fields() {
    return Stream.concat(Stream.of(UNINDEXED), INDEXES.keySet().stream()).toList();
  }

  /** Returns each point's values. Long runs of one value make a query take several rounds. */
  private static List<List<Object>> draw(List<Object> values, Random random) {
    var points = new ArrayList<List<Object>>();
    while (points.size() < POINTS) {
      var common = values.get(random.nextInt(values.size()));
      for (int run = 5 + random.nextInt(30); run > 0; run--) {
        var other = values.get(random.nextInt(values.size()));
        points.add(
            switch (random.nextInt(16)) {
              case 0 -> List.of();
              case 1 -> List.of(other);
              case 2, 3 -> List.of(common, other);
              default -> List.of(common);
            });
      }
    }
    return points.subList(0, POINTS);
  }

  private static void upsert(List<List<Object>> values) {
    var points =
        IntStream.range(0, POINTS)
            .mapToObj(id -> {
              var own = values.get(id);
              var object = inEachField(own.size() == 1 && id % 2 == 0 ? own.getFirst() : own);
              var array =
                  Stream.concat(own.stream().map(value -> inEachField(value)), Stream.of(Map.of()))
                      .toList();
              Map<String, @Nullable Object> payload = new HashMap<>(object);
              payload.putAll(Map.of("object", object, "array", array, "nested", array));
              return new Point(PointId.num(id), Map.of("", vector(id)), Payloads.encode(payload));
            })
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(PEERS.getFirst().node().points().update("c", upsert, UpdateFixtures.WAIT));
  }

  private static Map<String, Object> inEachField(Object value) {
    var object = new HashMap<String, Object>();
    fields().forEach(name -> object.put(name, value));
    return object;
  }

  private static List<Group> bruteForce(List<List<Object>> points, int limit, int size) {
    var groups = new LinkedHashMap<Object, List<PointId>>();
    for (int id = 0; id < POINTS; id++) {
      var values = new LinkedHashSet<>(points.get(id));
      if (values.stream().allMatch(IndexedGroupsTest::isGroupId)) {
        for (var value : values) {
          groups.computeIfAbsent(value, _ -> new ArrayList<>()).add(PointId.num(id));
        }
      }
    }
    return groups.entrySet().stream()
        .limit(limit)
        .map(group -> new Group(group.getKey(), group.getValue().stream().limit(size).toList()))
        .toList();
  }

  private static boolean isGroupId(Object value) {
    return value instanceof String || value instanceof Long || value instanceof BigInteger;
  }

  private static VectorValue vector(int position) {
    return new VectorValue.Dense(new float[] {(float) position, 0});
  }

  private static Query nearest(int position) {
    return new Query.Nearest(new VectorInput.Raw(vector(position)), null);
  }

  private static QueryRequest.Prefetch prefetch(int position, int limit) {
    return query(List.of(), nearest(position), limit).root();
  }

  private static QueryRequest query(List<QueryRequest.Prefetch> prefetch, Query query, int limit) {
    return new QueryRequest(
        prefetch,
        query,
        "",
        null,
        SearchParams.DEFAULT,
        null,
        limit,
        0,
        PayloadSelector.NONE,
        VectorSelector.NONE,
        null,
        null,
        false);
  }

  private static List<Group> groups(QueryRequest query, String path, int size) {
    var request = new GroupRequest(query, JsonPath.of(path), size, null);
    return get(PEERS.getFirst().node().points().read("c", request, ReadOptions.DEFAULT))
        .items()
        .stream()
        .map(group -> new Group(value(group.id()), group.hits().stream().map(h -> h.id()).toList()))
        .toList();
  }

  private static Object value(PointGroup.Id id) {
    return switch (id) {
      case PointGroup.Id.Text(var text) -> text;
      case PointGroup.Id.Int(var number) -> number;
      case PointGroup.Id.Unsigned(var bits) -> new BigInteger(Long.toUnsignedString(bits));
    };
  }
}
