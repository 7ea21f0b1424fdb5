package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.points.LegacyQueryValidator;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.http.json.JsonFragmentWriter;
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
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.VectorSelector;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The endpoints that update, read and search points. */
public final class PointRoutes {
  private static final String ONE = "/collections/{collection_name}";
  private static final String POINTS = ONE + "/points";

  private final PointsApi points;

  private PointRoutes(PointsApi points) {
    this.points = points;
  }

  /** Returns the routes. They admit tenant tokens, which {@code points} must restrict. */
  public static List<Route> of(PointsApi points) {
    var routes = new PointRoutes(points);
    return List.of(
        routes.update("PUT", "", PointUpdateRequestReader::upsert),
        routes.update("POST", "/delete", PointUpdateRequestReader::delete),
        routes.update("PUT", "/vectors", PointUpdateRequestReader::updateVectors),
        routes.update("POST", "/vectors/delete", PointUpdateRequestReader::deleteVectors),
        routes.update("POST", "/payload", PointUpdateRequestReader::setPayload),
        routes.update("PUT", "/payload", PointUpdateRequestReader::overwritePayload),
        routes.update("POST", "/payload/delete", PointUpdateRequestReader::deletePayload),
        routes.update("POST", "/payload/clear", PointUpdateRequestReader::clearPayload),
        Route.withBody(
            RequiredAccess.CHANGE_POINTS, "POST", POINTS + "/batch", routes::updateBatch),
        Route.withoutBody(RequiredAccess.READ_SCOPED, "GET", POINTS + "/{id}", routes::get),
        Route.withBody(RequiredAccess.READ_SCOPED, "POST", POINTS, routes::retrieve),
        routes.read(POINTS + "/scroll", PointReadRequestReader::scroll, PagedResultWriter::scroll),
        routes.read(POINTS + "/count", PointReadRequestReader::count, PointRoutes::count),
        routes.read(POINTS + "/query", QueryReader::query, PagedResultWriter::query),
        routes.read(POINTS + "/query/batch", QueryReader::batch, PagedResultWriter::queries),
        routes.read(
            POINTS + "/query/groups",
            AggregationRequestReader::queryGroups,
            PagedResultWriter::groups),
        routes.legacy(
            "/search/groups", AggregationRequestReader::searchGroups, PagedResultWriter::groups),
        routes.legacy(
            "/recommend/groups",
            AggregationRequestReader::recommendGroups,
            PagedResultWriter::groups),
        routes.read(
            POINTS + "/search/matrix/pairs",
            AggregationRequestReader::matrix,
            PagedResultWriter::pairs),
        routes.read(
            POINTS + "/search/matrix/offsets",
            AggregationRequestReader::matrix,
            PagedResultWriter::offsets),
        routes.read(
            ONE + "/facet",
            AggregationRequestReader::facet,
            page -> PagedResultWriter.facet(page.content())),
        routes.legacy("/search", LegacySearchReader::search, PagedResultWriter::hits),
        routes.legacyBatch("/search/batch", LegacySearchReader::searchBatch),
        routes.legacy("/recommend", LegacySearchReader::recommend, PagedResultWriter::hits),
        routes.legacyBatch("/recommend/batch", LegacySearchReader::recommendBatch),
        routes.legacy("/discover", LegacySearchReader::discover, PagedResultWriter::hits),
        routes.legacyBatch("/discover/batch", LegacySearchReader::discoverBatch));
  }

  private Route update(String method, String path, PointUpdateRequestReader.Parser form) {
    return Route.withBody(
        RequiredAccess.CHANGE_POINTS,
        method,
        POINTS + path,
        call -> {
          var collection = RequestParamParser.collection(call);
          var options = RequestParamParser.updateOptions(call);
          var request = RequestBodyParser.stream(call, form::read);
          call.audit().add(request);
          return RestResponseFactory.later(
              points.update(collection, request, options), PointJsonWriter::result);
        });
  }

  private CompletionStage<RestResponse> updateBatch(RestCall call) {
    var collection = RequestParamParser.collection(call);
    var options = RequestParamParser.updateOptions(call);
    var requests = RequestBodyParser.stream(call, PointUpdateRequestReader::batch);
    requests.forEach(call.audit()::add);
    return RestResponseFactory.later(
        points.updateBatch(collection, requests, options), PointJsonWriter::results);
  }

  private <R> Route read(
      String path,
      RequestBodyParser.Parser<PointRead<R>> form,
      Function<ResultPage<R>, JsonFragmentWriter> writer) {
    return Route.withBody(
        RequiredAccess.READ_SCOPED,
        "POST",
        path,
        call -> respond(call, () -> RequestBodyParser.read(call, form), writer));
  }

  private <R> Route legacy(
      String path,
      RequestBodyParser.Parser<PointRead.Search<R>> form,
      Function<ResultPage<R>, JsonFragmentWriter> writer) {
    return Route.withBody(
        RequiredAccess.READ_SCOPED,
        "POST",
        POINTS + path,
        call ->
            respond(
                call,
                () -> LegacyQueryValidator.check(RequestBodyParser.read(call, form), call.rights()),
                writer));
  }

  private Route legacyBatch(String path, RequestBodyParser.Parser<List<QueryRequest>> form) {
    return legacy(
        path,
        (json, at) -> new QueryBatchRequest(form.read(json, at)),
        PagedResultWriter::hitLists);
  }

  private CompletionStage<RestResponse> retrieve(RestCall call) {
    return respond(
        call,
        () -> RequestBodyParser.read(call, PointReadRequestReader::retrieve),
        RequestParamParser.bool(call, "hash_vectors")
            ? PagedResultWriter::hashedRecords
            : PagedResultWriter::records);
  }

  /** Runs a read. An error in its path or query precedes one in its body. */
  private <R> CompletionStage<RestResponse> respond(
      RestCall call,
      Supplier<PointRead<R>> body,
      Function<ResultPage<R>, JsonFragmentWriter> writer) {
    var collection = RequestParamParser.collection(call);
    var options =
        RequestParamParser.readOptions(call).partial(RequestParamParser.missingShards(call));
    return pages(points.readPages(collection, body.get(), options).thenApply(writer), options);
  }

  static JsonFragmentWriter count(ResultPage<Long> count) {
    return JsonFragmentWriter.of(out -> CollectionInfoWriter.count(count.content(), out));
  }

  static CompletionStage<RestResponse> pages(
      CompletionStage<JsonFragmentWriter> result, ReadOptions options) {
    var memory = options.context().memory();
    return result.thenApply(first -> new RestResponse.Pages(first, memory, options.missing()));
  }

  private CompletionStage<RestResponse> get(RestCall call) {
    var collection = RequestParamParser.collection(call);
    var options = RequestParamParser.readOptions(call);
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
          .orElseThrow(() ->
              new RejectedException(
                  new Rejection.BadInput("Can not recognize \"" + text + "\" as point id")));
    }
  }

  private static PointRecord only(List<PointRecord> found, PointId id) {
    if (found.isEmpty()) {
      throw new RejectedException(
          new Rejection.NotFound("Point with id " + id + " does not exists!"));
    }
    return found.getFirst();
  }
}
