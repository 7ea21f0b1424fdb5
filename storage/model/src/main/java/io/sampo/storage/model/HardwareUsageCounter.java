package io.sampo.storage.model;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Counts the bytes that one request reads, writes and scores across all peers. Thread-safe. */
public interface HardwareUsageCounter {
  /** The usage counters. Their names are part of the peer protocol. */
  enum Counter {
    CPU,
    PAYLOAD_IO_READ,
    PAYLOAD_IO_WRITE,
    PAYLOAD_INDEX_IO_READ,
    PAYLOAD_INDEX_IO_WRITE,
    VECTOR_IO_READ,
    VECTOR_IO_WRITE;

    /** Returns the counter's name in REST and gRPC responses. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Initializes all counters to 0, so that the response reports usage even if there is none. */
  default HardwareUsageCounter open() {
    for (var counter : Counter.values()) {
      add(counter, 0);
    }
    return this;
  }

  void add(Counter counter, long bytes);

  /** Returns the request's bytes per hardware usage counter; empty if nothing was counted. */
  Map<Counter, Long> sums();

  /**
   * Returns the hardware usage counters for a response by name, including derived totals. The map
   * is empty if nothing was counted. Remote I/O is always 0, because shards are on local disks.
   */
  default Map<String, Long> report() {
    var sums = sums();
    var report = new LinkedHashMap<String, Long>();
    sums.forEach((counter, bytes) -> report.put(counter.label(), bytes));
    if (!sums.isEmpty()) {
      report.put("remote_io_cached_read", 0L);
      report.put("remote_io_non_cached_read", 0L);
      report.put(
          "updated_bytes",
          sums.getOrDefault(Counter.VECTOR_IO_WRITE, 0L)
              + sums.getOrDefault(Counter.PAYLOAD_IO_WRITE, 0L));
    }
    return report;
  }
}
