package io.sampo.cluster.inference;

import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.storage.model.RejectedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the server of a model name. Immutable. */
final class ModelRegistry {
  private final List<OpenAiProvider> providers;
  private final Optional<Provider> service;

  ModelRegistry(InferenceSettings settings, InferenceService.Dependencies dependencies) {
    var connector = settings.connector();
    providers =
        settings.providers().stream()
            .map(provider -> new OpenAiProvider(provider, connector, dependencies))
            .toList();
    var keys =
        settings.providers().stream().map(ProviderSettings::keyName).collect(Collectors.toSet());
    service =
        settings.service().map(given -> new QdrantProvider(given, keys, connector, dependencies));
  }

  InferenceApi.Models models() {
    return new InferenceApi.Models(
        names(ProviderSettings::embeddingModels),
        names(ProviderSettings::rerankModels),
        service.isPresent());
  }

  private List<String> names(Function<ProviderSettings, List<String>> listed) {
    return providers.stream()
        .map(provider -> provider.settings)
        .flatMap(
            settings -> listed.apply(settings).stream().map(model -> settings.name() + '/' + model))
        .toList();
  }

  /** Returns the provider if it lists the model as a reranker. */
  Optional<OpenAiProvider> reranker(String model) {
    return find(model).filter(provider -> provider.isReranker(model));
  }

  /**
   * Returns the server that embeds with a model.
   *
   * @throws RejectedException if there is none
   */
  Provider embedder(String model) {
    var found = find(model);
    if (found.isEmpty()) {
      return service.orElseThrow(() -> unknown(model));
    }
    var provider = found.get();
    if (provider.isReranker(model)) {
      throw RejectedException.badInput(
          "Model "
              + model
              + " reranks and returns no vector; use it as the whole query, with a prefetch");
    }
    var permitted = provider.settings.embeddingModels();
    if (!permitted.isEmpty() && !permitted.contains(provider.remoteName(model))) {
      throw unknown(model);
    }
    return provider;
  }

  /** Returns the provider that the prefix names, or else the only one that lists the model. */
  private Optional<OpenAiProvider> find(String model) {
    for (var provider : providers) {
      if (provider.hasPrefix(model)) {
        return Optional.of(provider);
      }
    }
    var listing = providers.stream().filter(provider -> provider.lists(model)).toList();
    if (listing.size() > 1) {
      throw RejectedException.badInput(
          "Several providers have the model " + model + "; name it as PROVIDER/MODEL");
    }
    return listing.stream().findFirst();
  }

  private RejectedException unknown(String model) {
    if (providers.isEmpty()) {
      // Starts with Qdrant's error.
      return RejectedException.internal(
          "InferenceService URL not configured - please provide valid address in config. To use"
              + " a model other than qdrant/bm25, set inference.providers.NAME.url to an"
              + " OpenAI-compatible server, such as"
              + " SAMPO__INFERENCE__PROVIDERS__OLLAMA__URL=http://localhost:11434/v1, restart,"
              + " and name the model as NAME/MODEL");
    }
    var known =
        names(settings ->
            Stream.concat(
                    settings.embeddingModels().isEmpty()
                        ? Stream.of("*")
                        : settings.embeddingModels().stream(),
                    settings.rerankModels().stream())
                .toList());
    return RejectedException.badInput(
        "Unknown model `" + model + "`; this server has qdrant/bm25, " + String.join(", ", known));
  }
}
