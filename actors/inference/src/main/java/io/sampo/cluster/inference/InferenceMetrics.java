package io.sampo.cluster.inference;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import kamon.metric.Counter;
import kamon.metric.MetricBuilding;
import kamon.metric.Timer;
import kamon.tag.TagSet;

/** The Kamon instruments of model servers. Without such a server, there are none. */
public final class InferenceMetrics {
  private final MetricBuilding kamon;

  /** How a call to a model server ended. */
  enum Outcome {
    OK,
    RATE_LIMITED,
    FAILED,
    CANCELLED
  }

  /** The instruments of one model server. */
  public static final class ProviderMetrics {
    private final Map<Outcome, Counter> calls = new EnumMap<>(Outcome.class);
    private final Timer duration;
    private final Counter tokens;
    private final Counter cacheHits;

    private ProviderMetrics(MetricBuilding kamon, TagSet tags) {
      var all =
          kamon.counter(
              "sampo_inference_calls_total", "Calls to model servers for embedding and reranking.");
      for (var outcome : Outcome.values()) {
        calls.put(
            outcome,
            all.withTags(tags.withTag("outcome", outcome.name().toLowerCase(Locale.ROOT))));
      }
      duration =
          kamon
              .timer("sampo_inference_call_seconds", "Duration of calls to model servers.")
              .withTags(tags);
      tokens =
          kamon
              .counter(
                  "sampo_inference_tokens_total", "Tokens that model servers reported as used.")
              .withTags(tags);
      cacheHits =
          kamon
              .counter("sampo_inference_cache_hits_total", "Embeddings served from the cache.")
              .withTags(tags);
    }

    void recordCall(Outcome outcome, long nanos) {
      Objects.requireNonNull(calls.get(outcome)).increment();
      duration.record(nanos);
    }

    void recordTokens(long count) {
      tokens.increment(count);
    }

    void recordCacheHit() {
      cacheHits.increment();
    }
  }

  public InferenceMetrics(MetricBuilding kamon) {
    this.kamon = kamon;
  }

  /** Registers the instruments of a model server, or reuses existing ones. */
  public ProviderMetrics register(String provider) {
    return new ProviderMetrics(kamon, TagSet.of("provider", provider));
  }
}
