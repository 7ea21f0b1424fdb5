package io.sampo.peers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Clients that create uniquely named collections on all peers in turn, and delete every second one,
 * until stopped. They record the outcomes in a ledger.
 */
public final class CollectionWriters implements AutoCloseable {
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(50);

  private final LocalCluster cluster;
  private final CollectionLedger ledger;
  private final Duration limit;
  private final Duration pause;
  private final List<Thread> threads = new ArrayList<>();
  private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  private CollectionWriters(
      LocalCluster cluster, CollectionLedger ledger, Duration limit, Duration pause) {
    this.cluster = cluster;
    this.ledger = ledger;
    this.limit = limit;
    this.pause = pause;
  }

  /**
   * Starts the clients.
   *
   * @param limit server-side timeout of each operation, in whole seconds
   */
  public static CollectionWriters start(
      LocalCluster cluster, CollectionLedger ledger, int clients, Duration limit) {
    return start(cluster, ledger, clients, limit, Duration.ZERO);
  }

  /** Starts clients that pause after each collection, to leave the CPU to other clients. */
  public static CollectionWriters start(
      LocalCluster cluster, CollectionLedger ledger, int clients, Duration limit, Duration pause) {
    var writers = new CollectionWriters(cluster, ledger, limit, pause);
    for (int i = 0; i < clients; i++) {
      int first = i;
      writers.threads.add(Thread.ofPlatform().name("writer-" + i).start(() -> writers.run(first)));
    }
    return writers;
  }

  private void run(int first) {
    try {
      for (int turn = first; !stopped; turn++) {
        write(turn);
        Thread.sleep(pause);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      failures.add(e);
    }
  }

  private void write(int turn) throws InterruptedException {
    var peers = cluster.peers();
    var peer = peers.get(turn % peers.size());
    var name = cluster.newName();
    var response = peer.create(name, limit);
    ledger.created(name, response);
    if (!response.isOk()) {
      Thread.sleep(PAUSE_AFTER_FAILURE);
    } else if (turn % 2 == 0) {
      var other = peers.get((turn + 1) % peers.size());
      ledger.deleted(name, other.drop(name, limit));
    }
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
      throw new IllegalStateException("a writer failed", failures.peek());
    }
  }
}
