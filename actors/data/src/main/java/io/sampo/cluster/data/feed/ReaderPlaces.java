package io.sampo.cluster.data.feed;

import io.sampo.cluster.api.places.Holder;
import io.sampo.cluster.api.places.Holdings;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Bounds the readers of changes, so that no {@link Holder} can keep out another. Thread-safe.
 *
 * <p>A holder's <i>load</i> is the sum of the places of its collection, its client and its tenant.
 * If all places are taken, a newcomer displaces the oldest reader with the highest load, provided
 * that this leaves the places more evenly spread. Two holders thus never displace each other in
 * turns. A displaced reader stops waiting, and responds with what it has.
 */
final class ReaderPlaces {
  private final int capacity;
  private final Holdings holdings = new Holdings();

  /** The readers that have a place, oldest first. */
  private final Set<Reader> seated = new LinkedHashSet<>();

  /** The displaced readers that have not responded yet; at most {@link #capacity}. */
  private int leaving;

  /** One request for changes, which must be closed when it has its response. */
  final class Reader implements AutoCloseable {
    private final Holder holder;
    private final CompletableFuture<Void> displaced = new CompletableFuture<>();

    private Reader(Holder holder) {
      this.holder = holder;
    }

    /** Completes when the reader must stop waiting. */
    CompletableFuture<Void> displaced() {
      return displaced;
    }

    @Override
    public void close() {
      synchronized (ReaderPlaces.this) {
        if (seated.remove(this)) {
          holdings.remove(holder);
        } else {
          leaving--;
        }
      }
    }
  }

  ReaderPlaces(int capacity) {
    this.capacity = capacity;
  }

  /** Returns a place, or throws {@link Rejection.Overloaded} if there is none for this holder. */
  synchronized Reader take(Holder holder) {
    if (seated.size() == capacity && (leaving == capacity || !displaceFor(holder))) {
      throw new RejectedException(
          new Rejection.Overloaded(
              "too many requests are waiting for changes (limit: " + capacity + ")"));
    }
    var reader = new Reader(holder);
    seated.add(reader);
    holdings.add(holder);
    assert seated.size() <= capacity && seated.size() == holdings.total();
    return reader;
  }

  private boolean displaceFor(Holder newcomer) {
    var heaviest =
        seated.stream().max(Comparator.comparingInt(it -> load(it.holder))).orElseThrow();
    holdings.remove(heaviest.holder);
    if (load(newcomer) >= load(heaviest.holder)) {
      holdings.add(heaviest.holder);
      return false;
    }
    seated.remove(heaviest);
    leaving++;
    heaviest.displaced.complete(null);
    return true;
  }

  private int load(Holder holder) {
    return holdings.sum(holder, held -> held);
  }
}
