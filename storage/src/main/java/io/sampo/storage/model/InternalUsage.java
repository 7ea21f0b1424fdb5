package io.sampo.storage.model;

import java.util.Map;

/** The usage account of reads that the node makes for itself, which no metric counts. */
public enum InternalUsage implements UsageAccount {
  INSTANCE;

  @Override
  public void add(Counter counter, long bytes) {}

  @Override
  public Map<Counter, Long> sums() {
    return Map.of();
  }
}
