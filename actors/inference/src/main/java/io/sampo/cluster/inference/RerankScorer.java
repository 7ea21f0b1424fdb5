package io.sampo.cluster.inference;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.TextScorer;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Scores texts against one query with a provider's reranker. It retains the scores, because a
 * grouped or restarted query asks for the same texts again.
 */
final class RerankScorer implements TextScorer {
  private static final String FIELD = "field";
  private static final int MAX_FIELDS = 64;

  /** The heap of a retained score, without the characters of its text. */
  private static final int SCORE_BYTES = 100;

  private final OpenAiProvider provider;
  private final InferenceInput query;
  private final Object field;
  private final InferenceContext context;
  private final Map<String, Float> scores = new ConcurrentHashMap<>();

  private RerankScorer(
      OpenAiProvider provider, InferenceInput query, Object field, InferenceContext context) {
    this.provider = provider;
    this.query = query;
    this.field = field;
    this.context = context;
  }

  /**
   * Returns the query that reranks by the payload fields in the input's options.
   *
   * @throws RejectedException if the input is invalid
   */
  static Query.Rerank bind(
      OpenAiProvider provider, InferenceInput input, InferenceContext context) {
    var field = Objects.requireNonNullElse(input.options().get(FIELD), List.of());
    var names = field instanceof List<?> list ? list : List.of(field);
    var paths =
        names.stream()
            .flatMap(name ->
                name instanceof String path ? JsonPath.parse(path).stream() : Stream.empty())
            .toList();
    if (paths.isEmpty() || paths.size() < names.size() || paths.size() > MAX_FIELDS) {
      throw RejectedException.badInput(
          "Reranking with %s needs the option `field`: the path of the payload field with the text, or a list of up to %s"
              .formatted(input.model(), MAX_FIELDS));
    }
    var query = provider.check(input.withoutOptions(FIELD::equals), context);
    return new Query.Rerank(paths, new RerankScorer(provider, query, field, context));
  }

  @Override
  public CompletionStage<float[]> score(List<String> texts, Duration timeout) {
    var missing =
        texts.stream()
            .filter(text -> !text.isBlank() && !scores.containsKey(text))
            .distinct()
            .toList();
    if (!texts.isEmpty() && missing.isEmpty() && scores.isEmpty()) {
      return CompletableFuture.failedStage(
          RejectedException.badInput(
              "Cannot rerank: no candidate has text in the field `" + field + "`"));
    }
    var calls = new Batches<String>(Optional::of, this::fetch).split(missing, provider.batchSize());
    return provider
        .reranks
        .run(calls, context, timeout, () -> false)
        .thenApply(_ -> {
          var result = new float[texts.size()];
          for (int i = 0; i < result.length; i++) {
            result[i] = scores.getOrDefault(texts.get(i), Float.NaN);
          }
          return result;
        });
  }

  private void fetch(List<String> batch) {
    var fetched = provider.rerank(query, batch, context);
    context
        .memory()
        .grow(
            batch.stream()
                .mapToLong(text -> SCORE_BYTES + (long) Character.BYTES * text.length())
                .sum());
    for (int i = 0; i < batch.size(); i++) {
      scores.put(batch.get(i), fetched.get(i));
    }
  }
}
