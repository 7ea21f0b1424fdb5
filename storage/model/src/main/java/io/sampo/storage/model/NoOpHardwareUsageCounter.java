package io.sampo.storage.model;

import java.util.Map;

/** The hardware usage account for the node's internal reads. No metric counts these reads. */
public enum NoOpHardwareUsageCounter implements HardwareUsageCounter {
  INSTANCE;

  @Override
  public void add(Counter counter, long bytes) {}

  @Override
  public Map<Counter, Long> sums() {
    return Map.of();
  }
}
