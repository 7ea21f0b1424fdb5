package io.sampo.cluster.api.points;

import io.sampo.storage.model.Reservation;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What embedding and reranking need from one client request, and the tokens that they used for it.
 * Thread-safe.
 *
 * @param subject the {@code sub} claim of the client's token, or {@code null}
 * @param keys the request's headers that hold keys for model providers, by lower-case name
 * @param memory the request's reservation, for responses of providers
 * @param tokens the tokens used so far, by model
 * @param collection the collection in whose turns providers are called; empty if there is none
 */
public record InferenceContext(
    @Nullable String subject,
    Map<String, String> keys,
    Reservation memory,
    ConcurrentMap<String, Long> tokens,
    String collection) {
  /** The suffix of headers and options that hold a key for a model provider. */
  public static final String KEY_SUFFIX = "-api-key";

  /** Returns the context of a request with these headers, whose names must be in lower case. */
  public static <H> InferenceContext of(
      @Nullable String subject,
      Iterable<H> headers,
      Function<H, String> name,
      Function<H, String> value,
      Reservation memory) {
    var keys = new TreeMap<String, String>();
    for (var header : headers) {
      if (name.apply(header).endsWith(KEY_SUFFIX)) {
        keys.put(name.apply(header), value.apply(header));
      }
    }
    return new InferenceContext(subject, keys, memory, new ConcurrentSkipListMap<>(), "");
  }

  /** Returns the context of a request that no client sent. */
  public static InferenceContext anonymous() {
    return new InferenceContext(
        null, Map.of(), Reservation.UNLIMITED, new ConcurrentSkipListMap<>(), "");
  }

  /** Returns a context for the named collection that counts its tokens with this one's. */
  public InferenceContext forCollection(String name) {
    return new InferenceContext(subject, keys, memory, tokens, name);
  }

  public void addTokens(String model, long count) {
    tokens.merge(model, count, Long::sum);
  }

  /** Omits the credentials. */
  @Override
  public String toString() {
    return "InferenceContext[tokens=" + tokens + "]";
  }
}
