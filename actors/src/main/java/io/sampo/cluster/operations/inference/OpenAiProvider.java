package io.sampo.cluster.operations.inference;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.operations.snapshot.download.HttpConnector;
import io.sampo.storage.model.InferenceContext;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.VectorValue;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A server with OpenAI's {@code /embeddings} and with the {@code /rerank} of Cohere and Jina. */
final class OpenAiProvider extends Provider {
  /** The option that shortens a vector to its first dimensions. */
  private static final String MRL = "mrl";

  /** The fields of a call that options must not replace, in any case. */
  private static final Set<String> RESERVED =
      Set.of("model", "input", "encoding_format", "query", "documents", "top_n", "top_k");

  OpenAiProvider(
      ProviderSettings settings, HttpConnector connector, InferenceService.Dependencies node) {
    super(settings, "provider `" + settings.name() + "`", connector, node);
  }

  boolean hasPrefix(String model) {
    return model.startsWith(settings.name() + '/');
  }

  boolean lists(String name) {
    return settings.embeddingModels().contains(name) || settings.rerankModels().contains(name);
  }

  /** Returns the server's name for a model. A listed name may itself start with the prefix. */
  String remoteName(String model) {
    return hasPrefix(model) && !lists(model)
        ? model.substring(settings.name().length() + 1)
        : model;
  }

  boolean isReranker(String model) {
    return settings.rerankModels().contains(remoteName(model));
  }

  @Override
  InferenceInput prepare(InferenceInput input, InferenceContext context) {
    input.requireText();
    for (var option : input.options().keySet()) {
      // Some servers match field names by Unicode case folding.
      if (RESERVED.stream().anyMatch(option::equalsIgnoreCase)) {
        throw badInput("The option `" + option + "` of model " + input.model() + " is reserved");
      }
    }
    key(input, context);
    var size = input.options().get(MRL);
    if (size != null && !(size instanceof Long dimensions && dimensions > 0)) {
      throw badInput("The option `mrl` must be a positive integer");
    }
    return input.withoutOptions(MRL::equals);
  }

  @Override
  Object batchKey(InferenceInput prepared) {
    return List.of(prepared.model(), prepared.options());
  }

  @Override
  List<VectorValue> embed(List<InferenceInput> batch, Use use, InferenceContext context) {
    var texts = batch.stream().map(InferenceInput::requireText).toList();
    return post(
        "/embeddings",
        batch.getFirst(),
        Map.of("input", texts, "encoding_format", "float"),
        context,
        response ->
            Responses.byIndex(response, "data", texts.size()).stream()
                .<VectorValue>map(result -> Responses.dense(result.path("embedding")))
                .toList());
  }

  @Override
  VectorValue finish(InferenceInput input, VectorValue vector) {
    if (!(input.options().get(MRL) instanceof Long size
        && vector instanceof VectorValue.Dense(var values))) {
      return vector;
    }
    if (size > values.length) {
      throw badInput(
          "The option `mrl` is %d, but model %s has %d dimensions"
              .formatted(size, input.model(), values.length));
    }
    return new VectorValue.Dense(Arrays.copyOf(values, size.intValue()));
  }

  /** Scores texts against a prepared query in one blocking call. */
  List<Float> rerank(InferenceInput query, List<String> texts, InferenceContext context) {
    return post(
        "/rerank",
        query,
        Map.of("query", query.requireText(), "documents", texts, "top_n", texts.size()),
        context,
        response ->
            Responses.byIndex(response, "results", texts.size()).stream()
                .map(result -> Responses.number(result.path("relevance_score")))
                .toList());
  }

  private <T> T post(
      String path,
      InferenceInput input,
      Map<String, Object> fields,
      InferenceContext context,
      Function<JsonNode, T> reader) {
    var body =
        new LinkedHashMap<String, @Nullable Object>(
            input.withoutOptions(Provider::isKeyOption).options());
    body.put("model", remoteName(input.model()));
    body.putAll(fields);
    var key = key(input, context);
    var headers = key.map(value -> Map.of("Authorization", "Bearer " + value)).orElse(Map.of());
    return client.post(
        new ProviderClient.Request(path, headers, body, key.stream().toList()),
        context.memory(),
        response -> {
          var usage = response.path("usage");
          recordTokens(
              input.model(),
              usage.path(usage.has("total_tokens") ? "total_tokens" : "prompt_tokens"),
              context);
          return reader.apply(response);
        });
  }

  /** Returns the client's key for this provider, from an option or a header, or else the node's. */
  private Optional<String> key(InferenceInput input, InferenceContext context) {
    var name = settings.keyName();
    var own = input.options().getOrDefault(name, context.keys().get(name));
    return own == null ? settings.key() : Optional.of(requireKey(name, own));
  }
}
