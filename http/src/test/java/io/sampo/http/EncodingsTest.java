package io.sampo.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.airlift.compress.zstd.ZstdOutputStream;
import io.sampo.http.error.RequestFaultException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Reservation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EncodingsTest {
  private static final byte[] TEXT = "sampo ".repeat(1000).getBytes(StandardCharsets.UTF_8);
  private static final byte[] ZEROS = new byte[10 << 20];

  /** Precomputed Brotli data, because no Brotli encoder is on the class path. */
  private static final String BROTLI_TEXT = "G28X+I1Utb8GCWubU29wcVscgOQBYAs=";

  private static final String BROTLI_ZEROS = "y///P/gnAOKxQCD3/i///z/wTwDEYRGA7v0H";

  @ParameterizedTest
  @EnumSource(Encodings.class)
  void decodesWhatIsEncoded(Encodings encoding) throws IOException {
    var encoded = encoded(encoding, TEXT);
    assertThat(encoded.length).isLessThan(TEXT.length / 10);
    assertThat(decode(encoding, encoded, TEXT.length)).isEqualTo(TEXT);
  }

  @ParameterizedTest
  @EnumSource(Encodings.class)
  void neverDecodesMoreThanTheLimit(Encodings encoding) throws IOException {
    var bomb = encoded(encoding, ZEROS);
    assertThatThrownBy(() -> decode(encoding, bomb, 1000))
        .isInstanceOf(RequestFaultException.class)
        .hasMessageContaining("exceeded limit (1000 bytes)");
  }

  @ParameterizedTest
  @EnumSource(Encodings.class)
  void takesNoMoreMemoryThanThereIsForAllBodies(Encodings encoding) throws IOException {
    var memory = new MemoryBudget(1 << 20, Duration.ZERO);
    var bomb = encoded(encoding, ZEROS);
    try (var share = memory.open(MemoryBudget.Use.REQUEST)) {
      var buffer = new BodyBuffer(0, ZEROS.length, share);
      assertThatThrownBy(() -> encoding.decode(bomb, buffer)).hasMessageContaining("Too large");
    }
    assertThat(memory.usedBytes(MemoryBudget.Use.REQUEST)).isZero();
  }

  @ParameterizedTest
  @EnumSource(Encodings.class)
  void refusesWhatIsNotEncodedAsItSays(Encodings encoding) throws IOException {
    var half = encoded(encoding, TEXT);
    for (var body : new byte[][] {TEXT, Arrays.copyOf(half, half.length / 2)}) {
      assertThatThrownBy(() -> decode(encoding, body, TEXT.length))
          .isInstanceOf(RequestFaultException.class)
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
    assertThat(decode(Encodings.DEFLATE, Arrays.copyOf(bare, length), TEXT.length)).isEqualTo(TEXT);
  }

  static byte[] encoded(Encodings encoding, byte[] body) throws IOException {
    return switch (encoding) {
      case GZIP, DEFLATE -> encoding.encode(body);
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

  static byte[] decode(Encodings encoding, byte[] body, int most) {
    try (var share = Reservation.UNLIMITED) {
      return encoding.decode(body, new BodyBuffer(0, most, share));
    }
  }

  @Test
  void picksWhatTheClientTakes() {
    assertThat(Encodings.accepted("gzip, deflate, br")).contains(Encodings.GZIP);
    assertThat(Encodings.accepted("br;q=1.0, deflate;q=0.5")).contains(Encodings.DEFLATE);
    assertThat(Encodings.accepted("gzip;q=0, deflate; q=0.0")).isEmpty();
    assertThat(Encodings.accepted("br, zstd, identity")).isEmpty();
    assertThat(Encodings.accepted("")).isEmpty();
  }

  @Test
  void knowsWhatItCannotDecode() {
    assertThat(Encodings.ofRequest("")).isEmpty();
    assertThat(Encodings.ofRequest("identity")).isEmpty();
    assertThat(Encodings.ofRequest("GZIP")).contains(Encodings.GZIP);
    assertThatThrownBy(() -> Encodings.ofRequest("compress")).hasMessageContaining("`compress`");
  }
}
