package io.sampo.http;

import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.http.routes.HealthAndVersionRoutes.Identity;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.memory.MemoryBudget;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Settings and limits of the REST server.
 *
 * @param port 0 selects a free port
 * @param maxBodyBytes maximum size of a request body, before and after decompression
 * @param maxRequests the concurrent requests that one client may have; further ones get 503
 * @param memory the budget that requests reserve from
 * @param keepAlive idle timeout of a connection between requests, and while a body is being
 *     received
 * @param config the settings of the node, which handlers and routes read by key
 * @param identity the name and version that the server reports
 * @param serving whether all servers of this node are listening; while false, the node is not ready
 *     and each connection is closed after its next response
 * @param nanoClock a monotonic clock, in nanoseconds
 * @param clientSecurity TLS, authentication and audit logging for clients
 */
public record RestSettings(
    String host,
    int port,
    int maxBodyBytes,
    int maxRequests,
    MemoryBudget memory,
    Duration keepAlive,
    NodeConfig config,
    Identity identity,
    BooleanSupplier serving,
    LongSupplier nanoClock,
    ClientSecuritySettings clientSecurity) {

  /** Default limit on concurrent requests, so that waiting ones cannot fill the heap. */
  public static final int DEFAULT_MAX_REQUESTS = 1024;

  /**
   * Default idle connection timeout. It exceeds the time for which common clients keep an idle
   * connection in their pool.
   */
  public static final Duration DEFAULT_KEEP_ALIVE = Duration.ofMinutes(2);

  public RestSettings {
    require(port >= 0 && port <= 0xFFFF, "port is out of range: " + port);
    require(maxBodyBytes > 0, "maxBodyBytes must be positive");
    require(maxRequests > 0, "maxRequests must be positive");
    require(keepAlive.isPositive(), "keepAlive must be positive");
  }

  /** Returns the idle timeout for a configured one, which can only raise the default. */
  public static Duration keepAliveFor(Duration configured) {
    return configured.compareTo(DEFAULT_KEEP_ALIVE) > 0 ? configured : DEFAULT_KEEP_ALIVE;
  }

  private static void require(boolean condition, String reason) {
    if (!condition) {
      throw new IllegalArgumentException(reason);
    }
  }
}
