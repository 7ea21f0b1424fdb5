package io.sampo.fault;

import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.fault.RecordedWrite.ObservedOutcome;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Clients on all peers that run a {@link Workload} until stopped, recording each request and its
 * outcome.
 */
final class HistoryClients implements AutoCloseable {
  /** Server-side timeout of a write. */
  private static final int SERVER_SECONDS = 5;

  /** Client timeout. The server must respond sooner unless it is paused. */
  private static final Duration LIMIT = Duration.ofSeconds(8);

  /** Client timeout of a write that will be retried, short enough for attempts to overlap. */
  private static final Duration IMPATIENT_LIMIT = Duration.ofSeconds(1);

  private static final int MAX_ATTEMPTS = 4;

  /** Number of a client's later writes with a key before it repeats a finished one. */
  private static final int REPEAT_LAG = 4;

  /** Well within the ten minutes for which peers remember a key. */
  private static final Duration MAX_REPEAT_AGE = Duration.ofMinutes(2);

  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

  private final List<Peer> peers;
  private final String collection;
  private final RoundSettings settings;
  private final Workload workload;
  private final History history;
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong failedReads = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<ConsistencyViolation> violations =
      new ConcurrentLinkedQueue<>();
  private final Map<String, AtomicLong> rejections = new ConcurrentHashMap<>();

  /** For each peer, the start time of the latest write that it acknowledged. */
  private final Map<Peer, Long> lastWrites = new ConcurrentHashMap<>();

  private volatile boolean stopped;

  private HistoryClients(
      List<Peer> peers, String collection, RoundSettings settings, History history) {
    this.peers = List.copyOf(peers);
    this.collection = collection;
    this.settings = settings;
    this.workload = settings.linearizable() ? new Workload.Registers() : new Workload.Batches();
    this.history = history;
  }

  static HistoryClients start(
      List<Peer> peers, String collection, RoundSettings settings, History history) {
    var clients = new HistoryClients(peers, collection, settings, history);
    for (int readPercentage : clients.workload.readPercentages()) {
      for (var peer : peers) {
        int number = clients.threads.size();
        var client =
            clients
            .new Client(peer, readPercentage, new Random(settings.seed() * 1_000_003 + number));
        clients.threads.add(Thread.ofPlatform().name("client-" + number).start(client::run));
      }
    }
    return clients;
  }

  long failedReads() {
    return failedReads.get();
  }

  /** Returns whether every peer has acknowledged a write that began after the given time. */
  boolean allWroteSince(long nanos) {
    return peers.stream().allMatch(peer -> lastWrites.getOrDefault(peer, nanos) > nanos);
  }

  /** Returns the violations that the clients noticed themselves. */
  List<ConsistencyViolation> violations() {
    return List.copyOf(violations);
  }

  /** A write with an idempotency key whose result is known. */
  private record Finished(PointRequest request, RecordedWrite write) {}

  /** A single client, bound to one peer except for its retries. */
  private final class Client {
    private final Peer peer;
    private final int readPercentage;
    private final Random random;
    private final Deque<Finished> finished = new ArrayDeque<>();

    Client(Peer peer, int readPercentage, Random random) {
      this.peer = peer;
      this.readPercentage = readPercentage;
      this.random = random;
    }

    void run() {
      try {
        while (!stopped) {
          boolean served = random.nextInt(100) < readPercentage ? read() : write();
          Thread.sleep(served ? workload.nextPause(random) : PAUSE_AFTER_FAILURE);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException | Error e) {
        failures.add(e);
      }
    }

    private boolean read() {
      var points = workload.nextRead(random);
      long begin = System.nanoTime();
      var response = PointReads.retrieve(peer.process().url(), collection, points, LIMIT);
      long end = System.nanoTime();
      var found = PointReads.in(response);
      if (found.isEmpty()) {
        failedReads.incrementAndGet();
        if (response instanceof RequestOutcome.Responded(int status, var text)) {
          count("read: " + status + " " + text);
        }
        return false;
      }
      for (long point : points) {
        var seen = Optional.ofNullable(found.get().get(point));
        history.add(new RecordedRead(point, seen, begin, end, false, peer.toString()));
        if (seen.isPresent()) {
          workload.onRead(point, PointField.N.in(seen));
        }
      }
      return true;
    }

    /** Sends a write. All attempts with the same idempotency key are recorded as one operation. */
    private boolean write() throws InterruptedException {
      var write = workload.nextWrite(random, values.incrementAndGet());
      var options =
          "wait=%s&ordering=%s&timeout=%d"
              .formatted(random.nextInt(10) < 8, anOrdering(), SERVER_SECONDS);
      var request = write.request(collection, options);
      if (settings.linearizable() && (write.kind().compares() || write.kind() == Kind.INSERT)) {
        request = request.requiringChange();
      }
      boolean keyed = settings.linearizable() && random.nextInt(3) == 0;
      if (keyed) {
        request = request.withKey("write-" + write.value());
      }
      var where = new StringBuilder(peer + " " + options + (keyed ? " with a key" : ""));
      long begin = System.nanoTime();
      var outcome = send(request, peer, keyed ? IMPATIENT_LIMIT : LIMIT);
      if (outcome.isAcknowledged()) {
        lastWrites.merge(peer, begin, Math::max);
      }
      for (int attempt = 1; keyed && outcome.isOpen() && attempt < MAX_ATTEMPTS; attempt++) {
        Thread.sleep(PAUSE_AFTER_FAILURE);
        var other = anotherPeer();
        where.append(", then ").append(other);
        var retried = send(request, other, LIMIT);
        // A retry that is rejected or fails says nothing about the attempts before it.
        outcome = hasResult(retried) ? retried : ObservedOutcome.UNKNOWN;
      }
      var recorded =
          new RecordedWrite(
              write.kind(),
              write.value(),
              write.expected(),
              write.points(),
              begin,
              System.nanoTime(),
              outcome,
              where.toString());
      history.add(recorded);
      workload.onWrite(write, outcome);
      if (keyed && hasResult(outcome) && random.nextInt(3) == 0) {
        finished.add(new Finished(request, recorded));
        if (finished.size() > REPEAT_LAG) {
          repeat(finished.remove());
        }
      }
      return hasResult(outcome);
    }

    /** Repeats a finished write. It is not recorded again, so any effect is a violation. */
    private void repeat(Finished earlier) {
      var write = earlier.write();
      long begin = System.nanoTime();
      if (begin - write.begin() > MAX_REPEAT_AGE.toNanos()) {
        return;
      }
      var other = anotherPeer();
      var outcome = send(earlier.request(), other, LIMIT);
      if (hasResult(outcome) && outcome.isAcknowledged() != write.heard().isAcknowledged()) {
        violations.add(
            new ConsistencyViolation(
                ConsistencyViolation.Kind.OTHER_RESULT,
                write.points().iterator().next(),
                write.begin(),
                begin,
                System.nanoTime(),
                "%s %d was %s, and %s when repeated on %s at %.1f"
                    .formatted(
                        write.kind(), write.value(), write.heard(), outcome, other, begin / 1e6)));
      }
    }

    private Peer anotherPeer() {
      var others = peers.stream().filter(other -> other != peer).toList();
      return others.isEmpty() ? peer : others.get(random.nextInt(others.size()));
    }

    private String anOrdering() {
      if (!settings.ordering().equals("mixed")) {
        return settings.ordering();
      }
      int drawn = random.nextInt(10);
      return drawn < 6 ? "weak" : drawn < 8 ? "medium" : "strong";
    }
  }

  private static boolean hasResult(ObservedOutcome outcome) {
    return outcome.isAcknowledged() || outcome == ObservedOutcome.UNMET;
  }

  private ObservedOutcome send(PointRequest request, Peer peer, Duration limit) {
    return switch (request.send(peer.process().url(), limit)) {
      case RequestOutcome.Unsent _ -> ObservedOutcome.REJECTED;
      case RequestOutcome.Lost(var reason) -> {
        count(reason);
        yield ObservedOutcome.UNKNOWN;
      }
      case RequestOutcome.Responded given when given.status() == 200 ->
          given.result().path("status").asText().equals("completed")
              ? ObservedOutcome.APPLIED
              : ObservedOutcome.LOGGED;
      case RequestOutcome.Responded(int status, var text) -> classifyError(status, text);
    };
  }

  /**
   * A client error rules out any effect only in a linearizable collection. Otherwise, a write that
   * one replica or shard rejected may have been accepted by another.
   */
  private ObservedOutcome classifyError(int status, String text) {
    if (status == 409 || (status == 404 && text.contains("No point with id"))) {
      return settings.linearizable() ? ObservedOutcome.UNMET : ObservedOutcome.FAILED;
    }
    count(status + " " + text);
    return settings.linearizable() && status < 500 && status != 408
        ? ObservedOutcome.REJECTED
        : ObservedOutcome.FAILED;
  }

  private void count(String response) {
    var form = response.replaceAll("\"time\":[0-9.e-]+", "").replaceAll("[0-9]{5,}", "N");
    rejections.computeIfAbsent(form, _ -> new AtomicLong()).incrementAndGet();
  }

  /** Returns the most frequent errors, one per line. */
  String commonRejections() {
    var counted = new HashMap<String, Long>();
    rejections.forEach((form, count) -> counted.put(form, count.get()));
    return counted.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder()))
        .limit(8)
        .map(entry -> "  %d x %s".formatted(entry.getValue(), entry.getKey()))
        .collect(Collectors.joining("\n"));
  }

  /** Stops the clients and waits for their current requests. */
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
    if (!failures.isEmpty()) {
      throw new IllegalStateException("a client failed", failures.peek());
    }
  }
}
