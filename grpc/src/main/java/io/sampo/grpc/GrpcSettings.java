package io.sampo.grpc;

import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.storage.memory.MemoryBudget;
import java.time.Duration;

/**
 * The settings of the gRPC server.
 *
 * @param port the port, or 0 for any free port
 * @param title the server name that HealthCheck returns
 * @param version the Qdrant API version, which official clients compare with their own
 * @param commit the 40-digit commit hash that HealthCheck returns
 * @param maxMessageBytes the request size limit, before and after decompression
 * @param maxCalls the concurrent unary calls that one client may have; further ones are rejected
 * @param maxConnectionAge the age by which a client is asked to reconnect, or zero for none
 * @param memory the budget that calls reserve from
 * @param clientSecurity the TLS, authentication and audit settings
 */
public record GrpcSettings(
    String host,
    int port,
    String title,
    String version,
    String commit,
    int maxMessageBytes,
    int maxCalls,
    Duration maxConnectionAge,
    MemoryBudget memory,
    ClientSecuritySettings clientSecurity) {

  /** Default limit on concurrent unary calls: 256 on each of 64 connections. */
  public static final int DEFAULT_MAX_CALLS = 16_384;

  /** Default request size limit, with ample room for an upsert with 32 MB of vectors. */
  public static final int DEFAULT_MAX_MESSAGE_BYTES = 64 << 20;

  public GrpcSettings {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("not a port: " + port);
    }
    if (maxCalls < 1) {
      throw new IllegalArgumentException("maxCalls must be positive");
    }
    if (maxMessageBytes < 1) {
      throw new IllegalArgumentException("maxMessageBytes must be positive: " + maxMessageBytes);
    }
  }
}
