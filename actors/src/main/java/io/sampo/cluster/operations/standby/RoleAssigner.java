package io.sampo.cluster.operations.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyConfigs;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole.State;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.operations.standby.remote.Listing;
import io.sampo.cluster.operations.standby.remote.Remote;
import io.sampo.cluster.operations.standby.remote.SourceRequest;
import io.sampo.storage.model.AliasAction;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the roles of the local collections in line with one listing of the remote. Methods block.
 */
record RoleAssigner(Site site, Remote remote, StandbyLink link, Listing listing) {
  private static final Logger LOG = LoggerFactory.getLogger(RoleAssigner.class);

  /** Ends the wait of a fenced primary, once the listing shows how the switchover has ended. */
  void resolve(StandbyLink.Fence fence) {
    if (listing.index() < fence.since() || fence.switchover().equals(listing.takeover())) {
      return;
    }
    if (fence.link().equals(listing.link())) {
      site.commit(link, StandbyKey.LINK.remove());
      LOG.info(
          "Accepting writes again, because remote {} has aborted the switchover", link.remote());
      return;
    }
    var commands = new ArrayList<CatalogCommand>();
    for (var entry : site.state().collections().values()) {
      StandbyRules.role(site.state(), entry.uuid())
          .filter(role -> role.state() == State.FENCED)
          .ifPresent(
              role ->
                  commands.addAll(
                      release(
                          entry, role.source(), fence.switchover().equals(listing.promotedBy()))));
    }
    commands.add(StandbyKey.LINK.set(link.withTakeover(null)));
    site.commitAll(link, commands);
    LOG.info("Remote {} is the primary now", link.remote());
  }

  private List<CatalogCommand> release(CollectionEntry entry, UUID source, boolean drained) {
    var start = drained ? remote.call(new SourceRequest.GetHistory(source)).switchover() : null;
    if (start == null) {
      return List.of(setRole(entry, source, State.DIVERGED));
    }
    long index = site.state().index();
    var checkpoint =
        Checkpoint.after(
            start, new ReplicaVersions(site).awaitLevel(entry), site.clock().millis(), index);
    return List.of(
        StandbyKey.checkpoint(entry.uuid()).set(checkpoint),
        setRole(entry, source, State.FOLLOWING));
  }

  /** Stops the followers whose sources are gone, or no longer selected. */
  void stopOrphans() {
    var sources = listing.collections().stream().map(Listing.Item::id).collect(Collectors.toSet());
    for (var entry : site.state().collections().values()) {
      StandbyRules.role(site.state(), entry.uuid())
          .filter(
              role ->
                  role.state() == State.FOLLOWING
                      && !(sources.contains(role.source()) && link.covers(entry.name())))
          .ifPresent(
              role -> {
                site.commit(link, setRole(entry, role.source(), State.STOPPED));
                LOG.warn(
                    "Collection {} keeps its points, but its source is gone or no longer followed",
                    entry.name());
              });
    }
  }

  /** Starts following one of the remote's collections. Returns false if another has its name. */
  boolean assign(Listing.Item source) {
    var entry = site.state().collections().get(source.name());
    if (entry == null) {
      create(source);
      return true;
    }
    var role = StandbyRules.role(site.state(), entry.uuid()).orElse(null);
    if (role != null && role.source().equals(source.id())) {
      if (role.state() == State.STOPPED) {
        site.commit(link, setRole(entry, source.id(), State.FOLLOWING));
      }
      return true;
    }
    if (role == null && entry.uuid().equals(source.promotedFrom()) && source.follows() == null) {
      site.commit(
          link,
          StandbyKey.checkpoint(entry.uuid()).remove(),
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
        site.apis()
            .collections()
            .creation(
                source.name(),
                StandbyConfigs.initial(definition.config(), site.peers().known().size()));
    site.commit(
        link,
        creation,
        StandbyKey.role(creation.uuid()).set(site.newRole(link, source.id(), State.FOLLOWING)),
        StandbyKey.checkpoint(creation.uuid()).set(Checkpoint.initial(site.clock().millis())));
    Site.await(
        site.apis()
            .collections()
            .usable(source.name(), creation.uuid(), MetadataCommandClient.DEFAULT_TIMEOUT));
    LOG.info("Following collection {} of remote {}", source.name(), link.remote());
  }

  /** Makes a collection follow the remote's of the same name, which replaces its points. */
  void overwrite(CollectionEntry entry) {
    var source = listing.byName().get(entry.name());
    if (source == null || !link.covers(entry.name()) || entry.uuid().equals(source.follows())) {
      throw Site.rejected(
          "Remote `%s` has no collection `%s` that this cluster follows"
              .formatted(link.remote(), entry.name()));
    }
    DefinitionMirror.checkCompatible(
        entry, remote.call(new SourceRequest.Describe(source.id())).config());
    var role = StandbyRules.role(site.state(), entry.uuid());
    var versions = new ReplicaVersions(site);
    if (role.isEmpty()) {
      versions.checkSettled(entry);
      site.commit(link, setRole(entry, source.id(), State.DIVERGED));
    }
    if (role.stream().allMatch(now -> now.state() == State.DIVERGED)) {
      versions.awaitQuiet(entry.uuid());
    }
    site.commit(
        link,
        StandbyKey.checkpoint(entry.uuid()).set(Checkpoint.initial(site.clock().millis())),
        setRole(entry, source.id(), State.FOLLOWING));
  }

  /**
   * Copies the aliases of the followed collections, and leaves those of other collections alone.
   */
  void mirrorAliases() {
    var state = site.state();
    var commands = new ArrayList<CatalogCommand>();
    state
        .aliases()
        .forEach(
            (alias, target) -> {
              var wanted = listing.aliases().get(alias);
              if (isFollowed(state, target) && (wanted == null || !link.covers(wanted))) {
                commands.add(
                    new CatalogCommand.ChangeAliases(List.of(new AliasAction.Delete(alias))));
              }
            });
    listing
        .aliases()
        .forEach(
            (alias, target) -> {
              if (isFollowed(state, target) && mayPoint(state, alias, target)) {
                commands.add(
                    new CatalogCommand.ChangeAliases(
                        List.of(new AliasAction.Create(target, alias))));
              }
            });
    site.commitAll(link, commands);
  }

  /** An alias in use moves only to a collection that has all its points. */
  private static boolean mayPoint(CatalogState state, String alias, String target) {
    return state
        .resolve(alias)
        .map(
            now ->
                !now.name().equals(alias)
                    && !now.name().equals(target)
                    && StandbyRules.role(state, now.uuid()).isPresent()
                    && state
                        .resolve(target)
                        .flatMap(entry -> StandbyKey.checkpoint(entry.uuid()).get(state))
                        .filter(checkpoint -> checkpoint.comparison() == null)
                        .isPresent())
        .orElse(true);
  }

  private static boolean isFollowed(CatalogState state, String collection) {
    var entry = state.collections().get(collection);
    return entry != null && StandbyRules.writerTerm(state, entry.uuid()) != 0;
  }

  private CatalogCommand setRole(CollectionEntry entry, UUID source, State state) {
    return StandbyKey.role(entry.uuid()).set(site.newRole(link, source, state));
  }
}
