package io.sampo.http.json.response;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.payload.Payloads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FloatArrayWriterTest {
  @Test
  void writesArraysOfAnyFloatsBetweenOtherValues() throws IOException {
    var random = new SplittableRandom(1);
    var values = new float[1000];
    var expected = new StringJoiner(",", "[[],[", "],1]");
    for (int i = 0; i < values.length; i++) {
      values[i] = i % 2 == 0 ? Float.intBitsToFloat(random.nextInt()) : random.nextFloat(-1, 1);
      expected.add(Float.isFinite(values[i]) ? Float.toString(values[i]) : "null");
    }
    var bytes = new ByteArrayOutputStream();
    try (var out = Payloads.JSON.createGenerator(bytes)) {
      out.writeStartArray();
      FloatArrayWriter.write(values, 0, 0, out);
      FloatArrayWriter.write(values, 0, values.length, out);
      out.writeNumber(1);
      out.writeEndArray();
    }
    assertThat(bytes.toString(StandardCharsets.UTF_8))
        .isEqualTo(expected.toString())
        .contains("null");
  }

  @Test
  void writesTheDigitsOfTheJdk() {
    compareWithTheJdk(512);
  }

  @Test
  @Tag("long")
  void writesTheDigitsOfTheJdkForEveryFraction() {
    compareWithTheJdk(1);
  }

  private static void compareWithTheJdk(int step) {
    var text = new byte[32];
    for (int bits = Float.floatToIntBits(1); bits > Float.floatToIntBits(9e-4f); bits -= step) {
      float value = Float.intBitsToFloat(bits);
      int length = FloatArrayWriter.print(new float[] {value}, 0, 1, new long[1], text);
      var written = new String(text, 0, length - 1, StandardCharsets.US_ASCII);
      if (!written.equals(Float.toString(value))) {
        assertThat(written).isEqualTo(Float.toString(value));
      }
    }
  }
}
