package io.sampo.fault;

import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.harness.Dice;
import io.sampo.harness.Patience;
import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A reader of the change stream, which keeps a copy of the collection and asks any peer. */
final class ChangeConsumer {
  private static final Duration LIMIT = Duration.ofSeconds(8);
  private static final Duration MAX_PAUSE = Duration.ofMillis(200);
  private static final int MAX_PAGE = 60;

  private final ReplicatedCollection collection;
  private final List<Peer> peers;
  private final Dice dice;
  private final Map<Long, ExpectedPoint> copy = new TreeMap<>();

  /** The states that it has received of each point since its last gap, in order. */
  private final Map<Long, List<RecordedRead>> received = new HashMap<>();

  private final List<List<RecordedRead>> beforeGaps = new ArrayList<>();
  private final List<ConsistencyViolation> violations = new ArrayList<>();

  private final List<String> gaps = new ArrayList<>();
  private Optional<String> cursor = Optional.empty();
  private String lastError = "none";

  /** Gets the first cursor. The consumer reads on once it is started or checked. */
  ChangeConsumer(ReplicatedCollection collection, List<Peer> peers, long seed) {
    this.collection = collection;
    this.peers = List.copyOf(peers);
    this.dice = new Dice(seed * 104_729L);
    collection.cluster().awaitTrue("a cursor", this::read);
  }

  void start(Workers workers) {
    workers.repeat(_ -> {
      read();
      return dice.upTo(MAX_PAUSE);
    });
  }

  /** Reads a page, and returns true if that was the last. After a gap it starts again. */
  private boolean read() {
    var peer = dice.pick(peers);
    var from = cursor.map("'cursor': '%s'"::formatted).orElse("'start': 'scan'");
    var body = "{%s, 'limit': %d}".formatted(from, dice.between(1, MAX_PAGE));
    long begin = System.nanoTime();
    var response = peer.within(LIMIT).post(collection.path() + "/changes", body);
    if (!response.isOk()) {
      lastError = response.toString();
      if (response.status() == 410) {
        gaps.add(response.text());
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
              ? Optional.of(ExpectedPoint.of(change))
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
    if (!Patience.alert(Waits.LIMIT).allows(this::isEqual)) {
      var text =
          "the consumer has %s, the collection %s; last error: %s"
              .formatted(copy, scroll(), lastError);
      violations.add(ConsistencyViolation.of(Kind.UNEQUAL, text));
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
    return collection.scroll(peers.getFirst());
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
}
