package io.sampo.http.json.request;

import static io.sampo.http.json.JsonFormatException.readMember;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonHeapSizeEstimates;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonReader;
import io.sampo.http.json.UnreadMembers;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.VectorsConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Streams upsert and vector update requests without building a JSON tree. Payloads are encoded as
 * they are read. One instance reads one request.
 */
final class UpsertRequestReader {
  /** Largest payload JSON that is parsed without charging its memory in advance. */
  private static final int MAX_FAST_PAYLOAD_BYTES = 256 << 10;

  private final JsonReader in;
  private final FieldValidationContext at;
  private final PointVectorReader vectors;

  private @Nullable List<Point> points;
  private @Nullable Columns columns;

  /** The fields beside the points, which are small enough for a tree. */
  private final Json.Obj options = new Json.Obj(new LinkedHashMap<>());

  UpsertRequestReader(JsonReader in, FieldValidationContext at) {
    this.in = in;
    this.at = at;
    this.vectors = new PointVectorReader(in);
  }

  /** Reads a list of points or a columnar batch. */
  UpdateRequest.Upsert upsert() {
    if (in.peek() != JsonReader.Kind.OBJECT) {
      in.skip();
      throw new JsonFormatException("Invalid PointInsertOperations format");
    }
    in.beginObject();
    for (var name = in.nextName(); name != null; name = in.nextName()) {
      switch (name) {
        case "points" -> points = readMember(name, () -> list(this::point));
        case "batch" -> columns = readMember(name, this::columns);
        default -> options.put(name, in.value());
      }
    }
    if (columns != null && points != null && !points.isEmpty()) {
      throw JsonFormatException.definite("an upsert takes `points` or `batch`, but not both");
    }
    var all = columns != null ? columns.toPoints(at.member("batch")) : points;
    if (all == null) {
      throw new JsonFormatException("Invalid PointInsertOperations format");
    }
    var fields = JsonObjectAccessor.of(options, "PointInsertOperations");
    var mode =
        Objects.requireNonNullElse(
            fields.optional("update_mode", UpdateMode.class), UpdateMode.UPSERT);
    var upsert = new UpdateRequest.Upsert(all, mode, filter(fields), QueryReader.shardKey(fields));
    UnreadMembers.IN_REQUEST.check(options);
    return upsert;
  }

  UpdateRequest.UpdateVectors updateVectors() {
    List<PointVectors> updates = null;
    in.beginStruct("UpdateVectors");
    for (var name = in.nextName(); name != null; name = in.nextName()) {
      if (name.equals("points")) {
        updates = readMember(name, () -> list(this::pointVectors));
      } else {
        options.put(name, in.value());
      }
    }
    if (updates == null) {
      throw new JsonFormatException("missing field `points`");
    }
    if (updates.isEmpty()) {
      at.member("points").report(RequestValidationLimits.NO_POINTS_TO_UPDATE);
    }
    var fields = JsonObjectAccessor.of(options, "UpdateVectors");
    var update =
        new UpdateRequest.UpdateVectors(updates, filter(fields), QueryReader.shardKey(fields));
    UnreadMembers.IN_REQUEST.check(options);
    return update;
  }

  private @Nullable Filter filter(JsonObjectAccessor fields) {
    return fields.optional(
        "update_filter", filter -> FilterReader.filter(filter, at.member("update_filter")));
  }

  private <T> List<T> list(IntFunction<T> element) {
    if (in.peek() != JsonReader.Kind.ARRAY) {
      throw in.value().typeMismatch("a sequence");
    }
    var list = new ArrayList<T>();
    in.beginArray();
    while (in.nextElement()) {
      in.charge(JsonHeapSizeEstimates.POINT);
      try {
        list.add(element.apply(list.size()));
      } catch (JsonFormatException e) {
        throw e.inElement(list.size());
      }
    }
    return list;
  }

  private Point point(int index) {
    PointId id = null;
    Map<String, VectorValue> named = null;
    var payload = Payload.EMPTY;
    in.beginStruct("PointStruct");
    for (var name = in.nextName(); name != null; name = in.nextName()) {
      switch (name) {
        case "id" -> id = readMember(name, this::id);
        case "vector", "vectors" -> named = readMember(name, () -> vectors.vectors(place(index)));
        case "payload" -> payload = readMember(name, this::payload);
        default -> UnreadMembers.IN_POINT.check(name, in.value(), List.of());
      }
    }
    return new Point(given(id, "id"), given(named, "vector"), payload);
  }

  private PointVectors pointVectors(int index) {
    PointId id = null;
    Map<String, VectorValue> named = null;
    in.beginStruct("PointVectors");
    for (var name = in.nextName(); name != null; name = in.nextName()) {
      switch (name) {
        case "id" -> id = readMember(name, this::id);
        case "vector", "vectors" -> named = readMember(name, () -> newVectors(place(index)));
        default -> UnreadMembers.IN_POINT.check(name, in.value(), List.of());
      }
    }
    return new PointVectors(given(id, "id"), given(named, "vector"));
  }

  private PointId id() {
    return IdReader.id(in.value());
  }

  private Map<String, VectorValue> newVectors(FieldValidationContext place) {
    var start = in.mark();
    boolean none =
        switch (in.peek()) {
          case ARRAY -> {
            in.beginArray();
            yield !in.nextElement();
          }
          case OBJECT -> {
            in.beginObject();
            yield in.nextName() == null;
          }
          case STRING, NUMBER, BOOLEAN, NULL -> false;
        };
    if (none) {
      place.report("must specify vectors to update for point");
      return Map.of();
    }
    in.reset(start);
    return vectors.vectors(place);
  }

  private FieldValidationContext place(int index) {
    return at.member("points").element(index).member("vector");
  }

  private static <T> T given(@Nullable T value, String name) {
    if (value == null) {
      throw new JsonFormatException("missing field `" + name + "`");
    }
    return value;
  }

  private Payload payload() {
    if (in.peek() == JsonReader.Kind.NULL) {
      in.readNull();
      return Payload.EMPTY;
    }
    if (in.peek() != JsonReader.Kind.OBJECT) {
      throw in.value().typeMismatch("a map");
    }
    var mark = in.mark();
    int start = mark.at();
    int window = Math.min(in.limit() - start, MAX_FAST_PAYLOAD_BYTES);
    try (var parser = Payloads.JSON.createParser(in.source(), start, window)) {
      parser.nextToken();
      var payload = Payloads.fromJson(parser);
      int after = start + (int) parser.currentLocation().getByteOffset();
      if (hasPaddingByte(in.source(), start, after)) {
        in.reset(mark);
        return slowPayload();
      }
      in.jumpTo(after);
      in.charge((long) JsonHeapSizeEstimates.PAYLOAD_BYTE * (after - start));
      return payload;
    } catch (JsonProcessingException e) {
      in.reset(mark);
      return slowPayload();
    } catch (IOException e) {
      throw new IllegalStateException("bytes in memory cannot fail", e);
    }
  }

  /**
   * Returns true if the range contains the byte 0xFF, which is invalid in UTF-8. Jackson's field
   * name cache uses that byte as padding, so such input could match the wrong cached name.
   */
  private static boolean hasPaddingByte(byte[] text, int from, int to) {
    for (int i = from; i < to; i++) {
      if (text[i] == -1) {
        return true;
      }
    }
    return false;
  }

  /**
   * Parses a payload that Jackson could not: one that is too long, or has an escaped surrogate pair
   * in a field name. Real syntax errors are also reported here, with their position.
   */
  private Payload slowPayload() {
    return in.convert(value -> Payloads.encode(((Json.Obj) value).toMap()));
  }

  /**
   * A columnar batch of points.
   *
   * @param vectors one column per vector name; in a valid request each is as long as {@code ids}
   */
  private record Columns(
      List<PointId> ids, Map<String, List<VectorValue>> vectors, @Nullable List<Payload> payloads) {

    List<Point> toPoints(FieldValidationContext place) {
      for (var column : vectors.values()) {
        if (!sameLength("vectors", column.size(), place)) {
          return List.of();
        }
      }
      if (payloads != null && !sameLength("payloads", payloads.size(), place)) {
        return List.of();
      }
      var points = new ArrayList<Point>(ids.size());
      for (int i = 0; i < ids.size(); i++) {
        points.add(
            new Point(ids.get(i), row(i), payloads == null ? Payload.EMPTY : payloads.get(i)));
      }
      return points;
    }

    private boolean sameLength(String what, int length, FieldValidationContext place) {
      if (length == ids.size()) {
        return true;
      }
      place
          .member("batch")
          .report(
              "number of ids and %s must be equal (%d != %d)".formatted(what, ids.size(), length));
      return false;
    }

    private Map<String, VectorValue> row(int index) {
      if (vectors.size() == 1) {
        var only = vectors.entrySet().iterator().next();
        return Map.of(only.getKey(), only.getValue().get(index));
      }
      var row = HashMap.<String, VectorValue>newHashMap(vectors.size());
      vectors.forEach((name, column) -> row.put(name, column.get(index)));
      return row;
    }
  }

  private Columns columns() {
    List<PointId> ids = null;
    Map<String, List<VectorValue>> named = null;
    List<Payload> payloads = null;
    in.beginStruct("Batch");
    for (var name = in.nextName(); name != null; name = in.nextName()) {
      switch (name) {
        case "ids" -> ids = readMember(name, () -> list(_ -> id()));
        case "vectors" -> named = readMember(name, () -> vectorColumns(at.member("batch")));
        case "payloads" ->
            payloads =
                in.peek() == JsonReader.Kind.NULL
                    ? none()
                    : readMember(name, () -> list(_ -> payload()));
        default -> UnreadMembers.IN_REQUEST.check(name, in.value(), List.of());
      }
    }
    return new Columns(given(ids, "ids"), given(named, "vectors"), payloads);
  }

  private @Nullable List<Payload> none() {
    in.readNull();
    return null;
  }

  private Map<String, List<VectorValue>> vectorColumns(FieldValidationContext place) {
    if (in.peek() != JsonReader.Kind.OBJECT) {
      return Map.of(VectorsConfig.UNNAMED, list(_ -> vectors.vector(place)));
    }
    var each = place.member("?");
    var named = new LinkedHashMap<String, List<VectorValue>>();
    in.beginObject();
    for (var name = in.nextName(); name != null; name = in.nextName()) {
      named.put(name, readMember(name, () -> list(_ -> vectors.vector(each))));
    }
    return named;
  }
}
