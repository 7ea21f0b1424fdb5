package io.sampo.cluster.inference;

import io.sampo.cluster.api.points.InferenceContext;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One model server.
 *
 * @param key used unless the client sends its own
 * @param embeddingModels the permitted embedding models; empty permits any
 * @param query applies to the texts of queries, but not to reranking
 * @param document applies to the texts of points
 */
public record ProviderSettings(
    String name,
    URI url,
    Optional<String> key,
    List<String> embeddingModels,
    List<String> rerankModels,
    Limits limits,
    ProviderFormat format,
    Role query,
    Role document) {
  private static final Pattern KEY = Pattern.compile("[!-~]+");

  /**
   * Bounds on the use of a model server.
   *
   * @param timeout for all calls of one client request, including their time in the queue
   * @param batchSize the maximum number of inputs in a call
   * @param concurrency the maximum number of concurrent calls of each kind
   */
  public record Limits(Duration timeout, int batchSize, int concurrency) {}

  /**
   * How a model is told that a text is a query, or that it is a document.
   *
   * @param prefix put before each text that lacks it
   * @param options added to each call; those of the client take precedence
   */
  public record Role(String prefix, Map<String, Object> options) {
    public static final Role NONE = new Role("", Map.of());

    public Role {
      options = Map.copyOf(options);
    }

    /** Returns false for the fields that Sampo sets, and for the options that it reads itself. */
    public static boolean isValidOption(String name) {
      return !OpenAiProvider.isReserved(name)
          && !Provider.isKeyOption(name)
          && !name.equals(OpenAiProvider.MRL);
    }
  }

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
