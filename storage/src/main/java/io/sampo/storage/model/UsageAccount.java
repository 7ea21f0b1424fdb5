package io.sampo.storage.model;

import java.util.Locale;
import java.util.Map;

/** Counts the bytes that one request reads, writes and scores across all peers. Thread-safe. */
public interface UsageAccount {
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
  default UsageAccount open() {
    for (var counter : Counter.values()) {
      add(counter, 0);
    }
    return this;
  }

  /** Adds bytes to a counter. */
  void add(Counter counter, long bytes);

  /** Returns the request's bytes per hardware usage counter; empty if nothing was counted. */
  Map<Counter, Long> sums();
}
