package io.sampo.storage.engine;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A reference model of a shard as last-write-wins registers: per point, one for its existence, one
 * per payload key and one per vector name.
 */
public final class RegisterModel {
  private final List<String> keys;
  private final Map<String, Function<VectorValue, VectorValue>> vectors;
  private final Map<PointId, Map<String, Write>> points = new TreeMap<>();

  /** The last write of a register. */
  private record Write(Stamp stamp, @Nullable Object value) {}

  /** A point's payload and vectors, as comparable maps. */
  public record Content(Map<String, @Nullable Object> payload, Map<String, VectorValue> vectors) {}

  /**
   * Creates an empty model.
   *
   * @param keys all possible payload keys
   * @param vectors all possible vector names, each with the conversion applied on storage
   */
  public RegisterModel(List<String> keys, Map<String, Function<VectorValue, VectorValue>> vectors) {
    this.keys = keys;
    this.vectors = vectors;
  }

  public void apply(Stamp stamp, UpdateOperation update) {
    switch (update) {
      case UpdateOperation.Upsert(var all) -> {
        for (var point : all) {
          write(point.id(), "exists", stamp, true);
          payload(point.id(), point.payload(), stamp);
          vectors.keySet().forEach(name -> vector(point.id(), name, point.vectors(), stamp));
        }
      }
      case UpdateOperation.DeletePoints(var ids) ->
          ids.forEach(id -> write(id, "exists", stamp, null));
      case UpdateOperation.UpdateVectors(var all) -> {
        for (var point : all) {
          point
              .vectors()
              .keySet()
              .forEach(name -> vector(point.id(), name, point.vectors(), stamp));
        }
      }
      case UpdateOperation.DeleteVectors(var ids, var names) ->
          ids.forEach(id -> names.forEach(name -> vector(id, name, Map.of(), stamp)));
      case UpdateOperation.SetPayload(var ids, var payload, _) ->
          ids.forEach(
              id -> Payloads.decode(payload).forEach((name, value) -> key(id, name, stamp, value)));
      case UpdateOperation.OverwritePayload(var ids, var payload) ->
          ids.forEach(id -> payload(id, payload, stamp));
      case UpdateOperation.ClearPayload(var ids) ->
          ids.forEach(id -> payload(id, Payload.EMPTY, stamp));
      case UpdateOperation.DeletePayload(var ids, var paths) ->
          ids.forEach(
              id -> paths.stream().map(JsonPath::root).forEach(name -> key(id, name, stamp, null)));
      case UpdateOperation.PutPayloadKeys(var all) -> {
        for (var point : all) {
          Payloads.decode(point.set())
              .forEach((name, value) -> key(point.id(), name, stamp, value));
          point.removed().forEach(name -> key(point.id(), name, stamp, null));
        }
      }
      case UpdateOperation.CreateFieldIndex _,
          UpdateOperation.DeleteFieldIndex _,
          UpdateOperation.CreateVectorName _,
          UpdateOperation.DeleteVectorName _,
          UpdateOperation.MergePoints _,
          UpdateOperation.SetSchema _,
          UpdateOperation.Reset _ ->
          throw new IllegalArgumentException("not modelled: " + update);
    }
  }

  private void payload(PointId id, Payload payload, Stamp stamp) {
    var members = Payloads.decode(payload);
    keys.forEach(name -> key(id, name, stamp, members.get(name)));
  }

  private void key(PointId id, String name, Stamp stamp, @Nullable Object value) {
    write(id, "key " + name, stamp, value);
  }

  private void vector(PointId id, String name, Map<String, VectorValue> given, Stamp stamp) {
    var value = given.get(name);
    var kept = vectors.get(name);
    if (kept == null) {
      throw new IllegalArgumentException(name);
    }
    write(id, "vector " + name, stamp, value == null ? null : kept.apply(value));
  }

  /**
   * Writes a register. On equal stamps, which occur when an operation repeats an id, the later
   * write wins.
   */
  private void write(PointId id, String register, Stamp stamp, @Nullable Object value) {
    var registers = points.computeIfAbsent(id, _ -> new HashMap<>());
    var last = registers.get(register);
    if (last == null || !last.stamp().isAfter(stamp)) {
      registers.put(register, new Write(stamp, value));
    }
  }

  /** Returns the points that exist. */
  public Map<PointId, Content> content() {
    var content = new TreeMap<PointId, Content>();
    points.forEach((id, registers) -> {
      if (value(registers, "exists") != null) {
        content.put(id, content(registers));
      }
    });
    return content;
  }

  private Content content(Map<String, Write> registers) {
    var payload = new HashMap<String, @Nullable Object>();
    for (var name : keys) {
      var value = value(registers, "key " + name);
      if (value != null) {
        payload.put(name, value);
      }
    }
    var values = new HashMap<String, VectorValue>();
    for (var name : vectors.keySet()) {
      if (value(registers, "vector " + name) instanceof VectorValue vector) {
        values.put(name, vector);
      }
    }
    return new Content(payload, values);
  }

  private static @Nullable Object value(Map<String, Write> registers, String register) {
    var write = registers.get(register);
    return write == null ? null : write.value();
  }
}
