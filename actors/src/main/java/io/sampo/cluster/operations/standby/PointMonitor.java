package io.sampo.cluster.operations.standby;

import io.sampo.cluster.operations.standby.remote.Remote;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the points of the followed collections in the background, and before a switchover. It
 * reads no shard key that is unchanged since its last pass, so idle replicas stay closed.
 * Thread-safe: two callers may repeat a page, and either result is valid.
 */
final class PointMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(PointMonitor.class);

  /** How long a collection is compared before the next one has its turn. */
  private static final Duration TURN = Duration.ofSeconds(1);

  /** The pause after a turn, in multiples of its duration. */
  private static final int PAUSE_FACTOR = 9;

  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  /** How long a switchover compares, while the primary still accepts writes. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  private static final int MAX_CONCURRENT_COLLECTIONS = 4;
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final Duration POLL = Duration.ofMillis(10);

  private final Site site;
  private final Remote remote;
  private final Map<UUID, Follower> followers;
  private final BooleanSupplier isSupported;
  private final BooleanSupplier stopped;
  private final Map<Follower, Map<Optional<ShardKey>, PointScan>> scans = new ConcurrentHashMap<>();

  /**
   * Creates a monitor for a map that changes, of the followers by local collection.
   *
   * @param isSupported false while the remote's release is unknown, or is 0.3.0
   */
  PointMonitor(
      Site site,
      Remote remote,
      Map<UUID, Follower> followers,
      BooleanSupplier isSupported,
      BooleanSupplier stopped) {
    this.site = site;
    this.remote = remote;
    this.followers = followers;
    this.isSupported = isSupported;
    this.stopped = stopped;
  }

  /** Blocks until it is stopped. */
  void run() {
    while (isRunning()) {
      var current = Set.copyOf(followers.values());
      scans.keySet().retainAll(current);
      for (var follower : current) {
        if (isRunning() && isSupported.getAsBoolean()) {
          long startNanos = nanos();
          boolean _ = tryVisit(follower, false, during(TURN));
          long pauseNanos = (nanos() - startNanos) * PAUSE_FACTOR;
          pause(Duration.ofNanos(Math.clamp(pauseNanos, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos())));
        }
      }
      pause(MIN_PAUSE);
    }
  }

  /** Compares what has changed without a pause, as far as a limited time allows. Blocks. */
  void catchUp() {
    if (!isSupported.getAsBoolean()) {
      return;
    }
    var hasTime = during(CATCH_UP_TIMEOUT);
    var visits =
        CompletableFuture.supplyAsync(
            () ->
                followers.values().stream()
                    .gather(
                        Gatherers.mapConcurrent(
                            MAX_CONCURRENT_COLLECTIONS, follower -> catchUp(follower, hasTime)))
                    .toList(),
            site.threads());
    while (!visits.isDone() && hasTime.getAsBoolean()) {
      Site.pause(POLL);
    }
  }

  private Follower catchUp(Follower follower, BooleanSupplier hasTime) {
    while (hasTime.getAsBoolean() && !tryVisit(follower, true, hasTime)) {
      pause(RETRY_DELAY);
    }
    return follower;
  }

  /** Returns at most one difference per collection, and none of one that is being repaired. */
  List<Difference> differences() {
    var differences = new ArrayList<Difference>();
    for (var follower : followers.values()) {
      if (follower.progress().comparison() == null) {
        scans.getOrDefault(follower, Map.of()).entrySet().stream()
            .flatMap(
                scan ->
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

  private boolean tryVisit(Follower follower, boolean urgent, BooleanSupplier hasTime) {
    try {
      visit(follower, urgent, hasTime);
      return true;
    } catch (RejectedException e) {
      LOG.debug("Cannot compare collection {} now: {}", follower.name(), Site.describe(e));
    } catch (RuntimeException e) {
      if (isRunning()) {
        LOG.warn("Cannot compare collection {} with its source", follower.name(), e);
      }
    }
    return false;
  }

  /** Begins with the key that has waited longest, so a large or failing one delays no other. */
  private void visit(Follower follower, boolean urgent, BooleanSupplier hasTime) {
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
    for (var entry : oldestFirst) {
      var key = entry.getKey();
      var version = versions.get(key);
      if (version == null || !entry.getValue().isDue(version, urgent, nanos())) {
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
          return;
        }
      } while (!scan.ended());
    }
  }

  private BooleanSupplier during(Duration time) {
    long startNanos = nanos();
    return () -> isRunning() && site.elapsedSince(startNanos).compareTo(time) < 0;
  }

  /** Sleeps in steps, so that it ends soon after a stop. */
  private void pause(Duration time) {
    for (long left = time.toNanos(); left > 0 && isRunning(); left -= MIN_PAUSE.toNanos()) {
      LockSupport.parkNanos(Math.min(left, MIN_PAUSE.toNanos()));
    }
  }

  private boolean isRunning() {
    return !stopped.getAsBoolean() && !Thread.currentThread().isInterrupted();
  }

  private long nanos() {
    return site.nanoTime().getAsLong();
  }
}
