package io.sampo.peers;

import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Clients that create uniquely named collections on all peers in turn, and delete every second one.
 * They record the outcomes in a ledger.
 */
public final class CollectionWriters {
  /** The server-side timeout of each operation. */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(50);

  private CollectionWriters() {}

  /** Starts the clients, which pause after each collection to leave the CPU to others. */
  public static Workers start(
      LocalCluster cluster, CollectionLedger ledger, int clients, Duration pause) {
    var workers = new Workers();
    IntStream.range(0, clients)
        .forEach(
            first -> workers.repeat(pause, turn -> write(cluster, ledger, first + (int) turn)));
    return workers;
  }

  private static void write(LocalCluster cluster, CollectionLedger ledger, int turn) {
    var peers = cluster.peers();
    var name = cluster.newName();
    var response = peers.get(turn % peers.size()).create(name, LIMIT);
    ledger.created(name, response);
    if (!response.isOk()) {
      Waits.pause(PAUSE_AFTER_FAILURE);
    } else if (turn % 2 == 0) {
      ledger.deleted(name, peers.get((turn + 1) % peers.size()).drop(name, LIMIT));
    }
  }
}
