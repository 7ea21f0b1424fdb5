package io.sampo.cluster.api.monitoring;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Shard files that a peer does not serve, but keeps because they may be the only copy.
 *
 * @param kind {@link #DROPPED}, {@link #ORPHAN}, {@link #SALVAGED} or {@link #FORMER}
 * @param path their folder on the peer
 * @param collection {@code null} for a whole storage folder
 * @param shardId {@code null} unless they are a dropped replica
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UnusedData(
    String kind, String path, @Nullable String collection, @Nullable Integer shardId) {
  /** A dropped replica whose shard no other peer has confirmed to hold. */
  public static final String DROPPED = "dropped";

  /** Shards of one collection that the cluster's metadata lack. */
  public static final String ORPHAN = "orphan";

  /** The files of a damaged replica, with points that its shard may lack. */
  public static final String SALVAGED = "salvaged";

  /** A whole storage folder from before the peer joined its cluster. */
  public static final String FORMER = "former";
}
