package io.sampo.storage.shard;

import io.sampo.storage.model.UsageAccount;
import java.util.EnumMap;
import java.util.Map;

/** A thread-safe in-memory usage account, initially empty. */
public final class InMemoryUsageAccount implements UsageAccount {
  private final Map<UsageAccount.Counter, Long> sums = new EnumMap<>(UsageAccount.Counter.class);

  @Override
  public synchronized void add(UsageAccount.Counter counter, long bytes) {
    sums.merge(counter, bytes, Long::sum);
  }

  @Override
  public synchronized Map<UsageAccount.Counter, Long> sums() {
    return new EnumMap<>(sums);
  }
}
