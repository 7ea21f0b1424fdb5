package io.sampo.storage.segment;

import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.NoOpHardwareUsageCounter;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Totals the bytes that a shard reads and writes. Thread-safe; each thread counts in its own {@link
 * UsageCounter}.
 */
public final class ShardIoUsageMeter {
  private final Map<Counter, LongAdder> sums;
  private final @Nullable HardwareUsageCounter account;

  public ShardIoUsageMeter() {
    this(new EnumMap<>(Counter.class), null);
    for (var counter : Counter.values()) {
      sums.put(counter, new LongAdder());
    }
  }

  private ShardIoUsageMeter(Map<Counter, LongAdder> sums, @Nullable HardwareUsageCounter account) {
    this.sums = sums;
    this.account = account;
  }

  /** Returns a view of this meter that also charges a request's account. */
  public ShardIoUsageMeter charging(HardwareUsageCounter request) {
    return request == NoOpHardwareUsageCounter.INSTANCE
        ? new ShardIoUsageMeter()
        : new ShardIoUsageMeter(sums, request);
  }

  /** Returns the bytes that threads have reported so far. */
  public long total(Counter counter) {
    return of(counter).sum();
  }

  private LongAdder of(Counter counter) {
    return Objects.requireNonNull(sums.get(counter));
  }

  /** Creates a single-thread byte counter that adds to this meter when closed. */
  public UsageCounter tally() {
    return new UsageCounter(this);
  }

  /**
   * Single-thread byte counters for one task or operation. They batch updates, as updating the
   * shared meter for each row would be too slow.
   */
  public static final class UsageCounter implements AutoCloseable {
    private final ShardIoUsageMeter meter;
    private long vectorsRead;
    private long vectorsWritten;
    private long payloadsRead;
    private long payloadsWritten;

    private long indexesWritten;
    private long vectorsCompared;

    private UsageCounter(ShardIoUsageMeter meter) {
      this.meter = meter;
    }

    void vectorsRead(long bytes) {
      vectorsRead += bytes;
    }

    void vectorsWritten(long bytes) {
      vectorsWritten += bytes;
    }

    void payloadsRead(long bytes) {
      payloadsRead += bytes;
    }

    public void payloadsWritten(long bytes) {
      payloadsWritten += bytes;
    }

    void indexesWritten(long bytes) {
      indexesWritten += bytes;
    }

    public void vectorsCompared(long bytes) {
      vectorsCompared += bytes;
    }

    /** Adds the counts to the meter and resets them. */
    public void publish() {
      vectorsRead = add(vectorsRead, Counter.VECTOR_IO_READ);
      vectorsWritten = add(vectorsWritten, Counter.VECTOR_IO_WRITE);
      payloadsRead = add(payloadsRead, Counter.PAYLOAD_IO_READ);
      payloadsWritten = add(payloadsWritten, Counter.PAYLOAD_IO_WRITE);

      indexesWritten = add(indexesWritten, Counter.PAYLOAD_INDEX_IO_WRITE);
      vectorsCompared = add(vectorsCompared, Counter.CPU);
    }

    private long add(long bytes, Counter counter) {
      if (bytes != 0) {
        meter.of(counter).add(bytes);
        if (meter.account != null) {
          meter.account.add(counter, bytes);
        }
      }
      return 0;
    }

    @Override
    public void close() {
      publish();
    }
  }
}
