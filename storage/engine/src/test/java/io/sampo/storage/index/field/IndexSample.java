package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Payloads, indexes of every kind on them, and queries that use every part of those indexes. The
 * archive {@code efaf6ca-indexes.zip} holds these payloads and indexes, so they must not change.
 */
public final class IndexSample {
  private IndexSample() {}

  /** Returns a plain and a nested index of each type. The text indexes have phrases and scores. */
  public static Map<JsonPath, FieldSchema> schemas() {
    var schemas = new LinkedHashMap<JsonPath, FieldSchema>();
    for (var type : FieldType.values()) {
      var text =
          type == FieldType.TEXT
              ? new FieldSchema.TextParams(null, null, null, null, null, true, null, null, true)
              : null;
      var params =
          new FieldSchema.Params(null, null, null, null, null, null, null, null, text, null);
      schemas.put(JsonPath.of(type.name()), new FieldSchema(type, true, params));
      schemas.put(
          JsonPath.of("items[]." + type), new FieldSchema(type, true, params.within("items[]")));
    }
    return schemas;
  }

  public static List<Payload> payloads(int count) {
    var random = new Random(42);
    var payloads = new ArrayList<Payload>();
    for (int row = 0; row < count; row++) {
      var object = object(random);
      object.put("items", Stream.generate(() -> object(random)).limit(random.nextInt(3)).toList());
      payloads.add(random.nextInt(10) == 0 ? Payload.EMPTY : Payloads.encode(object));
    }
    return payloads;
  }

  private static Map<String, @Nullable Object> object(Random random) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    for (var type : FieldType.values()) {
      switch (random.nextInt(8)) {
        case 0 -> {}
        case 1 -> object.put(type.name(), null);
        case 2, 3 ->
            object.put(
                type.name(),
                Stream.generate(() -> value(type, random)).limit(random.nextInt(4)).toList());
        default -> object.put(type.name(), value(type, random));
      }
    }
    return object;
  }

  private static Object value(FieldType type, Random random) {
    int number = skewed(random);
    return switch (type) {
      case KEYWORD -> number == 7 ? "" : (number % 3 == 2 ? "ü" : "k") + number;
      case INTEGER -> number - 3L;
      case FLOAT -> number / 2.0 - 3;
      case GEO -> Map.of("lon", number % 180 + 0.5, "lat", number % 7 - 3.0);
      case TEXT ->
          Stream.generate(() -> "w" + skewed(random))
              .limit(random.nextInt(9))
              .collect(Collectors.joining(" "));
      case BOOL -> number == 0;
      case DATETIME -> Instant.ofEpochSecond(number).toString();
      case UUID -> new PointId.Uuid(-number, number).toString();
    };
  }

  /** Draws one very common, some common and many rare numbers, for posting lists of all sizes. */
  private static int skewed(Random random) {
    return random.nextBoolean() ? 0 : random.nextInt(random.nextBoolean() ? 10 : 1000);
  }

  /** Returns the results of all queries on one field, for the rows below {@code bound}. */
  public static List<Object> results(SegmentPayloadIndexes indexes, JsonPath field, int bound) {
    var results = new ArrayList<Object>();
    var array = JsonPath.of("items[]");
    var elements = indexes.elements(array);
    for (var condition : conditions(field)) {
      results.add(Optional.ofNullable(indexes.rows(condition, bound)));
      if (elements != null && condition instanceof Condition.Field onField) {
        Optional.ofNullable(indexes.elements(array, onField, bound)).ifPresent(results::add);
      }
    }
    int[] live = IntStream.range(0, bound).filter(row -> row % 3 > 0).toArray();
    results.add(indexes.pointsWithValue(field, RoaringBitmap.bitmapOf(live)));
    results.add(indexes.rowsWithValue(field, bound));
    results.add(indexes.rowsWithValue(field, bound / 2));
    for (var among : Arrays.asList(null, RoaringBitmap.bitmapOfRange(0, bound / 2))) {
      var counts = new HashMap<FacetValue, Long>();
      var facets = indexes.facets(field, among, null);
      if (facets != null) {
        facets.forEach(hit -> counts.put(hit.value(), hit.count()));
      }
      results.add(counts);
    }
    for (var direction : OrderBy.Direction.values()) {
      var cursor = indexes.ordered(field, direction, new OrderValue.Int(2), bound);
      while (cursor != null && cursor.next()) {
        results.add(List.of(cursor.value(), cursor.row()));
      }
    }
    var ranked = indexes.ranked(field, "w0 w3 unknown");
    if (ranked != null) {
      ranked.forEach(
          ranked.documents(bound),
          (document, times) ->
              results.add(
                  List.of(ranked.row(document), ranked.length(document), Arrays.toString(times))));
    }
    return results;
  }

  private static List<Condition> conditions(JsonPath key) {
    var uuid = new PointId.Uuid(-1, 1).toString();
    var conditions = new ArrayList<Condition>();
    Stream.of(
            new Match.Keyword("k0"),
            new Match.Keyword(""),
            new Match.Keyword(uuid),
            new Match.AnyKeyword(Set.of("k1", "ü2", "unknown")),
            new Match.ExceptKeyword(Set.of("k0")),
            new Match.Prefix("k1"),
            new Match.Prefix("ü"),
            new Match.Prefix(""),
            new Match.Substring("5"),
            new Match.Substring("1k"),
            new Match.Substring("ü1"),
            new Match.Substring(""),
            new Match.Bool(true),
            new Match.Int(-3),
            new Match.ExceptInt(Set.of(-3L, 2L)),
            new Match.Text("w0 w1"),
            new Match.TextAny("w2 w500"),
            new Match.Phrase("w1 w0"))
        .forEach(match -> conditions.add(Condition.Field.match(key.text(), match)));
    var dates = new Condition.DatetimeRange(null, 3_000_000L, null, null);
    var circle = new Condition.GeoRadius(new GeoPoint(3, 0), 400_000);
    conditions.add(Condition.Field.range(key.text(), new Condition.Range(90.0, -2.0, null, null)));
    conditions.add(new Condition.Field(key, null, null, dates, null, null, null, null, null, null));
    conditions.add(
        new Condition.Field(key, null, null, null, null, circle, null, null, null, null));
    for (long count = 0; count < 3; count++) {
      var exactly = new Condition.ValuesCount(null, null, count, count);
      conditions.add(
          new Condition.Field(key, null, null, null, null, null, null, exactly, null, null));
    }
    conditions.add(new Condition.IsEmpty(key));
    conditions.add(new Condition.IsNull(key));
    return conditions;
  }
}
