package io.sampo.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.airlift.compress.zstd.ZstdOutputStream;
import io.sampo.http.error.RequestErrorException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Reservation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.Deflater;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ContentEncodingTest {
  private static final byte[] TEXT = "sampo ".repeat(1000).getBytes(StandardCharsets.UTF_8);
  private static final byte[] ZEROS = new byte[10 << 20];

  /** Precomputed Brotli data, because no Brotli encoder is on the class path. */
  private static final String BROTLI_TEXT = "G28X+I1Utb8GCWubU29wcVscgOQBYAs=";

  private static final String BROTLI_ZEROS = "y///P/gnAOKxQCD3/i///z/wTwDEYRGA7v0H";

  @ParameterizedTest
  @EnumSource(ContentEncoding.class)
  void decodesWhatIsEncoded(ContentEncoding encoding) throws IOException {
    var encoded = encoded(encoding, TEXT);
    assertThat(encoded.length).isLessThan(TEXT.length / 10);
    assertThat(decode(encoding, encoded, TEXT.length)).isEqualTo(TEXT);
  }

  @ParameterizedTest
  @EnumSource(ContentEncoding.class)
  void neverDecodesMoreThanTheLimit(ContentEncoding encoding) throws IOException {
    var bomb = encoded(encoding, ZEROS);
    assertThatThrownBy(() -> decode(encoding, bomb, 1000))
        .isInstanceOf(RequestErrorException.class)
        .hasMessageContaining("exceeded limit (1000 bytes)");
  }

  @ParameterizedTest
  @EnumSource(ContentEncoding.class)
  void takesNoMoreMemoryThanThereIsForAllBodies(ContentEncoding encoding) throws IOException {
    var memory = new MemoryBudget(1 << 20, Duration.ZERO);
    var bomb = encoded(encoding, ZEROS);
    try (var share = memory.open(MemoryBudget.Use.REQUEST)) {
      var buffer = new BodyBuffer(0, ZEROS.length, share);
      assertThatThrownBy(() -> encoding.decode(bomb, buffer)).hasMessageContaining("Too large");
    }
    assertThat(memory.usedBytes(MemoryBudget.Use.REQUEST)).isZero();
  }

  @ParameterizedTest
  @EnumSource(ContentEncoding.class)
  void rejectsWhatIsNotEncodedAsItSays(ContentEncoding encoding) throws IOException {
    var half = encoded(encoding, TEXT);
    for (var body : new byte[][] {TEXT, Arrays.copyOf(half, half.length / 2)}) {
      assertThatThrownBy(() -> decode(encoding, body, TEXT.length))
          .isInstanceOf(RequestErrorException.class)
          .hasMessageEndingWith(
              "not encoded as its header says: content-encoding: " + encoding.token());
    }
  }

  @Test
  void aBareDeflateStreamIsReadToo() {
    var deflater = new Deflater(Deflater.BEST_SPEED, true);
    deflater.setInput(TEXT);
    deflater.finish();
    var bare = new byte[TEXT.length];
    int length = deflater.deflate(bare);
    deflater.end();
    assertThat(decode(ContentEncoding.DEFLATE, Arrays.copyOf(bare, length), TEXT.length))
        .isEqualTo(TEXT);
  }

  static byte[] encoded(ContentEncoding encoding, byte[] body) throws IOException {
    return switch (encoding) {
      case GZIP, DEFLATE ->
          new ResponseCompressor(encoding).compress(ByteString.fromArray(body)).toArray();
      case BR ->
          Base64.getDecoder().decode(body.length == TEXT.length ? BROTLI_TEXT : BROTLI_ZEROS);
      case ZSTD -> {
        var bytes = new ByteArrayOutputStream();
        try (var out = new ZstdOutputStream(bytes)) {
          out.write(body);
        }
        yield bytes.toByteArray();
      }
    };
  }

  static byte[] decode(ContentEncoding encoding, byte[] body, int most) {
    try (var share = Reservation.UNLIMITED) {
      return encoding.decode(body, new BodyBuffer(0, most, share));
    }
  }

  @Test
  void picksWhatTheClientTakes() {
    assertThat(ContentEncoding.accepted("gzip, deflate, br")).contains(ContentEncoding.GZIP);
    assertThat(ContentEncoding.accepted("br;q=1.0, deflate;q=0.5"))
        .contains(ContentEncoding.DEFLATE);
    assertThat(ContentEncoding.accepted("gzip;q=0, deflate; q=0.0")).isEmpty();
    assertThat(ContentEncoding.accepted("br, zstd, identity")).isEmpty();
    assertThat(ContentEncoding.accepted("")).isEmpty();
  }

  @Test
  void knowsWhatItCannotDecode() {
    assertThat(ContentEncoding.ofRequest("")).isEmpty();
    assertThat(ContentEncoding.ofRequest("identity")).isEmpty();
    assertThat(ContentEncoding.ofRequest("GZIP")).contains(ContentEncoding.GZIP);
    assertThat(ContentEncoding.ofRequest("UTF-8")).isEmpty();
    assertThat(ContentEncoding.ofRequest("utf-8, gzip")).contains(ContentEncoding.GZIP);
  }
}
