package io.sampo.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class ByteReaderTest {
  @Test
  void keepsItsByteOrderWhenTheWriterGrows() {
    var floats = new float[1_000];
    floats[999] = 1.5f;
    var bytes = ByteWriter.littleEndian().int8(7).floats(floats).text("ä").toBytes();

    assertThat(bytes).startsWith(7, 0xA0, 0x0F, 0, 0).endsWith(0xC0, 0x3F, 2, 0, 0, 0, 0xC3, 0xA4);
    var in = ByteReader.littleEndian(bytes);
    assertThat(in.int8()).isEqualTo((byte) 7);
    assertThat(in.floats()).isEqualTo(floats);
    assertThat(in.text()).isEqualTo("ä");
    assertThat(in.hasRemaining()).isFalse();
  }

  @Test
  void rejectsALengthThatTheInputCannotHold() {
    for (int length : List.of(-1, 9, Integer.MAX_VALUE)) {
      var bytes = new ByteWriter().int32(length).int64(0).toBytes();

      assertThatIllegalArgumentException().isThrownBy(() -> new ByteReader(bytes).block());
      assertThatIllegalArgumentException().isThrownBy(() -> new ByteReader(bytes).floats());
      assertThatIllegalArgumentException().isThrownBy(() -> new ByteReader(bytes).list(1, () -> 0));
    }
  }
}
