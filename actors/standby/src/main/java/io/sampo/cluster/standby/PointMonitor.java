package io.sampo.cluster.standby;

import io.sampo.cluster.standby.PointComparison.Version;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the points of the followed collections in the background, and before a switchover. It
 * skips a shard key that is unchanged since its last pass, so idle replicas stay closed.
 * Thread-safe: two callers may compare the same page, and either result is valid.
 */
final class PointMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(PointMonitor.class);

  /** How long a collection is compared before the next one has its turn. */
  private static final Duration TURN = Duration.ofSeconds(1);

  /** The pause after a turn, in multiples of its duration. */
  private static final int PAUSE_FACTOR = 9;

  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  /** How long a switchover compares points before it fences the primary. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration CATCH_UP_TURN = Duration.ofMillis(500);
  private static final int MAX_CONCURRENT_COLLECTIONS = 4;
  private static final Duration ROUND_PAUSE = Duration.ofMillis(100);
  private static final Duration POLL = Duration.ofMillis(10);

  private final Site site;
  private final Remote remote;
  private final Map<UUID, Follower> followers;
  private final BooleanSupplier stopped;
  private final Map<Follower, Map<Optional<ShardKey>, PointScan>> scans = new ConcurrentHashMap<>();

  /**
   * Creates a monitor.
   *
   * @param followers by local collection; the link's driver keeps changing this map
   */
  PointMonitor(Site site, Remote remote, Map<UUID, Follower> followers, BooleanSupplier stopped) {
    this.site = site;
    this.remote = remote;
    this.followers = followers;
    this.stopped = stopped;
  }

  /** Compares the collections in turns, with pauses. Blocks until the monitor is stopped. */
  void run() {
    while (isRunning()) {
      var current = Set.copyOf(followers.values());
      scans.keySet().retainAll(current);
      for (var follower : current) {
        takeTurn(follower);
        // Every second turn goes to an unfinished pass, so that many idle collections do not slow
        // down that of a large one.
        findUnfinished().ifPresent(this::takeTurn);
      }
      pause(MIN_PAUSE);
    }
  }

  private void takeTurn(Follower follower) {
    if (isRunning()) {
      long startNanos = nanos();
      boolean _ =
          tryVisit(follower, (scan, version) -> scan.isDue(version, nanos()), newTimeLimit(TURN));
      long pauseNanos = (nanos() - startNanos) * PAUSE_FACTOR;
      pause(Duration.ofNanos(Math.clamp(pauseNanos, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos())));
    }
  }

  /** Returns the follower of the unfinished pass that has waited longest. */
  private Optional<Follower> findUnfinished() {
    return scans.entrySet().stream()
        .filter(known -> known.getKey().received().isPresent())
        .flatMap(known ->
            known.getValue().values().stream()
                .filter(scan -> !scan.ended())
                .map(scan -> Map.entry(known.getKey(), scan.atNanos())))
        .min(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey);
  }

  /**
   * Compares the shard keys that have changed since their last pass, without pauses, and for at
   * most {@link #CATCH_UP_TIMEOUT}. Blocks.
   */
  void catchUp() {
    var hasTime = newTimeLimit(CATCH_UP_TIMEOUT);
    long sinceNanos = nanos();
    var visits = CompletableFuture.runAsync(() -> catchUp(sinceNanos, hasTime), site.executor());
    while (!visits.isDone() && hasTime.getAsBoolean()) {
      site.pause(POLL);
    }
  }

  /**
   * Visits the collections in short turns until none is behind, so that large ones leave time for
   * the small ones.
   */
  private void catchUp(long sinceNanos, BooleanSupplier hasTime) {
    BiPredicate<PointScan, Version> isDue = (scan, version) -> scan.isBehind(version, sinceNanos);
    Predicate<Follower> isDone =
        follower ->
            !hasTime.getAsBoolean() || tryVisit(follower, isDue, newTimeLimit(CATCH_UP_TURN));
    var left = List.copyOf(followers.values());
    while (!left.isEmpty()) {
      left =
          left.stream()
              .gather(
                  Gatherers.mapConcurrent(
                      MAX_CONCURRENT_COLLECTIONS, one -> Optional.of(one).filter(isDone.negate())))
              .flatMap(Optional::stream)
              .toList();
      pause(left.isEmpty() ? Duration.ZERO : ROUND_PAUSE);
    }
  }

  /**
   * Returns at most one difference per collection. It leaves out a collection whose follower is
   * running a comparison, which will repair it.
   */
  List<Difference> differences() {
    var differences = new ArrayList<Difference>();
    for (var follower : followers.values()) {
      if (follower.progress().comparison() == null) {
        scans.getOrDefault(follower, Map.of()).entrySet().stream()
            .flatMap(scan ->
                Optional.ofNullable(scan.getValue().differing())
                    .map(point -> difference(follower.name(), scan.getKey(), point))
                    .stream())
            .findFirst()
            .ifPresent(differences::add);
      }
    }
    return differences;
  }

  private static Difference difference(String collection, Optional<ShardKey> key, PointId point) {
    return new Difference(
        Difference.Kind.POINTS,
        collection,
        "Collection `%s` differs from its source in point %s%s, and perhaps in others"
            .formatted(
                collection, point, key.map(one -> " of shard key " + one.shown()).orElse("")),
        Remedies.overwrite(collection));
  }

  /**
   * Visits a collection, and logs any failure. Returns true if none of its shard keys is due
   * afterwards.
   */
  private boolean tryVisit(
      Follower follower, BiPredicate<PointScan, Version> isDue, BooleanSupplier hasTime) {
    try {
      return visit(follower, isDue, hasTime);
    } catch (RejectedException e) {
      LOG.debug("Cannot compare collection {} now: {}", follower.name(), StandbyErrors.describe(e));
    } catch (RuntimeException e) {
      if (isRunning()) {
        LOG.warn("Cannot compare collection {} with its source", follower.name(), e);
      }
    }
    return false;
  }

  /**
   * Compares a collection's due shard keys until the time is up, and returns true if none is left.
   * It begins with the key that has waited longest, so that a large or failing one cannot starve
   * the others.
   */
  private boolean visit(
      Follower follower, BiPredicate<PointScan, Version> isDue, BooleanSupplier hasTime) {
    var known = scans.computeIfAbsent(follower, _ -> new ConcurrentHashMap<>());
    if (follower.progress().comparison() != null) {
      known.clear();
    }
    var comparison = new PointComparison(site, remote, follower);
    var versions = comparison.versions();
    known.keySet().retainAll(versions.keySet());
    versions.forEach((key, version) -> known.putIfAbsent(key, PointScan.start(version, nanos())));
    var oldestFirst =
        Map.copyOf(known).entrySet().stream()
            .sorted(Comparator.comparingLong(entry -> entry.getValue().atNanos()))
            .toList();
    boolean isDone = true;
    for (var entry : oldestFirst) {
      var key = entry.getKey();
      var version = versions.get(key);
      if (version == null || !isDue.test(entry.getValue(), version)) {
        continue;
      }
      var scan = entry.getValue().resume(version, nanos());
      known.put(key, scan);
      do {
        var page = comparison.compare(key.orElse(null), scan.after(), scan.limit());
        if (page.differing() != null && scan.differing() == null) {
          LOG.warn("{}", difference(follower.name(), key, page.differing()).description());
        }
        scan = scan.advance(page, version, nanos());
        known.put(key, scan);
        if (!hasTime.getAsBoolean()) {
          return false;
        }
      } while (!scan.ended());
      isDone &= !isDue.test(scan, version);
    }
    return isDone;
  }

  private BooleanSupplier newTimeLimit(Duration time) {
    long startNanos = nanos();
    return () -> isRunning() && site.elapsedSince(startNanos).compareTo(time) < 0;
  }

  /** Sleeps in short steps, so that the thread ends soon after the monitor is stopped. */
  private void pause(Duration time) {
    for (long left = time.toNanos(); left > 0 && isRunning(); left -= MIN_PAUSE.toNanos()) {
      site.scheduler().waitFor(Duration.ofNanos(Math.min(left, MIN_PAUSE.toNanos())));
    }
  }

  private boolean isRunning() {
    return !stopped.getAsBoolean() && !Thread.currentThread().isInterrupted();
  }

  private long nanos() {
    return site.scheduler().nanoTime();
  }
}
