package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.runtime.ClusterClock;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Decides when a chain needs a new base, and what it may forget. Its pauses are multiples of the
 * interval between chunks; the comments give them for the default of five seconds.
 */
record ArchivePolicy(Duration interval) {
  /** Replaying less than this takes seconds, however small the base is. */
  static final long MIN_REPLAY_BYTES = 64L << 20;

  /** How often the writer of a chain shows that it is alive. */
  static final Duration ALIVE_INTERVAL = Duration.ofDays(1);

  private static final Duration MAX_BASE_AGE = Duration.ofDays(1);

  private static final Duration INSPECTION_INTERVAL = Duration.ofHours(1);

  /** The time that an operator has to put back the descriptor of a base. */
  private static final Duration UNREADABLE_GRACE = Duration.ofDays(1);

  /** A vacuum may rewrite and upload a whole collection, so vacuums are a day apart per GiB. */
  private static final long VACUUM_BYTES_PER_SECOND = (1L << 30) / Duration.ofDays(1).toSeconds();

  /** The longest period between vacuums that size alone causes. */
  private static final Duration LARGE_VACUUM_PERIOD = Duration.ofDays(7);

  /**
   * What a restore would have to add to the newest base.
   *
   * @param isReshaped true if shards, vectors or payload indexes differ, so that it could not use
   *     the base's files as they are
   * @param hasRemoval true if the base may hold data that have left the collection without an
   *     operation
   */
  record Backlog(long bytes, boolean isReshaped, boolean hasRemoval) {
    /** Compares definitions. New settings of the optimizer may have vacuumed deleted points. */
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
   * Numbers the hours, each of which has one inspection. They are the same for all collections, so
   * that these share the listings of the backups.
   */
  static long period(long nowMillis) {
    return nowMillis / INSPECTION_INTERVAL.toMillis();
  }

  /** Returns true if the present cannot be restored without a new base. */
  static boolean lacksBase(Chain chain) {
    return chain.bases().isEmpty() || chain.bases().getLast().problem().isPresent();
  }

  /** One minute: between checks of the retention, and at least between bases. */
  Duration upkeepPause() {
    return interval.multipliedBy(12);
  }

  /** Five minutes: the most frequent bases that a short retention or a new shape causes. */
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
    // Chunks expire only up to a base, so a short retention needs more of them.
    long maxAge = Math.min(chain.retainSec(), MAX_BASE_AGE.toSeconds()) * 1000;
    return age >= minBaseAge().toMillis()
        && (backlog.isReshaped()
            || ((backlog.bytes() > 0 || backlog.hasRemoval()) && age >= maxAge));
  }

  /**
   * Returns true if the period between vacuums has passed. It is at least the retention, so that
   * the copy that one has replaced expires about when the next one begins.
   */
  boolean isVacuumDue(Chain chain, Chain.Base base, long sinceMillis, long nowMillis) {
    long bySizeSec =
        Math.min(base.sizeBytes() / VACUUM_BYTES_PER_SECOND, LARGE_VACUUM_PERIOD.toSeconds());
    long periodSec = Math.max(chain.retainSec(), Math.max(bySizeSec, minBaseAge().toSeconds()));
    return Math.abs(nowMillis - sinceMillis) / 1000 >= periodSec;
  }

  /** Returns true if a base may hold data that a vacuum has removed since. */
  static boolean precedes(Chain.Base base, ArchiveClaims.Vacuum vacuum, long nowMillis) {
    // While the clock is set back, a new base would seem to precede the vacuum too.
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
   * Returns the chain without what no moment since the horizon needs. Damaged bases stay, because
   * their files may return. An unreadable one stops all sweeps, so it stays only for a day.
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
