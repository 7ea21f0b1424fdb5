package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.ANY;
import static io.sampo.cluster.api.access.RequiredAccess.CHANGE_COLLECTION;
import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ;
import static io.sampo.cluster.api.access.RequiredAccess.READ_SCOPED;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.later;
import static io.sampo.http.routes.RestResponseFactory.object;
import static io.sampo.http.routes.RestResponseFactory.result;

import io.sampo.cluster.api.collections.Alias;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.http.json.request.CollectionRequestReader;
import io.sampo.http.json.request.FieldSchemaReader;
import io.sampo.http.json.response.CollectionInfoWriter;
import io.sampo.http.json.response.OptimizerStatusJsonWriter;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.storage.model.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The endpoints for collections, aliases, payload indexes and vector names. */
public record CollectionRoutes(CollectionsApi collections) {
  private static final String ONE = "/collections/{collection_name}";

  /** Default number of completed optimizations to list. */
  private static final int COMPLETED = 16;

  public List<Route> routes() {
    return List.of(
        Route.get(ANY, "/collections", this::list),
        Route.get(READ_SCOPED, ONE, this::info),
        Route.get(
            READ_SCOPED,
            ONE + "/exists",
            call -> result(Map.of("exists", collections.exists(call.collection())))),
        Route.get(READ, ONE + "/optimizations", this::optimizations),
        Route.withBody(MANAGE, "PUT", ONE, this::create),
        Route.withBody(MANAGE, "PATCH", ONE, this::update),
        Route.withBody(MANAGE, "DELETE", ONE, this::delete),
        Route.withBody(MANAGE, "POST", "/collections/aliases", this::changeAliases),
        Route.get(ANY, "/aliases", call -> visible(call, collections.aliases())),
        Route.get(
            READ_SCOPED,
            ONE + "/aliases",
            call -> visible(call, collections.aliases(call.collection()))),
        Route.withBody(CHANGE_COLLECTION, "PUT", ONE + "/index", this::createIndex),
        Route.withBody(CHANGE_COLLECTION, "DELETE", ONE + "/index/{field_name}", this::deleteIndex),
        Route.withBody(
            CHANGE_COLLECTION, "PUT", ONE + "/vectors/{vector_name}", this::createVector),
        Route.withBody(
            CHANGE_COLLECTION, "DELETE", ONE + "/vectors/{vector_name}", this::deleteVector));
  }

  private CompletionStage<RestResponse> list(RestCall call) {
    var names = collections.list().stream().filter(call.rights()::lists);
    return result(Map.of("collections", names.map(name -> Map.of("name", name)).toList()));
  }

  private CompletionStage<RestResponse> info(RestCall call) {
    var name = call.collection();
    var keys = call.rights().shardKeys(name);
    return object(
        keys.isPresent() ? collections.info(name, keys.get()) : collections.info(name),
        CollectionInfoWriter::info);
  }

  private CompletionStage<RestResponse> optimizations(RestCall call) {
    var name = call.collection();
    var most = call.number("completed_limit", COMPLETED);
    var parts = OptimizerStatusJsonWriter.Part.parse(call.query().get("with"));
    return object(
        collections.optimizations(name),
        (report, all) -> new OptimizerStatusJsonWriter(report, parts, most).write(all));
  }

  private CompletionStage<RestResponse> create(RestCall call) {
    var name = call.newCollection();
    var timeout = call.timeout();
    var settings = call.body(CollectionRequestReader::create);
    return bool(collections.create(name, settings, timeout));
  }

  private CompletionStage<RestResponse> update(RestCall call) {
    var name = call.collection();
    var timeout = call.timeout();
    var diff = call.body(CollectionRequestReader::diff);
    return bool(collections.update(name, diff, timeout));
  }

  private CompletionStage<RestResponse> delete(RestCall call) {
    var name = call.collection();
    call.ignoreBody();
    return bool(collections.delete(name, call.timeout()));
  }

  private CompletionStage<RestResponse> changeAliases(RestCall call) {
    var timeout = call.timeout();
    var actions = call.body(CollectionRequestReader::aliasActions);
    return bool(collections.changeAliases(actions, timeout));
  }

  private static CompletionStage<RestResponse> visible(RestCall call, List<Alias> aliases) {
    return result(Map.of("aliases", aliases.stream().filter(call.rights()::lists).toList()));
  }

  private CompletionStage<RestResponse> createIndex(RestCall call) {
    var name = call.collection();
    var options = call.writeOptions();
    var index = call.body(FieldSchemaReader::read);
    var schema = index.schema();
    if (schema == null) {
      throw RejectedException.badRequest(
          "Can't auto-detect field type, please specify `field_schema` in the request");
    }
    return later(
        collections.createFieldIndex(name, index.field(), schema, options),
        PointJsonWriter::result);
  }

  private CompletionStage<RestResponse> deleteIndex(RestCall call) {
    var name = call.collection();
    var field = call.field();
    var options = call.writeOptions();
    call.ignoreBody();
    return later(collections.deleteFieldIndex(name, field, options), PointJsonWriter::result);
  }

  private CompletionStage<RestResponse> createVector(RestCall call) {
    var name = call.collection();
    var vector = call.vectorName();
    var options = call.writeOptions();
    var settings = call.body(CollectionRequestReader::newVector);
    return later(
        collections.createVectorName(name, vector, settings, options), PointJsonWriter::result);
  }

  private CompletionStage<RestResponse> deleteVector(RestCall call) {
    var name = call.collection();
    var vector = call.vectorName();
    var options = call.writeOptions();
    call.ignoreBody();
    return later(collections.deleteVectorName(name, vector, options), PointJsonWriter::result);
  }
}
