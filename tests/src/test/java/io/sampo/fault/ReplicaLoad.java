package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Background load of two readers and one writer on sixty points, which records failures and
 * latencies.
 */
final class ReplicaLoad implements AutoCloseable {
  private static final int READERS = 2;
  static final int POINTS = 60;

  /** Value of the first write; each later write increments it. */
  private static final int FIRST_NUMBER = 1000;

  private static final Duration PAUSE = Duration.ofMillis(5);

  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Long> writes = new ConcurrentLinkedQueue<>();
  private final Queue<Long> reads = new ConcurrentLinkedQueue<>();
  private final Queue<String> failedWrites = new ConcurrentLinkedQueue<>();
  private final Queue<String> failedReads = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  /** Counts, failures and latencies of the load. */
  record Result(
      int writes,
      int reads,
      List<String> writeFailures,
      List<String> readFailures,
      Duration maxWrite,
      Duration medianWrite,
      Duration medianRead,
      Duration maxRead) {
    /**
     * Asserts that every point holds the last value written to it. Valid only if no write failed.
     */
    void assertLatest(ReplicatedCollection collection, Peer peer) {
      int end = FIRST_NUMBER + writes;
      for (int number = end - Math.min(writes, POINTS); number < end; number++) {
        assertThat(collection.number(peer, point(number))).as("%s", peer).contains((long) number);
      }
    }

    int failedWrites() {
      return writeFailures.size();
    }

    int failedReads() {
      return readFailures.size();
    }
  }

  static ReplicaLoad start(ReplicatedCollection collection, List<Peer> peers) {
    var load = new ReplicaLoad();
    load.threads.add(Thread.ofPlatform().start(() -> load.write(collection, peers.getFirst())));
    for (int i = 0; i < READERS; i++) {
      var peer = peers.get(i % peers.size());
      load.threads.add(Thread.ofPlatform().start(() -> load.read(collection, peer)));
    }
    return load;
  }

  private void write(ReplicatedCollection collection, Peer peer) {
    for (long number = FIRST_NUMBER; !stopped; number++) {
      long begin = System.nanoTime();
      var response = collection.upsert(peer, point(number), number, "weak");
      writes.add(System.nanoTime() - begin);
      if (!response.isOk()) {
        failedWrites.add(response.toString());
      }
      pause();
    }
  }

  private void read(ReplicatedCollection collection, Peer peer) {
    for (long number = 0; !stopped; number++) {
      long begin = System.nanoTime();
      var response = collection.retrieve(peer, point(number));
      reads.add(System.nanoTime() - begin);
      if (PointReads.in(response).isEmpty()) {
        failedReads.add(peer + ": " + response);
      }
      pause();
    }
  }

  /** Returns the id of the point that this value is written to. */
  private static long point(long number) {
    return number % POINTS + 1;
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Returns the number of writes completed so far. */
  int writes() {
    return writes.size();
  }

  /** Returns the number of reads completed so far. */
  int reads() {
    return reads.size();
  }

  /** Stops the clients after their current requests and returns the results. */
  Result end() {
    close();
    return new Result(
        writes.size(),
        reads.size(),
        List.copyOf(failedWrites),
        List.copyOf(failedReads),
        longest(writes, 0),
        longest(writes, writes.size() / 2),
        longest(reads, reads.size() / 2),
        longest(reads, 0));
  }

  private static Duration longest(Queue<Long> all, int place) {
    var sorted = all.stream().sorted((one, other) -> Long.compare(other, one)).toList();
    return Duration.ofNanos(sorted.size() > place ? sorted.get(place) : 0);
  }

  @Override
  public void close() {
    stopped = true;
    for (var thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
  }
}
