package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.CHANGE_POINTS;
import static io.sampo.cluster.api.access.RequiredAccess.READ_SCOPED;
import static io.sampo.http.routes.RestResponseFactory.later;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.points.LegacyQueryValidator;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.JsonValueConverters.StreamParser;
import io.sampo.http.json.JsonValueConverters.Validating;
import io.sampo.http.json.request.AggregationRequestReader;
import io.sampo.http.json.request.LegacySearchReader;
import io.sampo.http.json.request.PointReadRequestReader;
import io.sampo.http.json.request.PointUpdateRequestReader;
import io.sampo.http.json.request.QueryReader;
import io.sampo.http.json.response.CollectionInfoWriter;
import io.sampo.http.json.response.PagedResultWriter;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The endpoints that update, read and search points. */
public record PointRoutes(PointsApi points) {
  private static final String ONE = "/collections/{collection_name}";
  private static final String POINTS = ONE + "/points";

  private record LocalRead<R>(PointRead<R> request, @Nullable ShardId owner) {}

  /** Returns the routes. They admit tenant tokens, which {@code points} must restrict. */
  public List<Route> routes() {
    return List.of(
        update("PUT", "", PointUpdateRequestReader::upsert),
        update("POST", "/delete", PointUpdateRequestReader::delete),
        update("PUT", "/vectors", PointUpdateRequestReader::updateVectors),
        update("POST", "/vectors/delete", PointUpdateRequestReader::deleteVectors),
        update("POST", "/payload", PointUpdateRequestReader::setPayload),
        update("PUT", "/payload", PointUpdateRequestReader::overwritePayload),
        update("POST", "/payload/delete", PointUpdateRequestReader::deletePayload),
        update("POST", "/payload/clear", PointUpdateRequestReader::clearPayload),
        Route.withBody(CHANGE_POINTS, "POST", POINTS + "/batch", this::updateBatch),
        Route.get(READ_SCOPED, POINTS + "/{id}", this::get),
        Route.withBody(READ_SCOPED, "POST", POINTS, this::retrieve),
        read(POINTS + "/scroll", PointReadRequestReader::scroll, PagedResultWriter::scroll),
        read(POINTS + "/count", PointReadRequestReader::count, PointRoutes::count),
        read(POINTS + "/query", QueryReader::query, PagedResultWriter::query),
        read(POINTS + "/query/batch", QueryReader::batch, PagedResultWriter::queries),
        read(
            POINTS + "/query/groups",
            AggregationRequestReader::queryGroups,
            PagedResultWriter::groups),
        legacy("/search/groups", AggregationRequestReader::searchGroups, PagedResultWriter::groups),
        legacy(
            "/recommend/groups",
            AggregationRequestReader::recommendGroups,
            PagedResultWriter::groups),
        read(
            POINTS + "/search/matrix/pairs",
            AggregationRequestReader::matrix,
            PagedResultWriter::pairs),
        read(
            POINTS + "/search/matrix/offsets",
            AggregationRequestReader::matrix,
            PagedResultWriter::offsets),
        read(
            ONE + "/facet",
            AggregationRequestReader::facet,
            page -> PagedResultWriter.facet(page.content())),
        legacy("/search", LegacySearchReader::search, PagedResultWriter::hits),
        legacyBatch("/search/batch", LegacySearchReader::search),
        legacy("/recommend", LegacySearchReader::recommend, PagedResultWriter::hits),
        legacyBatch("/recommend/batch", LegacySearchReader::recommend),
        legacy("/discover", LegacySearchReader::discover, PagedResultWriter::hits),
        legacyBatch("/discover/batch", LegacySearchReader::discover));
  }

  /** Returns the routes that read this peer's replica of one shard, whatever its state. */
  public List<Route> localShardRoutes() {
    return List.of(
        readLocal("", PointReadRequestReader::retrieve, PagedResultWriter::records),
        readLocal("/scroll", PointReadRequestReader::scroll, PagedResultWriter::scroll),
        readLocal("/count", PointReadRequestReader::count, PointRoutes::count));
  }

  private Route update(String method, String path, StreamParser<UpdateRequest> form) {
    return Route.withBody(
        CHANGE_POINTS,
        method,
        POINTS + path,
        call -> {
          var collection = call.collection();
          var options = call.updateOptions();
          var request = call.streamBody(form);
          call.audit().add(request);
          return later(points.update(collection, request, options), PointJsonWriter::result);
        });
  }

  private CompletionStage<RestResponse> updateBatch(RestCall call) {
    var collection = call.collection();
    var options = call.updateOptions();
    var requests = call.streamBody(PointUpdateRequestReader::batch);
    requests.forEach(call.audit()::add);
    return later(points.updateBatch(collection, requests, options), PointJsonWriter::results);
  }

  private <R> Route read(
      String path,
      Validating<PointRead<R>> form,
      Function<ResultPage<R>, JsonFragmentWriter> writer) {
    return Route.withBody(
        READ_SCOPED, "POST", path, call -> respond(call, () -> call.body(form), writer));
  }

  private <R> Route readLocal(
      String path,
      Validating<PointRead<R>> form,
      Function<ResultPage<R>, JsonFragmentWriter> writer) {
    return Route.withBody(
        RequiredAccess.READ,
        "POST",
        ONE + "/shards/{shard_id}/points" + path,
        call -> {
          var collection = call.collection();
          var shard = call.shard();
          var options = call.readOptions();
          var body =
              call.body((json, at) ->
                  new LocalRead<>(
                      form.read(json, at), PointReadRequestReader.hashRingFilter(json)));
          var local = options.restrictedTo(new ReadOptions.LocalShard(shard, body.owner(), null));
          return pages(
              points.readPages(collection, body.request(), local).thenApply(writer), local);
        });
  }

  private <R> Route legacy(
      String path,
      Validating<PointRead.Search<R>> form,
      Function<ResultPage<R>, JsonFragmentWriter> writer) {
    return Route.withBody(
        READ_SCOPED,
        "POST",
        POINTS + path,
        call ->
            respond(
                call, () -> LegacyQueryValidator.check(call.body(form), call.rights()), writer));
  }

  private Route legacyBatch(String path, Validating<QueryRequest> form) {
    return legacy(
        path,
        (json, at) -> new QueryBatchRequest(QueryReader.searches(json, at, form)),
        PagedResultWriter::hitLists);
  }

  private CompletionStage<RestResponse> retrieve(RestCall call) {
    return respond(
        call,
        () -> call.body(PointReadRequestReader::retrieve),
        call.bool("hash_vectors") ? PagedResultWriter::hashedRecords : PagedResultWriter::records);
  }

  /** Runs a read. An error in its path or query precedes one in its body. */
  private <R> CompletionStage<RestResponse> respond(
      RestCall call,
      Supplier<PointRead<R>> body,
      Function<ResultPage<R>, JsonFragmentWriter> writer) {
    var collection = call.collection();
    var options = call.readOptions().partial(call.missingShards());
    return pages(points.readPages(collection, body.get(), options).thenApply(writer), options);
  }

  private static JsonFragmentWriter count(ResultPage<Long> count) {
    return JsonFragmentWriter.of(out -> CollectionInfoWriter.count(count.content(), out));
  }

  private static CompletionStage<RestResponse> pages(
      CompletionStage<JsonFragmentWriter> result, ReadOptions options) {
    var memory = options.context().memory();
    return result.thenApply(first -> new RestResponse.Pages(first, memory, options.missing()));
  }

  private CompletionStage<RestResponse> get(RestCall call) {
    var collection = call.collection();
    var options = call.readOptions();
    var id = id(call.variable("id"));
    var request =
        new PointRead.Retrieve(List.of(id), PayloadSelector.ALL, VectorSelector.ALL, null);
    var found = points.read(collection, request, options).thenApply(list -> only(list, id));
    return pages(
        found.thenApply(point -> JsonFragmentWriter.of(out -> PointJsonWriter.record(point, out))),
        options);
  }

  private static PointId id(String text) {
    try {
      return PointId.num(Long.parseUnsignedLong(text));
    } catch (NumberFormatException _) {
      return PointId.parseUuid(text)
          .orElseThrow(
              () -> RejectedException.badInput("Can not recognize \"" + text + "\" as point id"));
    }
  }

  private static PointRecord only(List<PointRecord> found, PointId id) {
    if (found.isEmpty()) {
      throw RejectedException.notFound("Point with id " + id + " does not exists!");
    }
    return found.getFirst();
  }
}
