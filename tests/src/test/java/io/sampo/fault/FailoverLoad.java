package io.sampo.fault;

import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Function;

/**
 * Two readers and a writer with load balancer failover: a request whose connection is refused or
 * dropped is retried on the next peer. Any non-success response counts as a failure.
 */
final class FailoverLoad implements AutoCloseable {
  static final int POINTS = 60;
  private static final int READERS = 2;
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final ReplicatedCollection collection;
  private final List<Peer> peers;

  private final List<Thread> threads = new ArrayList<>();

  /** The last number that was written to each point. */
  private final Map<Long, Long> written = new ConcurrentHashMap<>();

  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger writes = new AtomicInteger();
  private final AtomicInteger dropped = new AtomicInteger();
  private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);
  private volatile boolean stopped;

  private FailoverLoad(ReplicatedCollection collection, List<Peer> peers) {
    this.collection = collection;
    this.peers = peers;
  }

  /** Writes every point once, then starts the clients. */
  static FailoverLoad start(ReplicatedCollection collection, List<Peer> peers) {
    var load = new FailoverLoad(collection, peers);
    for (long number = 0; number < POINTS; number++) {
      load.write(number);
    }
    load.threads.add(Thread.ofPlatform().start(() -> load.repeat(POINTS, load::write)));
    for (int i = 0; i < READERS; i++) {
      load.threads.add(Thread.ofPlatform().start(() -> load.repeat(0, load::read)));
    }
    return load;
  }

  private interface Step {
    void run(long number);
  }

  private void repeat(long first, Step step) {
    try {
      for (long number = first; !stopped; number++) {
        step.run(number);
        TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(long number) {
    long point = number % POINTS + 1;
    if (ask(number, "write", peer -> collection.upsert(peer, point, number, "weak"))) {
      written.put(point, number);
    }
    writes.incrementAndGet();
  }

  private void read(long number) {
    long point = number % POINTS + 1;
    ask(number, "read", peer -> peer.get("/collections/" + collection.name() + "/points/" + point));
    reads.incrementAndGet();
  }

  private boolean ask(long number, String what, Function<Peer, RequestOutcome> request) {
    long begin = System.nanoTime();
    RequestOutcome response = new RequestOutcome.Unsent("no peers");
    for (int i = 0; i < peers.size() && !(response instanceof RequestOutcome.Responded); i++) {
      response = request.apply(peers.get((int) ((number + i) % peers.size())));
      dropped.addAndGet(response instanceof RequestOutcome.Lost ? 1 : 0);
    }
    slowestNanos.accumulate(System.nanoTime() - begin);
    if (!response.isOk()) {
      failures.add("%s %s: %s".formatted(Instant.now(), what, response));
    }
    return response.isOk();
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  /**
   * Returns the points whose value on this peer differs from the last write. Call after the load
   * has stopped.
   */
  List<String> lost(Peer peer) {
    return written.entrySet().stream()
        .filter(
            last -> !collection.number(peer, last.getKey()).equals(Optional.of(last.getValue())))
        .map(last -> "%s has not %s".formatted(peer, last))
        .toList();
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

  /** Returns the request counts so far and the maximum latency since the last report. */
  String report() {
    return "%d reads and %d writes, %d dropped and sent again, %d failed, the slowest took %.2f s"
        .formatted(
            reads.get(),
            writes.get(),
            dropped.get(),
            failures.size(),
            slowestNanos.getThenReset() / 1e9);
  }
}
