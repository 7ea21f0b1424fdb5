package io.sampo.cluster.inference;

import io.sampo.runtime.http.HttpConnector;
import java.util.List;
import java.util.Optional;

/**
 * The configured model servers.
 *
 * @param service the server that speaks Qdrant's inference protocol
 * @param providers the servers with OpenAI's API
 * @param cacheBytes the size of each cache: of query embeddings, and of those of unfinished updates
 */
public record InferenceSettings(
    Optional<ProviderSettings> service,
    List<ProviderSettings> providers,
    long cacheBytes,
    HttpConnector connector) {
  public InferenceSettings {
    providers = List.copyOf(providers);
  }

  /** Returns these settings with other proxies and certificates. */
  public InferenceSettings through(HttpConnector other) {
    return new InferenceSettings(service, providers, cacheBytes, other);
  }
}
