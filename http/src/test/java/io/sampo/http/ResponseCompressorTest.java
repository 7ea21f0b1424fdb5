package io.sampo.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResponseCompressorTest {
  private static final ActorSystem SYSTEM = ActorSystem.create("compressor");

  private final Random random = new Random(3);

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
    SYSTEM.getWhenTerminated().toCompletableFuture().join();
  }

  private ByteString numbers(int count) {
    var values = Stream.generate(() -> Float.toString((float) random.nextGaussian() / 40));
    return ByteString.fromString(values.limit(count).collect(Collectors.joining(",")));
  }

  private ByteString noise(int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    return ByteString.fromArray(bytes);
  }

  private static ByteString decoded(ContentEncoding encoding, ByteString body) {
    return ByteString.fromArray(ContentEncodingTest.decode(encoding, body.toArray(), 1 << 22));
  }

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "DEFLATE"})
  void bodiesComeBackWhateverTheirLength(ContentEncoding encoding) {
    var bodies = new ArrayList<>(List.of(noise(0), numbers(1), numbers(30_000)));
    for (int length = 0; length < 300; length++) {
      bodies.add(noise(length));
      bodies.add(ByteString.fromString("a".repeat(length))); // a match of each length
    }
    for (int length = 131_065; length < 131_080; length++) { // around the end of a part
      bodies.add(noise(length));
      bodies.add(ByteString.fromString("Sampo ".repeat(22_000)).take(length));
    }
    for (var body : bodies) {
      var compressed = new ResponseCompressor(encoding).compress(body);

      assertThat(decoded(encoding, compressed).equals(body)).as("%d bytes", body.length()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "DEFLATE"})
  void streamedPartsOfNumbersAndTextAreOneBody(ContentEncoding encoding) {
    var text = ByteString.fromString("{\"title\":\"Sampo\"},".repeat(900));
    var parts = List.of(numbers(9_000), text, noise(1), numbers(3), text);

    var compressed =
        new ResponseCompressor(encoding)
            .compress(Source.from(parts))
            .runFold(ByteString.emptyByteString(), ByteString::concat, SYSTEM)
            .toCompletableFuture()
            .join();

    assertThat(decoded(encoding, compressed).toArray())
        .isEqualTo(parts.stream().reduce(ByteString::concat).orElseThrow().toArray());
  }

  /** The text repeats, so matches reach across the numbers. */
  @Test
  void numbersMayLieAnywhereBetweenText() {
    var text = ByteString.fromString("{\"title\":\"Sampo\",\"vector\":[".repeat(100));
    for (int round = 0; round < 100; round++) {
      var body = ByteString.emptyByteString();
      for (int part = 0; part < 4; part++) {
        body =
            body.concat(text.take(random.nextInt(text.length())))
                .concat(numbers(random.nextInt(600)))
                .concat(noise(random.nextInt(20)));
      }
      var compressed = new ResponseCompressor(ContentEncoding.GZIP).compress(body);

      assertThat(decoded(ContentEncoding.GZIP, compressed).equals(body))
          .as("round %d", round)
          .isTrue();
    }
  }

  @Test
  void matchesReachBackOnlyAsFarAsDecodersRemember() {
    var repeated = noise(200);
    for (int distance : new int[] {200, 257, 4_096, 4_097, 32_767, 32_768, 32_769, 70_000}) {
      var gap = ByteString.fromArray(new byte[distance - repeated.length()]);
      var body = noise(1).concat(repeated).concat(gap).concat(repeated);

      var compressed = new ResponseCompressor(ContentEncoding.GZIP).compress(body);

      assertThat(decoded(ContentEncoding.GZIP, compressed).equals(body))
          .as("%d", distance)
          .isTrue();
    }
  }

  /** Counts that grow like Fibonacci's numbers give the deepest tree. */
  @Test
  void codesAreCompleteAndWithinTheirLimit() {
    var counts = new int[30];
    for (int symbol = 0; symbol < counts.length; symbol++) {
      counts[symbol] = symbol < 2 ? 1 : counts[symbol - 1] + counts[symbol - 2];
    }

    var lengths = IntStream.of(HuffmanCode.of(counts, 14)).map(HuffmanCode::length).toArray();

    assertThat(IntStream.of(lengths).max().orElseThrow()).isBetween(12, 14);
    assertThat(IntStream.of(lengths).map(length -> 1 << (14 - length)).sum()).isEqualTo(1 << 14);
  }

  @Test
  void theCodeOfNumbersHoldsAnyBytes() {
    for (int length : new int[] {2_048, 2_049, 2_050, 2_051, 200_000}) {
      var text = new byte[length];
      for (int i = 0; i < length; i++) {
        text[i] = (byte) (':' + i);
      }
      var encoder = new DeflateEncoder(text);
      encoder.addNumbers(0, length);
      var stream = encoder.finish().concat(ByteString.fromInts(3, 0));

      assertThat(decoded(ContentEncoding.DEFLATE, stream).toArray()).isEqualTo(text);
    }
  }

  @Test
  void randomMixesOfTextNumbersAndRepetitionsComeBack() {
    for (int round = 0; round < 100; round++) {
      var body = noise(1);
      for (int pieces = random.nextInt(12); pieces > 0; pieces--) {
        int length = random.nextInt(1 << random.nextInt(16));
        body =
            body.concat(
                switch (random.nextInt(4)) {
                  case 0 -> noise(length);
                  case 1 -> numbers(length / 10);
                  case 2 -> skewed(length);
                  default -> body.drop(random.nextInt(body.length())).take(length);
                });
      }

      var compressed = new ResponseCompressor(ContentEncoding.GZIP).compress(body);

      assertThat(decoded(ContentEncoding.GZIP, compressed).equals(body))
          .as("round %d", round)
          .isTrue();
    }
  }

  /** Each letter is half as frequent as the one before, which gives long codes. */
  private ByteString skewed(int length) {
    var bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) ('A' + Integer.numberOfTrailingZeros(random.nextInt()));
    }
    return ByteString.fromArray(bytes);
  }

  @Test
  void onlyTextIsSearchedForRepetitions() {
    assertThat(sizeRatio(numbers(5_000))).isLessThan(0.5);
    assertThat(sizeRatio(ByteString.fromString("0.125,".repeat(5_000)))).isBetween(0.3, 0.5);
    assertThat(sizeRatio(ByteString.fromString("{\"id\":125},".repeat(5_000)))).isLessThan(0.05);
  }

  private static double sizeRatio(ByteString body) {
    return (double) new ResponseCompressor(ContentEncoding.GZIP).compress(body).length()
        / body.length();
  }
}
