package io.sampo.storage.payload;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class Utf8Test {
  private static final String TEXT = "{\"größe\": \"野家𠮷\"}";
  private static final String MARK = "\uFEFF";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aBomOrZeroBytesIdentifyTheEncoding(String charset) {
    for (var text : new String[] {TEXT, "7", " 7", "# no more\n"}) {
      assertThat(read(text, charset)).isEqualTo(text);
      assertThat(read(MARK + text, charset)).isEqualTo(text);
    }
    assertThat(read("", charset)).isEmpty();
    assertThat(read(MARK, charset)).isEmpty();
  }

  @Test
  void whatIsUtf8AlreadyIsNotCopied() {
    var text = TEXT.getBytes(StandardCharsets.UTF_8);
    assertThat(Utf8.of(text)).isSameAs(text);
  }

  @Test
  void theFirstLineOfAnotherCodePageIsFound() {
    assertThat(Utf8.brokenLine(TEXT.getBytes(StandardCharsets.UTF_8))).isEmpty();
    assertThat(Utf8.brokenLine("a\nb: é\nc: é".getBytes(StandardCharsets.ISO_8859_1))).hasValue(2);
    assertThat(Utf8.brokenLine(("x\n".repeat(9000) + "é").getBytes(StandardCharsets.ISO_8859_1)))
        .hasValue(9001);
  }

  private static String read(String text, String charset) {
    return new String(Utf8.of(text.getBytes(Charset.forName(charset))), StandardCharsets.UTF_8);
  }
}
