package io.sampo.cluster.inference;

import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Embeds the inputs of one request: each distinct input once, in batches. Thread-safe.
 *
 * <p>The vectors of an update are retained until it has all of them, so a client that repeats a
 * failed update pays only for the missing ones. They are not retained longer, or a model that its
 * server has replaced would still supply stored vectors.
 */
final class Embedder {
  /** Long enough for the repeat after a rate limit, which usually applies per minute. */
  private static final Duration MIN_RETENTION = Duration.ofMinutes(2);

  private final ModelRegistry models;
  private final EmbeddingCache queries;
  private final EmbeddingCache unfinishedUpdates;

  /** {@code cacheBytes} bounds the vectors of queries, and separately those of updates. */
  Embedder(ModelRegistry models, long cacheBytes, LongSupplier nanoTime) {
    this.models = models;
    queries = new EmbeddingCache(cacheBytes, Duration.ZERO, nanoTime);
    unfinishedUpdates = new EmbeddingCache(cacheBytes, MIN_RETENTION, nanoTime);
  }

  /**
   * Returns a function from the inputs to their vectors. No server is called unless all inputs are
   * valid.
   *
   * @param timeout the client's, or {@code null}
   * @throws RejectedException for an unknown model or an invalid input
   */
  CompletionStage<Function<InferenceInput, VectorValue>> embed(
      Collection<InferenceInput> inputs,
      Use use,
      InferenceContext context,
      @Nullable Duration timeout) {
    var job = new Job(use, context, timeout);
    inputs.forEach(job::add);
    return job.run().thenApply(_ -> job::vector);
  }

  /** The work for one request. */
  private final class Job {
    private final Use use;
    private final InferenceContext context;
    private final @Nullable Duration timeout;
    private final EmbeddingCache cache;
    private final Map<Provider, Set<InferenceInput>> missing = new LinkedHashMap<>();
    private final Map<InferenceInput, VectorValue> vectors = new ConcurrentHashMap<>();
    private volatile boolean hasUncachedVectors;
    private volatile boolean hasFailed;

    Job(Use use, InferenceContext context, @Nullable Duration timeout) {
      this.use = use;
      this.context = context;
      this.timeout = timeout;
      cache = use == Use.QUERY ? queries : unfinishedUpdates;
    }

    void add(InferenceInput input) {
      var provider = models.embedder(input.model());
      var prepared = provider.prepare(input, use, context);
      var cached = cache.get(prepared, context);
      if (cached.isEmpty()) {
        missing.computeIfAbsent(provider, _ -> new LinkedHashSet<>()).add(prepared);
        return;
      }
      provider.metrics.recordCacheHit();
      if (use == Use.POINT) {
        // Renews the entry, because all repeats of a large update may take longer than it lives.
        store(prepared, cached.get());
      } else {
        vectors.put(prepared, cached.get());
      }
    }

    CompletionStage<Void> run() {
      var runs = missing.entrySet().stream().map(own -> run(own.getKey(), own.getValue())).toList();
      return Futures.all(runs)
          .thenRun(() -> {
            if (use == Use.POINT) {
              vectors.keySet().forEach(input -> cache.remove(input, context));
            }
          });
    }

    private CompletableFuture<Void> run(Provider provider, Set<InferenceInput> inputs) {
      var batches = new Batches<InferenceInput>(Job::text, batch -> fetch(provider, batch));
      var calls =
          inputs.stream()
              .collect(
                  Collectors.groupingBy(
                      provider::batchKey, LinkedHashMap::new, Collectors.toList()))
              .values()
              .stream()
              .flatMap(group -> batches.split(group, provider.batchSize()).stream())
              .toList();
      return provider
          .queue(use)
          .run(calls, context, timeout, this::mustWait)
          .whenComplete((_, failure) -> {
            if (failure != null) {
              hasFailed = true;
            }
          });
    }

    /** An update waits if its client has said how long, or if a repeat would be billed again. */
    private boolean mustWait() {
      return use == Use.POINT && (timeout != null || hasUncachedVectors);
    }

    private void fetch(Provider provider, List<InferenceInput> batch) {
      if (hasFailed) {
        return; // at another provider
      }
      var embedded = provider.embed(batch, use, context);
      for (int i = 0; i < batch.size(); i++) {
        store(batch.get(i), embedded.get(i));
      }
      context.memory().grow(embedded.stream().mapToLong(Embedder::bytes).sum());
    }

    private void store(InferenceInput prepared, VectorValue vector) {
      vectors.put(prepared, vector);
      if (!cache.put(prepared, context, vector)) {
        hasUncachedVectors = true;
      }
    }

    VectorValue vector(InferenceInput input) {
      var provider = models.embedder(input.model());
      return provider.finish(
          input, Objects.requireNonNull(vectors.get(provider.prepare(input, use, context))));
    }

    private static Optional<String> text(InferenceInput input) {
      return input.kind() == InferenceInput.Kind.TEXT && input.data() instanceof String text
          ? Optional.of(text)
          : Optional.empty();
    }
  }

  static long bytes(VectorValue vector) {
    return Float.BYTES
        * switch (vector) {
          case VectorValue.Dense(var values) -> (long) values.length;
          case VectorValue.Sparse(var indices, _) -> 2L * indices.length;
          case VectorValue.Multi(var flat, _) -> (long) flat.length;
          case VectorValue.Pending pending -> throw pending.unresolved();
        };
  }
}
