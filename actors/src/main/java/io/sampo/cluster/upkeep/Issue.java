package io.sampo.cluster.upkeep;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Something that operators can make better. */
public sealed interface Issue {
  /** When it was last seen. */
  Instant seen();

  /** A read that took long for want of an index. */
  record UnindexedField(String collection, JsonPath field, FieldType type, Instant seen)
      implements Issue {}

  /** Each collection costs memory and files. */
  record TooManyCollections(int collections, Instant seen) implements Issue {}

  /**
   * Two replicas hold different points, and were not made equal yet.
   *
   * @param peer whose replica differs
   * @param from the peer with which it was compared
   */
  record DifferingReplicas(String collection, int shard, PeerId peer, PeerId from, Instant seen)
      implements Issue {}

  /** A shard of this peer that cannot be opened. */
  record ShardSetAside(String collection, int shard, String reason, Instant seen)
      implements Issue {}

  /** A payload index that is not in memory on this peer. */
  record FailedIndex(String collection, JsonPath field, String reason, Instant seen)
      implements Issue {}

  /**
   * A peer's clock is far from this peer's.
   *
   * @param ahead negative if that clock is behind
   */
  record ClockSkew(PeerId peer, Duration ahead, Instant seen) implements Issue {}

  /** The collection it is about. */
  default @Nullable String relatedCollection() {
    return switch (this) {
      case UnindexedField field -> field.collection();
      case DifferingReplicas replicas -> replicas.collection();
      case ShardSetAside shard -> shard.collection();
      case FailedIndex index -> index.collection();
      case ClockSkew _, TooManyCollections _ -> null;
    };
  }
}
