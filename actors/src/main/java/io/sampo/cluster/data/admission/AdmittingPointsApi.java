package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupOrBatchResultPage;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.LookupAccess;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.IndexAdvice;
import io.sampo.cluster.data.strict.PointCountAndBytes;
import io.sampo.cluster.data.strict.RateLimits;
import io.sampo.cluster.data.strict.RequestCost;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.data.write.RepetitionExemption;
import io.sampo.cluster.data.write.RepetitionFinder;
import io.sampo.cluster.data.write.UpdateSemaphore;
import io.sampo.cluster.data.write.WriteVisibilityWaiter;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A points API decorator that enforces access to looked-up collections, strict mode, rate and
 * concurrency limits, and quotas. It reports slow reads that filter on unindexed fields as issues.
 * It has the inputs of admitted requests embedded, so that a rejected request costs no call to a
 * model provider.
 */
public final class AdmittingPointsApi implements PointsApi {
  private static final CompletionStage<Boolean> ADMITTED = CompletableFuture.completedStage(true);

  private final PointsApi points;
  private final Dependencies dependencies;
  private final RequestRateLimiter charges;

  /** The collaborators of the strict mode, rate limit and quota checks. */
  record Dependencies(
      Catalog catalog,
      RateLimits rates,
      CollectionSizeCache sizes,
      WriteVisibilityWaiter visibility,
      RepetitionFinder repetitions,
      QuotaAndIssueServices upkeep,
      InferenceApi inference,
      Optional<UpdateSemaphore> permits,
      LongSupplier nanoTime) {}

  AdmittingPointsApi(PointsApi points, Dependencies dependencies) {
    this.points = points;
    this.dependencies = dependencies;
    this.charges = new RequestRateLimiter(points, dependencies.rates());
    var seen = new AtomicReference<>(dependencies.catalog().state());
    dependencies
        .catalog()
        .listenToCollections(
            state -> state.changesSince(seen.getAndSet(state)).forEach(this::evictIfDeleted));
  }

  private void evictIfDeleted(CollectionChange change) {
    if (change.after() == null) {
      dependencies.rates().evict(change.entry().uuid());
      dependencies.sizes().evict(change.entry().uuid());
    }
  }

  /**
   * Checks a read against strict mode and the rate limit, then runs it.
   *
   * @param stages the filter of each query stage
   */
  private <T> CompletionStage<T> read(
      String collection,
      ReadOptions options,
      List<Filter> stages,
      Consumer<StrictMode> check,
      Supplier<CompletionStage<T>> read) {
    advise(collection, stages, options);
    return admit(
        collection,
        (entry, mode) -> {
          mode.check(options);
          check.accept(mode);
          dependencies.rates().read(entry.uuid(), mode, RequestCost.of(stages));
          return ADMITTED;
        },
        read,
        entry -> timed(entry, stages, read));
  }

  /**
   * Checks queries against the client's rights, strict mode and the rate limit, then runs them.
   * Their rate limit cost depends on their vectors.
   */
  private <T> CompletionStage<T> search(
      String collection,
      ReadOptions options,
      List<QueryRequest> queries,
      Consumer<LookupAccess> authorize,
      Consumer<StrictMode> check,
      Function<List<QueryRequest>, CompletionStage<T>> read) {
    try {
      authorize.accept(new LookupAccess(options.readable()));
    } catch (RejectedException e) {
      return CompletableFuture.failedStage(e);
    }
    var stages = stages(queries);
    advise(collection, stages, options);
    return admit(
        collection,
        (entry, mode) -> {
          mode.check(options);
          check.accept(mode);
          return charges.queries(entry, mode, queries, options);
        },
        () -> read.apply(queries),
        entry -> {
          Function<List<QueryRequest>, CompletionStage<T>> run =
              resolved -> timed(entry, stages(resolved), () -> read.apply(resolved));
          return dependencies
              .inference()
              .resolveQueries(queries, options)
              .map(resolving -> resolving.thenCompose(run))
              .orElseGet(() -> run.apply(queries));
        });
  }

  private void advise(String collection, List<Filter> stages, ReadOptions options) {
    options
        .profile()
        .advise(
            () ->
                dependencies
                    .catalog()
                    .state()
                    .resolve(collection)
                    .map(entry -> IndexAdvice.of(entry.indexes(), stages))
                    .orElse(List.of()));
  }

  /** Runs {@code read} once it is admitted, or {@code missing} if there is no such collection. */
  private <T> CompletionStage<T> admit(
      String collection,
      BiFunction<CollectionEntry, StrictMode, CompletionStage<?>> admission,
      Supplier<CompletionStage<T>> missing,
      Function<CollectionEntry, CompletionStage<T>> read) {
    var entry = dependencies.catalog().state().resolve(collection);
    if (entry.isEmpty()) {
      return missing.get();
    }
    var found = entry.get();
    var strict = StrictMode.of(found.config(), found.indexes());
    if (strict.isEmpty()) {
      return read.apply(found);
    }
    try {
      return admission.apply(found, strict.get()).thenCompose(_ -> read.apply(found));
    } catch (RejectedException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private <T> CompletionStage<T> timed(
      CollectionEntry entry, List<Filter> stages, Supplier<CompletionStage<T>> read) {
    long start = dependencies.nanoTime().getAsLong();
    return read.get().whenComplete((_, _) -> ended(entry, stages, start));
  }

  private void ended(CollectionEntry entry, List<Filter> stages, long start) {
    var issues = dependencies.upkeep().issues();
    if (issues.isSlow(dependencies.nanoTime().getAsLong() - start)) {
      stages.forEach(
          filter -> issues.add(entry.name(), StrictMode.missing(entry.indexes(), filter)));
    }
  }

  private static List<Filter> stage(@Nullable Filter filter) {
    return List.of(filter == null ? Filter.ALL : filter);
  }

  private static List<Filter> stages(List<QueryRequest> queries) {
    var stages = new ArrayList<Filter>();
    for (var query : queries) {
      stages.addAll(stage(query.filter()));
      inner(query.prefetch(), stages);
    }
    return stages;
  }

  private static void inner(List<Prefetch> prefetches, List<Filter> stages) {
    for (var prefetch : prefetches) {
      stages.addAll(stage(prefetch.filter()));
      inner(prefetch.prefetch(), stages);
    }
  }

  /** Runs admitted updates, whose inputs are embedded. */
  private interface Writer {
    CompletionStage<List<UpdateResult>> write(List<UpdateRequest> requests, WriteOptions options);
  }

  private CompletionStage<List<UpdateResult>> change(
      String collection,
      List<UpdateRequest> requests,
      WriteOptions options,
      RepetitionExemption admission,
      Writer writer) {
    var entry = dependencies.catalog().state().resolve(collection);
    if (entry.isEmpty()) {
      return write(requests, options, writer);
    }
    var found = entry.get();
    var strict = StrictMode.of(found.config(), found.indexes());
    Writer sized =
        (resolved, given) ->
            admission
                .check(() -> checkSizes(found, strict, resolved, given))
                .thenCompose(
                    _ ->
                        dependencies
                            .visibility()
                            .after(found, resolved, given, () -> write(resolved, given, writer)));
    return admission
        .check(() -> checkStrictMode(found, strict, requests))
        .thenCompose(_ -> admission.check(() -> checkQuotas(found, strict, requests)))
        .thenCompose(_ -> embed(found, requests, options, sized));
  }

  /** Embeds before an update takes a permit, so that a slow provider delays no other update. */
  private CompletionStage<List<UpdateResult>> embed(
      CollectionEntry found, List<UpdateRequest> requests, WriteOptions options, Writer writer) {
    var resolving =
        dependencies.inference().resolveUpdates(found.config().params(), requests, options);
    if (resolving.isEmpty()) {
      return writer.write(requests, options);
    }
    return resolving
        .get()
        .thenCompose(resolved -> writer.write(resolved, options.withOriginals(requests)));
  }

  private CompletionStage<List<UpdateResult>> write(
      List<UpdateRequest> requests, WriteOptions options, Writer writer) {
    var permits = dependencies.permits();
    return permits.isEmpty()
        ? writer.write(requests, options)
        : permits.get().run(() -> writer.write(requests, options));
  }

  private CompletionStage<?> checkStrictMode(
      CollectionEntry found, Optional<StrictMode> strict, List<UpdateRequest> requests) {
    if (strict.isEmpty()) {
      return ADMITTED;
    }
    requests.forEach(strict.get()::check);
    return charges.updates(found, strict.get(), requests);
  }

  private CompletionStage<?> checkQuotas(
      CollectionEntry found, Optional<StrictMode> strict, List<UpdateRequest> requests) {
    // Deletes bypass quotas, so that a client that is over a quota can free space.
    if (requests.stream().allMatch(UpdateRequest.Delete.class::isInstance)) {
      return ADMITTED;
    }
    dependencies.upkeep().quotas().check(strict.map(StrictMode::maxResidentMemoryPercent));
    return dependencies.upkeep().peers().admit(found);
  }

  /** Checks the vectors that were embedded for the updates, and the size of the collection. */
  private CompletionStage<?> checkSizes(
      CollectionEntry found,
      Optional<StrictMode> strict,
      List<UpdateRequest> requests,
      WriteOptions options) {
    if (strict.isEmpty()) {
      return ADMITTED;
    }
    if (!options.originals().isEmpty()) {
      requests.forEach(strict.get()::check);
    }
    if (!strict.get().limitsSizes()) {
      return ADMITTED;
    }
    var growth =
        requests.stream()
            .map(PointCountAndBytes::of)
            .reduce(PointCountAndBytes.NONE, PointCountAndBytes::plus);
    return growth.equals(PointCountAndBytes.NONE)
        ? ADMITTED
        : dependencies.sizes().admit(found, strict.get(), growth);
  }

  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, WriteOptions options) {
    return change(
            collection,
            List.of(request),
            options,
            new RepetitionExemption(
                options.idempotencyKey(),
                key -> dependencies.repetitions().isRepeated(collection, key, request)),
            (resolved, given) ->
                points.update(collection, resolved.getFirst(), given).thenApply(List::of))
        .thenApply(List::getFirst);
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, WriteOptions options) {
    return change(
        collection,
        requests,
        options,
        new RepetitionExemption(
            options.idempotencyKey(),
            key -> dependencies.repetitions().isRepeatedBatch(collection, key, requests)),
        (resolved, given) -> points.updateBatch(collection, resolved, given));
  }

  @Override
  public CompletionStage<List<PointRecord>> retrieve(
      String collection, PointRead.Retrieve request, ReadOptions options) {
    return guard(collection, request, options, () -> points.retrieve(collection, request, options));
  }

  @Override
  public CompletionStage<ResultPage<List<PointRecord>>> retrievePages(
      String collection, PointRead.Retrieve request, ReadOptions options) {
    return guard(
        collection, request, options, () -> points.retrievePages(collection, request, options));
  }

  private <T> CompletionStage<T> guard(
      String collection,
      PointRead.Retrieve request,
      ReadOptions options,
      Supplier<CompletionStage<T>> read) {
    return read(
        collection, options, Collections.nCopies(request.ids().size(), Filter.ALL), _ -> {}, read);
  }

  @Override
  public CompletionStage<ScrollPage> scroll(
      String collection, PointRead.Scroll request, ReadOptions options) {
    return guard(collection, request, options, () -> points.scroll(collection, request, options));
  }

  @Override
  public CompletionStage<ResultPage<ScrollPage>> scrollPages(
      String collection, PointRead.Scroll request, ReadOptions options) {
    return guard(
        collection, request, options, () -> points.scrollPages(collection, request, options));
  }

  private <T> CompletionStage<T> guard(
      String collection,
      PointRead.Scroll request,
      ReadOptions options,
      Supplier<CompletionStage<T>> read) {
    return read(collection, options, stage(request.filter()), mode -> mode.check(request), read);
  }

  @Override
  public CompletionStage<Long> count(
      String collection, PointRead.Count request, ReadOptions options) {
    return read(
        collection,
        options,
        stage(request.filter()),
        mode -> mode.check(request),
        () -> points.count(collection, request, options));
  }

  @Override
  public CompletionStage<List<ScoredPoint>> query(
      String collection, QueryRequest request, ReadOptions options) {
    return guard(
        collection, request, options, resolved -> points.query(collection, resolved, options));
  }

  @Override
  public CompletionStage<ResultPage<List<ScoredPoint>>> queryPages(
      String collection, QueryRequest request, ReadOptions options) {
    return guard(
        collection, request, options, resolved -> points.queryPages(collection, resolved, options));
  }

  private <T> CompletionStage<T> guard(
      String collection,
      QueryRequest request,
      ReadOptions options,
      Function<QueryRequest, CompletionStage<T>> read) {
    return search(
        collection,
        options,
        List.of(request),
        access -> access.check(List.of(request)),
        mode -> mode.check(request),
        resolved -> read.apply(resolved.getFirst()));
  }

  @Override
  public CompletionStage<List<PointGroup>> queryGroups(
      String collection, GroupRequest request, ReadOptions options) {
    return guard(
        collection,
        request,
        options,
        resolved -> points.queryGroups(collection, resolved, options));
  }

  @Override
  public CompletionStage<ResultPage<GroupOrBatchResultPage<PointGroup>>> queryGroupsPages(
      String collection, GroupRequest request, ReadOptions options) {
    return guard(
        collection,
        request,
        options,
        resolved -> points.queryGroupsPages(collection, resolved, options));
  }

  private <T> CompletionStage<T> guard(
      String collection,
      GroupRequest request,
      ReadOptions options,
      Function<GroupRequest, CompletionStage<T>> read) {
    return search(
        collection,
        options,
        List.of(request.query()),
        access -> access.check(request),
        mode -> mode.check(request),
        resolved ->
            read.apply(
                new GroupRequest(
                    resolved.getFirst(),
                    request.groupBy(),
                    request.groupSize(),
                    request.lookup())));
  }

  @Override
  public CompletionStage<List<FacetHit>> facet(
      String collection, FacetRequest request, ReadOptions options) {
    return read(
        collection,
        options,
        stage(request.filter()),
        mode -> mode.check(request),
        () -> points.facet(collection, request, options));
  }

  @Override
  public CompletionStage<DistanceMatrix> matrix(
      String collection, MatrixRequest request, ReadOptions options) {
    return guard(collection, request, options, () -> points.matrix(collection, request, options));
  }

  @Override
  public CompletionStage<ResultPage<DistanceMatrix>> matrixPages(
      String collection, MatrixRequest request, ReadOptions options) {
    return guard(
        collection, request, options, () -> points.matrixPages(collection, request, options));
  }

  private <T> CompletionStage<T> guard(
      String collection,
      MatrixRequest request,
      ReadOptions options,
      Supplier<CompletionStage<T>> read) {
    return read(collection, options, stage(request.filter()), mode -> mode.check(request), read);
  }

  @Override
  public CompletionStage<List<QueryResult>> queryBatch(
      String collection, QueryBatchRequest batch, ReadOptions options) {
    return guard(
        collection, batch, options, resolved -> points.queryBatch(collection, resolved, options));
  }

  @Override
  public CompletionStage<ResultPage<GroupOrBatchResultPage<QueryResult>>> queryBatchPages(
      String collection, QueryBatchRequest batch, ReadOptions options) {
    return guard(
        collection,
        batch,
        options,
        resolved -> points.queryBatchPages(collection, resolved, options));
  }

  private <T> CompletionStage<T> guard(
      String collection,
      QueryBatchRequest batch,
      ReadOptions options,
      Function<QueryBatchRequest, CompletionStage<T>> read) {
    return search(
        collection,
        options,
        batch.queries(),
        access -> access.check(batch.queries()),
        mode -> mode.checkBatch(batch.queries()),
        resolved -> read.apply(new QueryBatchRequest(resolved, batch.onError())));
  }
}
