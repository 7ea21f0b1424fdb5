package io.sampo.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.FilterOption;
import io.sampo.node.cli.options.NonEmptyNameConverter;
import io.sampo.node.cli.session.Session;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The "sampo search" command, which searches a collection by text. */
@Command(name = "search", description = "Search a collection by text.")
final class SearchCommand extends ClientCommand {
  private static final int DEFAULT_LIMIT = 10;
  private static final int MAX_LIMIT = 1000;

  @Parameters(
      index = "0",
      paramLabel = "COLLECTION",
      description = "A collection from 'sampo load --text'.")
  private String collection = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "TEXT",
      description = "What to search for.")
  private List<String> words = new ArrayList<>();

  @Option(names = "--limit", paramLabel = "N", description = "The number of hits. Default: 10")
  private @Nullable Integer limit;

  @Mixin private FilterOption filter = new FilterOption();

  @Option(
      names = "--using",
      paramLabel = "VECTOR",
      description = "Search only this vector, such as bm25 or dense.")
  private @Nullable String using;

  @Option(
      names = "--model",
      paramLabel = "NAME",
      converter = NonEmptyNameConverter.class,
      description = "The model of that vector, if the collection does not record it.")
  private @Nullable String model;

  @Option(
      names = "--rerank",
      paramLabel = "MODEL",
      converter = NonEmptyNameConverter.class,
      description = "Reorder the best hits with this model.")
  private @Nullable String reranker;

  @Option(
      names = "--fields",
      paramLabel = "KEY",
      split = ",",
      description = "The payload keys to show, with dots between levels.")
  private List<String> fields = new ArrayList<>();

  @Override
  CommandExitCode run(Session session) {
    var text = String.join(" ", words);
    if (text.isBlank() || (limit != null && (limit < 1 || limit > MAX_LIMIT))) {
      throw CommandFailure.usage(
          text.isBlank() ? "The text is empty" : "--limit must be from 1 to " + MAX_LIMIT,
          "Run 'sampo search --help'.");
    }
    var condition = filter.parse(session, collection);
    var path = RestClient.collectionPath(collection);
    var config = config(session, path);
    var search = settings(TextSearch.of(config));
    boolean isStrict = config.at("/strict_mode_config/enabled").asBoolean();
    long allowed = config.at("/strict_mode_config/max_query_limit").asLong(MAX_LIMIT);
    int maxLimit = isStrict ? Math.clamp(allowed, 1, MAX_LIMIT) : MAX_LIMIT;
    int wanted = Objects.requireNonNullElse(limit, Math.min(DEFAULT_LIMIT, maxLimit));
    if (wanted > maxLimit) {
      throw CommandFailure.failed(
          "The collection's strict mode allows at most " + maxLimit + " hits",
          "Lower --limit, or raise its max_query_limit.");
    }
    var query = new LinkedHashMap<String, Object>();
    search
        .query(text, wanted, maxLimit, condition, Optional.ofNullable(reranker))
        .forEachEntry(query::put);
    query.put("with_payload", fields.isEmpty() ? true : selection());
    var hits = send(session, path, query, search, isStrict);
    session.result(
        hits,
        HitTable.lines(
            hits,
            MatchedText.of(search.field().isEmpty() ? List.of() : search.keys(), text),
            fields,
            session.terminal().columns()));
    if (hits.isEmpty()) {
      session.note(
          condition.isEmpty()
              ? "No point matches."
              : "No point matches. Check the keys and values of --filter; case matters.");
    }
    for (var field : fields) {
      if (!hits.isEmpty()
          && hits.valueStream().allMatch(hit -> HitTable.find(hit, field).isMissingNode())) {
        session.warn("no hit has the key '" + field + "' of --fields");
      }
    }
    return CommandExitCode.OK;
  }

  /** Returns the paths for --fields. A dot is either part of a key or leads into an object. */
  private List<String> selection() {
    return fields.stream()
        .flatMap(field -> Stream.of(PayloadKey.of(field), PayloadKey.parse(field)))
        .map(PayloadKey::path)
        .filter(path -> !path.contains("\"\""))
        .distinct()
        .toList();
  }

  private static JsonNode config(Session session, String path) {
    try {
      return session.client().get(path).path("config");
    } catch (AdminException e) {
      e.throwUnless(AdminException.Kind.NOT_FOUND);
      throw CommandFailure.failed(e.getMessage(), "'sampo status' lists the collections.");
    }
  }

  private JsonNode send(
      Session session,
      String path,
      Map<String, Object> query,
      TextSearch search,
      boolean isStrict) {
    try {
      return session.client().post(path + "/points/query", query).path("points");
    } catch (AdminException e) {
      e.throwUnless(AdminException.Kind.REJECTED, AdminException.Kind.UNAVAILABLE);
      var models =
          Stream.concat(
                  search.vectors().values().stream()
                      .filter(document -> !TextSearch.isBm25(document))
                      .map(document -> document.path("model").asText()),
                  Stream.ofNullable(reranker))
              .toList();
      var check =
          isStrict ? "Check the options against the collection's strict mode" : "Check the options";
      throw CommandFailure.failed(
          e.getMessage(),
          models.isEmpty()
              ? check + ", and 'sampo status'."
              : check
                  + ", and that the server's inference settings provide "
                  + String.join(" and ", models)
                  + ".");
    }
  }

  private TextSearch settings(Optional<TextSearch> recorded) {
    if (model != null && (recorded.isPresent() || reranker == null)) {
      // The recorded options, such as the tokenizer, belong to the recorded model.
      var vector = Objects.requireNonNullElse(using, "");
      var document =
          recorded
              .map(search -> search.vectors().get(vector))
              .filter(known -> known.path("model").asText().equals(model))
              .orElse(JsonNodeFactory.instance.objectNode().put("model", model));
      return new TextSearch(
          recorded.map(TextSearch::field).orElse(""),
          Map.of(vector, document),
          recorded.map(TextSearch::sources).orElse(Map.of()));
    }
    var search =
        recorded.orElseThrow(() ->
            CommandFailure.failed(
                "Collection '" + collection + "' does not record a text to search",
                "Load it with 'sampo load --text COLUMN'. Or name a vector and its model with --using and --model, without --rerank."));
    if (using == null) {
      return search;
    }
    var document = search.vectors().get(using);
    if (document == null) {
      throw CommandFailure.usage(
          "The model of the vector '" + using + "' is not recorded",
          "Pass --model, or one of these to --using: "
              + String.join(", ", search.vectors().keySet())
              + ".");
    }
    return new TextSearch(search.field(), Map.of(using, document), search.sources());
  }
}
