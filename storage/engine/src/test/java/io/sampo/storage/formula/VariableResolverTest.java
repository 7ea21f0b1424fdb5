package io.sampo.storage.formula;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.sampo.storage.model.Expression;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VariableResolverTest {
  private static final Expression NUMBER = new Expression.Variable("v");

  private record Point(@Nullable Object value, @Nullable FieldType index)
      implements FormulaVariableProvider {
    @Override
    public float score(int stage) {
      return 0;
    }

    @Override
    public byte[] payload() {
      return Payloads.encode(Collections.singletonMap("v", value)).cbor();
    }

    @Override
    public @Nullable FieldType indexType(JsonPath path) {
      return index;
    }

    @Override
    public boolean holds(int condition) {
      return false;
    }
  }

  private static float number(@Nullable Object value, @Nullable FieldType index) {
    return Formula.of(NUMBER, Payloads.encode(Map.of("v", 9L))).score(new Point(value, index));
  }

  @Test
  void nullIsMissing() {
    assertThat(number(null, null)).isEqualTo(9);
    assertThat(number(null, FieldType.FLOAT)).isEqualTo(9);
    assertThat(number(Arrays.asList(null, 4L), null)).isEqualTo(4);
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(
            () -> Formula.of(NUMBER, Payloads.encode(Map.of())).score(new Point(null, null)))
        .withMessageContaining("No value found");
  }

  @Test
  void aValueThatTheIndexSkipsIsMissing() {
    assertThat(number("n/a", FieldType.FLOAT)).isEqualTo(9);
    assertThat(number(List.of("n/a", 4.5), FieldType.FLOAT)).isEqualTo(4.5f);
    assertThat(number(4.5, FieldType.INTEGER)).isEqualTo(9);
    assertThat(number(4L, FieldType.INTEGER)).isEqualTo(4);
    var datetime =
        Formula.of(
            new Expression.DatetimeKey(JsonPath.of("v")),
            Payloads.encode(Map.of("v", "1970-01-01T00:01:00Z")));
    assertThat(datetime.score(new Point("soon", FieldType.DATETIME))).isEqualTo(60);
  }

  @Test
  void otherValuesOfTheWrongTypeAreErrorsDespiteADefault() {
    assertThatExceptionOfType(RejectedException.class).isThrownBy(() -> number("n/a", null));
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> number(List.of(1L, 2L), FieldType.INTEGER));
  }

  @Test
  void theNearestOfSeveralGeoPointsCounts() {
    var distance =
        Formula.of(
            new Expression.GeoDistance(new GeoPoint(0, 0), JsonPath.of("v")),
            Payloads.encode(Map.of()));
    var near = Map.of("lon", 1.0, "lat", 0.0);
    var far = Map.of("lon", 2.0, "lat", 0.0);

    assertThat(distance.score(new Point(List.of(far, near, far), null))).isBetween(111e3f, 112e3f);
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> distance.score(new Point(List.of(near, "n/a"), null)));
  }
}
