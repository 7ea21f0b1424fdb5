package io.sampo.fault;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.fault.RecordedWrite.ObservedOutcome;
import io.sampo.harness.Dice;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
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
  private final ReplicatedCollection collection;
  private final RoundSettings settings;
  private final Workload workload;
  private final History history;
  private final AtomicLong values = new AtomicLong();
  private final AtomicInteger failedReads = new AtomicInteger();
  private final Workers workers = new Workers();
  private final ConcurrentLinkedQueue<ConsistencyViolation> violations =
      new ConcurrentLinkedQueue<>();
  private final Multiset<String> rejections = ConcurrentHashMultiset.create();

  /** For each peer, the start time of the latest write that it acknowledged. */
  private final Map<Peer, Long> lastWrites = new ConcurrentHashMap<>();

  /** Starts the clients. */
  HistoryClients(
      List<Peer> peers, ReplicatedCollection collection, RoundSettings settings, History history) {
    this.peers = List.copyOf(peers);
    this.collection = collection;
    this.settings = settings;
    this.workload = settings.linearizable() ? new Workload.Registers() : new Workload.Batches();
    this.history = history;
    var seeds = new Dice(settings.seed() * 1_000_003);
    for (int readPercentage : workload.readPercentages()) {
      peers.forEach(
          peer -> workers.repeat(new Client(peer, readPercentage, seeds.fork())::takeTurn));
    }
  }

  int failedReads() {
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
  private record Finished(Request request, RecordedWrite write) {}

  /** A single client, bound to one peer except for its retries. */
  private final class Client {
    private final Peer peer;
    private final int readPercentage;
    private final Dice dice;
    private final Deque<Finished> finished = new ArrayDeque<>();

    Client(Peer peer, int readPercentage, Dice dice) {
      this.peer = peer;
      this.readPercentage = readPercentage;
      this.dice = dice;
    }

    Duration takeTurn(long turn) {
      boolean served = dice.below(100) < readPercentage ? read() : write();
      return served ? workload.nextPause(dice) : PAUSE_AFTER_FAILURE;
    }

    private boolean read() {
      var points = workload.nextRead(dice);
      long begin = System.nanoTime();
      var response = collection.retrieve(peer.within(LIMIT), points);
      long end = System.nanoTime();
      var found = ExpectedPoint.in(response);
      if (found.isEmpty()) {
        failedReads.incrementAndGet();
        if (response.hasArrived()) {
          count("read: " + response);
        }
        return false;
      }
      history.add(points, found.get(), begin, end, false, peer.toString());
      found.get().forEach((id, seen) -> workload.onRead(id, PointField.N.in(Optional.of(seen))));
      return true;
    }

    /** Sends a write. All attempts with the same idempotency key are recorded as one operation. */
    private boolean write() {
      var write = workload.nextWrite(dice, values.incrementAndGet());
      var options =
          "wait=%s&ordering=%s&timeout=%d"
              .formatted(dice.below(10) < 8, anOrdering(), SERVER_SECONDS);
      var request = write.request(collection.name(), options);
      if (settings.linearizable() && (write.kind().compares() || write.kind() == Kind.INSERT)) {
        request = request.requiringChange();
      }
      boolean keyed = settings.linearizable() && dice.oneIn(3);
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
        Waits.pause(PAUSE_AFTER_FAILURE);
        var other = anotherPeer();
        where.append(", then ").append(other);
        var retried = send(request, other, LIMIT);
        // A retry that is rejected or fails says nothing about the attempts before it.
        outcome = hasResult(retried) ? retried : ObservedOutcome.UNKNOWN;
      }
      var recorded = write.recorded(begin, System.nanoTime(), outcome, where.toString());
      history.add(recorded);
      workload.onWrite(write, outcome);
      if (keyed && hasResult(outcome) && dice.oneIn(3)) {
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
      return others.isEmpty() ? peer : dice.pick(others);
    }

    private String anOrdering() {
      if (!settings.ordering().equals("mixed")) {
        return settings.ordering();
      }
      int drawn = dice.below(10);
      return drawn < 6 ? "weak" : drawn < 8 ? "medium" : "strong";
    }
  }

  private static boolean hasResult(ObservedOutcome outcome) {
    return outcome.isAcknowledged() || outcome == ObservedOutcome.UNMET;
  }

  private ObservedOutcome send(Request request, Peer peer, Duration limit) {
    var response = peer.within(limit).send(request);
    return switch (response.status()) {
      case Response.UNSENT -> ObservedOutcome.REJECTED;
      case Response.LOST -> {
        count(response.text());
        yield ObservedOutcome.UNKNOWN;
      }
      case 200 ->
          response.result().path("status").asText().equals("completed")
              ? ObservedOutcome.APPLIED
              : ObservedOutcome.LOGGED;
      default -> classifyError(response.status(), response.text());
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
    rejections.add(form);
  }

  /** Returns the most frequent errors, one per line. */
  String commonRejections() {
    return Multisets.copyHighestCountFirst(rejections).entrySet().stream()
        .limit(8)
        .map(entry -> "  %d x %s".formatted(entry.getCount(), entry.getElement()))
        .collect(Collectors.joining("\n"));
  }

  /** Stops the clients and waits for their current requests. */
  @Override
  public void close() {
    workers.close();
  }
}
