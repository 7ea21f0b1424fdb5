package io.sampo.cluster.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Batches leadership checks (Raft ReadIndex). A request that arrives during a round waits for the
 * next round, because acknowledgements sent before the request do not prove current leadership.
 * Confined to the Raft thread.
 */
final class ReadIndexBatcher<T> {
  private final Consumer<List<T>> ask;
  private List<T> waiting = new ArrayList<>();
  private boolean roundInFlight;

  /**
   * Creates an empty batcher.
   *
   * @param ask starts one round for a batch of requests and calls {@link #roundCompleted} when it
   *     ends
   */
  ReadIndexBatcher(Consumer<List<T>> ask) {
    this.ask = ask;
  }

  /**
   * Queues a leadership check. Returns true if a quorum round trip is already in progress, in which
   * case the request waits for the next one.
   */
  boolean add(T request) {
    var waits = roundInFlight;
    waiting.add(request);
    next();
    return waits;
  }

  void roundCompleted() {
    roundInFlight = false;
    next();
  }

  private void next() {
    if (!roundInFlight && !waiting.isEmpty()) {
      roundInFlight = true;
      var now = waiting;
      waiting = new ArrayList<>();
      ask.accept(now);
    }
  }
}
