package io.sampo.cluster.data.routing.read;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/** The recent read latencies of one remote replica. Not thread-safe. */
final class ReplicaReadLatencyTracker {
  private static final int WINDOW = 8;

  /**
   * Number of consecutive unanswered reads at which a replica counts as stalled. One or two may
   * just be expensive queries.
   */
  private static final int STALL_READS = 3;

  private final long[] samplesNanos = new long[WINDOW];
  private final ReadKind[] kinds = new ReadKind[WINDOW];
  private long responses;
  private long lastResponseNanos;
  private long unanswered;
  private long stalledSinceNanos;

  void sent(long nowNanos) {
    if (++unanswered == STALL_READS) {
      stalledSinceNanos = nowNanos;
    }
  }

  void responded(ReadKind kind, long sentNanos, long nowNanos) {
    kinds[(int) (responses % WINDOW)] = kind;
    samplesNanos[(int) (responses++ % WINDOW)] = nowNanos - sentNanos;
    lastResponseNanos = nowNanos;
    unanswered = 0;
  }

  /**
   * Records that the replica rejected an invalid request. This shows that it is responsive, but is
   * not a latency sample.
   */
  void rejected() {
    unanswered = 0;
  }

  boolean isMeasured() {
    return responses > 0;
  }

  /**
   * Estimates the replica's latency as its fastest recent response, or 0 if there is none. The
   * minimum reflects a slow link or a queue, but ignores a few expensive requests. If the replica
   * has stopped responding, the result is at least the duration of that stall.
   */
  long estimateNanos(long nowNanos) {
    long lowest = samplesNanos[0];
    for (int i = 1; i < size(); i++) {
      lowest = Math.min(lowest, samplesNanos[i]);
    }
    return Math.max(lowest, stallNanos(nowNanos));
  }

  /** Returns how long the replica has been stalled, or 0. */
  long stallNanos(long nowNanos) {
    return unanswered < STALL_READS ? 0 : nowNanos - stalledSinceNanos;
  }

  /** Returns the kinds of the recent responses. */
  List<ReadKind> kinds() {
    return Arrays.asList(kinds).subList(0, size());
  }

  /**
   * Returns the fastest recent response of this kind, or {@code Long.MAX_VALUE} if there is none.
   */
  long lowestNanos(ReadKind kind) {
    long lowest = Long.MAX_VALUE;
    for (int i = 0; i < size(); i++) {
      if (kinds[i].equals(kind)) {
        lowest = Math.min(lowest, samplesNanos[i]);
      }
    }
    return lowest;
  }

  /** Returns the median of the recent latencies, if there was a response after the given time. */
  OptionalLong medianNanos(long sinceNanos) {
    return lastResponseNanos - sinceNanos < 0
        ? OptionalLong.empty()
        : Arrays.stream(samplesNanos, 0, size()).sorted().skip(size() / 2).findFirst();
  }

  private int size() {
    return (int) Math.min(responses, WINDOW);
  }
}
