package io.sampo.cluster.data.admission;

import static io.sampo.storage.model.RejectedException.catching;

import io.sampo.cluster.api.points.LookupAccess;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.cluster.data.write.RepetitionExemption;
import io.sampo.cluster.data.write.RepetitionFinder;
import io.sampo.cluster.data.write.UpdateSemaphore;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * The points API for clients, which passes each request through the {@link Admission} of its
 * collection. Two checks do not depend on the collection, and apply even if it does not exist: a
 * read's rights come before all steps, and an update's permit after them, so that a slow step
 * delays no other update.
 */
public final class AdmittingPointsApi implements PointsApi {
  private final PointsApi points;
  private final Catalog catalog;
  private final Admission admission;
  private final RepetitionFinder repetitions;
  private final Optional<UpdateSemaphore> permits;

  /** Creates the API; {@code points} runs the admitted requests. */
  public AdmittingPointsApi(
      PointsApi points,
      Catalog catalog,
      Admission admission,
      RepetitionFinder repetitions,
      Optional<UpdateSemaphore> permits) {
    this.points = points;
    this.catalog = catalog;
    this.admission = admission;
    this.repetitions = repetitions;
    this.permits = permits;
    var seen = new AtomicReference<>(catalog.state());
    catalog.listenToCollections(
        state -> state.changesSince(seen.getAndSet(state)).forEach(this::evictIfDeleted));
  }

  private void evictIfDeleted(CollectionChange change) {
    if (change.after() == null) {
      admission.evict(change.entry().uuid());
    }
  }

  @Override
  public <R> CompletionStage<R> read(String collection, PointRead<R> request, ReadOptions options) {
    return admitRead(
        collection, request, options, admitted -> points.read(collection, admitted, options));
  }

  @Override
  public <R> CompletionStage<ResultPage<R>> readPages(
      String collection, PointRead<R> request, ReadOptions options) {
    return admitRead(
        collection, request, options, admitted -> points.readPages(collection, admitted, options));
  }

  private <R, T> CompletionStage<T> admitRead(
      String collection,
      PointRead<R> request,
      ReadOptions options,
      Function<PointRead<R>, CompletionStage<T>> runner) {
    return catching(() -> {
      LookupAccess.check(request, options.context().rights());
      var entry = catalog.state().resolve(collection);
      return entry.isEmpty()
          ? runner.apply(request)
          : catalog.unlessDeleted(
              collection,
              entry.get(),
              () -> admission.read(IncomingRead.of(entry.get(), request, options, runner)));
    });
  }

  @Override
  public CompletionStage<UpdateResult> update(
      String collection, UpdateRequest request, UpdateOptions options) {
    return admitUpdate(
            collection,
            List.of(request),
            options,
            key -> repetitions.isRepeated(collection, key, request),
            (admitted, given) ->
                points.update(collection, admitted.getFirst(), given).thenApply(List::of))
        .thenApply(List::getFirst);
  }

  @Override
  public CompletionStage<List<UpdateResult>> updateBatch(
      String collection, List<UpdateRequest> requests, UpdateOptions options) {
    return admitUpdate(
        collection,
        requests,
        options,
        key -> repetitions.isRepeatedBatch(collection, key, requests),
        (admitted, given) -> points.updateBatch(collection, admitted, given));
  }

  private CompletionStage<List<UpdateResult>> admitUpdate(
      String collection,
      List<UpdateRequest> requests,
      UpdateOptions options,
      Function<String, CompletionStage<Boolean>> isRepeated,
      IncomingUpdate.Writer writer) {
    var entry = catalog.state().resolve(collection).orElse(null);
    var owner = entry == null ? collection : entry.name();
    IncomingUpdate.Writer permitted =
        permits.isEmpty()
            ? writer
            : (admitted, given) -> permits.get().run(owner, () -> writer.write(admitted, given));
    if (entry == null) {
      return permitted.write(requests, options);
    }
    var strict = StrictMode.of(entry.config(), entry.indexes()).orElse(null);
    var exemption = new RepetitionExemption(options.idempotencyKey(), isRepeated);
    var update = new IncomingUpdate(entry, strict, requests, options, exemption, permitted);
    return catalog.unlessDeleted(collection, entry, () -> admission.update(update));
  }
}
