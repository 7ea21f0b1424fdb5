package io.sampo.cluster.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Batches leadership checks (Raft ReadIndex). A request that arrives during a round waits for the
 * next round, because acknowledgements sent before the request do not prove current leadership.
 * Confined to the Raft thread.
 */
final class Confirmations<T> {
  private final Consumer<List<T>> ask;
  private List<T> waiting = new ArrayList<>();
  private boolean asking;

  /**
   * Creates an empty batcher.
   *
   * @param ask starts one round for a batch of requests and calls {@link #answered} when it ends
   */
  Confirmations(Consumer<List<T>> ask) {
    this.ask = ask;
  }

  /** Queues a request and returns true if it must wait for the round in flight. */
  boolean add(T question) {
    var waits = asking;
    waiting.add(question);
    next();
    return waits;
  }

  void answered() {
    asking = false;
    next();
  }

  private void next() {
    if (!asking && !waiting.isEmpty()) {
      asking = true;
      var now = waiting;
      waiting = new ArrayList<>();
      ask.accept(now);
    }
  }
}
