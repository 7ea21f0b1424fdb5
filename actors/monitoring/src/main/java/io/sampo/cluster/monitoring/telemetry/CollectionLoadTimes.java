package io.sampo.cluster.monitoring.telemetry;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.model.ReplicaId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Measures how long each collection took to open its first local replica. Thread-safe. */
public final class CollectionLoadTimes {
  private final Map<UUID, Long> startNanos = new ConcurrentHashMap<>();
  private final Map<UUID, Long> opened = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private CatalogState known = CatalogState.EMPTY;

  public CollectionLoadTimes(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Starts timing new collections and forgets deleted ones. */
  public synchronized void know(CatalogState state) {
    for (var change : state.changesSince(known)) {
      var collection = change.entry().uuid();
      if (change.before() == null) {
        startNanos.put(collection, nanoTime.getAsLong());
      } else if (change.after() == null) {
        startNanos.remove(collection);
        opened.remove(collection);
      }
    }
    known = state;
  }

  /** Records that a replica has opened. Only the first replica of a collection counts. */
  public synchronized void opened(ReplicaId replica) {
    if (startNanos.containsKey(replica.collection())) {
      opened.computeIfAbsent(replica.collection(), _ -> nanoTime.getAsLong());
    }
  }

  /** Returns the time from learning of the collection to opening its first replica. */
  public Optional<Duration> of(UUID collection) {
    var from = startNanos.get(collection);
    var to = opened.get(collection);
    return from == null || to == null
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(Math.max(0, to - from)));
  }
}
