package io.sampo.cluster.data.strict;

import io.sampo.storage.model.RejectedException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The read and write token buckets of each collection on this peer. Thread-safe. */
public final class RateLimits {
  private final LongSupplier nanoTime;
  private final Map<UUID, TokenBucket> reads = new ConcurrentHashMap<>();
  private final Map<UUID, TokenBucket> writes = new ConcurrentHashMap<>();

  public RateLimits(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Charges a read, or throws if the rate limit is exceeded. */
  public void read(UUID collection, StrictMode mode, long cost) {
    take(reads, "Read", collection, mode.readsPerMinute(), cost);
  }

  /** Charges a write, or throws if the rate limit is exceeded. */
  public void write(UUID collection, StrictMode mode, long cost) {
    take(writes, "Write", collection, mode.writesPerMinute(), cost);
  }

  /** Takes tokens from a collection's bucket. A changed limit starts a new, full bucket. */
  private void take(
      Map<UUID, TokenBucket> buckets,
      String kind,
      UUID collection,
      @Nullable Long perMinute,
      long cost) {
    if (perMinute == null) {
      return;
    }
    long now = nanoTime.getAsLong();
    var bucket =
        buckets.compute(
            collection,
            (_, known) ->
                known != null && known.perMinute() == perMinute
                    ? known
                    : new TokenBucket(kind, perMinute, now));
    RejectedException.throwIfPresent(bucket.take(cost, now));
  }

  /** Evicts the buckets of a deleted collection. */
  public void evict(UUID collection) {
    reads.remove(collection);
    writes.remove(collection);
  }
}
