package io.sampo.cluster.inference;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import kamon.metric.Counter;
import kamon.metric.MetricBuilding;
import kamon.metric.Timer;
import kamon.tag.TagSet;

/** The Kamon instruments of one model server. */
public final class InferenceMetrics {
  /** How a call to a model server ended. */
  enum Outcome {
    OK,
    RATE_LIMITED,
    FAILED,
    CANCELLED
  }

  private final Map<Outcome, Counter> calls = new EnumMap<>(Outcome.class);
  private final Timer duration;
  private final Counter tokens;
  private final Counter cacheHits;

  /** Registers the instruments of a model server, or reuses existing ones. */
  public InferenceMetrics(MetricBuilding kamon, String provider) {
    var tags = TagSet.of("provider", provider);
    var all =
        kamon.counter(
            "sampo_inference_calls_total", "Calls to model servers for embedding and reranking.");
    for (var outcome : Outcome.values()) {
      calls.put(
          outcome, all.withTags(tags.withTag("outcome", outcome.name().toLowerCase(Locale.ROOT))));
    }
    duration =
        kamon
            .timer("sampo_inference_call_seconds", "Duration of calls to model servers.")
            .withTags(tags);
    tokens =
        kamon
            .counter("sampo_inference_tokens_total", "Tokens that model servers reported as used.")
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
