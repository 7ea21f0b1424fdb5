package io.sampo.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CheckerTest {
  private static final Shape COSINE = new Shape(Shape.Kind.DENSE, 2, "Cosine", "turbo8");
  private static final Place ONE = new Place(Keys.NONE, 1);
  private static final Place TWO = new Place(Keys.NONE, 2);

  private final Model empty = new Model(new Traits(1, false, false, false, false, false, false));

  @Test
  void aVectorMayBeRoundedOnlyOnce() {
    var model = List.of(withPoints(0, ONE));
    assertFails(model, Map.of(ONE, read(0, "[0.8, 0.6]")), "a vector differs");

    Checker.withPoints(model, Map.of(ONE, read(0, "[0.601, 0.8]")));

    assertFails(model, Map.of(ONE, read(0, "[0.6, 0.8]")), "a vector's bits changed");
  }

  @Test
  void eachPointOfAnInterruptedWriteIsOldOrNew() {
    var outcomes = List.of(withPoints(0, ONE, TWO), withPoints(1, ONE, TWO));
    var old = read(0, "[0.6, 0.8]");

    var found = Checker.withPoints(outcomes, Map.of(ONE, old, TWO, read(1, "[0.6, 0.8]")));

    assertThat(found.points.values()).map(p -> p.payload().path("n").asInt()).containsExactly(0, 1);
    assertFails(outcomes, Map.of(ONE, old), "a point is missing");
    assertFails(outcomes, Map.of(ONE, old, TWO, read(2, "[0.6, 0.8]")), "a payload differs");
    assertFails(List.of(empty), Map.of(ONE, old), "a point should not exist");
  }

  @Test
  void theShardsMustAgreeWithTheCatalogOnAnInterruptedChange() {
    var before = withPoints(0, ONE);
    var after = before.with(model -> model.dropVector("v"));
    var info = Json.quoted("{'config': {'params': {'vectors': {}}}}");

    var outcomes = Checker.withDefinition(List.of(before, after), info, Set.of());

    assertFails(outcomes, Map.of(ONE, read(0, "[0.6, 0.8]")), "a point has other vectors");
  }

  private Model withPoints(int number, Place... places) {
    return empty.with(model -> {
      model.vectors.put("v", COSINE);
      for (var place : places) {
        var value = new Value(COSINE, Json.parse("[3, 4]"));
        model.put(place, new Point(Json.object("n", number), Map.of("v", value)));
      }
    });
  }

  private static JsonNode read(int number, String vector) {
    return Json.quoted("{'payload': {'n': %d}, 'vector': {'v': %s}}".formatted(number, vector));
  }

  private static void assertFails(List<Model> outcomes, Map<Place, JsonNode> found, String kind) {
    assertThatThrownBy(() -> Checker.withPoints(outcomes, found)).hasMessageStartingWith(kind);
  }
}
