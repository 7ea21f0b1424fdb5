package io.sampo.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TextSourceTest {
  private static final TextSource SOURCE =
      TextSource.parse(List.of("page.body", "\"a.b\"", "tags"));

  @Test
  void joinsNestedKeysAndListsInOrder() throws Exception {
    assertThat(
            SOURCE.text(
                Map.of("tags", List.of("x", 7L), "a.b", " ", "page", Map.of("body", "Cafe\u0301"))))
        .contains("Caf\u00e9\nx\n7");
    assertThat(SOURCE.text(Map.of("page", "no object", "a.b", Double.NaN))).isEmpty();
    assertThatThrownBy(() -> SOURCE.text(Map.of("tags", Map.of()))).hasMessage("{} is not a text");
  }

  @Test
  void theMetadataRecordsWhatEachVectorEmbeds() {
    var document = JsonNodeFactory.instance.objectNode().put("model", "m");
    var plain = TextSource.parse(List.of("page"));
    var search = TextSearch.of("a", document, SOURCE).with("b", document, plain);
    var config = JsonNodeFactory.instance.objectNode();
    config.putObject("metadata").set(TextSearch.METADATA_KEY, search.toMetadata());

    var read = TextSearch.of(config).orElseThrow();
    assertThat(List.of(read.source("a"), read.source("b"))).containsExactly(SOURCE, plain);
    assertThat(read.keys()).extracting(PayloadKey::path).contains("page.body");
    assertThat(TextSearch.of("b", document, plain).toMetadata().has("sources")).isFalse();
  }
}
