package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.LegacyQueryValidator;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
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

/** The endpoints that update, read and search points. */
public final class PointRoutes {
  private static final String ONE = "/collections/{collection_name}";
  private static final String POINTS = ONE + "/points";

  private final Function<Rights, PointsApi> apis;

  private PointRoutes(Function<Rights, PointsApi> apis) {
    this.apis = apis;
  }

  /** Returns the routes; {@code apis} gives the points API for the rights of a client. */
  public static List<Route> of(Function<Rights, PointsApi> apis) {
    var routes = new PointRoutes(apis);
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
        routes.read(
            "/scroll",
            PointReadRequestReader::scroll,
            PointsApi::scrollPages,
            PagedResultWriter::scroll),
        routes.read(
            "/count",
            PointReadRequestReader::count,
            PointsApi::count,
            count -> JsonFragmentWriter.of(out -> CollectionInfoWriter.count(count, out))),
        routes.read("/query", QueryReader::query, PointsApi::queryPages, PagedResultWriter::query),
        routes.read(
            "/query/batch",
            QueryReader::batch,
            PointsApi::queryBatchPages,
            PagedResultWriter::queries),
        routes.read(
            "/query/groups",
            AggregationRequestReader::queryGroups,
            PointsApi::queryGroupsPages,
            PagedResultWriter::groups),
        routes.groups("/search/groups", AggregationRequestReader::searchGroups),
        routes.groups("/recommend/groups", AggregationRequestReader::recommendGroups),
        routes.read(
            "/search/matrix/pairs",
            AggregationRequestReader::matrix,
            PointsApi::matrixPages,
            PagedResultWriter::pairs),
        routes.read(
            "/search/matrix/offsets",
            AggregationRequestReader::matrix,
            PointsApi::matrixPages,
            PagedResultWriter::offsets),
        routes.found(
            ONE + "/facet",
            AggregationRequestReader::facet,
            PointsApi::facet,
            PagedResultWriter::facet),
        routes.search("/search", LegacySearchReader::search),
        routes.searchBatch("/search/batch", LegacySearchReader::searchBatch),
        routes.search("/recommend", LegacySearchReader::recommend),
        routes.searchBatch("/recommend/batch", LegacySearchReader::recommendBatch),
        routes.search("/discover", LegacySearchReader::discover),
        routes.searchBatch("/discover/batch", LegacySearchReader::discoverBatch));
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
              apis.apply(call.rights()).update(collection, request, options),
              PointJsonWriter::result);
        });
  }

  private CompletionStage<RestResponse> updateBatch(RestCall call) {
    var collection = RequestParamParser.collection(call);
    var options = RequestParamParser.updateOptions(call);
    var requests = RequestBodyParser.stream(call, PointUpdateRequestReader::batch);
    requests.forEach(call.audit()::add);
    return RestResponseFactory.later(
        apis.apply(call.rights()).updateBatch(collection, requests, options),
        PointJsonWriter::results);
  }

  /** Runs a read request on a collection. */
  @FunctionalInterface
  interface Finder<Q, A> {
    CompletionStage<A> find(PointsApi points, String collection, Q request, ReadOptions options);
  }

  private <Q, A> Route read(
      String path,
      RequestBodyParser.Parser<Q> form,
      Finder<Q, A> finder,
      Function<A, JsonFragmentWriter> writer) {
    return found(POINTS + path, form, finder, writer);
  }

  private <Q, A> Route found(
      String path,
      RequestBodyParser.Parser<Q> form,
      Finder<Q, A> finder,
      Function<A, JsonFragmentWriter> writer) {
    return Route.withBody(
        RequiredAccess.READ_SCOPED, "POST", path, call -> respond(call, form, finder, writer));
  }

  private <Q, A> CompletionStage<RestResponse> respond(
      RestCall call,
      RequestBodyParser.Parser<Q> form,
      Finder<Q, A> finder,
      Function<A, JsonFragmentWriter> writer) {
    var collection = RequestParamParser.collection(call);
    var options =
        RequestParamParser.readOptions(call).partial(RequestParamParser.missingShards(call));
    var request = RequestBodyParser.read(call, form);
    return pages(
        finder.find(apis.apply(call.rights()), collection, request, options).thenApply(writer),
        options);
  }

  private CompletionStage<RestResponse> retrieve(RestCall call) {
    return respond(
        call,
        PointReadRequestReader::retrieve,
        PointsApi::retrievePages,
        RequestParamParser.bool(call, "hash_vectors")
            ? PagedResultWriter::hashedRecords
            : PagedResultWriter::records);
  }

  private Route search(String path, RequestBodyParser.Parser<QueryRequest> form) {
    return read(
        path,
        form,
        (points, collection, query, options) ->
            points.queryPages(collection, validator(options).check(query), options),
        PagedResultWriter::hits);
  }

  private Route searchBatch(String path, RequestBodyParser.Parser<List<QueryRequest>> form) {
    return read(
        path,
        form,
        (points, collection, queries, options) ->
            points.queryBatchPages(
                collection, new QueryBatchRequest(validator(options).check(queries)), options),
        PagedResultWriter::hitLists);
  }

  private Route groups(String path, RequestBodyParser.Parser<GroupRequest> form) {
    return read(
        path,
        form,
        (points, collection, request, options) ->
            points.queryGroupsPages(collection, validator(options).check(request), options),
        PagedResultWriter::groups);
  }

  private static LegacyQueryValidator validator(ReadOptions options) {
    return new LegacyQueryValidator(options.readable());
  }

  static CompletionStage<RestResponse> pages(
      CompletionStage<JsonFragmentWriter> result, ReadOptions options) {
    var memory = options.memory();
    return result.thenApply(first -> new RestResponse.Pages(first, memory, options.missing()));
  }

  private CompletionStage<RestResponse> get(RestCall call) {
    var collection = RequestParamParser.collection(call);
    var options = RequestParamParser.readOptions(call);
    var id = id(call.variable("id"));
    var request =
        new PointRead.Retrieve(List.of(id), PayloadSelector.ALL, VectorSelector.ALL, null);
    var points = apis.apply(call.rights());
    var found = points.retrieve(collection, request, options).thenApply(list -> only(list, id));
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
              () ->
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
