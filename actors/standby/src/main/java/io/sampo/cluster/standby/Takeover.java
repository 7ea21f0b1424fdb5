package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.Promotion;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/**
 * The standby's part in a switchover. It can start over at any point, on any peer, and one commit
 * decides it: the promotion or the abort.
 *
 * @param followers by local collection
 */
record Takeover(
    Site site,
    Remote remote,
    SourceChannel channel,
    StandbyLink link,
    UUID id,
    Map<UUID, Follower> followers,
    BooleanSupplier stopped) {
  /** Bounds how long the primary rejects writes for a switchover that cannot finish. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final int MAX_CONCURRENT_COUNTS = 16;

  /** How long the replicas get to apply the last writes. */
  private static final Duration COUNT_WAIT = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Blocks until this cluster is the primary. The caller aborts the switchover if this throws. */
  void run() {
    long startNanos = site.scheduler().nanoTime();
    channel.setSwitchover(true, null);
    try {
      site.awaitPropagation();
      var listing = fence(startNanos);
      Difference.checkSwitchover(
          site.compare(link, listing).differences().stream()
              .filter(one -> one.kind() == Difference.Kind.COLLECTION || one.remedy() != null)
              .toList());
      checkFollowed(listing);
      channel.setSwitchover(true, id);
      while (!followers.values().stream().allMatch(follower -> follower.isDrainedFor(id))) {
        if (isOver(startNanos)) {
          throw StandbyErrors.unavailable("the standby has not received the last writes in time");
        }
        StandbyWaits.pause(site.scheduler(), POLL);
      }
      new RoleAssigner(site, remote, link, listing).mirrorAliases();
      Difference.checkSwitchover(site.compare(link, listing).differences());
      if (listing.countsPoints()) {
        Difference.checkSwitchover(
            inTime(this::comparePoints, "the points have not been compared in time", startNanos));
      }
      promote();
    } finally {
      channel.setSwitchover(false, null);
    }
  }

  private Listing fence(long startNanos) {
    var copies = new HashMap<UUID, UUID>();
    followers
        .keySet()
        .forEach(own ->
            StandbyRules.role(site.state(), own).ifPresent(role -> copies.put(role.source(), own)));
    var request =
        new SourceRequest.Fence(
            id,
            link.id(),
            link.collections(),
            copies,
            FollowedNames.of(site.state(), link).names());
    while (true) {
      try {
        return inTime(() -> remote.call(request), "its response is still pending", startNanos);
      } catch (RejectedException e) {
        if (!e.rejection().isTransient()) {
          throw e;
        }
        if (isOver(startNanos)) {
          throw StandbyErrors.unavailable(
              "remote `%s` has not confirmed within %d s that it rejects writes: %s"
                  .formatted(link.remote(), TIMEOUT.toSeconds(), StandbyErrors.describe(e)));
        }
        StandbyWaits.pause(site.scheduler(), RETRY_DELAY);
      }
    }
  }

  /** A request waits for each of the remote's URLs in turn, which would outlast the timeout. */
  private <T> T inTime(Supplier<T> requests, String otherwise, long startNanos) {
    var response = CompletableFuture.supplyAsync(requests, site.threads());
    while (!response.isDone()) {
      if (isOver(startNanos)) {
        throw StandbyErrors.unavailable(otherwise);
      }
      StandbyWaits.pause(site.scheduler(), POLL);
    }
    return StandbyWaits.await(response);
  }

  /** A collection may have been created just before the fence. */
  private void checkFollowed(Listing listing) {
    for (var source : listing.collections()) {
      if (link.covers(source.name())
          && (source.follows() == null || !followers.containsKey(source.follows()))) {
        throw StandbyErrors.rejected(
            "collection `%s` is not being followed yet".formatted(source.name()));
      }
    }
  }

  private List<Difference> comparePoints() {
    return followers.keySet().stream()
        .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_COUNTS, this::comparePoints))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Counts can trail the writes, so the digests decide. Both sites are read-only. */
  private Optional<Difference> comparePoints(UUID collection) {
    long startNanos = site.scheduler().nanoTime();
    var counts = unequalCounts(collection);
    while (counts.isPresent() && site.elapsedSince(startNanos).compareTo(COUNT_WAIT) < 0) {
      StandbyWaits.pause(site.scheduler(), RETRY_DELAY);
      counts = unequalCounts(collection);
    }
    return counts.filter(_ -> !hasEqualDigests(collection)).map(PointCounts::difference);
  }

  private Optional<PointCounts> unequalCounts(UUID collection) {
    try {
      return PointCounts.ifUnequal(site, remote, collection);
    } catch (RejectedException _) {
      return Optional.empty(); // a peer of 0.3.0 cannot count, and the feed has delivered all
    }
  }

  private boolean hasEqualDigests(UUID collection) {
    var source = StandbyRules.role(site.state(), collection).orElseThrow().source();
    var own = new StoredPoints(site, collection, null, Reservation.UNLIMITED).digest();
    return own.summary().equals(remote.call(new SourceRequest.GetDigest(source)).summary());
  }

  /** The cursors are taken while no client can write, so the old primary misses nothing. */
  private void promote() {
    site.commitAll(link, followers.keySet().stream().map(new ExportCursors(site)::mark).toList());
    site.commit(
        link,
        StandbyKey.PROMOTION.set(new Promotion(link.id(), id)),
        StandbyKey.SELECTION.remove(),
        StandbyKey.LINK.remove());
  }

  private boolean isOver(long startNanos) {
    return stopped.getAsBoolean() || site.elapsedSince(startNanos).compareTo(TIMEOUT) > 0;
  }
}
