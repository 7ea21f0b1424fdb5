package io.sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RawJsonTest {
  @Test
  void findsStringsByNameButNotInsideOthers() {
    var json =
        """
        {"result":[{"name":"a]}","collections":["name"]},{"note":"\\"name\\":\\"x\\"","name":"b"}]}
        """;

    assertThat(RawJson.strings(json, "name")).containsExactly("a]}", "b");
  }

  @Test
  void findsTheStringsOfAnArray() {
    assertThat(RawJson.strings("{\"result\":[\"a\",\"],\"],\"status\":\"ok\"}", "result"))
        .containsExactly("a", "],");
    assertThat(RawJson.strings("{\"result\":[],\"status\":\"ok\"}", "result")).isEmpty();
  }

  @Test
  void decodesEscapes() {
    assertThat(RawJson.strings("{\"id\":\"\\\"\\\\\\/\\n$1\\u00e4\\uD83D\\uDE00\"}", "id"))
        .containsExactly("\"\\/\n$1ä😀");
  }

  @Test
  void keepsAllDigitsOfANumber() {
    assertThat(RawJson.first("{\"a\":{\"leader\":18446744073709551615}}", "leader"))
        .isEqualTo("18446744073709551615");
  }
}
