package io.sampo.storage.model;

import java.util.Locale;
import java.util.Map;

/** The bytes that one request has read, written and compared, on all peers. Any thread. */
public interface UsageAccount {
  /** What is counted. The names travel between peers. */
  enum Counter {
    CPU,
    PAYLOAD_IO_READ,
    PAYLOAD_IO_WRITE,
    PAYLOAD_INDEX_IO_READ,
    PAYLOAD_INDEX_IO_WRITE,
    VECTOR_IO_READ,
    VECTOR_IO_WRITE;

    /** The name in answers of both protocols. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Says that the request is of a kind whose answer tells its usage, also if that is none. */
  default UsageAccount open() {
    for (var counter : Counter.values()) {
      add(counter, 0);
    }
    return this;
  }

  /** Counts so many more. */
  void add(Counter counter, long bytes);

  /** All counters; empty unless it was opened. */
  Map<Counter, Long> sums();
}
