package io.sampo.storage.segment.write;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.segment.PointInTimePayloadReader;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.field.FieldWriteTimestamps;
import io.sampo.storage.segment.field.VectorSchema;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Reads rows as replicated point states and merges two states (last writer wins per field). */
public final class PointConflictResolver {
  private PointConflictResolver() {}

  /** Reads a row's latest last-writer-wins timestamps. Writer thread only. */
  public static PointWriteTimestamps stamps(
      Segment segment, int row, VectorSchema schema, UsageCounter tally) {
    return stamps(segment.updates().current(), row, schema, tally);
  }

  /** Reads a row's last-writer-wins timestamps as of a view. */
  public static PointWriteTimestamps stamps(
      PointInTimePayloadReader payloads, int row, VectorSchema schema, UsageCounter tally) {
    var segment = payloads.segment();
    var alive = !segment.layout().tombstones();
    var existence = segment.rows().stamp(row);
    var stored = payloads.of(row);
    return stored.hasFieldTimestamps()
        ? FieldWriteTimestamps.decode(
                existence, alive, stored.read(tally).fieldTimestamps(), schema)
            .stamps()
        : new PointWriteTimestamps(existence, alive, null, Map.of(), Map.of());
  }

  /** Reads the full state of a row: write timestamps, payload and vectors. */
  public static ReplicatedPoint read(
      PointInTimePayloadReader payloads, int row, VectorSchema schema, UsageCounter tally) {
    var segment = payloads.segment();
    var content = payloads.of(row).read(tally);
    var alive = !segment.layout().tombstones();
    var fieldTimestamps =
        FieldWriteTimestamps.decode(
            segment.rows().stamp(row), alive, content.fieldTimestamps(), schema);
    return new ReplicatedPoint(
        segment.rows().id(row),
        fieldTimestamps.stamps(),
        content.payload(),
        alive ? vectors(segment, row, schema, tally) : fieldTimestamps.vectors());
  }

  /** Reads all vectors of a row that is not a tombstone. */
  public static Map<String, VectorValue> vectors(
      Segment segment, int row, VectorSchema schema, UsageCounter tally) {
    // Use Map.of for a single vector, as upserts do, so that the JIT sees only one map class.
    if (schema.fields().size() == 1) {
      var field = schema.fields().getFirst();
      var slot = segment.layout().slot(field);
      return slot >= 0 && segment.rows().hasVector(row, slot)
          ? Map.of(field.name(), segment.vector(slot, row, tally))
          : Map.of();
    }
    var values = new LinkedHashMap<String, VectorValue>();
    for (var field : schema.fields()) {
      var slot = segment.layout().slot(field);
      if (slot >= 0 && segment.rows().hasVector(row, slot)) {
        values.put(field.name(), segment.vector(slot, row, tally));
      }
    }
    return values;
  }

  /**
   * Merges two versions of a point, taking the later write of each payload key and vector.
   *
   * @param stamps the already merged write timestamps of both
   */
  public static ReplicatedPoint joined(
      ReplicatedPoint known, ReplicatedPoint incoming, PointWriteTimestamps stamps) {
    var vectors = new LinkedHashMap<>(known.vectors());
    vectors.keySet().removeIf(name -> takesVector(known.stamps(), incoming.stamps(), name));
    incoming
        .vectors()
        .forEach((name, value) -> {
          if (takesVector(known.stamps(), incoming.stamps(), name)) {
            vectors.put(name, value);
          }
        });
    return new ReplicatedPoint(
        known.id(), stamps, payload(known.payload(), known.stamps(), incoming), vectors);
  }

  /**
   * Merges two payloads, taking the later write of each key. The keys are in the order of the
   * payload that was last written as a whole, followed by those that it lacks.
   */
  public static Payload payload(
      Payload known, PointWriteTimestamps stamps, ReplicatedPoint incoming) {
    if (known.isEmpty() && incoming.payload().isEmpty()) {
      return known;
    }
    Predicate<String> isNewer = name -> incoming.stamps().ofKey(name).isAfter(stamps.ofKey(name));
    return incoming.stamps().ofPayload().isAfter(stamps.ofPayload())
        ? PayloadEditor.join(incoming.payload(), known, isNewer.negate())
        : PayloadEditor.join(known, incoming.payload(), isNewer);
  }

  /** Returns true if the incoming state has the later write of the named vector. */
  public static boolean takesVector(
      PointWriteTimestamps known, PointWriteTimestamps incoming, String name) {
    return incoming.ofVector(name).isAfter(known.ofVector(name));
  }
}
