package io.sampo.storage.schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The dense vectors of a collection by name.
 *
 * @param single true if the client gave one unnamed vector, which responses show without a map
 * @param byName in the given order; the unnamed vector has the name {@code ""}
 */
public record VectorsConfig(boolean single, Map<String, VectorParams> byName) {
  /** Name of the unnamed vector. */
  public static final String UNNAMED = "";

  public static final VectorsConfig NONE = new VectorsConfig(false, Map.of());

  public VectorsConfig {
    byName = Collections.unmodifiableMap(new LinkedHashMap<>(byName));
  }

  public static VectorsConfig unnamed(VectorParams params) {
    return new VectorsConfig(true, Map.of(UNNAMED, params));
  }
}
