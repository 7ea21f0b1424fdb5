package io.sampo.storage.schema;

import org.jspecify.annotations.Nullable;

/**
 * The settings of one dense vector of a collection.
 *
 * @param size the dimension, 1..65536
 * @param onDisk deprecated; returned as given
 * @param memory returned only if set
 * @param datatype {@code null} means float32 and is omitted from responses
 * @param multivector true if a point holds several vectors, compared by MaxSim
 */
public record VectorParams(
    int size,
    Distance distance,
    @Nullable HnswConfig hnswConfig,
    @Nullable QuantizationConfig quantizationConfig,
    @Nullable Boolean onDisk,
    @Nullable Memory memory,
    @Nullable Datatype datatype,
    boolean multivector) {

  public static final int MAX_SIZE = 65_536;

  public static VectorParams of(int size, Distance distance) {
    return new VectorParams(size, distance, null, null, null, null, null, false);
  }
}
