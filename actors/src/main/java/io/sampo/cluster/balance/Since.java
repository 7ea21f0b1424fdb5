package io.sampo.cluster.balance;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Since when something has been so without a break. Not thread-safe. */
final class Since<K> {
  private final LongSupplier nanoTime;
  private final Map<K, Long> nanos = new HashMap<>();

  Since(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** These are so now, all others are not. */
  void follow(Collection<K> now) {
    nanos.keySet().retainAll(now);
    now.forEach(key -> nanos.putIfAbsent(key, nanoTime.getAsLong()));
  }

  /** Those that have been so for at least that long. */
  Set<K> lasting(Duration least) {
    long now = nanoTime.getAsLong();
    return nanos.entrySet().stream()
        .filter(one -> now - one.getValue() >= least.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
