package io.sampo.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErrorTextTruncatorTest {
  @Test
  void textWithinTheLimitIsUnchanged() {
    assertThat(ErrorTextTruncator.abbreviate("é".repeat(50), 100)).isEqualTo("é".repeat(50));
  }

  @Test
  void theStartOfATextEndsWithAWholeCharacter() {
    assertThat(ErrorTextTruncator.start("a😀", 3)).isEqualTo("a😀");
    assertThat(ErrorTextTruncator.start("a😀b", 3)).isEqualTo("a😀...");
    assertThat(ErrorTextTruncator.start("a😀b", 2)).isEqualTo("a...");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "é", "語", "😀"})
  void longTextKeepsBothEndsAndWholeCharacters(String letter) {
    for (int maxBytes = 100; maxBytes < 120; maxBytes++) {
      var text =
          ErrorTextTruncator.abbreviate("Name " + letter.repeat(200) + " is unknown", maxBytes);

      assertThat(text).startsWith("Name " + letter).endsWith(letter + " is unknown");
      assertThat(text.getBytes(UTF_8).length).isLessThanOrEqualTo(maxBytes);
      assertThat(new String(text.getBytes(UTF_8), UTF_8)).isEqualTo(text);
    }
  }
}
