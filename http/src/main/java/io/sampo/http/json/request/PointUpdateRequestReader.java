package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.listOf;
import static io.sampo.http.json.JsonValueConverters.union;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonReader;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.http.json.JsonValueConverters.StreamParser;
import io.sampo.http.json.UnreadMembers;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.payload.Payloads;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads point update requests. Each method consumes one JSON value from the stream. */
public final class PointUpdateRequestReader {
  private static final String NO_TARGET = "Either list of point ids or filter must be provided";

  /** The operations of a batch update, by their JSON keys. */
  private static final Map<String, StreamParser<UpdateRequest>> OPERATIONS =
      Map.of(
          "upsert",
          PointUpdateRequestReader::upsert,
          "delete",
          PointUpdateRequestReader::delete,
          "set_payload",
          PointUpdateRequestReader::setPayload,
          "overwrite_payload",
          PointUpdateRequestReader::overwritePayload,
          "delete_payload",
          PointUpdateRequestReader::deletePayload,
          "clear_payload",
          PointUpdateRequestReader::clearPayload,
          "update_vectors",
          PointUpdateRequestReader::updateVectors,
          "delete_vectors",
          PointUpdateRequestReader::deleteVectors);

  private PointUpdateRequestReader() {}

  /** Reads an upsert, given as a list of points or as a columnar batch. */
  public static UpdateRequest upsert(JsonReader in, FieldValidationContext at) {
    return new UpsertRequestReader(in, at).upsert();
  }

  public static UpdateRequest updateVectors(JsonReader in, FieldValidationContext at) {
    return new UpsertRequestReader(in, at).updateVectors();
  }

  /** Reads a request to delete points. As in Qdrant, its filter is not validated. */
  public static UpdateRequest delete(JsonReader in, FieldValidationContext at) {
    return selection(in, UpdateRequest.Delete::new);
  }

  /** Reads a request to clear payloads. As in Qdrant, its filter is not validated. */
  public static UpdateRequest clearPayload(JsonReader in, FieldValidationContext at) {
    return selection(in, UpdateRequest.ClearPayload::new);
  }

  /** Reads a request to merge fields into payloads; validation errors go to {@code at}. */
  public static UpdateRequest setPayload(JsonReader in, FieldValidationContext at) {
    return edit(
        in.value(),
        "SetPayload",
        fields -> {
          var payload = payload(fields);
          var key = fields.optional("key", JsonValueConverters::path);
          return new UpdateRequest.SetPayload(
              payload, points(fields, at), key, QueryReader.shardKey(fields));
        });
  }

  public static UpdateRequest overwritePayload(JsonReader in, FieldValidationContext at) {
    return edit(
        in.value(),
        "SetPayload",
        fields ->
            new UpdateRequest.OverwritePayload(
                payload(fields), points(fields, at), QueryReader.shardKey(fields)));
  }

  public static UpdateRequest deletePayload(JsonReader in, FieldValidationContext at) {
    return edit(
        in.value(),
        "DeletePayload",
        fields -> {
          var keys = fields.required("keys", listOf(JsonValueConverters::path));
          return new UpdateRequest.DeletePayload(
              keys, points(fields, at), QueryReader.shardKey(fields));
        });
  }

  public static UpdateRequest deleteVectors(JsonReader in, FieldValidationContext at) {
    return edit(
        in.value(),
        "DeleteVectors",
        fields -> deleteVectors(fields.alias("vector", "vectors"), at));
  }

  private static UpdateRequest deleteVectors(JsonObjectAccessor fields, FieldValidationContext at) {
    var names = fields.required("vector", listOf(JsonValueConverters::text));
    if (names.isEmpty()) {
      at.member("vector").report(RequestValidationLimits.NO_VECTORS_TO_DELETE);
    }
    var points = optionalPoints(fields, at);
    if (points == null) {
      at.reject(new Rejection.BadRequest("No filter or points provided"));
    }
    return new UpdateRequest.DeleteVectors(
        points instanceof PointSelector.Ids(var ids) ? ids : null,
        points instanceof PointSelector.Matching(var filter) ? filter : null,
        names,
        QueryReader.shardKey(fields));
  }

  /** Reads a batch of update operations, in order; validation errors go to {@code at}. */
  public static List<UpdateRequest> batch(JsonReader in, FieldValidationContext at) {
    List<UpdateRequest> operations = null;
    in.beginStruct("UpdateOperations");
    for (var name = in.nextName(); name != null; name = in.nextName()) {
      if (name.equals("operations")) {
        operations = operations(in, at.member("operations"));
      } else {
        UnreadMembers.IN_EDIT.check(name, in.value(), List.of("operations"));
      }
    }
    if (operations == null) {
      throw new JsonFormatException("missing field `operations`");
    }
    return operations;
  }

  private static List<UpdateRequest> operations(JsonReader in, FieldValidationContext at) {
    if (in.peek() != JsonReader.Kind.ARRAY) {
      throw in.value().typeMismatch("a sequence");
    }
    var operations = new ArrayList<UpdateRequest>();
    in.beginArray();
    while (in.nextElement()) {
      int index = operations.size();
      try {
        operations.add(operation(in, at.element(index)));
      } catch (JsonFormatException e) {
        throw e.inElement(index).inMember("operations");
      }
    }
    return operations;
  }

  /** Reads one batch operation: an object whose key names the operation type. */
  private static UpdateRequest operation(JsonReader in, FieldValidationContext at) {
    UpdateRequest request = null;
    if (in.peek() == JsonReader.Kind.OBJECT) {
      in.beginObject();
      for (var name = in.nextName(); name != null; name = in.nextName()) {
        var operation = OPERATIONS.get(name);
        if (operation == null || request != null) {
          var value = in.value();
          if (operation != null && !value.isNull()) {
            throw JsonFormatException.definite(
                "`" + name + "` is a second operation; give it an element of its own");
          }
          UnreadMembers.IN_EDIT.check(name, value, List.of());
          continue;
        }
        var place = at.member(name);
        request = JsonFormatException.readMember(name, () -> operation.read(in, place));
      }
    }
    if (request == null) {
      throw new JsonFormatException(JsonValueConverters.noVariantOf("UpdateOperation"));
    }
    return request;
  }

  /**
   * Reads an update that is parsed as a tree, and rejects the restrictions that it has not read.
   */
  private static UpdateRequest edit(
      Json json, String struct, Function<JsonObjectAccessor, UpdateRequest> form) {
    var request = form.apply(JsonObjectAccessor.of(json, struct));
    UnreadMembers.IN_EDIT.check(json);
    return request;
  }

  private static UpdateRequest selection(
      JsonReader in, BiFunction<PointSelector, @Nullable ShardKeySelector, UpdateRequest> update) {
    return union(
        "PointsSelector",
        in.value(),
        json ->
            edit(
                json,
                "PointsSelector",
                fields ->
                    update.apply(
                        points(fields, FieldValidationContext.root()),
                        QueryReader.shardKey(fields))));
  }

  private static PointSelector points(JsonObjectAccessor fields, FieldValidationContext at) {
    var points = optionalPoints(fields, at);
    if (points == null) {
      throw new JsonFormatException(NO_TARGET);
    }
    return points;
  }

  /** Reads the ids, the filter, or both. Then the update changes the listed points that match. */
  private static @Nullable PointSelector optionalPoints(
      JsonObjectAccessor fields, FieldValidationContext at) {
    List<PointId> ids = fields.optional("points", IdReader::list);
    var filter = QueryReader.filter(fields, at);
    if (ids == null) {
      return filter == null ? null : new PointSelector.Matching(filter);
    }
    return filter == null || filter.equals(Filter.ALL) || ids.isEmpty()
        ? new PointSelector.Ids(ids)
        : new PointSelector.Matching(
            Filter.must(new Condition.HasId(new LinkedHashSet<>(ids)), new Condition.Sub(filter)));
  }

  private static Payload payload(JsonObjectAccessor fields) {
    return Payloads.encode(fields.required("payload", JsonValueConverters::values));
  }
}
