package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.ReplicaId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells this peer's WAL which flushed operations it must keep for the feed's readers. The WAL opens
 * before the catalog is loaded, and must keep all of them until then. Thread-safe.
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

  /** Notes that the catalog is loaded. From now on, the WAL may drop what no collection retains. */
  public void markComplete() {
    isComplete = true;
  }

  /**
   * Returns the time from which the WAL must keep a replica's events, by the clock that dates its
   * files. Returns {@link Long#MAX_VALUE} if no reader needs any.
   */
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
        .filter(entry -> entry.hasShard(id.shard()) || isRetired(entry, id))
        .flatMap(entry -> entry.config().settings().changeRetention())
        .map(retention -> Instant.ofEpochMilli(clock.horizonMillis(retention)));
  }

  /**
   * Readers need the history of a shard that a resharding has removed, but not of a deleted key.
   */
  private static boolean isRetired(CollectionEntry entry, ReplicaId id) {
    return entry.epochs().values().stream()
        .flatMap(epochs -> epochs.retired().stream())
        .anyMatch(retired -> retired.shard() == id.shard().value());
  }
}
