package io.sampo.extreme;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The scalars and vectors of one request, often at their bounds. A value is chosen by the name of
 * its field, which REST and gRPC mostly share, so that it is valid there.
 */
final class Values {
  static final BigInteger MAX_U64 = BigInteger.TWO.pow(64).subtract(BigInteger.ONE);

  /** Payload keys. The fixtures index the first two, and the first nine are valid paths. */
  static final List<String> KEYS =
      List.of("word", "n", "x", "place", "text", "flag", "time", "items", "é😀", "a.b", "", " ");

  /** Kinds of query that combine prefetches and have no vector of their own. */
  static final Set<String> RESCORING_QUERIES = Set.of("fusion", "rrf", "dbsf", "formula");

  private static final List<BigInteger> INTEGER_BOUNDS =
      Stream.concat(
              IntStream.of(0, 7, 16, 31, 32, 53, 63, 64)
                  .mapToObj(BigInteger.TWO::pow)
                  .flatMap(power -> Stream.of(power.subtract(BigInteger.ONE), power)),
              Stream.of(BigInteger.valueOf(10_000), BigInteger.valueOf(999_999_999)))
          .toList();
  private static final List<Float> FLOAT_BOUNDS =
      List.of(0f, -0f, Float.MIN_VALUE, 1e-20f, 255f, 65_520f, 1e20f, 3.4e38f, -3.4e38f);
  private static final List<Double> DOUBLE_BOUNDS =
      List.of(0.0, -0.0, Double.MIN_VALUE, 3.4e38, 0x1p63, 0x1p64, 1.7e308, -1.7e308);
  private static final List<String> WORDS =
      List.of(
          "red",
          "red blue ",
          "the ",
          "",
          " ",
          "İßǅ",
          "cafe\u0301 ",
          "ｆｕｌｌ",
          "日本語",
          "الكتاب ",
          "😀",
          "a\nb",
          "\0",
          "%2F",
          "\"\\",
          "getUserName_",
          "\uffff");
  private static final List<String> TIMES =
      List.of(
          "2024-02-29T12:00:00Z",
          "1970-01-01",
          "0001-01-01T00:00:00Z",
          "9999-12-31T23:59:59.999999999Z",
          "2262-04-12T00:00:00+14:00");
  private static final List<String> PATH_STEPS = List.of(".n", ".items", "[]", "[0]", ".\"a.b\"");

  private final Draw draw;
  private final Target target;
  private final Endpoint.Effect effect;
  private final String vectorName;
  private final List<String> pointVectors;

  Values(Draw draw, Target target, Endpoint.Effect effect) {
    this.effect = effect;
    this.draw = draw;
    this.target = target;
    this.vectorName = draw.pick(List.of(Target.DENSE, Target.DENSE, Target.MULTI, Target.SPARSE));
    this.pointVectors = draw.oneIn(5) ? List.of(Target.DENSE) : Target.VECTORS;
  }

  /** The vector that this request searches. */
  String vectorName() {
    return vectorName;
  }

  /** The vectors that a point of this request has. */
  List<String> pointVectors() {
    return pointVectors;
  }

  /** Whether to include an optional field. */
  boolean includes(String field) {
    return switch (field) {
      case "using",
          "vector_name",
          "timeout",
          "vectors",
          "vectors_config",
          "field_schema",
          "field_type",
          "points_selector",
          "group_size",
          "positive",
          "target" ->
          true;
      case "query" -> !draw.oneIn(20);
      case "payload", "wait", "limit" -> draw.includes(1) && !draw.oneIn(4);
      // Most collections or queries reject these.
      case "shard_key",
          "shard_key_selector",
          "sharding_method",
          "strict_mode_config",
          "nested",
          "write_consistency_factor",
          "sparse_indices",
          "field_index_params",
          "placement",
          "initial_state",
          "idf" ->
          draw.includes(40);
      default -> draw.includes(4);
    };
  }

  BigInteger integer(String field, BigInteger min, BigInteger max) {
    draw.spend(6);
    var value =
        switch (field) {
          case "size" -> BigInteger.valueOf(draw.oneIn(10) ? 65_536 : target.dimension());
          case "shard_number", "shards_number" -> BigInteger.valueOf(shardCount());
          case "timeout" -> timeout();
          case "index" -> BigInteger.ZERO;
          default -> draw.oneIn(4) ? bound() : BigInteger.valueOf(draw.random().nextInt(1, 20));
        };
    return value.max(min).min(max);
  }

  long signedInteger() {
    draw.spend(6);
    return draw.oneIn(4) ? bound().min(MAX_U64).longValue() : draw.random().nextInt(20);
  }

  private BigInteger bound() {
    return draw.pick(INTEGER_BOUNDS);
  }

  private int shardCount() {
    return switch (draw.size()) {
      case SMALL -> draw.random().nextInt(1, 4);
      case MEDIUM -> 24;
      case LARGE -> 128;
      case HUGE -> 1024;
    };
  }

  /**
   * Nearly always short for a read, so that an expensive one cannot occupy the node for long. Other
   * requests get time to finish: as in Qdrant, a metadata change that times out is a 500.
   */
  private BigInteger timeout() {
    var usual = BigInteger.valueOf(effect == Endpoint.Effect.READ_POINTS ? 2 : 60);
    return draw.size() == Size.SMALL && draw.oneIn(50) ? bound().max(usual) : usual;
  }

  double number(String field) {
    draw.spend(8);
    return switch (field) {
      case "lon" -> within(-180, 180);
      case "lat" -> within(-90, 90);
      case "quantile" -> within(0.5, 1);
      case "diversity", "deleted_threshold", "max_selectivity", "midpoint", "b" -> within(0, 1);
      case "oversampling", "search_max_oversampling" -> 1 + Math.abs(component());
      case "radius", "scale", "weights", "k" -> Math.abs(component());
      case "score", "score_threshold" -> component();
      default -> draw.oneIn(4) ? draw.pick(DOUBLE_BOUNDS) : draw.random().nextInt(-40, 80) / 4.0;
    };
  }

  private double within(double min, double max) {
    return draw.oneIn(3) ? draw.pick(List.of(min, max)) : draw.random().nextDouble(min, max);
  }

  private float component() {
    return draw.oneIn(12) ? draw.pick(FLOAT_BOUNDS) : draw.random().nextInt(-64, 192) / 64f;
  }

  String string(String field) {
    draw.spend(6);
    return switch (field) {
      case "collection", "collection_name" -> target.name();
      case "using",
          "vector_name",
          "vector",
          "names",
          "has_vector",
          "with_vector",
          "with_vectors",
          "name" ->
          vectorName;
      case "key",
          "keys",
          "field_name",
          "group_by",
          "order_by",
          "include",
          "exclude",
          "fields",
          "with_payload",
          "variable",
          "to",
          "datetime_key",
          "nested" ->
          path();
      case "alias_name", "old_alias_name", "new_alias_name", "snapshot_name" -> Names.odd(draw);
      case "datetime", "start_from", "lt", "lte", "gt", "gte" -> draw.pick(TIMES);
      case "language", "languages" -> draw.pick(List.of("english", "arabic", "turkish"));
      case "model" -> "qdrant/bm25";
      default -> text();
    };
  }

  String text() {
    var word = draw.pick(WORDS);
    return draw.oneIn(2)
        ? word.repeat(draw.length(1 + 3 * word.length()))
        : String.join(" ", draw.list(this::word));
  }

  private String word() {
    draw.spend(8);
    return draw.oneIn(2) ? draw.pick(WORDS) : Integer.toString(draw.random().nextInt(), 36);
  }

  /** A key of a payload object. In a long list most keys are distinct. */
  String key() {
    draw.spend(8);
    return draw.oneIn(2) ? draw.pick(KEYS) : "k" + draw.random().nextInt(draw.size().bytes() / 50);
  }

  /** A payload path, sometimes with thousands of steps or a huge array index. */
  private String path() {
    var root = draw.pick(KEYS.subList(0, draw.oneIn(2) ? 2 : 9));
    if (draw.oneIn(100)) {
      return root + "[" + bound() + "]";
    }
    int steps = draw.nesting(draw.pick(List.of(30, 130, 4000)));
    return root + draw.pick(PATH_STEPS).repeat(steps == 0 && draw.oneIn(8) ? 1 : steps);
  }

  /** A UUID for a point id, or empty if the id is to be a {@link #pointNumber}. */
  Optional<String> pointUuid() {
    return draw.oneIn(150) ? Optional.of(new UUID(-1, -1).toString()) : Optional.empty();
  }

  BigInteger pointNumber() {
    draw.spend(4);
    return draw.oneIn(150) ? MAX_U64 : BigInteger.valueOf(draw.random().nextInt(target.points()));
  }

  /** A dense vector, or one row of a multivector. */
  List<Float> dense(String name) {
    return components(name.equals(Target.MULTI) ? Target.MULTI_DIMENSION : target.dimension());
  }

  List<Float> components(int count) {
    draw.spend(9L * count);
    return Stream.generate(this::component).limit(count).toList();
  }

  /** Distinct indices of a sparse vector, from either end of the unsigned 32-bit range. */
  List<Long> sparseIndices() {
    long first = draw.random().nextInt(5);
    boolean isFromTop = draw.oneIn(8);
    return IntStream.range(0, draw.length(12))
        .mapToObj(i -> isFromTop ? 0xFFFF_FFFFL - i : first + i)
        .toList();
  }
}
