package io.sampo.node.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.cli.failure.CommandFailure;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In JSON, ' stands for a double quote. */
class ShortFilterTest {
  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a.b:"New York"         | {'key': 'a.b', 'match': {'value': 'New York'}}
          origin: Kenya          | {'key': 'origin', 'match': {'value': 'Kenya'}}
          url:https://a.b/?c=d   | {'key': 'url', 'match': {'value': 'https://a.b/?c=d'}}
          zip=01067              | {'key': 'zip', 'match': {'value': '01067'}}
          k:89014103211118510720 | {'key': 'k', 'match': {'value': '89014103211118510720'}}
          n:7                    | {'key': 'n', 'match': {'value': 7}}
          p < 1.5 p>=-2          | {'key': 'p', 'range': {'lt': 1.5}}, {'key': 'p', 'range': {'gte': -2}}
          at>2026-01-31T10:00Z   | {'key': 'at', 'range': {'gt': '2026-01-31T10:00Z'}}
          `#18446744073709551615`| {'has_id': [18446744073709551615]}
          k:true                 | {'should': [{'key': 'k', 'match': {'value': true}}, {'key': 'k', 'match': {'value': 'true'}}]}
          k:2.5                  | {'should': [{'key': 'k', 'range': {'gte': 2.5, 'lte': 2.5}}, {'key': 'k', 'match': {'value': '2.5'}}]}
          """)
  void readsConditions(String text, String conditions) throws Exception {
    var filter = ShortFilter.parse(text, json("{'n': {'data_type': 'integer'}}"));

    assertThat(json(filter.toString())).isEqualTo(json("{'must': [" + conditions + "]}"));
  }

  /** A term that is skipped or misread would widen what {@code --prune} deletes. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "word",
        "a:1 word",
        "a:",
        "a: b:1",
        "a:\"open",
        "a:'b c'",
        "a!=1",
        "a<=",
        "a<b",
        "a=>1",
        "a<>1",
        "#abc",
        "#-1",
        "#18446744073709551616",
        "https://a.b",
        "a:1 OR b:2",
        "[]"
      })
  void rejectsAnythingElse(String text) {
    assertThatThrownBy(() -> ShortFilter.parse(text, json("{}")))
        .isInstanceOf(CommandFailure.class)
        .hasMessageStartingWith("--filter needs");
  }
}
