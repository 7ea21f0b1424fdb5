package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.storage.model.RejectedException;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The primary's part in a switchover. It makes the primary a standby of the other cluster, with all
 * collections in the role {@code FENCED}. The {@link RoleAssigner} ends that role when the other
 * cluster has committed the outcome.
 */
record PrimaryFence(Site site, Map<String, Remote> remotes) {
  private static final Logger LOG = LoggerFactory.getLogger(PrimaryFence.class);

  /** Returns the id of the switchover for which a collection is fenced, if it is. */
  Optional<UUID> findSwitchover(UUID collection) {
    var state = site.state();
    return StandbyRules.role(state, collection)
        .filter(role -> role.state() == StandbyRole.State.FENCED)
        .flatMap(_ -> StandbyKey.LINK.get(state))
        .map(StandbyLink::fence)
        .map(StandbyLink.Fence::switchover);
  }

  /**
   * Fences the requested collections, and returns a listing once their replicas are level. It can
   * be repeated.
   */
  Listing raise(SourceRequest.Fence request) {
    site.checkDisks();
    var versions = new ReplicaVersions(site);
    if (site.link().isEmpty()) {
      request.copies().keySet().forEach(id -> versions.checkSettled(site.entry(id)));
      var link = reverseLink(request);
      var fence = new ArrayList<>(new FollowedNames(link, request.names()).store());
      fence.addFirst(StandbyKey.FENCED_MILLIS.set(site.clock().millis()));
      site.commitAll(null, fence);
      LOG.info("Rejecting writes for a switchover to remote {}", link.remote());
    }
    var link =
        site.link()
            .orElseThrow(() -> RejectedException.shardUnavailable("the switchover has just ended"));
    if (link.fence() == null) {
      throw RejectedException.badRequest(
          "this cluster is itself a standby, of `%s`".formatted(link.remote()));
    }
    if (!link.fence().switchover().equals(request.switchover())) {
      throw RejectedException.shardUnavailable("an earlier switchover has not ended here yet");
    }
    var commands = new ArrayList<CatalogCommand>();
    request
        .copies()
        .forEach((own, copy) -> {
          if (findSwitchover(site.entry(own).uuid()).isEmpty()) {
            commands.add(StandbyKey.checkpoint(own).remove());
            commands.add(
                StandbyKey.role(own).set(site.newRole(link, copy, StandbyRole.State.FENCED)));
          }
        });
    site.commitAll(link, commands);
    request.copies().keySet().forEach(versions::awaitQuiet);
    return Listing.of(site.state(), -1);
  }

  /**
   * Returns the link by which this cluster will follow the standby. It looks for the standby among
   * the configured remotes, which also proves that this cluster can reach it.
   */
  private StandbyLink reverseLink(SourceRequest.Fence request) {
    var errors = new StringBuilder();
    for (var remote : remotes.entrySet()) {
      Listing listing;
      try {
        listing = remote.getValue().list();
      } catch (RejectedException e) {
        errors.append(". ").append(StandbyErrors.describe(e));
        continue;
      }
      if (request.switchover().equals(listing.takeover())) {
        return new StandbyLink(
            site.ids().get(),
            remote.getKey(),
            request.collections(),
            site.newTerm(),
            null,
            new StandbyLink.Fence(request.switchover(), request.link(), listing.index()));
      }
    }
    throw RejectedException.badRequest(
        "the primary cannot follow the standby, because none of the `remotes` in its configuration reaches it"
            + errors);
  }
}
