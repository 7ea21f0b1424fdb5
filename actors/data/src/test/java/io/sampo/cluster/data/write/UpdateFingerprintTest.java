package io.sampo.cluster.data.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.shard.model.RequestId;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UpdateFingerprintTest {
  private static final PointSelector FIRST = new PointSelector.Ids(List.of(PointId.num(1)));

  @Test
  void rearrangedValuesAreAnotherUpdate() throws IOException {
    var updates =
        Stream.of(
            set("{'from': 1, 'to': 2}"),
            set("{'from': 2, 'to': 1}"),
            set("{'a': '12'}"),
            set("{'a': '21'}"),
            set("{'a': [1, 2]}"),
            set("{'a': [2, 1]}"),
            set("{'a': [[1], 2]}"),
            set("{'a': -1}"),
            set("{'a': 18446744073709551615}"),
            set("{'a': -1.0}"),
            set("{'a': true}"),
            set("{'a': null}"),
            set("{}"),
            new UpdateRequest.OverwritePayload(Payload.EMPTY, FIRST, null),
            upsert(point(1, 1, 0), point(2, 0, 1)),
            upsert(point(1, 0, 1), point(2, 1, 0)),
            upsert(point(1, -1, 0), point(2, 0, -1)),
            delete(Filter.must(hasId(1, 4))),
            delete(Filter.must(hasId(2, 3))),
            delete(Filter.mustNot(hasId(2, 3))));

    assertThat(updates.map(UpdateFingerprint::of)).doesNotHaveDuplicates();
  }

  @Test
  void orderOfMapsAndSetsDoesNotCount() throws IOException {
    assertThat(UpdateFingerprint.of(set("{'a': 1, 'b': [{'c': 2, 'd': 3}]}")))
        .isEqualTo(UpdateFingerprint.of(set("{'b': [{'d': 3, 'c': 2}], 'a': 1}")));
    assertThat(UpdateFingerprint.of(delete(Filter.must(hasId(1, 2)))))
        .isEqualTo(UpdateFingerprint.of(delete(Filter.must(hasId(2, 1)))));
  }

  /** If these change, a retry that spans an upgrade is rejected as another update. */
  @Test
  void hashesAreStable() throws IOException {
    var updates = Stream.of(upsert(point(1, 1, 0)), set("{'a': 1}"), delete(Filter.must(hasId(1))));

    assertThat(updates.map(UpdateFingerprint::of))
        .containsExactly(8343790548835837972L, -3356423823171691428L, -739427218518678271L);
  }

  /** The receipts of 0.3.0 hold the first 16 bytes of the SHA-256 of these texts. */
  @Test
  void keysAreHashedAsReleased() {
    var update = upsert(point(1, 1, 0));

    assertThat(RequestIds.of("k", update))
        .isEqualTo(
            new RequestId(0x8254c329a92850f6L, 0xd539dd376f4816eeL, 0, 8343790548835837972L));
    assertThat(RequestIds.of(UpdateOptions.keyOfOperation("k", 1), update))
        .isEqualTo(
            new RequestId(0xca786f1e02cd1fa6L, 0x858ba7d98a5653bbL, 0, 8343790548835837972L));
  }

  @Test
  void inputsOfModelsCount() {
    var options = Map.<String, @Nullable Object>of("k", List.of(1L, 0.5, true));
    var hashes =
        Stream.of(
                InferenceInput.text("a", "m", options),
                InferenceInput.text("b", "m", options),
                InferenceInput.text("a", "n", options),
                InferenceInput.text("a", "m", Map.of()))
            .map(input ->
                new Point(
                    PointId.num(1), Map.of("", new VectorValue.Pending(input)), Payload.EMPTY))
            .map(point -> UpdateFingerprint.of(upsert(point)));

    assertThat(hashes).doesNotHaveDuplicates();
  }

  @Test
  void updatesConsistOfSupportedTypes() {
    var types = new HashSet<Class<?>>();
    collect(UpdateRequest.class, types);
    types.removeIf(type -> type.isRecord() || type.isSealed() || type.isEnum());

    assertThat(types)
        .contains(float[].class)
        .isSubsetOf(
            List.of(
                boolean.class,
                Boolean.class,
                int.class,
                long.class,
                Long.class,
                double.class,
                Double.class,
                String.class,
                float[].class,
                int[].class,
                long[].class,
                List.class,
                Set.class,
                Map.class));
  }

  private static void collect(Type type, Set<Class<?>> found) {
    if (type instanceof ParameterizedType generic) {
      collect(generic.getRawType(), found);
      Stream.of(generic.getActualTypeArguments()).forEach(argument -> collect(argument, found));
    } else if (type instanceof Class<?> plain && plain != Payload.class && found.add(plain)) {
      if (plain == InferenceInput.class) {
        return; // its objects are JSON values, as in a payload
      }
      if (plain.isRecord()) {
        Stream.of(plain.getRecordComponents()).forEach(c -> collect(c.getGenericType(), found));
      } else if (plain.isSealed()) {
        Stream.of(plain.getPermittedSubclasses()).forEach(subtype -> collect(subtype, found));
      }
    }
  }

  private static UpdateRequest set(String json) throws IOException {
    try (var parser = Payloads.JSON.createParser(json.replace('\'', '"'))) {
      parser.nextToken();
      return new UpdateRequest.SetPayload(Payloads.fromJson(parser), FIRST, null, null);
    }
  }

  private static UpdateRequest upsert(Point... points) {
    return new UpdateRequest.Upsert(List.of(points), UpdateRequest.UpdateMode.UPSERT, null, null);
  }

  private static Point point(long id, float... vector) {
    return new Point(PointId.num(id), Map.of("", new VectorValue.Dense(vector)), Payload.EMPTY);
  }

  private static UpdateRequest delete(Filter filter) {
    return new UpdateRequest.Delete(new PointSelector.Matching(filter), null);
  }

  private static Condition hasId(Integer... ids) {
    return new Condition.HasId(new LinkedHashSet<>(Stream.of(ids).map(PointId::num).toList()));
  }
}
