package io.sampo.storage.segment;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** Builds payload indexes on the heap, for segments without memory-mapped index files. */
public final class PayloadIndexBuilder {

  private PayloadIndexBuilder() {}

  /** Returns the {@code CreateFieldIndex} in a logged operation, which must be of that type. */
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

  /**
   * Builds a payload index if it is missing. Deleted rows are included, because reads that began
   * before the deletion still see them.
   */
  public static void create(
      Segment segment, JsonPath field, FieldSchema schema, UsageCounter tally) {
    segment.indexes().create(field, schema, segment.rowCount(), row -> segment.payload(row, tally));
  }

  /**
   * Builds a payload index at startup if it is missing. Deleted rows are skipped, because no reader
   * can see them. A nested index includes them, because all indexes on the same array must assign
   * the same numbers to its elements.
   */
  public static void restore(
      Segment segment, JsonPath field, FieldSchema schema, UsageCounter tally) {
    segment
        .indexes()
        .create(
            field,
            schema,
            segment.rowCount(),
            row ->
                segment.deleted().deletedBy(row) == 0 || schema.params().nested() != null
                    ? segment.payload(row, tally)
                    : Payload.EMPTY);
  }
}
