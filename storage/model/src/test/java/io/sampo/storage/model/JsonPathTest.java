package io.sampo.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.JsonPath.Step;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonPathTest {
  @Test
  void keysIndexesAndElementsFollowEachOther() {
    assertThat(JsonPath.of("a.\"b.c\".d-1[0][].e_").steps())
        .containsExactly(
            new Step.Key("a"),
            new Step.Key("b.c"),
            new Step.Key("d-1"),
            new Step.Index(0),
            new Step.Each(),
            new Step.Key("e_"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "plain",
        "नाम",
        "हिन्दी",
        "می\u200cخواهم",
        "e\u0301te\u0301",
        "area_m²",
        "½",
        "Ⅳ",
        "temp_°C",
        "👍",
        "野家𠮷"
      })
  void wordsOfAllScriptsStandForThemselves(String key) {
    assertThat(JsonPath.of(key).steps()).containsExactly(new Step.Key(key));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "a b",
        "a.b",
        "[0]",
        "\"",
        "\"\"",
        "5\" pipe",
        "back\\slash",
        "a\u00a0b",
        "\n",
        "@id"
      })
  void anyKeyCanStandInQuotes(String key) {
    var quoted = '"' + key.replace("\"", "\"\"") + '"';
    assertThat(JsonPath.of(quoted).steps()).containsExactly(new Step.Key(key));
    assertThat(JsonPath.of("x." + quoted + "[].y").steps())
        .isEqualTo(
            List.of(new Step.Key("x"), new Step.Key(key), new Step.Each(), new Step.Key("y")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ".a",
        "a.",
        "a..b",
        "[0]",
        "a[-1]",
        "a[x]",
        "a[",
        "a b",
        "\"a",
        "\"a\"b",
        "\"\"\"",
        "@id",
        "a\u00a0b"
      })
  void anythingElseIsNoPath(String text) {
    assertThat(JsonPath.parse(text)).isEmpty();
  }
}
