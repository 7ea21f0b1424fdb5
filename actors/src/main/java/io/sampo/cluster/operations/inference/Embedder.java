package io.sampo.cluster.operations.inference;

import io.sampo.storage.model.InferenceContext;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import java.time.Duration;
import java.util.ArrayList;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Embeds the inputs of one request: each distinct input once, in batches. Thread-safe. */
final class Embedder {
  private final ModelRegistry models;
  private final EmbeddingCache cache;

  Embedder(ModelRegistry models, EmbeddingCache cache) {
    this.models = models;
    this.cache = cache;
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
    var vectors = new ConcurrentHashMap<InferenceInput, VectorValue>();
    var missing = new LinkedHashMap<Provider, Set<InferenceInput>>();
    for (var input : inputs) {
      var provider = models.embedder(input.model());
      var prepared = provider.prepare(input, context);
      var cached = use == Use.QUERY ? cache.get(prepared, context) : Optional.<VectorValue>empty();
      if (cached.isPresent()) {
        provider.metrics.recordCacheHit();
        vectors.put(prepared, cached.get());
      } else {
        missing.computeIfAbsent(provider, _ -> new LinkedHashSet<>()).add(prepared);
      }
    }
    var runs = new ArrayList<CompletableFuture<Void>>();
    missing.forEach(
        (provider, own) ->
            runs.add(
                provider
                    .queue(use)
                    .run(calls(provider, own, use, context, vectors), context, timeout)));
    return allOrFirstFailure(runs)
        .thenApply(
            _ ->
                input -> {
                  var provider = models.embedder(input.model());
                  return provider.finish(
                      input, Objects.requireNonNull(vectors.get(provider.prepare(input, context))));
                });
  }

  private List<Runnable> calls(
      Provider provider,
      Set<InferenceInput> inputs,
      Use use,
      InferenceContext context,
      Map<InferenceInput, VectorValue> vectors) {
    var calls = new ArrayList<Runnable>();
    for (var group :
        inputs.stream()
            .collect(
                Collectors.groupingBy(provider::batchKey, LinkedHashMap::new, Collectors.toList()))
            .values()) {
      for (var batch :
          provider.split(group, input -> input.data() instanceof String text ? text.length() : 0)) {
        calls.add(
            () -> {
              var embedded = provider.embed(batch, use, context);
              context.memory().grow(embedded.stream().mapToLong(Embedder::bytes).sum());
              for (int i = 0; i < batch.size(); i++) {
                vectors.put(batch.get(i), embedded.get(i));
                if (use == Use.QUERY) {
                  cache.put(batch.get(i), context, embedded.get(i));
                }
              }
            });
      }
    }
    return calls;
  }

  /** Unlike {@link CompletableFuture#allOf}, fails at once and cancels the other runs. */
  private static CompletionStage<Void> allOrFirstFailure(List<CompletableFuture<Void>> runs) {
    var all = CompletableFuture.allOf(runs.toArray(CompletableFuture[]::new));
    for (var run : runs) {
      var _ =
          run.exceptionally(
              failure -> {
                all.completeExceptionally(failure);
                runs.forEach(other -> other.cancel(false));
                return null;
              });
    }
    return all;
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
