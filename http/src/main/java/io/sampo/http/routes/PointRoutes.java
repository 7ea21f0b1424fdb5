package io.sampo.http.routes;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.http.json.CollectionWriter;
import io.sampo.http.json.GatherReader;
import io.sampo.http.json.JsonPage;
import io.sampo.http.json.LegacyReader;
import io.sampo.http.json.PointWriter;
import io.sampo.http.json.QueryReader;
import io.sampo.http.json.ReadReader;
import io.sampo.http.json.ResultWriter;
import io.sampo.http.json.UpdateReader;
import io.sampo.storage.model.GroupRequest;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.QueryRequest;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadRequest;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.VectorSelector;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The endpoints that update, read and search points. */
public final class PointRoutes {
  private static final String ONE = "/collections/{collection_name}";
  private static final String POINTS = ONE + "/points";

  private final PointsApi points;

  private PointRoutes(PointsApi points) {
    this.points = points;
  }

  public static List<Route> of(PointsApi points) {
    var routes = new PointRoutes(points);
    return List.of(
        routes.update("PUT", "", UpdateReader::upsert),
        routes.update("POST", "/delete", UpdateReader::delete),
        routes.update("PUT", "/vectors", UpdateReader::updateVectors),
        routes.update("POST", "/vectors/delete", UpdateReader::deleteVectors),
        routes.update("POST", "/payload", UpdateReader::setPayload),
        routes.update("PUT", "/payload", UpdateReader::overwritePayload),
        routes.update("POST", "/payload/delete", UpdateReader::deletePayload),
        routes.update("POST", "/payload/clear", UpdateReader::clearPayload),
        Route.withBody(Access.CHANGE_POINTS, "POST", POINTS + "/batch", routes::updateBatch),
        Route.bare(Access.READ, "GET", POINTS + "/{id}", routes::get),
        read("", ReadReader::retrieve, points::retrievePages, ResultWriter::records),
        read("/scroll", ReadReader::scroll, points::scrollPages, ResultWriter::scroll),
        read(
            "/count",
            ReadReader::count,
            points::count,
            count -> JsonPage.of(out -> CollectionWriter.count(count, out))),
        read("/query", QueryReader::query, points::queryPages, ResultWriter::query),
        read("/query/batch", QueryReader::batch, points::queryBatchPages, ResultWriter::queries),
        routes.groups("/query/groups", GatherReader::queryGroups),
        routes.groups("/search/groups", GatherReader::searchGroups),
        routes.groups("/recommend/groups", GatherReader::recommendGroups),
        read(
            "/search/matrix/pairs", GatherReader::matrix, points::matrixPages, ResultWriter::pairs),
        read(
            "/search/matrix/offsets",
            GatherReader::matrix,
            points::matrixPages,
            ResultWriter::offsets),
        found(ONE + "/facet", GatherReader::facet, points::facet, ResultWriter::facet),
        routes.search("/search", LegacyReader::search),
        routes.searchBatch("/search/batch", LegacyReader::searchBatch),
        routes.search("/recommend", LegacyReader::recommend),
        routes.searchBatch("/recommend/batch", LegacyReader::recommendBatch),
        routes.search("/discover", LegacyReader::discover),
        routes.searchBatch("/discover/batch", LegacyReader::discoverBatch));
  }

  private Route update(String method, String path, UpdateReader.Form form) {
    return Route.withBody(
        Access.CHANGE_POINTS,
        method,
        POINTS + path,
        call -> {
          var collection = Params.collection(call);
          var options = Params.writeOptions(call);
          var request = Bodies.stream(call, form::read);
          return Answers.later(points.update(collection, request, options), PointWriter::result);
        });
  }

  private CompletionStage<Answer> updateBatch(Call call) {
    var collection = Params.collection(call);
    var options = Params.writeOptions(call);
    var requests = Bodies.stream(call, UpdateReader::batch);
    return Answers.later(points.updateBatch(collection, requests, options), PointWriter::results);
  }

  /** Runs a read request on a collection. */
  @FunctionalInterface
  private interface Finder<Q, A> {
    CompletionStage<A> find(String collection, Q request, ReadOptions options);
  }

  private static <Q, A> Route read(
      String path, Bodies.Form<Q> form, Finder<Q, A> finder, Function<A, JsonPage> writer) {
    return found(POINTS + path, form, finder, writer);
  }

  private static <Q, A> Route found(
      String path, Bodies.Form<Q> form, Finder<Q, A> finder, Function<A, JsonPage> writer) {
    return Route.withBody(
        Access.READ,
        "POST",
        path,
        call -> {
          var collection = Params.collection(call);
          var options = Params.readOptions(call);
          var request = Bodies.read(call, form);
          return pages(finder.find(collection, request, options).thenApply(writer), options);
        });
  }

  private Route search(String path, Bodies.Form<QueryRequest> form) {
    return read(path, form, points::queryPages, ResultWriter::hits);
  }

  private Route searchBatch(String path, Bodies.Form<List<QueryRequest>> form) {
    return read(path, form, points::queryBatchPages, ResultWriter::hitLists);
  }

  private Route groups(String path, Bodies.Form<GroupRequest> form) {
    return read(path, form, points::queryGroupsPages, ResultWriter::groups);
  }

  private static CompletionStage<Answer> pages(
      CompletionStage<JsonPage> result, ReadOptions options) {
    var memory = options.memory();
    return result.thenApply(first -> new Answer.Pages(first, memory));
  }

  private CompletionStage<Answer> get(Call call) {
    var collection = Params.collection(call);
    var options = Params.readOptions(call);
    var id = id(call.variable("id"));
    var request =
        new ReadRequest.Retrieve(List.of(id), PayloadSelector.ALL, VectorSelector.ALL, null);
    var found = points.retrieve(collection, request, options).thenApply(list -> only(list, id));
    return pages(
        found.thenApply(point -> JsonPage.of(out -> PointWriter.record(point, out))), options);
  }

  private static PointId id(String text) {
    try {
      return PointId.num(Long.parseUnsignedLong(text));
    } catch (NumberFormatException _) {
      return PointId.parseUuid(text)
          .orElseThrow(
              () ->
                  new RefusedException(
                      new Refusal.BadInput("Can not recognize \"" + text + "\" as point id")));
    }
  }

  private static PointRecord only(List<PointRecord> found, PointId id) {
    if (found.isEmpty()) {
      throw new RefusedException(new Refusal.NotFound("Point with id " + id + " does not exists!"));
    }
    return found.getFirst();
  }
}
