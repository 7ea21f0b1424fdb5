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
 * @param factorSource {@code null} for a collection from before 0.7.0, whose shard keys do not
 *     record their own replication factor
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
    @Nullable Long createdMicros,
    @Nullable FactorSource factorSource) {

  /**
   * The replication factor of a collection in a cluster, unless a client or a setting gives one.
   */
  public static final int DEFAULT_FACTOR = 2;

  /** Where the replication factor comes from. */
  public enum FactorSource {
    /** Nobody has set it, so it rises to {@link #DEFAULT_FACTOR} when a second peer joins. */
    DEFAULT,
    EXPLICIT
  }

  public CollectionParams {
    sparseVectors =
        sparseVectors.isEmpty()
            ? Collections.emptyMap()
            : Collections.unmodifiableMap(new LinkedHashMap<>(sparseVectors));
  }

  /** Returns true if the collection has one replica only because its cluster had one peer. */
  public boolean awaitsSecondPeer() {
    return factorSource == FactorSource.DEFAULT && replicationFactor < DEFAULT_FACTOR;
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
        createdMicros,
        factorSource);
  }
}
