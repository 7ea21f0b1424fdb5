package io.sampo.cluster.api.monitoring;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Node properties that are constant for the life of the process.
 *
 * @param id a unique id of this process run
 * @param version the Qdrant version that clients check
 * @param distribution the actual product name and version
 * @param recoveryMode true if the node runs in recovery mode
 * @param tokens true if JWT access control is enabled
 * @param hidesTokenPage true if Qdrant's web UI should hide its page for making JWTs
 * @param maxCollections the limit on collections; empty means unlimited
 * @param readThreads the number of threads for reads and searches
 * @param cluster the cluster settings; empty on a single node
 */
public record StaticNodeInfo(
    UUID id,
    Instant startup,
    String version,
    String distribution,
    boolean recoveryMode,
    boolean tokens,
    boolean hidesTokenPage,
    OptionalLong maxCollections,
    int readThreads,
    Optional<ClusterConfigInfo> cluster) {

  /** The peer's cluster settings, as reported in telemetry. */
  public record ClusterConfigInfo(
      Duration requestTimeout,
      int messageQueue,
      Duration tick,
      Duration bootstrapTimeout,
      boolean resharding) {}
}
