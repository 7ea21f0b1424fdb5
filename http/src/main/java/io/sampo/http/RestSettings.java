package io.sampo.http;

import io.sampo.cluster.access.Entrance;
import io.sampo.http.routes.ServiceRoutes.Identity;
import io.sampo.storage.memory.MemoryBudget;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * How the REST server listens and what it bears.
 *
 * @param port 0 = any free one
 * @param maxBodyBytes largest body of a request, also after decompression
 * @param maxRequests requests served at a time; more are turned away with 503
 * @param memory the budget that requests reserve from
 * @param keepAlive how long a connection may be silent while nothing is asked, and a body while it
 *     is sent
 * @param cors whether pages from elsewhere may call
 * @param identity what the server says it is
 * @param serving whether all servers of this node listen; while they do not, it is not ready, and a
 *     connection ends with its next answer
 * @param nanoClock a clock for durations, in nanoseconds
 * @param metricsPrefix of the names of metrics
 * @param entrance what clients pass before they are heard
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
    Entrance entrance) {

  /** 32 MiB, as in the reference. */
  public static final int DEFAULT_MAX_BODY_BYTES = 32 << 20;

  /**
   * Far above what the pools behind can work on, far below what fills a heap with idle requests.
   */
  public static final int DEFAULT_MAX_REQUESTS = 1024;

  /** Longer than clients keep connections for their next request. */
  public static final Duration DEFAULT_KEEP_ALIVE = Duration.ofMinutes(2);

  public RestSettings {
    require(port >= 0 && port <= 0xFFFF, "port is out of range: " + port);
    require(maxBodyBytes > 0, "maxBodyBytes must be positive");
    require(maxRequests > 0, "maxRequests must be positive");
    require(keepAlive.isPositive(), "keepAlive must be positive");
  }

  /** Defaults for all but where, who and whether. */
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
        Entrance.OPEN);
  }

  /** The same with another limit for bodies, cut to what one array holds. */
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

  /** The same with or without calls from other pages. */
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

  /** The same with another prefix of the names of metrics. */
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

  /** The same for those alone who pass this. */
  public RestSettings withEntrance(Entrance wanted) {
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
