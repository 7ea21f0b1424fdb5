package io.sampo.node.cli.options;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.session.CommandFailure;
import io.sampo.runtime.JsonMappers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --filter} option. */
public final class FilterOption {
  @Option(
      names = "--filter",
      paramLabel = "JSON",
      description = "Only points that match this filter of the REST API.")
  private @Nullable String filter;

  public Optional<JsonNode> parse() throws CommandFailure {
    if (filter == null) {
      return Optional.empty();
    }
    var hint =
        "Write it as in the API: --filter '{\"must\": [{\"key\": \"city\", \"match\": {\"value\": \"Oulu\"}}]}'";
    try {
      var json =
          JsonMappers.PLAIN
              .reader()
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
              .readTree(filter);
      if (!json.isObject()) {
        throw CommandFailure.usage("--filter is not a JSON object", hint);
      }
      return Optional.of(json);
    } catch (JsonProcessingException e) {
      throw CommandFailure.usage("--filter is not valid JSON: " + e.getOriginalMessage(), hint);
    }
  }
}
