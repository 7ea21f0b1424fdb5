package io.sampo.cluster.inference;

import static io.sampo.storage.model.RejectedException.catching;

import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.engine.VectorWriteValidator;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.text.BuiltInModels;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Resolves the inputs of requests with the configured model servers. */
public final class InferenceService implements InferenceApi {
  private final ModelRegistry models;
  private final Embedder embedder;
  private final Duration searchTimeout;

  /**
   * What the service needs from its node.
   *
   * @param threads starts a virtual thread for each task; interrupting one ends its socket calls
   * @param metrics registers the instruments of a model server, given its name
   * @param budgetBytes the size of the memory budget
   * @param searchTimeout the timeout of a query that names none
   */
  public record Dependencies(
      ExecutorService threads,
      Function<String, InferenceMetrics> metrics,
      long budgetBytes,
      Duration searchTimeout,
      Scheduler scheduler,
      InstantSource clock) {}

  /** Creates the service. It opens no connection until a request needs a model. */
  public InferenceService(InferenceSettings settings, Dependencies dependencies) {
    models = new ModelRegistry(settings, dependencies);
    embedder = new Embedder(models, settings.cacheBytes(), dependencies.scheduler()::nanoTime);
    searchTimeout = dependencies.searchTimeout();
  }

  @Override
  public Models models() {
    return models.models();
  }

  @Override
  public CompletionStage<VectorValue> embed(
      InferenceInput input, @Nullable InferenceContext context) {
    return catching(() -> {
      var vector = BuiltInModels.embed(input, Use.POINT);
      return vector instanceof VectorValue.Pending
          ? embedder
              .embed(List.of(input), Use.POINT, orAnonymous(context), null)
              .thenApply(vectors -> vectors.apply(input))
          : CompletableFuture.completedStage(vector);
    });
  }

  @Override
  public Optional<CompletionStage<List<UpdateRequest>>> resolveUpdates(
      String collection,
      CollectionParams params,
      List<UpdateRequest> updates,
      UpdateOptions options) {
    var inputs = new ArrayList<InferenceInput>();
    var names = new HashSet<String>();
    for (var update : updates) {
      PendingVectors.forEach(
          update,
          (name, input) -> {
            names.add(name);
            inputs.add(input);
          });
    }
    if (inputs.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        catching(() -> {
          var schema = new VectorWriteValidator(params);
          schema.check(names);
          var context = orAnonymous(options.context().inference()).forCollection(collection);
          return embedInStep(
                  inputs,
                  Use.POINT,
                  context,
                  options.write().timeout(),
                  options.context().profile())
              .thenApply(vectors -> replace(updates, vectors, schema, context.memory()));
        }));
  }

  /** Checks all vectors now, so that a batch does not fail on one after its first update. */
  private static List<UpdateRequest> replace(
      List<UpdateRequest> updates,
      Function<InferenceInput, VectorValue> vectors,
      VectorWriteValidator schema,
      Reservation memory) {
    BiFunction<String, InferenceInput, VectorValue> checked =
        (name, input) -> {
          var vector = vectors.apply(input);
          try {
            schema.check(Map.of(name, vector));
          } catch (RejectedException e) {
            throw e.rejection() instanceof Rejection.BadInput(var what)
                ? RejectedException.badInput(
                    "The output of model %s does not fit the vector `%s`: %s"
                        .formatted(input.model(), name, what))
                : e;
          }
          // For the copy in the encoded update, which each occurrence of an input gets.
          memory.grow(Embedder.bytes(vector));
          return vector;
        };
    return updates.stream().map(update -> PendingVectors.replace(update, checked)).toList();
  }

  @Override
  public Optional<CompletionStage<List<QueryRequest>>> resolveQueries(
      String collection, List<QueryRequest> queries, ReadOptions options) {
    if (PendingVectors.of(queries).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        catching(() -> {
          var context = orAnonymous(options.context().inference()).forCollection(collection);
          var bound =
              queries.stream()
                  .map(request -> request.mapStages(stage -> bindReranker(stage.query(), context)))
                  .toList();
          var timeout = Objects.requireNonNullElse(options.timeout(), searchTimeout);
          return embedInStep(
                  PendingVectors.of(bound),
                  Use.QUERY,
                  context,
                  timeout,
                  options.context().profile())
              .thenApply(vectors -> replace(bound, vectors, context.memory()));
        }));
  }

  private static List<QueryRequest> replace(
      List<QueryRequest> queries,
      Function<InferenceInput, VectorValue> vectors,
      Reservation memory) {
    Function<InferenceInput, VectorValue> reserved =
        input -> {
          var vector = vectors.apply(input);
          memory.grow(Embedder.bytes(vector));
          return vector;
        };
    return queries.stream().map(request -> PendingVectors.replace(request, reserved)).toList();
  }

  private CompletionStage<Function<InferenceInput, VectorValue>> embedInStep(
      List<InferenceInput> inputs,
      Use use,
      InferenceContext context,
      @Nullable Duration timeout,
      ProfileStep parent) {
    var step = inputs.isEmpty() ? ProfileStep.NONE : parent.begin("embed");
    return step.endAfter(catching(() -> embedder.embed(inputs, use, context, timeout)));
  }

  /** A nearest-neighbor query whose model is a reranker stands for reranking. */
  private @Nullable Query bindReranker(@Nullable Query query, InferenceContext context) {
    if (query instanceof Query.Nearest(VectorInput.Raw(VectorValue.Pending(var input)), var mmr)
        && mmr == null) {
      return models
          .reranker(input.model())
          .<Query>map(provider -> RerankScorer.bind(provider, input, context))
          .orElse(query);
    }
    return query;
  }

  private static InferenceContext orAnonymous(@Nullable InferenceContext context) {
    return context == null ? InferenceContext.anonymous() : context;
  }
}
