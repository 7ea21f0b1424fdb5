package io.sampo.cluster.control.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Tracks for how long a condition has held continuously for each key. Not thread-safe. */
public final class ConditionDurationTracker<K> {
  private final LongSupplier nanoTime;
  private final Map<K, Long> nanos = new HashMap<>();

  public ConditionDurationTracker(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records the keys for which the condition holds now, and resets all others. */
  public void follow(Collection<K> now) {
    nanos.keySet().retainAll(now);
    now.forEach(key -> nanos.putIfAbsent(key, nanoTime.getAsLong()));
  }

  /** Returns the keys for which the condition has held for at least the given time. */
  public Set<K> lasting(Duration least) {
    long now = nanoTime.getAsLong();
    return nanos.entrySet().stream()
        .filter(one -> now - one.getValue() >= least.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Returns true if the condition has held for the key for longer than the given time. */
  public boolean exceeds(K key, Duration time) {
    var since = nanos.get(key);
    return since != null && nanoTime.getAsLong() - since > time.toNanos();
  }
}
