package io.sampo.storage.qdrant;

import io.sampo.storage.model.Filter;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the parts of Qdrant's files that have the same shape as in its REST API. The REST parsers
 * are in a higher-level module, so that module implements this interface as a service provider.
 * Arguments are JSON as plain Java values. All methods throw {@link IllegalArgumentException} for
 * invalid input.
 */
public interface QdrantJson {
  /** Parses {@link QdrantCollection#config}. Absent settings get the built-in defaults. */
  CollectionConfig config(Map<String, @Nullable Object> config);

  FieldSchema index(Object schema);

  /** Parses a filter, in which a UUID may also be an array of 16 bytes. */
  Filter filter(Map<String, @Nullable Object> filter);
}
