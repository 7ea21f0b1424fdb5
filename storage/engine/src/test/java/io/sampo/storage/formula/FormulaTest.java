package io.sampo.storage.formula;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Expression.Apply;
import io.sampo.storage.model.Expression.Constant;
import io.sampo.storage.model.Expression.Decay;
import io.sampo.storage.model.Expression.Div;
import io.sampo.storage.model.Expression.Function;
import io.sampo.storage.model.Expression.Kind;
import io.sampo.storage.model.Expression.Mult;
import io.sampo.storage.model.Expression.Pow;
import io.sampo.storage.model.Expression.Variable;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormulaTest {
  private static final Payload PAYLOAD =
      Payloads.encode(
          Map.of(
              "price",
              10L,
              "one",
              List.of(7L),
              "two",
              List.of(1L, 2L),
              "word",
              "ten",
              "at",
              "2023-01-01T00:00:00Z",
              "place",
              Map.of("lon", 10.75, "lat", 59.91)));

  private static final FormulaVariableProvider POINT =
      new FormulaVariableProvider() {
        @Override
        public float score(int stage) {
          return stage == 0 ? 0.5f : Float.NaN;
        }

        @Override
        public byte[] payload() {
          return PAYLOAD.cbor();
        }

        @Override
        public @Nullable FieldType indexType(JsonPath path) {
          return null;
        }

        @Override
        public boolean holds(int condition) {
          return condition == 1;
        }
      };

  private static float value(Expression formula, Map<String, @Nullable Object> defaults) {
    return Formula.of(formula, Payloads.encode(defaults)).score(POINT);
  }

  private static float value(Expression formula) {
    return value(formula, Map.of());
  }

  private static void assertRejected(Expression formula, String text) {
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> value(formula))
        .satisfies(
            rejected -> assertThat(rejected.rejection().text()).isEqualTo("Wrong input: " + text));
  }

  private static Expression constant(double value) {
    return new Constant((float) value);
  }

  @Test
  void scoresAreThoseOfInnerStagesAndElseTheDefault() {
    assertThat(value(new Variable("$score"))).isEqualTo(0.5f);
    assertThat(value(new Variable("$score[1]"))).isZero();
    assertThat(value(new Variable("$score[1]"), Map.of("$score[1]", 0.75))).isEqualTo(0.75f);
  }

  @Test
  void variablesAreNumbersOfThePayloadAndElseTheDefault() {
    assertThat(value(new Variable("price"), Map.of("price", 1L))).isEqualTo(10);
    assertThat(value(new Variable("one"))).isEqualTo(7);
    assertThat(value(new Variable("a.b"), Map.of("a.b", 3L))).isEqualTo(3);
  }

  @Test
  void aValueOfAnotherTypeIsRejectedAndNotReplaced() {
    var text =
        "Expected number value for %s in the payload and/or in the formula defaults. Error: %s";

    assertRejected(new Variable("word"), text.formatted("word", "Value is not a number"));
    assertRejected(new Variable("two"), text.formatted("two", "Value is not a number"));
    assertRejected(
        new Variable("gone"), text.formatted("gone", "No value found in a payload nor defaults"));
  }

  @Test
  void operandsAfterAZeroAreNotEvaluated() {
    assertThat(value(new Mult(List.of(constant(0), new Variable("gone"))))).isZero();
    assertThat(value(new Div(constant(0), new Variable("gone"), null))).isZero();
  }

  @Test
  void extremesLookAtAllOperands() {
    var three = List.of(constant(5), constant(-1), constant(0.5));

    assertThat(value(new Expression.Max(three))).isEqualTo(5);
    assertThat(value(new Expression.Min(three))).isEqualTo(-1);
    assertRejected(
        new Expression.Max(List.of(constant(5), new Variable("gone"))),
        "Expected number value for gone in the payload and/or in the formula defaults."
            + " Error: No value found in a payload nor defaults");
    assertRejected(
        new Expression.Min(List.of()), "Validation failed: `min` needs at least one operand");
  }

  @ParameterizedTest
  @CsvSource({
    "SQRT, -9, √-9 = NaN",
    "EXP, 10000, exp(10000) = inf",
    "LN, 0, ln(0) = -inf",
    "LOG10, -4, log10(-4) = NaN",
    "ACOSH, 0.5, acosh(0.5) = NaN"
  })
  void whatIsNoFiniteNumberIsRejected(Function function, double argument, String shown) {
    assertRejected(
        new Apply(function, constant(argument)),
        "The expression " + shown + " produced a non-finite number");
  }

  @Test
  void divisionAndPowerAreRejectedWhereTheyHaveNoValue() {
    assertRejected(
        new Div(constant(1), constant(0), null),
        "The expression 1/0 = inf produced a non-finite number");
    assertThat(value(new Div(constant(1), constant(0), 7f))).isEqualTo(7);
    assertRejected(
        new Pow(constant(-9), constant(0.5)),
        "The expression -9^0.5 = NaN produced a non-finite number");
  }

  @Test
  void aResultThatIsTooLargeForAScoreIsRejected() {
    assertRejected(
        new Pow(constant(10), constant(40)),
        "The expression 1" + "0".repeat(40) + " as f32 = inf produced a non-finite number");
  }

  @Test
  void acoshIsRightNearOneToo() {
    assertThat(value(new Apply(Function.ACOSH, constant(2)))).isEqualTo(1.316958f, within(1e-6f));
    assertThat(value(new Apply(Function.ACOSH, constant(1)))).isZero();
  }

  /** The expected values are derived from the decay formulas. */
  @ParameterizedTest
  @CsvSource({"LIN, 0.75, 0.5, 0", "EXP, 0.7071068, 0.5, 0.25", "GAUSS, 0.8408964, 0.5, 0.0625"})
  void decaysHaveTheirMidpointAtTheScale(Kind kind, float half, float one, float two) {
    assertThat(decayed(kind, 0.5)).isEqualTo(half, within(1e-6f));
    assertThat(decayed(kind, -1)).isEqualTo(one, within(1e-6f));
    assertThat(decayed(kind, 2)).isEqualTo(two, within(1e-6f));
  }

  private static float decayed(Kind kind, double x) {
    return value(new Decay(kind, constant(x), null, null, null));
  }

  @Test
  void decaysWithoutAScaleAreRejected() {
    assertRejected(
        new Decay(Kind.LIN, constant(1), null, 0f, null),
        "Validation failed: Decay scale should be non-zero positive, got 0.");
    assertRejected(
        new Decay(Kind.EXP, constant(1), null, null, -0.1f),
        "Validation failed: Decay midpoint should be in the range (0.0, 1.0), got"
            + " -0.10000000149011612.");
  }

  @Test
  void geoDistancesAndDatetimesAreNumbers() {
    var oslo = new GeoPoint(10.75, 59.91);
    assertThat(value(new Expression.GeoDistance(oslo, JsonPath.of("place")))).isZero();
    assertThat(value(new Expression.DatetimeKey(JsonPath.of("at")))).isEqualTo(1_672_531_200f);
    assertThat(value(new Expression.Datetime("1970-01-02"))).isEqualTo(86_400);
  }

  @Test
  void conditionsCountOneWhereTheyHold() {
    Condition some = new Condition.HasVector("v");
    var both = new Expression.Sum(List.of(new Expression.Test(some), new Expression.Test(some)));

    assertThat(value(both)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "a..b, Invalid payload variable",
    "$scores, Invalid reserved word",
    "$score[x], Invalid reserved variable"
  })
  void badNamesAreRejected(String name, String what) {
    assertRejected(
        new Variable(name),
        "Validation failed: failed to parse variable ID %s: %s: %s".formatted(name, what, name));
  }
}
