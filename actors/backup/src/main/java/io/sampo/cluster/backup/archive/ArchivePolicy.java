package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.runtime.ClusterClock;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Decides when a chain needs a new base or a vacuum, and what it may drop. Its pauses are multiples
 * of the interval between chunks. The comments give them for the default interval of five seconds.
 */
record ArchivePolicy(Duration interval) {
  /**
   * The fewest bytes of operations that justify a new base by their size. Replaying fewer takes
   * only seconds, however small the base is.
   */
  static final long MIN_REPLAY_BYTES = 64L << 20;

  /**
   * How often a writer renews {@link Chain#aliveMillis}, by which a copy of the cluster sees that
   * the chain is still in use.
   */
  static final Duration ALIVE_INTERVAL = Duration.ofDays(1);

  private static final Duration MAX_BASE_AGE = Duration.ofDays(1);

  private static final Duration INSPECTION_INTERVAL = Duration.ofHours(1);

  /**
   * How long a base with an unreadable backup descriptor is kept, so that an operator can put that
   * file back.
   */
  private static final Duration UNREADABLE_GRACE = Duration.ofDays(1);

  /**
   * Spaces vacuums by a day for each GiB of the base, because each may rewrite and upload the whole
   * collection.
   */
  private static final long VACUUM_BYTES_PER_SECOND = (1L << 30) / Duration.ofDays(1).toSeconds();

  /** The longest period between vacuums that size alone causes. */
  private static final Duration LARGE_VACUUM_PERIOD = Duration.ofDays(7);

  /**
   * What a restore would have to add to the newest base.
   *
   * @param isReshaped true if the shards, vectors or payload indexes have changed, so that a
   *     restore could not use the base's files as they are
   * @param hasRemoval true if the base may hold data that have left the collection without an
   *     operation
   */
  record Backlog(long bytes, boolean isReshaped, boolean hasRemoval) {
    /**
     * Returns the backlog that follows from a change of the definition. A deleted shard key counts
     * as a removal, and so do new settings of the optimizer, which may have vacuumed deleted
     * points.
     */
    static Backlog between(Content base, Content now) {
      var keys = now.keys().stream().map(ShardKeyEntry::firstShard).collect(Collectors.toSet());
      return new Backlog(
          0,
          !ReplayPlan.hasSameSchema(base, now)
              || base.config().params().shardNumber() != now.config().params().shardNumber(),
          !base.keys().stream().map(ShardKeyEntry::firstShard).allMatch(keys::contains)
              || !Objects.equals(base.config().optimizers(), now.config().optimizers()));
    }

    Backlog withBytes(long written) {
      return new Backlog(written, isReshaped, hasRemoval);
    }
  }

  /**
   * Returns the number of the hour that contains a time. Each hour has one inspection. All
   * collections use the same hours, so that their inspections can share one listing of the backups.
   */
  static long period(long nowMillis) {
    return nowMillis / INSPECTION_INTERVAL.toMillis();
  }

  /** Returns true if the present cannot be restored without a new base. */
  static boolean lacksBase(Chain chain) {
    return chain.bases().isEmpty() || chain.bases().getLast().problem().isPresent();
  }

  /**
   * Returns the time between two checks of the retention, which is also the least time between two
   * bases: one minute.
   */
  Duration upkeepPause() {
    return interval.multipliedBy(12);
  }

  /**
   * Returns the least age of a base before a short retention or a changed definition causes a new
   * one: five minutes.
   */
  Duration minBaseAge() {
    return interval.multipliedBy(60);
  }

  boolean needsBase(Chain chain, Backlog backlog, long nowMillis) {
    if (lacksBase(chain)) {
      return true;
    }
    var base = chain.bases().getLast();
    long age = Math.abs(nowMillis - base.capturedMillis());
    if (backlog.bytes() >= Math.max(MIN_REPLAY_BYTES, base.sizeBytes() / 2)) {
      return age >= upkeepPause().toMillis();
    }
    // A base is renewed at least once per retention, because chunks can expire only up to a base.
    long maxAge = Math.min(chain.retainSec(), MAX_BASE_AGE.toSeconds()) * 1000;
    return age >= minBaseAge().toMillis()
        && (backlog.isReshaped()
            || ((backlog.bytes() > 0 || backlog.hasRemoval()) && age >= maxAge));
  }

  /**
   * Returns true if the period between vacuums has passed. That period is at least the retention,
   * so the files that one vacuum has replaced expire from the store about when the next one begins.
   */
  boolean isVacuumDue(Chain chain, Chain.Base base, long sinceMillis, long nowMillis) {
    long bySizeSec =
        Math.min(base.sizeBytes() / VACUUM_BYTES_PER_SECOND, LARGE_VACUUM_PERIOD.toSeconds());
    long periodSec = Math.max(chain.retainSec(), Math.max(bySizeSec, minBaseAge().toSeconds()));
    return Math.abs(nowMillis - sinceMillis) / 1000 >= periodSec;
  }

  /** Returns true if a base may hold data that a vacuum has removed since. */
  static boolean precedes(Chain.Base base, ArchiveClaims.Vacuum vacuum, long nowMillis) {
    // A vacuum that seems to end in the future is ignored. After the clock was set back, every new
    // base would otherwise seem to precede it, and be taken again.
    return base.startedMillis() < vacuum.endedMillis() && vacuum.endedMillis() <= nowMillis;
  }

  /** Returns the earliest moment that must stay restorable. */
  static long horizon(Chain chain, ClusterClock clock) {
    return clock.horizonMillis(chain.retention());
  }

  static boolean isExpired(Chain chain, ClusterClock clock) {
    var end = chain.end();
    return end != null && end.millis() < horizon(chain, clock);
  }

  /**
   * Returns the chain without the bases and chunks that no moment since the horizon needs. Damaged
   * bases stay, because their files may return. A base whose backup descriptor is unreadable keeps
   * the store from deleting any unused file, so it stays for at most a day.
   */
  static Chain trim(Chain stored, ClusterClock clock) {
    var incident = stored.incident();
    var grace = Duration.ofSeconds(Math.min(stored.retainSec(), UNREADABLE_GRACE.toSeconds()));
    boolean mayReturn =
        incident != null
            && incident.millis() > clock.horizonMillis(grace)
            && !clock.isFromEarlierSetting(incident.millis(), grace);
    var chain =
        stored.retaining(
            stored.firstChunk(),
            stored.bases().stream()
                .filter(base -> mayReturn || base.damage() == null || !base.damage().unreadable())
                .toList());
    return chain.baseAt(horizon(chain, clock)).map(oldest -> startAt(chain, oldest)).orElse(chain);
  }

  private static Chain startAt(Chain chain, Chain.Base oldest) {
    var bases = chain.bases();
    var kept = chain.retaining(oldest.chunk(), bases.subList(bases.indexOf(oldest), bases.size()));
    return chain.timeline() == null ? kept : kept.with(chain.times().from(oldest.capturedMillis()));
  }
}
