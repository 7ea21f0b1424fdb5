package io.sampo.storage.schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The collection settings that define its vectors, sharding and replication.
 *
 * @param idTracker memory placement of the id indexes of sealed segments
 * @param createdMicros creation time in epoch microseconds; {@code null} for collections from older
 *     releases
 */
public record CollectionParams(
    VectorsConfig vectors,
    Map<String, SparseVectorParams> sparseVectors,
    int shardNumber,
    @Nullable ShardingMethod shardingMethod,
    int replicationFactor,
    int writeConsistencyFactor,
    @Nullable Integer readFanOutFactor,
    @Nullable Long readFanOutDelayMs,
    boolean onDiskPayload,
    @Nullable Memory payloadMemory,
    @Nullable Memory idTracker,
    @Nullable Long createdMicros) {

  public CollectionParams {
    sparseVectors =
        sparseVectors.isEmpty()
            ? Collections.emptyMap()
            : Collections.unmodifiableMap(new LinkedHashMap<>(sparseVectors));
  }

  public CollectionParams withVectors(VectorsConfig changed) {
    return copy(changed, shardNumber, createdMicros);
  }

  CollectionParams createdAt(long micros) {
    return copy(vectors, shardNumber, micros);
  }

  CollectionParams withShardNumber(int changed) {
    return copy(vectors, changed, createdMicros);
  }

  private CollectionParams copy(
      VectorsConfig vectors, int shardNumber, @Nullable Long createdMicros) {
    return new CollectionParams(
        vectors,
        sparseVectors,
        shardNumber,
        shardingMethod,
        replicationFactor,
        writeConsistencyFactor,
        readFanOutFactor,
        readFanOutDelayMs,
        onDiskPayload,
        payloadMemory,
        idTracker,
        createdMicros);
  }
}
