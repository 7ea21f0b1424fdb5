package io.sampo.cluster.operations.inference;

import io.sampo.storage.model.InferenceContext;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One model server.
 *
 * @param key used unless the client sends its own
 * @param embeddingModels the permitted embedding models; empty permits any
 */
public record ProviderSettings(
    String name,
    URI url,
    Optional<String> key,
    List<String> embeddingModels,
    List<String> rerankModels,
    Limits limits) {
  private static final Pattern KEY = Pattern.compile("[!-~]+");

  /**
   * Bounds on the use of a model server.
   *
   * @param timeout for all calls of one client request, including their time in the queue
   * @param batchSize the maximum number of inputs in a call
   * @param concurrency the maximum number of concurrent calls of each kind
   */
  public record Limits(Duration timeout, int batchSize, int concurrency) {}

  public ProviderSettings {
    embeddingModels = List.copyOf(embeddingModels);
    rerankModels = List.copyOf(rerankModels);
  }

  /** Returns true if the key can be sent in a header. */
  public static boolean isValidKey(String key) {
    return KEY.matcher(key).matches();
  }

  /** Returns the header and option in which clients send their key, as for Qdrant Cloud. */
  String keyName() {
    return (name.equals("jinaai") ? "jina" : name) + InferenceContext.KEY_SUFFIX;
  }

  /** Omits the key and the URL, which may hold one. */
  @Override
  public String toString() {
    return "ProviderSettings[" + name + "]";
  }
}
