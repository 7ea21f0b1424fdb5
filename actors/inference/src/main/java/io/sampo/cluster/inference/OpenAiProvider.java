package io.sampo.cluster.inference;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import java.net.URI;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A server with OpenAI's API, or with a {@link ProviderFormat variant} of it. */
final class OpenAiProvider extends Provider {
  /** The option that shortens a vector to its first dimensions. */
  static final String MRL = "mrl";

  /** The fields of a call that options must not replace, in any case. */
  private static final Set<String> RESERVED =
      Set.of("model", "input", "encoding_format", "query", "documents", "top_n", "top_k");

  OpenAiProvider(
      ProviderSettings settings,
      HttpConnector connector,
      InferenceService.Dependencies dependencies) {
    super(settings, "provider `" + settings.name() + "`", connector, dependencies);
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

  /** Ignores case, because some servers match field names by Unicode case folding. */
  static boolean isReserved(String option) {
    return RESERVED.stream().anyMatch(option::equalsIgnoreCase);
  }

  @Override
  InferenceInput prepare(InferenceInput input, Use use, InferenceContext context) {
    var role = use == Use.QUERY ? settings.query() : settings.document();
    var options = new LinkedHashMap<String, @Nullable Object>(settings.format().roleOptions(use));
    options.putAll(role.options());
    options.putAll(check(input, context).options());
    // A client that adds the prefix itself keeps its vectors.
    var text = input.requireText();
    return InferenceInput.text(
        text.startsWith(role.prefix()) ? text : role.prefix() + text,
        input.model(),
        options.isEmpty() ? Map.of() : options);
  }

  /** Validates an input, and returns it without the options that apply to its result. */
  InferenceInput check(InferenceInput input, InferenceContext context) {
    input.requireText();
    for (var option : input.options().keySet()) {
      if (isReserved(option)) {
        throw RejectedException.badInput(
            "The option `" + option + "` of model " + input.model() + " is reserved");
      }
    }
    key(input, context);
    var size = input.options().get(MRL);
    if (size != null && !(size instanceof Long dimensions && dimensions > 0)) {
      throw RejectedException.badInput("The option `mrl` must be a positive integer");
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
    var format = settings.format();
    return post(
        format.embedUrl(settings.url()),
        batch.getFirst(),
        format.embedFields(texts),
        context,
        response -> format.readVectors(response, texts.size()));
  }

  @Override
  VectorValue finish(InferenceInput input, VectorValue vector) {
    if (!(input.options().get(MRL) instanceof Long size
        && vector instanceof VectorValue.Dense(var values))) {
      return vector;
    }
    if (size > values.length) {
      throw RejectedException.badInput(
          "The option `mrl` is %d, but model %s has %d dimensions"
              .formatted(size, input.model(), values.length));
    }
    return new VectorValue.Dense(Arrays.copyOf(values, size.intValue()));
  }

  /** Scores texts against a checked query in one blocking call. */
  List<Float> rerank(InferenceInput query, List<String> texts, InferenceContext context) {
    var format = settings.format();
    return post(
        format.rerankUrl(settings.url()),
        query,
        format.rerankFields(query.requireText(), texts),
        context,
        response -> format.readScores(response, texts.size()));
  }

  private <T> T post(
      URI url,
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
        new ProviderClient.Request(url, headers, body, key.stream().toList()),
        context.memory(),
        response -> {
          recordTokens(input.model(), settings.format().readTokens(response), context);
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
