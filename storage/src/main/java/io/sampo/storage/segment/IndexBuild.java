package io.sampo.storage.segment;

import io.sampo.storage.index.field.FieldIndexes;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.UsageMeter.Tally;
import io.sampo.storage.shard.Deadline;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** Makes the payload indexes of a segment from its payloads. */
final class IndexBuild {
  private IndexBuild() {}

  /** The index that a logged operation creates. */
  static UpdateOperation.CreateFieldIndex creation(LoggedOperation logged) {
    if (logged.operation() instanceof UpdateOperation.CreateFieldIndex create) {
      return create;
    }
    throw new IllegalArgumentException(logged.operation() + " creates no index");
  }

  /** What is indexed, by field. */
  static Map<JsonPath, FieldSchema> schemas(Collection<LoggedOperation> creations) {
    var schemas = new LinkedHashMap<JsonPath, FieldSchema>();
    for (var logged : creations) {
      var create = creation(logged);
      schemas.put(create.field(), create.schema());
    }
    return schemas;
  }

  /**
   * Builds an index unless the segment has it. Rows that have ended are indexed as well: an older
   * view may still see them.
   */
  static void create(Segment segment, JsonPath field, FieldSchema schema, Tally tally) {
    segment.indexes().create(field, schema, segment.rowCount(), row -> segment.payload(row, tally));
  }

  /** The same at a start, when no view sees ended rows. */
  static void restore(Segment segment, JsonPath field, FieldSchema schema, Tally tally) {
    segment
        .indexes()
        .create(
            field,
            schema,
            segment.rowCount(),
            row ->
                segment.deleted().endedBy(row) == 0 ? segment.payload(row, tally) : Payload.EMPTY);
  }

  /** Gives a segment exactly these indexes; what it has already stays, loaded or not. */
  static void adjust(Segment segment, Map<JsonPath, FieldSchema> schemas, Tally tally) {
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
   * The indexes for a read that cannot do without that of {@code field}. If it is not loaded, the
   * read builds its own from its memory reservation.
   */
  static FieldIndexes forRead(SegmentView view, JsonPath field, Deadline deadline, Tally tally) {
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
