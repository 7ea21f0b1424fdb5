package io.sampo.cluster.data.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.recorded.GoldenFile;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import io.sampo.storage.model.VectorValue;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Pins the fingerprint of every record and enum constant that an update can contain. Receipts store
 * fingerprints, so if one changes, a retry that spans an upgrade is rejected as another update.
 *
 * <p>Recorded lines never change. For a new record or constant, add a sample and append its line.
 * For a new component, pass {@code null} in the present samples, and add one that sets it.
 */
class RecordedFingerprintsTest {
  private static final PointId ID = new PointId.Num(1);
  private static final JsonPath PATH = JsonPath.of("a");
  private static final Payload PAYLOAD = new Payload(new byte[] {(byte) 0xA1, 0x61, 0x61, 0x01});
  private static final ShardKeySelector KEYS =
      new ShardKeySelector(List.of(new ShardKey.Name("a")), new ShardKey.Num(2));
  private static final PointSelector IDS = new PointSelector.Ids(List.of(ID));
  private static final Condition CONDITION = new Condition.IsNull(PATH);
  private static final Filter FILTER = Filter.must(CONDITION);
  private static final Map<String, VectorValue> VECTORS =
      Map.of("v", new VectorValue.Dense(new float[] {1, 2}));
  private static final Point POINT = new Point(ID, VECTORS, PAYLOAD);
  private static final PointVectors POINT_VECTORS = new PointVectors(ID, VECTORS);

  private static List<Object> samples() {
    return Stream.of(updates(), points(), filters(), fieldConditions(), matches())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Object> updates() {
    return List.of(
        new UpdateRequest.Upsert(List.of(POINT), UpdateMode.UPSERT, FILTER, KEYS),
        new UpdateRequest.Delete(IDS, KEYS),
        new UpdateRequest.UpdateVectors(List.of(POINT_VECTORS), FILTER, KEYS),
        new UpdateRequest.DeleteVectors(List.of(ID), FILTER, List.of("v"), KEYS),
        new UpdateRequest.SetPayload(PAYLOAD, IDS, PATH, KEYS),
        new UpdateRequest.OverwritePayload(PAYLOAD, IDS, KEYS),
        new UpdateRequest.DeletePayload(List.of(PATH), IDS, KEYS),
        new UpdateRequest.ClearPayload(IDS, KEYS),
        UpdateMode.UPSERT,
        UpdateMode.INSERT_ONLY,
        UpdateMode.UPDATE_ONLY,
        IDS,
        new PointSelector.Matching(FILTER),
        KEYS,
        new ShardKey.Name("a"),
        new ShardKey.Num(1));
  }

  private static List<Object> points() {
    var input = InferenceInput.text("a", "model", Map.of("k", 1L));
    return List.of(
        POINT,
        POINT_VECTORS,
        ID,
        new PointId.Uuid(1, 2),
        new VectorValue.Dense(new float[] {1, 2}),
        new VectorValue.Sparse(new int[] {1}, new float[] {2}),
        new VectorValue.Multi(new float[] {1, 2}, 1),
        new VectorValue.Pending(input),
        input,
        InferenceInput.Kind.TEXT,
        InferenceInput.Kind.IMAGE,
        InferenceInput.Kind.OBJECT,
        PAYLOAD,
        JsonPath.of("a[1].b[]"),
        new JsonPath.Step.Key("a"),
        new JsonPath.Step.Index(1),
        new JsonPath.Step.Each());
  }

  private static List<Object> filters() {
    var minShould = new Filter.MinShould(List.of(CONDITION), 1);
    return List.of(
        new Filter(List.of(CONDITION), List.of(), List.of(CONDITION, CONDITION), minShould),
        minShould,
        new Condition.IsEmpty(PATH),
        new Condition.IsNull(PATH),
        new Condition.HasId(Set.of(ID)),
        new Condition.HasVector("v"),
        new Condition.Slice(2, 1),
        new Condition.HashIn(true, new long[] {1, 2}),
        new Condition.Nested(PATH, FILTER),
        new Condition.Sub(FILTER));
  }

  private static List<Object> fieldConditions() {
    var range = new Condition.Range(1.0, 2.0, 3.0, 4.0);
    var remainders = new Condition.Range.Remainders(1, 2, 3, 4);
    var dates = new Condition.DatetimeRange(1L, 2L, 3L, 4L);
    var count = new Condition.ValuesCount(1L, 2L, 3L, 4L);
    var place = new GeoPoint(1, 2);
    var box = new Condition.GeoBoundingBox(place, new GeoPoint(3, 4));
    var circle = new Condition.GeoRadius(place, 3);
    var polygon = new Condition.GeoPolygon(List.of(place), List.of(List.of(place)));
    return List.of(
        new Condition.Field(
            PATH, new Match.Int(1), range, dates, box, circle, polygon, count, true, false),
        range,
        new Condition.Range(1e18, 2e18, 3e18, 4e18, remainders),
        remainders,
        dates,
        count,
        place,
        box,
        circle,
        polygon);
  }

  private static List<Object> matches() {
    return List.of(
        new Match.Keyword("a"),
        new Match.Int(1),
        new Match.Bool(true),
        new Match.Text("a"),
        new Match.TextAny("a"),
        new Match.Phrase("a"),
        new Match.Prefix("a"),
        new Match.Substring("a"),
        new Match.AnyKeyword(Set.of("a")),
        new Match.AnyInt(Set.of(1L)),
        new Match.ExceptKeyword(Set.of("a")),
        new Match.ExceptInt(Set.of(1L)));
  }

  @Test
  void fingerprintsAreAsReleased() {
    var lines =
        samples().stream().map(sample -> name(sample) + "\t" + UpdateFingerprint.hash(sample));

    assertThat(lines).containsExactlyInAnyOrderElementsOf(GoldenFile.lines("update-fingerprints"));
  }

  @Test
  void everyRecordComponentAndConstantOfAnUpdateHasASample() throws ReflectiveOperationException {
    var reachable = new HashSet<String>();
    collectNames(UpdateRequest.class, reachable);
    var sampled = new HashSet<String>();
    for (var sample : samples()) {
      sampled.add(name(sample));
      if (sample instanceof Record) {
        for (var component : sample.getClass().getRecordComponents()) {
          if (component.getAccessor().invoke(sample) != null) { // null does not count in a hash
            sampled.add(name(sample) + "." + component.getName());
          }
        }
      }
    }

    assertThat(sampled).containsExactlyInAnyOrderElementsOf(reachable);
  }

  private static void collectNames(Type type, Set<String> names) {
    switch (type) {
      case ParameterizedType generic ->
          Stream.of(generic.getActualTypeArguments())
              .forEach(argument -> collectNames(argument, names));
      case Class<?> plain when plain.isEnum() ->
          Stream.of(plain.getEnumConstants()).forEach(constant -> names.add(name(constant)));
      case Class<?> plain when plain.isSealed() ->
          Stream.of(plain.getPermittedSubclasses())
              .forEach(subtype -> collectNames(subtype, names));
      case Class<?> plain when plain.isRecord() && names.add(typeName(plain)) -> {
        for (var component : plain.getRecordComponents()) {
          names.add(typeName(plain) + "." + component.getName());
          collectNames(component.getGenericType(), names);
        }
      }
      default -> {}
    }
  }

  private static String name(Object sample) {
    return sample instanceof Enum<?> constant
        ? typeName(constant.getDeclaringClass()) + "." + constant.name()
        : typeName(sample.getClass());
  }

  private static String typeName(Class<?> type) {
    return type.getCanonicalName().substring(type.getPackageName().length() + 1);
  }
}
