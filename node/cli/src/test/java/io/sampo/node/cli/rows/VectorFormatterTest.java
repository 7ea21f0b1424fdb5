package io.sampo.node.cli.rows;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Checks that every float is read back as itself. */
class VectorFormatterTest {
  private static void assertExact(float... values) throws IOException {
    var json = JsonValues.toBytes(new RowVector.Dense(values));
    assertThat(new ObjectMapper().readValue(json, float[].class)).isEqualTo(values);
  }

  @Test
  void preservesFloatsOfAnySize() throws IOException {
    var random = new SplittableRandom(1);
    var values = new float[100_000];
    for (int i = 0; i < values.length; i++) {
      values[i] = (float) (random.nextGaussian() * Math.pow(10, random.nextInt(-7, 3)));
    }
    assertExact(values);
    assertExact(0, -0f, Float.MIN_VALUE, -Float.MAX_VALUE, -Float.MIN_NORMAL);
    assertExact();
  }

  @Test
  void preservesTheNeighborsOfPowersOfTen() throws IOException {
    for (int exponent = -7; exponent <= 2; exponent++) {
      float power = Float.parseFloat("-1e" + exponent);
      assertExact(Math.nextDown(power), power, Math.nextUp(power));
      assertExact(power);
    }
  }
}
