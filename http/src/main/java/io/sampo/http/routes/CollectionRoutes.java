package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.http.json.request.CollectionRequestReader;
import io.sampo.http.json.request.FieldSchemaReader;
import io.sampo.http.json.response.CollectionInfoWriter;
import io.sampo.http.json.response.OptimizerStatusJsonWriter;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The endpoints for collections, aliases, payload indexes and vector names. */
public final class CollectionRoutes {
  private static final String ONE = "/collections/{collection_name}";

  /** Default number of completed optimizations to list. */
  private static final int COMPLETED = 16;

  private final CollectionsApi collections;

  private CollectionRoutes(CollectionsApi collections) {
    this.collections = collections;
  }

  public static List<Route> of(CollectionsApi collections) {
    var routes = new CollectionRoutes(collections);
    return List.of(
        Route.withoutBody(RequiredAccess.ANY, "GET", "/collections", routes::list),
        Route.withoutBody(RequiredAccess.READ_SCOPED, "GET", ONE, routes::info),
        Route.withoutBody(RequiredAccess.READ_SCOPED, "GET", ONE + "/exists", routes::exists),
        Route.withoutBody(
            RequiredAccess.READ, "GET", ONE + "/optimizations", routes::optimizations),
        Route.withBody(RequiredAccess.MANAGE, "PUT", ONE, routes::create),
        Route.withBody(RequiredAccess.MANAGE, "PATCH", ONE, routes::update),
        Route.withBody(RequiredAccess.MANAGE, "DELETE", ONE, routes::delete),
        Route.withBody(
            RequiredAccess.MANAGE, "POST", "/collections/aliases", routes::changeAliases),
        Route.withoutBody(RequiredAccess.ANY, "GET", "/aliases", routes::aliases),
        Route.withoutBody(RequiredAccess.READ_SCOPED, "GET", ONE + "/aliases", routes::aliasesOf),
        Route.withBody(
            RequiredAccess.CHANGE_COLLECTION, "PUT", ONE + "/index", routes::createIndex),
        Route.withoutBody(
            RequiredAccess.CHANGE_COLLECTION,
            "DELETE",
            ONE + "/index/{field_name}",
            routes::deleteIndex),
        Route.withBody(
            RequiredAccess.CHANGE_COLLECTION,
            "PUT",
            ONE + "/vectors/{vector_name}",
            routes::createVector),
        Route.withoutBody(
            RequiredAccess.CHANGE_COLLECTION,
            "DELETE",
            ONE + "/vectors/{vector_name}",
            routes::deleteVector));
  }

  private CompletionStage<RestResponse> list(RestCall call) {
    var names = collections.list().stream().filter(call.rights()::lists);
    return RestResponseFactory.of(
        Map.of("collections", names.map(name -> Map.of("name", name)).toList()));
  }

  private CompletionStage<RestResponse> info(RestCall call) {
    var name = RequestParamParser.collection(call);
    var keys = call.rights().shardKeys(name);
    return RestResponseFactory.later(
        keys.isPresent() ? collections.info(name, keys.get()) : collections.info(name),
        CollectionInfoWriter::info);
  }

  private CompletionStage<RestResponse> exists(RestCall call) {
    boolean exists = collections.exists(RequestParamParser.collection(call));
    return RestResponseFactory.of(Map.of("exists", exists));
  }

  private CompletionStage<RestResponse> optimizations(RestCall call) {
    var name = RequestParamParser.collection(call);
    var most = RequestParamParser.number(call, "completed_limit", COMPLETED);
    var parts = OptimizerStatusJsonWriter.Part.parse(call.query().get("with"));
    return RestResponseFactory.later(
        collections.optimizations(name),
        (all, out) -> new OptimizerStatusJsonWriter(all, parts, most).write(out));
  }

  private CompletionStage<RestResponse> create(RestCall call) {
    var name = RequestParamParser.newCollection(call);
    var timeout = RequestParamParser.timeout(call);
    var settings = RequestBodyParser.read(call, CollectionRequestReader::create);
    return RestResponseFactory.bool(collections.create(name, settings, timeout));
  }

  private CompletionStage<RestResponse> update(RestCall call) {
    var name = RequestParamParser.collection(call);
    var timeout = RequestParamParser.timeout(call);
    var diff = RequestBodyParser.read(call, CollectionRequestReader::diff);
    return RestResponseFactory.bool(collections.update(name, diff, timeout));
  }

  private CompletionStage<RestResponse> delete(RestCall call) {
    var name = RequestParamParser.collection(call);
    RequestBodyParser.none(call);
    return RestResponseFactory.bool(collections.delete(name, RequestParamParser.timeout(call)));
  }

  private CompletionStage<RestResponse> changeAliases(RestCall call) {
    var timeout = RequestParamParser.timeout(call);
    var actions = RequestBodyParser.read(call, CollectionRequestReader::aliasActions);
    return RestResponseFactory.bool(collections.changeAliases(actions, timeout));
  }

  private CompletionStage<RestResponse> aliases(RestCall call) {
    var aliases = collections.aliases().stream().filter(call.rights()::lists).toList();
    return RestResponseFactory.of(Map.of("aliases", aliases));
  }

  private CompletionStage<RestResponse> aliasesOf(RestCall call) {
    var aliases =
        collections.aliases(RequestParamParser.collection(call)).stream()
            .filter(call.rights()::lists)
            .toList();
    return RestResponseFactory.of(Map.of("aliases", aliases));
  }

  private CompletionStage<RestResponse> createIndex(RestCall call) {
    var name = RequestParamParser.collection(call);
    var options = RequestParamParser.writeOptions(call);
    var index = RequestBodyParser.read(call, FieldSchemaReader::read);
    var schema = index.schema();
    if (schema == null) {
      throw new RejectedException(
          new Rejection.BadRequest(
              "Can't auto-detect field type, please specify `field_schema` in the request"));
    }
    return RestResponseFactory.later(
        collections.createFieldIndex(name, index.field(), schema, options),
        PointJsonWriter::result);
  }

  private CompletionStage<RestResponse> deleteIndex(RestCall call) {
    var name = RequestParamParser.collection(call);
    var field = RequestParamParser.field(call);
    var options = RequestParamParser.writeOptions(call);
    return RestResponseFactory.later(
        collections.deleteFieldIndex(name, field, options), PointJsonWriter::result);
  }

  private CompletionStage<RestResponse> createVector(RestCall call) {
    var name = RequestParamParser.collection(call);
    var vector = RequestParamParser.vectorName(call);
    var options = RequestParamParser.writeOptions(call);
    var settings = RequestBodyParser.read(call, CollectionRequestReader::newVector);
    return RestResponseFactory.later(
        collections.createVectorName(name, vector, settings, options), PointJsonWriter::result);
  }

  private CompletionStage<RestResponse> deleteVector(RestCall call) {
    var name = RequestParamParser.collection(call);
    var vector = RequestParamParser.vectorName(call);
    var options = RequestParamParser.writeOptions(call);
    return RestResponseFactory.later(
        collections.deleteVectorName(name, vector, options), PointJsonWriter::result);
  }
}
