package io.sampo.http;

import io.sampo.cluster.data.access.ClientSecurity;
import io.sampo.http.routes.ServiceRoutes.Identity;
import io.sampo.storage.memory.MemoryBudget;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Settings and limits of the REST server.
 *
 * @param port 0 selects a free port
 * @param maxBodyBytes maximum size of a request body, before and after decompression
 * @param maxRequests maximum number of concurrent requests; further ones get 503
 * @param memory the budget that requests reserve from
 * @param keepAlive idle timeout of a connection between requests, and while a body is being
 *     received
 * @param cors whether cross-origin requests are allowed
 * @param identity the name and version that the server reports
 * @param serving whether all servers of this node are listening; while false, the node is not ready
 *     and each connection is closed after its next response
 * @param nanoClock a monotonic clock, in nanoseconds
 * @param metricsPrefix prefix of all metric names
 * @param entrance TLS, authentication and audit logging for clients
 */
public record RestSettings(
    String host,
    int port,
    int maxBodyBytes,
    int maxRequests,
    MemoryBudget memory,
    Duration keepAlive,
    boolean cors,
    Identity identity,
    BooleanSupplier serving,
    LongSupplier nanoClock,
    String metricsPrefix,
    ClientSecurity entrance) {

  /** 32 MiB, as in Qdrant. */
  public static final int DEFAULT_MAX_BODY_BYTES = 32 << 20;

  /**
   * Far more than the thread pools can run at once, but too few for waiting requests to fill the
   * heap.
   */
  public static final int DEFAULT_MAX_REQUESTS = 1024;

  /** Longer than common clients keep idle connections in their pools. */
  public static final Duration DEFAULT_KEEP_ALIVE = Duration.ofMinutes(2);

  public RestSettings {
    require(port >= 0 && port <= 0xFFFF, "port is out of range: " + port);
    require(maxBodyBytes > 0, "maxBodyBytes must be positive");
    require(maxRequests > 0, "maxRequests must be positive");
    require(keepAlive.isPositive(), "keepAlive must be positive");
  }

  /** Returns settings with the default limits. */
  public static RestSettings of(
      String host,
      int port,
      MemoryBudget memory,
      Identity identity,
      BooleanSupplier serving,
      LongSupplier nanoClock) {
    return new RestSettings(
        host,
        port,
        DEFAULT_MAX_BODY_BYTES,
        DEFAULT_MAX_REQUESTS,
        memory,
        DEFAULT_KEEP_ALIVE,
        true,
        identity,
        serving,
        nanoClock,
        "",
        ClientSecurity.OPEN);
  }

  /** Returns a copy with another body limit, capped at the maximum array size. */
  public RestSettings withMaxBodyBytes(long wanted) {
    int bytes = (int) Math.min(wanted, Integer.MAX_VALUE - 8);
    return new RestSettings(
        host,
        port,
        bytes,
        maxRequests,
        memory,
        keepAlive,
        cors,
        identity,
        serving,
        nanoClock,
        metricsPrefix,
        entrance);
  }

  /** Returns a copy with CORS enabled or disabled. */
  public RestSettings withCors(boolean enabled) {
    return new RestSettings(
        host,
        port,
        maxBodyBytes,
        maxRequests,
        memory,
        keepAlive,
        enabled,
        identity,
        serving,
        nanoClock,
        metricsPrefix,
        entrance);
  }

  /** Returns a copy with another metric name prefix. */
  public RestSettings withMetricsPrefix(String prefix) {
    return new RestSettings(
        host,
        port,
        maxBodyBytes,
        maxRequests,
        memory,
        keepAlive,
        cors,
        identity,
        serving,
        nanoClock,
        prefix,
        entrance);
  }

  /** Returns a copy with other TLS, authentication and audit settings. */
  public RestSettings withEntrance(ClientSecurity wanted) {
    return new RestSettings(
        host,
        port,
        maxBodyBytes,
        maxRequests,
        memory,
        keepAlive,
        cors,
        identity,
        serving,
        nanoClock,
        metricsPrefix,
        wanted);
  }

  private static void require(boolean condition, String why) {
    if (!condition) {
      throw new IllegalArgumentException(why);
    }
  }
}
