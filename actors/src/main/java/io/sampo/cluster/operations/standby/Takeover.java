package io.sampo.cluster.operations.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.Promotion;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.SwitchoverPoint;
import io.sampo.cluster.operations.standby.remote.Listing;
import io.sampo.cluster.operations.standby.remote.Remote;
import io.sampo.cluster.operations.standby.remote.SourceRequest;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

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

  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Blocks until this cluster is the primary. The caller aborts the switchover if this throws. */
  void run() {
    long startNanos = site.nanoTime().getAsLong();
    channel.setSwitchover(true, null);
    try {
      site.awaitPropagation();
      var listing = fence(startNanos);
      checkFollowed(listing);
      channel.setSwitchover(true, id);
      while (!followers.values().stream().allMatch(follower -> follower.isDrainedFor(id))) {
        if (isOver(startNanos)) {
          throw Site.unavailable("the standby has not received the last writes in time");
        }
        Site.pause(POLL);
      }
      new RoleAssigner(site, remote, link, listing).mirrorAliases();
      promote();
    } finally {
      channel.setSwitchover(false, null);
    }
  }

  private Listing fence(long startNanos) {
    var copies = new HashMap<UUID, UUID>();
    followers
        .keySet()
        .forEach(
            own ->
                StandbyRules.role(site.state(), own)
                    .ifPresent(role -> copies.put(role.source(), own)));
    var request = new SourceRequest.Fence(id, link.id(), link.collections(), copies);
    while (true) {
      try {
        return callInTime(request, startNanos);
      } catch (RejectedException e) {
        if (!e.rejection().isTransient()) {
          throw e;
        }
        if (isOver(startNanos)) {
          throw Site.unavailable(
              "remote `%s` has not confirmed within %d s that it rejects writes: %s"
                  .formatted(link.remote(), TIMEOUT.toSeconds(), Site.describe(e)));
        }
        Site.pause(RETRY_DELAY);
      }
    }
  }

  /** A request waits for each of the remote's URLs in turn, which would outlast the timeout. */
  private Listing callInTime(SourceRequest.Fence request, long startNanos) {
    var response = CompletableFuture.supplyAsync(() -> remote.call(request), site.threads());
    while (!response.isDone()) {
      if (isOver(startNanos)) {
        throw Site.unavailable("its response is still pending");
      }
      Site.pause(POLL);
    }
    return Site.await(response);
  }

  /** A collection may have been created just before the fence. */
  private void checkFollowed(Listing listing) {
    for (var source : listing.collections()) {
      if (link.covers(source.name())
          && (source.follows() == null || !followers.containsKey(source.follows()))) {
        throw Site.rejected("collection `%s` is not being followed yet".formatted(source.name()));
      }
    }
  }

  /** The cursors are taken while no client can write, so the old primary misses nothing. */
  private void promote() {
    var commands = new ArrayList<CatalogCommand>();
    for (var collection : followers.keySet()) {
      commands.add(
          StandbyKey.switchover(collection)
              .set(
                  new SwitchoverPoint(
                      Site.storable(site.feed().head(collection, null).encode()),
                      site.state().index())));
    }
    site.commitAll(link, commands);
    site.commit(
        link, StandbyKey.PROMOTION.set(new Promotion(link.id(), id)), StandbyKey.LINK.remove());
  }

  private boolean isOver(long startNanos) {
    return stopped.getAsBoolean() || site.elapsedSince(startNanos).compareTo(TIMEOUT) > 0;
  }
}
