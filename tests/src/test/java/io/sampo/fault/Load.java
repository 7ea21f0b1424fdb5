package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Two readers and one writer on sixty points, whose requests must all succeed. */
final class Load implements AutoCloseable {
  static final int POINTS = 60;
  private static final int READERS = 2;

  /** Value of the first write; each later write increments it. */
  private static final int FIRST_NUMBER = 1000;

  private static final Duration PAUSE = Duration.ofMillis(5);

  private final ReplicatedCollection collection;
  private final Workers workers = new Workers();
  private final Queue<Duration> writes = new ConcurrentLinkedQueue<>();
  private final Queue<Duration> reads = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /** The last number that was written to each point. */
  private final Map<Long, Long> written = new ConcurrentHashMap<>();

  /** Starts the clients. The writer uses the first server, and the readers the first two. */
  Load(ReplicatedCollection collection, List<? extends Rest> servers) {
    this.collection = collection;
    workers.repeat(PAUSE, turn -> write(servers.getFirst(), FIRST_NUMBER + turn));
    for (int i = 0; i < READERS; i++) {
      var server = servers.get(i % servers.size());
      workers.repeat(
          PAUSE,
          turn ->
              ExpectedPoint.in(send(reads, () -> collection.retrieve(server, turn % POINTS + 1))));
    }
  }

  /**
   * Returns a load balancer, which takes the peers in turn, and tries the next if one does not
   * respond.
   */
  static Rest balancer(List<Peer> peers) {
    var turns = new AtomicInteger();
    return request -> {
      int first = turns.getAndIncrement();
      var response = peers.get(first % peers.size()).send(request);
      for (int i = 1; i < peers.size() && !response.hasArrived(); i++) {
        response = peers.get((first + i) % peers.size()).send(request);
      }
      return response;
    };
  }

  private void write(Rest server, long number) {
    long point = number % POINTS + 1;
    if (send(writes, () -> collection.upsert(server, point, number)).isOk()) {
      written.put(point, number);
    }
  }

  private Response send(Queue<Duration> latencies, Supplier<Response> request) {
    long begin = System.nanoTime();
    var response = request.get();
    latencies.add(Waits.since(begin));
    if (!response.isOk()) {
      failures.add("%s %s: %s".formatted(Instant.now(), response.request(), response));
    }
    return response;
  }

  /** Returns the number of writes completed so far. */
  int writes() {
    return writes.size();
  }

  /** Returns the number of reads completed so far. */
  int reads() {
    return reads.size();
  }

  /** Returns the median latency of the writes or of the reads, whichever is longer. */
  Duration median() {
    return Collections.max(List.of(median(writes), median(reads)));
  }

  static Duration median(Collection<Duration> latencies) {
    return latencies.stream().sorted().toList().get(latencies.size() / 2);
  }

  /** Stops the clients. No request may have failed, and these peers must have the last writes. */
  void check(List<Peer> peers) {
    close();
    assertThat(failures).isEmpty();
    for (var peer : peers) {
      written.forEach((point, last) ->
          assertThat(collection.number(peer, point)).as("%s", peer).contains(last));
    }
  }

  @Override
  public void close() {
    workers.close();
  }

  @Override
  public String toString() {
    var slowest =
        Stream.concat(reads.stream(), writes.stream())
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    return "%d reads and %d writes, %d failed, the slowest took %d ms"
        .formatted(reads(), writes(), failures.size(), slowest.toMillis());
  }
}
