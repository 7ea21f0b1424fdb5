package io.sampo.cluster.inference;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.VectorValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The server at {@code inference.address}, which speaks Qdrant's inference protocol. */
final class QdrantProvider extends Provider {
  /** The headers and options with keys of other providers, which this server must not see. */
  private final Set<String> foreignKeys;

  QdrantProvider(
      ProviderSettings settings,
      Set<String> foreignKeys,
      HttpConnector connector,
      InferenceService.Dependencies dependencies) {
    super(settings, "the inference service", connector, dependencies);
    this.foreignKeys = Set.copyOf(foreignKeys);
  }

  @Override
  InferenceInput prepare(InferenceInput input, Use use, InferenceContext context) {
    return input.withoutOptions(name -> foreignKeys.contains(name.toLowerCase(Locale.ROOT)));
  }

  @Override
  Object batchKey(InferenceInput prepared) {
    return this;
  }

  @Override
  List<VectorValue> embed(List<InferenceInput> batch, Use use, InferenceContext context) {
    var headers = new HashMap<>(context.keys());
    headers.keySet().removeAll(foreignKeys);
    headers.forEach(Provider::requireKey);
    var token = Optional.ofNullable(context.subject()).or(settings::key);
    var body = new LinkedHashMap<String, @Nullable Object>();
    body.put("inputs", batch.stream().map(QdrantProvider::toJson).toList());
    body.put("inference", use == Use.POINT ? "update" : "search");
    body.put("token", token.orElse(null));
    var secrets = new ArrayList<>(headers.values());
    token.ifPresent(secrets::add);
    batch.forEach(input ->
        input
            .options()
            .forEach((name, value) -> {
              if (isKeyOption(name) && value instanceof String key) {
                secrets.add(key);
              }
            }));
    return client.post(
        new ProviderClient.Request(settings.url(), headers, body, secrets),
        context.memory(),
        response -> read(response, batch.size(), context));
  }

  private static Map<String, @Nullable Object> toJson(InferenceInput input) {
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("data", input.data());
    json.put("data_type", input.kind().name().toLowerCase(Locale.ROOT));
    json.put("model", input.model());
    json.put("options", input.options().isEmpty() ? null : input.options());
    return json;
  }

  private List<VectorValue> read(JsonNode response, int inputs, InferenceContext context) {
    response
        .at("/usage/models")
        .forEachEntry((model, usage) -> recordTokens(model, usage.path("tokens"), context));
    return Responses.list(response, "embeddings", inputs).stream().map(Responses::vector).toList();
  }
}
