package io.sampo.cluster.api.requests;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps latency histograms of this node's responses for the past 15 minutes, in fixed time
 * intervals. Intervals are indexed from the Unix epoch, so that the histograms of different peers
 * can be merged. Thread-safe and lock-free.
 */
public final class RequestHistory {
  public static final int INTERVAL_SECONDS = 5;
  public static final int INTERVALS = 180;

  /**
   * The size of the ring buffer of time intervals: the completed intervals plus the current one.
   */
  private static final int SLOTS = INTERVALS + 1;

  private final InstantSource clock;
  private final AtomicReferenceArray<@Nullable Slot> slots =
      new AtomicReferenceArray<>(SLOTS * Category.values().length);

  /** Whether a request reads points, writes points, or does neither. */
  public enum Category {
    READ,
    WRITE,
    OTHER
  }

  /** The latency histogram and error count of one request category during one time interval. */
  public record Sample(long interval, Category category, ResponseLatencyHistogram counts) {}

  private record Slot(long interval, AtomicInteger errors, AtomicIntegerArray buckets) {}

  public RequestHistory(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Records the latency and outcome of one request. {@code endpoint} is the REST route template or
   * the gRPC method name.
   */
  public void record(String endpoint, long nanos, boolean succeeded) {
    long interval = currentInterval();
    int index = index(interval, category(endpoint));
    var slot = slots.get(index);
    while (slot == null || slot.interval() != interval) {
      slots.compareAndSet(
          index,
          slot,
          new Slot(
              interval,
              new AtomicInteger(),
              new AtomicIntegerArray(ResponseLatencyHistogram.BUCKETS)));
      slot = slots.get(index);
    }
    slot.buckets().incrementAndGet(ResponseLatencyHistogram.bucket(nanos));
    if (!succeeded) {
      slot.errors().incrementAndGet();
    }
  }

  /** Returns the index of the current time interval, counted from the Unix epoch. */
  public long currentInterval() {
    return clock.millis() / (INTERVAL_SECONDS * 1000L);
  }

  /**
   * Returns the request statistics of the last {@link #INTERVALS} time intervals before interval
   * number {@code end}. Samples without requests are omitted.
   */
  public List<Sample> before(long end) {
    var samples = new ArrayList<Sample>();
    for (long interval = end - INTERVALS; interval < end; interval++) {
      for (var category : Category.values()) {
        var counts = counts(interval, category);
        if (counts.total() > 0) {
          samples.add(new Sample(interval, category, counts));
        }
      }
    }
    return samples;
  }

  /** Returns the rate of point reads and writes in the last finished interval. */
  public double pointRequestsPerSecond() {
    long last = currentInterval() - 1;
    return (double) counts(last, Category.READ).plus(counts(last, Category.WRITE)).total()
        / INTERVAL_SECONDS;
  }

  private ResponseLatencyHistogram counts(long interval, Category category) {
    var slot = slots.get(index(interval, category));
    if (slot == null || slot.interval() != interval) {
      return ResponseLatencyHistogram.NONE;
    }
    var buckets = new TreeMap<Integer, Integer>();
    for (int bucket = 0; bucket < ResponseLatencyHistogram.BUCKETS; bucket++) {
      int count = slot.buckets().get(bucket);
      if (count > 0) {
        buckets.put(bucket, count);
      }
    }
    return new ResponseLatencyHistogram(slot.errors().get(), buckets);
  }

  @SuppressWarnings("EnumOrdinal") // the ordinal is never stored or sent
  private static int index(long interval, Category category) {
    return category.ordinal() * SLOTS + Math.floorMod(interval, SLOTS);
  }

  private static Category category(String endpoint) {
    var kind = RequestKind.of(endpoint).orElse(null);
    if (kind == null) {
      return Category.OTHER;
    }
    return kind == RequestKind.UPDATE ? Category.WRITE : Category.READ;
  }
}
