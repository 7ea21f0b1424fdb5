package io.sampo.node.config;

import io.sampo.cluster.access.ApiKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Where clients are served.
 *
 * @param host the address to listen on
 * @param httpPort 0 = any free one
 * @param grpcPort 0 = any free one; empty = no gRPC
 * @param maxRequestBytes the longest request body that is taken
 * @param memoryBudgetPercent the share of the free heap that the memory budget gets
 * @param metricsPort where metrics are told besides, and nothing else; 0 = any free one
 * @param metricsPrefix of the names of metrics
 * @param cors whether pages of other origins may ask
 * @param fetchesSnapshots whether snapshots may be restored from servers that a request names
 * @param slowRead how long a read may take before an index that it lacks is an issue
 * @param keys one of which clients show; never told
 * @param tls empty = connections are not encrypted
 * @param audit of what clients ask for; empty = none is kept
 */
public record ServiceSettings(
    String host,
    int httpPort,
    OptionalInt grpcPort,
    OptionalInt metricsPort,
    String metricsPrefix,
    long maxRequestBytes,
    int memoryBudgetPercent,
    boolean cors,
    boolean fetchesSnapshots,
    Duration slowRead,
    ApiKeys keys,
    Optional<Tls> tls,
    Optional<Audit> audit,
    boolean reportsUsage) {

  /**
   * Files that tell who asked for what.
   *
   * @param hourly whether there is one for each hour, and not for each day
   * @param mostFiles after which the oldest goes; 0 = all are kept
   * @param trustsForwarded whether a proxy in front tells where clients are
   */
  public record Audit(Path folder, boolean hourly, int mostFiles, boolean trustsForwarded) {}

  /**
   * PEM files that clients see.
   *
   * @param key to the certificate
   * @param clients whose certificates clients of REST must show; empty = they show none
   * @param reload after which renewed files are read; empty = never
   */
  public record Tls(
      Path certificate, Path key, Optional<Path> clients, Optional<Duration> reload) {}
}
