package io.sampo.storage.shard;

import io.sampo.storage.model.HardwareUsageCounter;
import java.util.EnumMap;
import java.util.Map;

public final class InMemoryHardwareUsageCounter implements HardwareUsageCounter {
  private final Map<HardwareUsageCounter.Counter, Long> sums =
      new EnumMap<>(HardwareUsageCounter.Counter.class);

  @Override
  public synchronized void add(HardwareUsageCounter.Counter counter, long bytes) {
    sums.merge(counter, bytes, Long::sum);
  }

  @Override
  public synchronized Map<HardwareUsageCounter.Counter, Long> sums() {
    return new EnumMap<>(sums);
  }
}
