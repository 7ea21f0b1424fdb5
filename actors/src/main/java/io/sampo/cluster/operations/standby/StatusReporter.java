package io.sampo.cluster.operations.standby;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.operations.standby.StandbyStatus.State;
import io.sampo.cluster.operations.standby.remote.Listing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds a {@link StandbyStatus} from the catalog and from what the link's driver has observed. */
record StatusReporter(CatalogState catalog, Observed observed, long nowMillis) {
  /**
   * What only the peer that runs the link knows.
   *
   * @param listed the remote's collections by name
   */
  record Observed(
      @Nullable Long peer,
      @Nullable String error,
      @Nullable String switchoverError,
      Map<String, Listing.Item> listed,
      Map<UUID, Follower> followers,
      Map<String, LinkDriver.Obstacle> obstacles,
      Map<UUID, StandbyStatus.Unsent> unsent) {
    static Observed nothing(@Nullable Long peer, String error) {
      return new Observed(peer, error, null, Map.of(), Map.of(), Map.of(), Map.of());
    }
  }

  StandbyStatus report() {
    var link = StandbyKey.LINK.get(catalog).orElse(null);
    if (link == null) {
      return StandbyStatus.PRIMARY;
    }
    var copies = new TreeMap<String, StandbyStatus.Copy>();
    for (var name :
        link.collections().isEmpty() ? observed.listed().keySet() : link.collections()) {
      var obstacle = observed.obstacles().get(name);
      var error =
          observed.listed().containsKey(name) || observed.error() != null
              ? null
              : "The remote has no collection of this name";
      copies.put(
          name,
          new StandbyStatus.Copy(
              name,
              obstacle != null && obstacle.conflict() ? State.CONFLICT : State.MISSING,
              null,
              0,
              obstacle == null ? error : obstacle.error(),
              null));
    }
    for (var entry : catalog.collections().values()) {
      StandbyRules.role(catalog, entry.uuid())
          .ifPresent(role -> copies.put(entry.name(), report(link, entry, role)));
    }
    return new StandbyStatus(
        link.remote(),
        link.collections(),
        link.isSwitching(),
        observed.peer(),
        observed.error(),
        observed.switchoverError(),
        List.copyOf(copies.values()));
  }

  private StandbyStatus.Copy report(StandbyLink link, CollectionEntry entry, StandbyRole role) {
    var follower =
        Optional.ofNullable(observed.followers().get(entry.uuid()))
            .filter(found -> found.term() == StandbyRules.writerTerm(catalog, entry.uuid()));
    var obstacle = Optional.ofNullable(observed.obstacles().get(entry.name()));
    var progress =
        follower.map(Follower::progress).or(() -> StandbyKey.checkpoint(entry.uuid()).get(catalog));
    var source = link.covers(entry.name()) ? observed.listed().get(entry.name()) : null;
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
          case STOPPED -> replaced ? State.CONFLICT : State.STOPPED;
        };
    return new StandbyStatus.Copy(
        entry.name(),
        state,
        progress
            .filter(_ -> role.state() == StandbyRole.State.FOLLOWING)
            .map(now -> Math.max(0, nowMillis - now.syncedMillis()))
            .orElse(null),
        follower.map(Follower::copiedPoints).orElse(0L),
        follower
            .map(Follower::error)
            .or(() -> obstacle.map(LinkDriver.Obstacle::error))
            .orElse(null),
        state == State.DIVERGED ? observed.unsent().get(entry.uuid()) : null);
  }
}
