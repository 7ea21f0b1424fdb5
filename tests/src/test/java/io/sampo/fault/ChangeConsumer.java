package io.sampo.fault;

import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A reader of the change stream, which keeps a copy of the collection and asks any peer. */
final class ChangeConsumer implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(8);
  private static final int MAX_PAUSE_MILLIS = 200;
  private static final int MAX_PAGE = 60;

  private final ReplicatedCollection collection;
  private final List<Peer> peers;
  private final Random random;
  private final CountDownLatch over = new CountDownLatch(1);
  private final Thread thread = new Thread(this::work, "consumer");
  private final Map<Long, ExpectedPoint> copy = new TreeMap<>();

  /** The states that it has received of each point since its last gap, in order. */
  private final Map<Long, List<RecordedRead>> received = new HashMap<>();

  private final List<List<RecordedRead>> beforeGaps = new ArrayList<>();
  private final List<ConsistencyViolation> violations = new ArrayList<>();

  private final List<String> gaps = new ArrayList<>();
  private Optional<String> cursor = Optional.empty();
  private String lastError = "none";

  private ChangeConsumer(ReplicatedCollection collection, List<Peer> peers, long seed) {
    this.collection = collection;
    this.peers = List.copyOf(peers);
    this.random = new Random(seed * 104_729L);
  }

  /** Returns a consumer that has its first cursor. It reads on once it is started or checked. */
  static ChangeConsumer subscribe(ReplicatedCollection collection, List<Peer> peers, long seed) {
    var consumer = new ChangeConsumer(collection, peers, seed);
    collection.cluster().awaitTrue("a cursor", HistoryRound.HANG_LIMIT, consumer::read);
    return consumer;
  }

  void start() {
    thread.start();
  }

  private void work() {
    try {
      do {
        var _ = read();
      } while (!over.await(random.nextInt(MAX_PAUSE_MILLIS), TimeUnit.MILLISECONDS));
    } catch (AssertionError | RuntimeException e) {
      violations.add(ConsistencyViolation.of(Kind.NOT_WELL, "the consumer failed: " + e));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reads a page, and returns true if that was the last. After a gap it starts again. */
  private boolean read() {
    var peer = peers.get(random.nextInt(peers.size()));
    var body =
        "{%s, \"limit\": %d}"
            .formatted(
                cursor.map("\"cursor\": \"%s\""::formatted).orElse("\"start\": \"scan\""),
                random.nextInt(1, MAX_PAGE));
    long begin = System.nanoTime();
    var outcome =
        peer.send(
            "POST", "/collections/" + collection.name() + "/changes", Optional.of(body), LIMIT);
    if (!(outcome instanceof RequestOutcome.Responded response && response.isOk())) {
      lastError = outcome.toString();
      if (outcome instanceof RequestOutcome.Responded(int status, var text) && status == 410) {
        gaps.add(text);
        cursor = Optional.empty();
        copy.clear();
        beforeGaps.addAll(received.values());
        received.clear();
      }
      return false;
    }
    for (var change : response.result().path("changes")) {
      long id = change.path("id").asLong();
      var state =
          change.path("op").asText().equals("upsert")
              ? Optional.of(PointReads.point(change))
              : Optional.<ExpectedPoint>empty();
      copy.compute(id, (_, _) -> state.orElse(null));
      received
          .computeIfAbsent(id, _ -> new ArrayList<>())
          .add(new RecordedRead(id, state, begin, System.nanoTime(), false, peer + ", changes"));
    }
    cursor = Optional.of(response.result().path("cursor").asText());
    return !response.result().path("more").asBoolean();
  }

  /**
   * Reads the rest, once the writes have ended, and returns the violations.
   *
   * @param mayLoseHistory whether a WAL has lost changes that no archive has, which permits a gap
   */
  List<ConsistencyViolation> check(History history, boolean mayLoseHistory) {
    try {
      collection.cluster().awaitTrue("an equal copy", HistoryRound.HANG_LIMIT, this::isEqual);
    } catch (AssertionError _) {
      violations.add(
          ConsistencyViolation.of(
              Kind.UNEQUAL,
              "the consumer has %s, the collection %s; last error: %s"
                  .formatted(copy, scroll(), lastError)));
    }
    if (!mayLoseHistory) {
      gaps.forEach(text -> violations.add(ConsistencyViolation.of(Kind.GAP, text)));
    }
    sequences()
        .flatMap(states -> findRegression(history, states).stream())
        .forEach(violations::add);
    return violations;
  }

  /** An expired point is not in the history. It is written once, so it may not return. */
  private static Optional<ConsistencyViolation> findRegression(
      History history, List<RecordedRead> states) {
    if (states.getFirst().point() < RoundChanges.FIRST_EXPIRED_ID) {
      return history.findRegression(states);
    }
    return states.stream()
        .dropWhile(state -> state.found().isEmpty())
        .dropWhile(state -> state.found().isPresent())
        .filter(state -> state.found().isPresent())
        .findFirst()
        .map(state ->
            ConsistencyViolation.of(Kind.REGRESSED, "an expired point returned: " + state));
  }

  private boolean isEqual() {
    for (int page = 0; page < MAX_PAGE; page++) {
      if (read()) {
        return scroll().equals(Optional.of(copy));
      }
    }
    return false;
  }

  private Optional<Map<Long, ExpectedPoint>> scroll() {
    return PointReads.scrolled(peers.getFirst().process().url(), collection.name(), LIMIT);
  }

  private Stream<List<RecordedRead>> sequences() {
    return Stream.concat(beforeGaps.stream(), received.values().stream());
  }

  int countChanges() {
    return sequences().mapToInt(List::size).sum();
  }

  /** Returns the number of points from this id on that it has received and then seen deleted. */
  int countDeleted(long firstId) {
    return (int)
        sequences()
            .filter(states -> states.getFirst().point() >= firstId)
            .filter(states ->
                states.getFirst().found().isPresent() && states.getLast().found().isEmpty())
            .count();
  }

  int countGaps() {
    return gaps.size();
  }

  @Override
  public void close() {
    over.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
