package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for differences between the sites that a listing does not show, and visits one followed
 * collection per second. If its follower works, the definitions are equal, so the monitor compares
 * the numbers of points. If its follower fails, the monitor compares the definitions.
 */
final class ContentMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ContentMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The minimum time between two visits of a collection. */
  private static final Duration ROUND_PAUSE = Duration.ofSeconds(3);

  /**
   * A difference that a visit has found. It is reported only if the next visit finds the same one
   * and no operation has arrived in between, which shows that it is not just the follower's lag.
   */
  private record Finding(
      Follower follower,
      long atMillis,
      Map<ShardLog, VersionVector> received,
      Difference what,
      boolean confirmed) {
    boolean holds() {
      return confirmed && (what.kind() != Difference.Kind.DEFINITION || follower.error() != null);
    }
  }

  private final Site site;
  private final Remote remote;
  private final Map<UUID, Follower> followers;
  private final Map<UUID, Finding> findings = new ConcurrentHashMap<>();

  /**
   * Creates a monitor.
   *
   * @param followers by local collection; the link's driver keeps changing this map
   */
  ContentMonitor(Site site, Remote remote, Map<UUID, Follower> followers) {
    this.site = site;
    this.remote = remote;
    this.followers = followers;
  }

  /** Visits the collections in turn. Blocks until {@code stopped} returns true. */
  void run(Supplier<Optional<Listing>> listing, BooleanSupplier stopped) {
    BooleanSupplier running =
        () -> !stopped.getAsBoolean() && !Thread.currentThread().isInterrupted();
    while (running.getAsBoolean()) {
      findings.keySet().retainAll(followers.keySet());
      for (var collection : List.copyOf(followers.keySet())) {
        var follower = followers.get(collection);
        if (follower != null && running.getAsBoolean()) {
          try {
            listing.get().ifPresent(known -> visit(collection, follower, known));
          } catch (RejectedException e) {
            LOG.debug(
                "Cannot compare collection {} now: {}", collection, StandbyErrors.describe(e));
          }
          site.scheduler().waitFor(INTERVAL);
        }
      }
      site.scheduler().waitFor(ROUND_PAUSE);
    }
  }

  List<Difference> differences() {
    return findings.entrySet().stream()
        .filter(one -> one.getValue().follower().equals(followers.get(one.getKey())))
        .map(Map.Entry::getValue)
        .filter(Finding::holds)
        .map(Finding::what)
        .toList();
  }

  private void visit(UUID collection, Follower follower, Listing listing) {
    var before = follower.progress();
    var found = find(collection, follower, listing).orElse(null);
    if (found == null) {
      findings.remove(collection);
      return;
    }
    var earlier = findings.get(collection);
    var now = follower.progress();
    if (earlier == null
        || !earlier.follower().equals(follower)
        || !earlier.what().equals(found)
        || !earlier.received().equals(received(now))) {
      findings.put(
          collection, new Finding(follower, site.clock().millis(), received(before), found, false));
    } else if (found.kind() == Difference.Kind.DEFINITION
        || now.syncedMillis() > earlier.atMillis()) {
      findings.put(
          collection, new Finding(follower, earlier.atMillis(), earlier.received(), found, true));
    }
  }

  private static Map<ShardLog, VersionVector> received(Checkpoint progress) {
    var cursor = progress.cursor();
    return cursor == null ? Map.of() : FeedCursor.decode(cursor).positions();
  }

  private Optional<Difference> find(UUID collection, Follower follower, Listing listing) {
    if (follower.error() == null) {
      return follower.progress().comparison() == null
          ? PointCounts.ifUnequal(site, remote, collection).map(PointCounts::difference)
          : Optional.empty();
    }
    var entry = site.entry(collection);
    return Optional.ofNullable(listing.byName().get(entry.name()))
        .map(source -> remote.call(new SourceRequest.Describe(source.id())))
        .flatMap(source -> DefinitionComparison.compare(entry, source));
  }
}
