package io.sampo.node.cli.options;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Session;
import io.sampo.runtime.JsonMappers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --filter} option. */
public final class FilterOption {
  @Option(
      names = "--filter",
      paramLabel = "FILTER",
      description = "Only points that match, as in 'city:Oulu year>=2020', or the API's JSON.")
  private @Nullable String filter;

  /** Returns the filter. For the short form, it reads the collection's indexes. */
  public Optional<JsonNode> parse(Session session, String collection) {
    if (filter == null) {
      return Optional.empty();
    } else if (!filter.strip().startsWith("{")) {
      return Optional.of(ShortFilter.parse(filter, indexes(session, collection)));
    }
    try {
      return Optional.of(
          JsonMappers.PLAIN
              .reader()
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
              .readTree(filter));
    } catch (JsonProcessingException e) {
      throw CommandFailure.usage(
          "--filter is not valid JSON: " + e.getOriginalMessage(), ShortFilter.HINT);
    }
  }

  private static JsonNode indexes(Session session, String collection) {
    try {
      return session.client().get(RestClient.collectionPath(collection)).path("payload_schema");
    } catch (AdminException e) {
      // A load creates its collection, and the other commands report its absence themselves.
      e.throwUnless(AdminException.Kind.NOT_FOUND);
      return MissingNode.getInstance();
    }
  }
}
