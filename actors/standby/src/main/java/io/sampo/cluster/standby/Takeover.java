package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.StandbyKey;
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
 * The standby's part in a switchover. It has the primary fenced, waits until all followers are
 * drained, compares the sites, and promotes this cluster. One commit decides the outcome, the
 * promotion or the abort, so until then any peer can start over.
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

  /** How long unequal counts are read again, while the replicas apply the last writes. */
  private static final Duration COUNT_WAIT = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Blocks until this cluster is the primary. The caller aborts the switchover if this throws. */
  void run() {
    long startNanos = site.scheduler().nanoTime();
    channel.setSwitchover(true, null);
    try {
      site.awaitPropagation();
      var listing = requestFence(startNanos);
      Difference.checkSwitchover(
          site.compare(link, listing).differences().stream()
              .filter(one -> one.kind() == Difference.Kind.COLLECTION || one.remedy() != null)
              .toList());
      checkFollowed(listing);
      channel.setSwitchover(true, id);
      await(
          () -> followers.values().stream().allMatch(follower -> follower.isDrainedFor(id)),
          "the standby has not received the last writes in time",
          startNanos);
      new RoleAssigner(site, remote, link, listing).mirrorAliases();
      Difference.checkSwitchover(site.compare(link, listing).differences());
      Difference.checkSwitchover(
          callInTime(this::comparePoints, "the points have not been compared in time", startNanos));
      promote();
    } finally {
      channel.setSwitchover(false, null);
    }
  }

  private Listing requestFence(long startNanos) {
    var copies = new HashMap<UUID, UUID>();
    followers
        .keySet()
        .forEach(own -> site.role(own).ifPresent(role -> copies.put(role.source(), own)));
    var request =
        new SourceRequest.Fence(
            id,
            link.id(),
            link.collections(),
            copies,
            FollowedNames.of(site.state(), link).names());
    while (true) {
      try {
        return callInTime(() -> remote.call(request), "its response is still pending", startNanos);
      } catch (RejectedException e) {
        if (!e.rejection().isTransient()) {
          throw e;
        }
        if (isOver(startNanos)) {
          throw RejectedException.shardUnavailable(
              "remote `%s` has not confirmed within %d s that it rejects writes: %s"
                  .formatted(link.remote(), TIMEOUT.toSeconds(), StandbyErrors.describe(e)));
        }
        site.pause(RETRY_DELAY);
      }
    }
  }

  /**
   * Runs requests on another thread, and fails with {@code otherwise} at the switchover's timeout.
   * A request alone could outlast that, because it waits for each of the remote's URLs in turn.
   */
  private <T> T callInTime(Supplier<T> requests, String otherwise, long startNanos) {
    var response = CompletableFuture.supplyAsync(requests, site.executor());
    await(response::isDone, otherwise, startNanos);
    return site.await(response);
  }

  private void await(BooleanSupplier condition, String otherwise, long startNanos) {
    while (!condition.getAsBoolean()) {
      if (isOver(startNanos)) {
        throw RejectedException.shardUnavailable(otherwise);
      }
      site.pause(POLL);
    }
  }

  /**
   * Fails if a selected collection of the remote has no follower. It may have been created just
   * before the fence.
   */
  private void checkFollowed(Listing listing) {
    for (var source : listing.collections()) {
      if (link.covers(source.name())
          && (source.follows() == null || !followers.containsKey(source.follows()))) {
        throw RejectedException.badRequest(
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

  /**
   * Returns a difference if a collection's counts stay unequal and its digests differ too. Counts
   * alone can lag behind the writes, while digests are exact now that both sites are read-only.
   */
  private Optional<Difference> comparePoints(UUID collection) {
    long startNanos = site.scheduler().nanoTime();
    var counts = unequalCounts(collection);
    while (counts.isPresent() && site.elapsedSince(startNanos).compareTo(COUNT_WAIT) < 0) {
      site.pause(RETRY_DELAY);
      counts = unequalCounts(collection);
    }
    return counts.filter(_ -> !hasEqualDigests(collection)).map(PointCounts::difference);
  }

  private Optional<PointCounts> unequalCounts(UUID collection) {
    try {
      return PointCounts.ifUnequal(site, remote, collection);
    } catch (RejectedException _) {
      // The counts are only a second check, because the feed has delivered every write.
      return Optional.empty();
    }
  }

  private boolean hasEqualDigests(UUID collection) {
    var source = site.role(collection).orElseThrow().source();
    var own = new StoredPoints(site, collection, null, Reservation.UNLIMITED).digest();
    return own.summary().equals(remote.call(new SourceRequest.GetDigest(source)).summary());
  }

  /**
   * Records the end of each collection's feed, and then makes this cluster writable. The old
   * primary follows from those cursors, and misses nothing, because no client can write before they
   * are taken.
   */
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
