package io.sampo.fault;

import io.sampo.harness.Request;
import io.sampo.harness.Workers;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The change stream of a round. One consumer reads throughout, and another only at the end. In half
 * of the rounds, points are added that have expired, which only the consumers see.
 */
final class RoundChanges {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  static final long FIRST_EXPIRED_ID = 1000;

  private final ReplicatedCollection collection;
  private final List<Peer> peers;
  private final boolean expires;
  private final ChangeConsumer steady;
  private final ChangeConsumer late;

  /** Switches the stream on; {@code peers} receive the requests. */
  RoundChanges(ReplicatedCollection collection, List<Peer> peers, long seed) {
    this.collection = collection;
    this.peers = List.copyOf(peers);
    expires = seed / 2 % 2 == 0;
    var body =
        "{'metadata': {'sampo_changes': {'retain_sec': 3600}%s}}"
            .formatted(expires ? ", 'sampo_expiry': {'field': 'at', 'after_sec': 0}" : "");
    var change = Request.of("PATCH", collection.path(), body);
    collection.cluster().awaitOk("a change stream", () -> peers.getFirst().send(change));
    steady = new ChangeConsumer(collection, peers, seed);
    late = new ChangeConsumer(collection, peers, -seed);
  }

  void start(Workers workers) {
    steady.start(workers);
    if (expires) {
      workers.repeat(Duration.ofSeconds(1), turn -> writeExpired(FIRST_EXPIRED_ID + turn));
    }
  }

  private void writeExpired(long id) {
    var peer = peers.get((int) (id % peers.size())).within(LIMIT);
    peer.put(
        collection.path() + "/points", "{'points': [%s]}".formatted(IdleTenant.point(id, "2001")));
  }

  /** Checks both consumers, as in {@link ChangeConsumer#check}. */
  List<ConsistencyViolation> check(History history, boolean mayLoseHistory) {
    return Stream.of(steady, late)
        .flatMap(consumer -> consumer.check(history, mayLoseHistory).stream())
        .toList();
  }

  /** Returns the numbers of changes, gaps and expiries that the consumers have received. */
  Map<String, Integer> counts() {
    return Map.of(
        "change",
        steady.countChanges() + late.countChanges(),
        "change_expiry",
        steady.countDeleted(FIRST_EXPIRED_ID),
        "change_gap",
        steady.countGaps() + late.countGaps());
  }
}
