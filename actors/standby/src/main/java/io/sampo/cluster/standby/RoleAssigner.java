package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.KeptDeletion;
import io.sampo.cluster.control.catalog.StandbyConfigs;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.control.catalog.model.StandbyRole.State;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the roles of the local collections in line with one listing of the remote. Methods block.
 */
record RoleAssigner(Site site, Remote remote, StandbyLink link, Listing listing) {
  private static final Logger LOG = LoggerFactory.getLogger(RoleAssigner.class);

  /**
   * Ends a former primary's fence, once the listing shows the outcome of the switchover. After an
   * abort, the cluster accepts writes again. Otherwise its collections follow the remote, or have
   * diverged if the remote was promoted before it had all writes.
   */
  void endFence(StandbyLink.Fence fence) {
    if (listing.index() < fence.since() || fence.switchover().equals(listing.takeover())) {
      return;
    }
    if (fence.link().equals(listing.link())) {
      site.commit(link, StandbyKey.FENCED_MILLIS.remove(), StandbyKey.LINK.remove());
      LOG.info(
          "Accepting writes again, because remote {} has aborted the switchover", link.remote());
      return;
    }
    var commands = new ArrayList<CatalogCommand>();
    for (var entry : site.state().collections().values()) {
      site.role(entry.uuid())
          .filter(role -> role.state() == State.FENCED)
          .ifPresent(role ->
              commands.addAll(
                  release(entry, role.source(), fence.switchover().equals(listing.promotedBy()))));
    }
    commands.add(StandbyKey.FENCED_MILLIS.remove());
    commands.add(StandbyKey.LINK.set(link.withTakeover(null)));
    site.commitAll(link, commands);
    LOG.info("Remote {} is the primary now", link.remote());
  }

  private List<CatalogCommand> release(CollectionEntry entry, UUID source, boolean drained) {
    var start = drained ? remote.call(new SourceRequest.GetHistory(source)).switchover() : null;
    if (start == null) {
      // The remote may have deleted a collection that had all writes, even since the listing.
      boolean isDeleted =
          drained && remote.list().collections().stream().noneMatch(one -> one.id().equals(source));
      return List.of(setRole(entry, source, isDeleted ? State.STOPPED : State.DIVERGED));
    }
    long index = site.state().index();
    // The lag counts from the fence, because the remote may have accepted writes for a long time
    // before this cluster learns of the outcome.
    long syncedMillis = StandbyKey.FENCED_MILLIS.get(site.state()).orElseGet(site.clock()::millis);
    var checkpoint =
        Checkpoint.after(start, new ReplicaVersions(site).awaitLevel(entry), syncedMillis, index);
    return List.of(
        StandbyKey.checkpoint(entry.uuid()).set(checkpoint),
        setRole(entry, source, State.FOLLOWING));
  }

  /** Changes the roles of the collections whose sources are gone, or no longer selected. */
  void stopOrphans() {
    var sources = listing.collections().stream().map(Listing.Item::id).collect(Collectors.toSet());
    var followed = FollowedNames.of(site.state(), link);
    for (var entry : site.state().collections().values()) {
      site.role(entry.uuid())
          .filter(role -> !(sources.contains(role.source()) && link.covers(entry.name())))
          .ifPresent(role -> stop(entry, role, followed.includes(entry.name())));
    }
  }

  private void stop(CollectionEntry entry, StandbyRole role, boolean selected) {
    if (role.state() == State.FOLLOWING) {
      site.commit(link, setRole(entry, role.source(), State.STOPPED));
      LOG.warn(
          "Collection {} keeps its points, but its source is gone or no longer followed",
          entry.name());
    } else if (role.state() == State.DIVERGED) {
      // Make it a leftover. With its source in the role, it would resume following when that is
      // selected again, which would discard its writes.
      site.commit(link, setRole(entry, entry.uuid(), State.STOPPED));
    } else if (role.isLeftover(entry.uuid()) && !selected) {
      site.commit(link, StandbyKey.role(entry.uuid()).remove());
      LOG.info("Collection {} is not followed, and accepts writes again", entry.name());
    }
  }

  /**
   * Gives a role to the local collection for one of the remote's, and creates it if necessary.
   * Returns false if an unrelated local collection has that name.
   */
  boolean assign(Listing.Item source) {
    var entry = site.state().collections().get(source.name());
    if (entry == null) {
      create(source);
      return true;
    }
    var role = site.role(entry.uuid()).orElse(null);
    if (role != null && KeptDeletion.isSameLineage(role.source(), source.id())) {
      if (role.state() == State.STOPPED && role.source().equals(source.id())) {
        site.commit(link, setRole(entry, source.id(), State.FOLLOWING));
      } else if (role.state() == State.STOPPED) {
        overwrite(entry); // the source's deletion was undone: it has all writes, but a new feed
      }
      return true;
    }
    if (role == null
        ? entry.uuid().equals(source.promotedFrom()) && source.follows() == null
        : role.isLeftover(entry.uuid())) {
      // Keep a checkpoint in this source's feed, because the export needs to know what an earlier
      // link has received from there. Any other checkpoint is removed.
      var key = StandbyKey.checkpoint(entry.uuid());
      site.commit(
          link,
          new ExportCursors(site)
              .checkpointIn(source.id(), entry.uuid())
              .map(key::set)
              .orElseGet(key::remove),
          setRole(entry, source.id(), State.DIVERGED));
      LOG.warn(
          "Collection {} is read-only now, and may have writes that the promoted remote {} lacks",
          entry.name(),
          link.remote());
      return true;
    }
    return false;
  }

  private void create(Listing.Item source) {
    var definition = remote.call(new SourceRequest.Describe(source.id()));
    var creation =
        site.collections()
            .creation(
                source.name(),
                StandbyConfigs.initial(definition.config(), site.membership().known().size()));
    site.commit(
        link,
        creation,
        StandbyKey.role(creation.uuid()).set(site.newRole(link, source.id(), State.FOLLOWING)),
        StandbyKey.checkpoint(creation.uuid()).set(Checkpoint.initial(site.clock().millis())));
    site.await(
        site.collections()
            .usable(source.name(), creation.uuid(), MetadataCommandClient.DEFAULT_TIMEOUT));
    LOG.info("Following collection {} of remote {}", source.name(), link.remote());
  }

  /** Makes a collection follow the remote's of the same name, which replaces its points. */
  void overwrite(CollectionEntry entry) {
    var source = listing.byName().get(entry.name());
    if (source != null && entry.uuid().equals(source.follows())) {
      throw RejectedException.shardUnavailable(
          "remote `%s` has not ended a switchover yet, or follows this cluster"
              .formatted(link.remote()));
    }
    if (source == null || !link.covers(entry.name())) {
      throw RejectedException.badRequest(
          "Remote `%s` has no collection `%s` that this cluster follows"
              .formatted(link.remote(), entry.name()));
    }
    DefinitionMirror.checkCompatible(
        entry, remote.call(new SourceRequest.Describe(source.id())).config());
    var role = site.role(entry.uuid());
    var versions = new ReplicaVersions(site);
    if (role.isEmpty()) {
      versions.checkSettled(entry);
      site.commit(link, setRole(entry, source.id(), State.DIVERGED));
    }
    if (role.stream()
        .allMatch(now -> now.state() == State.DIVERGED || now.isLeftover(entry.uuid()))) {
      versions.awaitQuiet(entry.uuid());
    }
    site.commit(
        link,
        StandbyKey.checkpoint(entry.uuid()).set(Checkpoint.initial(site.clock().millis())),
        setRole(entry, source.id(), State.FOLLOWING));
  }

  void mirrorAliases() {
    site.commitAll(link, new AliasMirror(site.state(), link, listing).commands());
  }

  /** Takes the keys from the catalog {@code before} the listing, which may not know newer ones. */
  void mirrorReplicas(Listing.Item source, CatalogState before) {
    int peers = site.membership().candidates(PeerUse.CALL).size();
    Optional.ofNullable(before.collections().get(source.name()))
        .map(entry -> new ReplicaMirror(entry, source, peers))
        .flatMap(replicas -> replicas.command(site.state()))
        .ifPresent(command -> site.commit(link, command));
  }

  private CatalogCommand setRole(CollectionEntry entry, UUID source, State state) {
    return StandbyKey.role(entry.uuid()).set(site.newRole(link, source, state));
  }
}
