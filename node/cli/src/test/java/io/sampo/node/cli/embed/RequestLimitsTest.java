package io.sampo.node.cli.embed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.StoredPoint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestLimitsTest {
  @ParameterizedTest
  @CsvSource({
    "max_timeout, 1, 5, 256, 32",
    "max_timeout, 1, 50000, 256, 2",
    "max_timeout, 1, 500000, 256, 1",
    "max_query_limit, 7, 5, 7, 32",
    "upsert_max_batchsize, 3, 5, 24, 3",
    "write_rate_limit, 20, 5, 40, 5",
    "read_rate_limit, 2, 5, 8, 1",
    "filter_max_conditions, 10, 5, 256, 3"
  })
  void requestsFitStrictModeAndTheLengthOfTexts(
      String limit, int value, int chars, int page, int batch) {
    var config = JsonNodeFactory.instance.objectNode();
    config.putObject("strict_mode_config").put("enabled", true).put(limit, value);
    var limits =
        RequestLimits.of(new CollectionDefinition("c", config, Map.of(), Map.of(), 0, 0, false), 4);
    var text = "x".repeat(chars);
    var point = new StoredPoint(1L, Map.of(), Map.of("t", text), null);
    var update = VectorUpdate.of(point, text, TextSource.parse(List.of("t")));

    var batches = limits.split(Collections.nCopies(2 * batch + 1, update));

    assertThat(limits.pagePoints()).isEqualTo(page);
    assertThat(batches).map(List::size).containsExactly(batch, batch, 1);
  }
}
