package io.sampo.http.routes;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.collection.api.CollectionsApi;
import io.sampo.http.json.CollectionReader;
import io.sampo.http.json.CollectionWriter;
import io.sampo.http.json.FieldSchemaReader;
import io.sampo.http.json.OptimizationsWriter;
import io.sampo.http.json.PointWriter;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.util.List;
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
        Route.bare(Access.ANY, "GET", "/collections", routes::list),
        Route.bare(Access.READ, "GET", ONE, routes::info),
        Route.bare(Access.READ, "GET", ONE + "/exists", routes::exists),
        Route.bare(Access.READ, "GET", ONE + "/optimizations", routes::optimizations),
        Route.withBody(Access.MANAGE, "PUT", ONE, routes::create),
        Route.withBody(Access.MANAGE, "PATCH", ONE, routes::update),
        Route.bare(Access.MANAGE, "DELETE", ONE, routes::delete),
        Route.withBody(Access.MANAGE, "POST", "/collections/aliases", routes::changeAliases),
        Route.bare(Access.ANY, "GET", "/aliases", routes::aliases),
        Route.bare(Access.READ, "GET", ONE + "/aliases", routes::aliasesOf),
        Route.withBody(Access.CHANGE_COLLECTION, "PUT", ONE + "/index", routes::createIndex),
        Route.bare(
            Access.CHANGE_COLLECTION, "DELETE", ONE + "/index/{field_name}", routes::deleteIndex),
        Route.withBody(
            Access.CHANGE_COLLECTION, "PUT", ONE + "/vectors/{vector_name}", routes::createVector),
        Route.bare(
            Access.CHANGE_COLLECTION,
            "DELETE",
            ONE + "/vectors/{vector_name}",
            routes::deleteVector));
  }

  private CompletionStage<Answer> list(Call call) {
    var names = collections.list().stream().filter(call.rights()::sees).toList();
    return Answers.now(out -> CollectionWriter.names(names, out));
  }

  private CompletionStage<Answer> info(Call call) {
    return Answers.later(collections.info(Params.collection(call)), CollectionWriter::info);
  }

  private CompletionStage<Answer> exists(Call call) {
    boolean exists = collections.exists(Params.collection(call));
    return Answers.now(out -> CollectionWriter.exists(exists, out));
  }

  private CompletionStage<Answer> optimizations(Call call) {
    var name = Params.collection(call);
    var most = Params.number(call, "completed_limit", COMPLETED);
    var parts = OptimizationsWriter.Part.parse(call.query().get("with"));
    return Answers.later(
        collections.optimizations(name),
        (all, out) -> new OptimizationsWriter(all, parts, most).write(out));
  }

  private CompletionStage<Answer> create(Call call) {
    var name = Params.newCollection(call);
    var timeout = Params.timeout(call);
    var settings = Bodies.read(call, CollectionReader::create);
    return Answers.bool(collections.create(name, settings, timeout));
  }

  private CompletionStage<Answer> update(Call call) {
    var name = Params.collection(call);
    var timeout = Params.timeout(call);
    var diff = Bodies.read(call, CollectionReader::diff);
    return Answers.bool(collections.update(name, diff, timeout));
  }

  private CompletionStage<Answer> delete(Call call) {
    var name = Params.collection(call);
    return Answers.bool(collections.delete(name, Params.timeout(call)));
  }

  private CompletionStage<Answer> changeAliases(Call call) {
    var timeout = Params.timeout(call);
    var actions = Bodies.read(call, CollectionReader::aliasActions);
    return Answers.bool(collections.changeAliases(actions, timeout));
  }

  private CompletionStage<Answer> aliases(Call call) {
    var aliases = collections.aliases().stream().filter(call.rights()::sees).toList();
    return Answers.now(out -> CollectionWriter.aliases(aliases, out));
  }

  private CompletionStage<Answer> aliasesOf(Call call) {
    var aliases =
        collections.aliases(Params.collection(call)).stream().filter(call.rights()::sees).toList();
    return Answers.now(out -> CollectionWriter.aliases(aliases, out));
  }

  private CompletionStage<Answer> createIndex(Call call) {
    var name = Params.collection(call);
    var options = Params.writeOptions(call);
    var index = Bodies.read(call, FieldSchemaReader::read);
    var schema = index.schema();
    if (schema == null) {
      throw new RefusedException(
          new Refusal.BadRequest(
              "Can't auto-detect field type, please specify `field_schema` in the request"));
    }
    return Answers.later(
        collections.createFieldIndex(name, index.field(), schema, options), PointWriter::result);
  }

  private CompletionStage<Answer> deleteIndex(Call call) {
    var name = Params.collection(call);
    var field = Params.field(call);
    var options = Params.writeOptions(call);
    return Answers.later(collections.deleteFieldIndex(name, field, options), PointWriter::result);
  }

  private CompletionStage<Answer> createVector(Call call) {
    var name = Params.collection(call);
    var vector = Params.vectorName(call);
    var options = Params.writeOptions(call);
    var settings = Bodies.read(call, CollectionReader::newVector);
    return Answers.later(
        collections.createVectorName(name, vector, settings, options), PointWriter::result);
  }

  private CompletionStage<Answer> deleteVector(Call call) {
    var name = Params.collection(call);
    var vector = Params.vectorName(call);
    var options = Params.writeOptions(call);
    return Answers.later(collections.deleteVectorName(name, vector, options), PointWriter::result);
  }
}
