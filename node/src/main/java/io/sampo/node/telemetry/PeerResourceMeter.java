package io.sampo.node.telemetry;

import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.monitoring.overview.PeerResources;
import io.sampo.cluster.monitoring.overview.PeerResources.Capacity;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures this process's resource usage for the cluster overview, at most once per second.
 * Thread-safe.
 */
public final class PeerResourceMeter implements Supplier<PeerResources> {
  /**
   * The minimum interval between CPU load measurements. Shorter intervals would be inaccurate,
   * because the operating system counts CPU time in coarse ticks.
   */
  private static final long MIN_INTERVAL_MILLIS = 1000;

  private final MemoryAndDiskUsageMeter usage;
  private final RequestHistory requests;
  private @Nullable PeerResources last;
  private long lastUptimeMillis;
  private long lastCpuMillis;

  public PeerResourceMeter(Path storage, RequestHistory requests) {
    this.usage = new MemoryAndDiskUsageMeter(storage);
    this.requests = requests;
  }

  @Override
  public synchronized PeerResources get() {
    long uptimeMillis = ManagementFactory.getRuntimeMXBean().getUptime();
    long elapsedMillis = uptimeMillis - lastUptimeMillis;
    if (last == null || elapsedMillis >= MIN_INTERVAL_MILLIS) {
      var jvm = Runtime.getRuntime();
      int cpus = jvm.availableProcessors();
      long cpuMillis =
          ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
      last =
          new PeerResources(
              cpus,
              Math.clamp((double) (cpuMillis - lastCpuMillis) / elapsedMillis / cpus, 0, 1),
              usage.disk(),
              usage.memory(),
              new Capacity(jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory()),
              requests.pointRequestsPerSecond(),
              uptimeMillis / 1000);
      lastUptimeMillis = uptimeMillis;
      lastCpuMillis = cpuMillis;
    }
    return last;
  }
}
