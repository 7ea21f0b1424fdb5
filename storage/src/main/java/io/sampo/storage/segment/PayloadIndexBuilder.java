package io.sampo.storage.segment;

import io.sampo.storage.index.field.FieldIndexes;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** Builds the payload indexes of a segment from its payloads. */
public final class PayloadIndexBuilder {
  private PayloadIndexBuilder() {}

  /** Casts a logged operation to the index creation that it must be. */
  public static UpdateOperation.CreateFieldIndex creation(LoggedOperation logged) {
    if (logged.operation() instanceof UpdateOperation.CreateFieldIndex create) {
      return create;
    }
    throw new IllegalArgumentException(logged.operation() + " creates no index");
  }

  /** Returns the schema of each indexed field. */
  public static Map<JsonPath, FieldSchema> schemas(Collection<LoggedOperation> creations) {
    var schemas = new LinkedHashMap<JsonPath, FieldSchema>();
    for (var logged : creations) {
      var create = creation(logged);
      schemas.put(create.field(), create.schema());
    }
    return schemas;
  }

  /** Builds an index if it is missing. Includes deleted rows, which older views still see. */
  public static void create(
      Segment segment, JsonPath field, FieldSchema schema, UsageCounter tally) {
    segment.indexes().create(field, schema, segment.rowCount(), row -> segment.payload(row, tally));
  }

  /** Builds an index at startup. Skips deleted rows, as no view can see them. */
  public static void restore(
      Segment segment, JsonPath field, FieldSchema schema, UsageCounter tally) {
    segment
        .indexes()
        .create(
            field,
            schema,
            segment.rowCount(),
            row ->
                segment.deleted().deletedBy(row) == 0
                    ? segment.payload(row, tally)
                    : Payload.EMPTY);
  }

  /** Creates and drops a segment's payload indexes so that they match {@code schemas}. */
  public static void adjust(
      Segment segment, Map<JsonPath, FieldSchema> schemas, UsageCounter tally) {
    var present = segment.indexes().schemas();
    for (var field : present.keySet()) {
      if (!schemas.containsKey(field)) {
        segment.indexes().drop(field);
      }
    }
    schemas.forEach(
        (field, schema) -> {
          if (!schema.equals(present.get(field))) {
            create(segment, field, schema, tally);
          }
        });
  }

  /**
   * Returns the indexes for a read that requires the index on {@code field}. If that index is not
   * loaded, builds a temporary one from the read's memory reservation.
   */
  public static FieldIndexes forRead(
      SegmentView view, JsonPath field, Deadline deadline, UsageCounter tally) {
    var shared = view.indexes();
    var schema = shared.failure(field) == null ? null : shared.schemas().get(field);
    if (schema == null) {
      return shared;
    }
    var own = FieldIndexes.empty(deadline.memory());
    own.createOrThrow(
        field,
        schema,
        view.bound(),
        row -> {
          deadline.check();
          return view.isAlive(row) ? view.segment().payload(row, tally) : Payload.EMPTY;
        });
    return own;
  }
}
