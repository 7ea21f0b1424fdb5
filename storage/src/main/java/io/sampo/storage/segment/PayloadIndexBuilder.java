package io.sampo.storage.segment;

import io.sampo.storage.index.field.LegacyIndexReader;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.AppendFileInputStream;
import io.sampo.storage.memory.PageCacheControl;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds payload indexes on the heap, for segments that have no mapped ones. */
public final class PayloadIndexBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(PayloadIndexBuilder.class);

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

  /**
   * Builds an index at startup if it is missing. Skips deleted rows, as no view can see them,
   * unless the index is nested: all indexes of an array must number its elements alike.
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

  /** Loads indexes from the file of an earlier release. The caller rebuilds those that fail. */
  static void readLegacy(
      Segment segment, AppendFile file, Map<JsonPath, FieldSchema> wanted, UsageCounter tally) {
    PageCacheControl.reset(file.whole());
    file.verify();
    var bytes = new AppendFileInputStream(file, file.lengthBytes());
    try (var in = new DataInputStream(new BufferedInputStream(bytes))) {
      LegacyIndexReader.read(in, wanted, segment.rowCount(), segment.indexes());
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "{}: cannot load the payload indexes, rebuilding them: {}",
          file.path(),
          e.getClass().getSimpleName());
    }
    tally.indexesRead(file.lengthBytes());
  }
}
