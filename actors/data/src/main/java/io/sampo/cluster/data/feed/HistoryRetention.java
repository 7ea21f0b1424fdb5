package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.ReplicaId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells this peer's WAL which flushed operations the readers of the feed need. The WAL opens while
 * the node starts, so at first all are needed. Thread-safe.
 */
public final class HistoryRetention {
  private final Supplier<CatalogState> catalog;
  private final ClusterClock clock;
  private final InstantSource fileClock;
  private final Function<ReplicaId, Optional<Instant>> unarchivedSince;
  private volatile boolean isComplete;

  /**
   * Creates the retention; {@code unarchivedSince} runs on the WAL's thread, and must not block.
   *
   * @param fileClock this machine's clock, which dates the files of the WAL
   */
  public HistoryRetention(
      Supplier<CatalogState> catalog,
      Function<ReplicaId, Optional<Instant>> unarchivedSince,
      ClusterClock clock,
      InstantSource fileClock) {
    this.fileClock = fileClock;
    this.unarchivedSince = unarchivedSince;
    this.catalog = catalog;
    this.clock = clock;
  }

  /** Notes that the catalog is loaded, so that other history may go. */
  public void markComplete() {
    isComplete = true;
  }

  /** Returns the time from which a replica's events are needed, or {@link Long#MAX_VALUE}. */
  public long sinceMillis(String persistenceId) {
    if (!isComplete) {
      return 0;
    }
    return ReplicaId.ofPersistenceId(persistenceId).stream()
        .flatMap(id -> Stream.concat(bySetting(id).stream(), unarchivedSince.apply(id).stream()))
        .mapToLong(since -> since.toEpochMilli() - Math.max(0, clock.millis() - fileClock.millis()))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private Optional<Instant> bySetting(ReplicaId id) {
    return catalog
        .get()
        .collection(id.collection())
        .flatMap(entry -> entry.config().settings().changeRetention())
        .map(retention -> Instant.ofEpochMilli(clock.horizonMillis(retention)));
  }
}
