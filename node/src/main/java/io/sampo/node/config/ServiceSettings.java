package io.sampo.node.config;

import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Settings of the client-facing servers.
 *
 * @param host the address to listen on
 * @param httpPort 0 selects a free port
 * @param grpcPort 0 selects a free port; empty disables gRPC
 * @param maxRequestBytes maximum size of a request body
 * @param memoryBudgetPercent the share of the free heap that the memory budget gets
 * @param metricsPort an additional port that serves only metrics; 0 selects a free one
 * @param metricsPrefix prefix of all metric names
 * @param cors whether cross-origin requests are allowed
 * @param fetchesSnapshots whether snapshots may be recovered from a URL
 * @param slowRead duration above which a read with an unindexed filter is reported as an issue
 * @param recallCpuShare the part of one core that measuring recall may use
 * @param keys the API keys that clients must send; never logged
 * @param tls empty disables TLS
 * @param audit empty disables the audit log
 * @param keepAlive how long an idle REST connection must stay open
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
    double recallCpuShare,
    ApiKeyAuthenticator keys,
    Optional<Tls> tls,
    Optional<Audit> audit,
    boolean reportsUsage,
    Dashboard dashboard,
    Duration keepAlive) {
  /**
   * The settings of the {@code /dashboard} endpoint.
   *
   * @param folder files that replace the built-in dashboard
   * @param hidesTokens whether Qdrant's web UI is told to hide its page for making JWTs
   */
  public record Dashboard(boolean enabled, Optional<Path> folder, boolean hidesTokens) {}

  /**
   * Settings of the audit log.
   *
   * @param hourly whether files rotate hourly instead of daily
   * @param mostFiles number of files to keep; 0 keeps all
   * @param trustsForwarded whether client addresses are taken from the headers of a proxy
   * @param logsApi whether the paths of authenticated requests are logged
   */
  public record Audit(
      Path folder,
      boolean hourly,
      int mostFiles,
      boolean trustsForwarded,
      boolean logsApi,
      AuditOutput output) {}

  /** Where audit lines go. */
  public enum AuditOutput {
    FILE,
    STDOUT,
    STDERR,
    /** Audit lines are written both to files and to standard output. */
    BOTH;

    public boolean hasFiles() {
      return this == FILE || this == BOTH;
    }
  }

  /**
   * The PEM files for TLS with clients.
   *
   * @param key the certificate's private key
   * @param clients the CA for REST client certificates; empty if none are required
   * @param reload interval after which the files are read again; empty for never
   */
  public record Tls(
      Path certificate, Path key, Optional<Path> clients, Optional<Duration> reload) {}
}
