package io.sampo.cluster.standby;

import io.sampo.cluster.api.standby.StandbyStatus;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.standby.LinkStatus.State;
import io.sampo.cluster.standby.remote.Listing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds a {@link LinkStatus} from the catalog and from what the link's driver has observed. */
record StatusReporter(CatalogState catalog, Observed observed, int peers, long nowMillis) {
  /**
   * What only the peer that runs the link knows.
   *
   * @param listing the last listing of the remote
   * @param differences the differences that the listing does not show
   */
  record Observed(
      @Nullable Long peer,
      @Nullable String error,
      @Nullable String switchoverError,
      @Nullable Listing listing,
      Map<UUID, Follower> followers,
      Map<String, LinkDriver.Obstacle> obstacles,
      Map<UUID, StandbyStatus.Unsent> unsent,
      List<Difference> differences) {
    static Observed nothing(@Nullable Long peer, String error) {
      return new Observed(peer, error, null, null, Map.of(), Map.of(), Map.of(), List.of());
    }
  }

  LinkStatus report() {
    var link = StandbyKey.LINK.get(catalog).orElse(null);
    if (link == null) {
      return LinkStatus.PRIMARY;
    }
    var listing = observed.listing();
    Map<String, Listing.Item> listed = listing == null ? Map.of() : listing.byName();
    var stored = FollowedNames.of(catalog, link);
    var selected = (listing == null ? stored : stored.resolve(listing)).link().collections();
    var copies = new TreeMap<String, LinkStatus.Copy>();
    for (var name : selected.isEmpty() ? listed.keySet() : selected) {
      var obstacle = observed.obstacles().get(name);
      var error =
          listed.containsKey(name) || observed.error() != null
              ? null
              : "The remote has no collection of this name";
      copies.put(
          name,
          new LinkStatus.Copy(
              name,
              obstacle != null && obstacle.conflict() ? State.CONFLICT : State.MISSING,
              null,
              0,
              obstacle == null ? error : obstacle.error(),
              null));
    }
    for (var entry : catalog.collections().values()) {
      StandbyRules.role(catalog, entry.uuid())
          .ifPresent(role ->
              copies.put(
                  entry.name(),
                  report(
                      entry, role, link.covers(entry.name()) ? listed.get(entry.name()) : null)));
    }
    // A fenced primary reports no differences from its listing, which may be older than the last
    // changes that the remote has received.
    var comparison =
        Optional.ofNullable(listing)
            .filter(_ -> link.fence() == null)
            .map(known -> new SiteComparison(catalog, link, known, peers));
    var differences = new ArrayList<>(observed.differences());
    comparison.ifPresent(sites -> differences.addAll(sites.differences()));
    differences.sort(Comparator.comparing(Difference::kind).thenComparing(Difference::name));
    return new LinkStatus(
        link.remote(),
        stored.names(),
        link.isSwitching(),
        observed.peer(),
        observed.error(),
        observed.switchoverError(),
        List.copyOf(copies.values()),
        differences,
        comparison.map(SiteComparison::ownCollections).orElse(List.of()));
  }

  private LinkStatus.Copy report(
      CollectionEntry entry, StandbyRole role, Listing.@Nullable Item source) {
    var follower =
        Optional.ofNullable(observed.followers().get(entry.uuid()))
            .filter(found -> found.term() == StandbyRules.writerTerm(catalog, entry.uuid()));
    var obstacle = Optional.ofNullable(observed.obstacles().get(entry.name()));
    var progress =
        follower.map(Follower::progress).or(() -> StandbyKey.checkpoint(entry.uuid()).get(catalog));
    boolean replaced = source != null && !source.id().equals(role.source());
    var state =
        switch (role.state()) {
          case FOLLOWING ->
              replaced
                  ? State.CONFLICT
                  : progress
                          .filter(now -> now.comparison() == null && now.cursor() != null)
                          .isPresent()
                      ? State.FOLLOWING
                      : State.COPYING;
          case FENCED -> State.FENCED;
          case DIVERGED -> State.DIVERGED;
          case STOPPED -> {
            if (!replaced) {
              yield State.STOPPED;
            }
            yield role.isLeftover(entry.uuid()) ? State.DIVERGED : State.CONFLICT;
          }
        };
    return new LinkStatus.Copy(
        entry.name(),
        state,
        progress
            .filter(_ -> role.state() == StandbyRole.State.FOLLOWING)
            // The absolute value, because a date in the future only shows that the clock was set
            // back, not that the copy is current.
            .map(now -> Math.abs(nowMillis - now.syncedMillis()))
            .orElse(null),
        follower.map(Follower::copiedPoints).orElse(0L),
        follower
            .map(Follower::error)
            .or(() -> obstacle.map(LinkDriver.Obstacle::error))
            .orElse(null),
        state == State.DIVERGED ? observed.unsent().get(entry.uuid()) : null);
  }
}
