package io.sampo.cluster.standby;

import io.sampo.cluster.api.standby.StandbyStatus;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.control.job.ClaimedJob;
import io.sampo.cluster.data.feed.ChangeStream;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a standby's link for one term. Each second, it fetches a listing, assigns the collections'
 * roles, and keeps a {@link Follower} running for each followed one. It ends when its peer no
 * longer leads Raft, or the link's term changes.
 */
final class LinkDriver implements ClaimedJob.Worker {
  private static final Logger LOG = LoggerFactory.getLogger(LinkDriver.class);
  private static final Duration LIST_INTERVAL = Duration.ofSeconds(1);
  private static final Duration FENCED_LIST_INTERVAL = Duration.ofMillis(100);

  /** Why one of the remote's collections is not followed. */
  record Obstacle(boolean conflict, String error) {}

  /**
   * What is known of a diverged collection, once its replicas are level.
   *
   * @param role the collection's role at that time; with any other, this record is outdated
   * @param unsent where the export of its writes begins
   * @param definition how following the remote would change its definition
   */
  private record Divergence(
      StandbyRole role, StandbyStatus.Unsent unsent, Optional<Difference> definition) {}

  private final Site site;
  private final Remote remote;
  private final SourceChannel channel;
  private final long term;
  private final Map<UUID, Follower> followers = new ConcurrentHashMap<>();
  private final Map<String, Obstacle> obstacles = new ConcurrentHashMap<>();
  private final Map<UUID, Divergence> diverged = new ConcurrentHashMap<>();
  private final ContentMonitor contentMonitor;
  private final PointMonitor pointMonitor;
  private final AtomicBoolean started = new AtomicBoolean();

  private volatile boolean stopped;
  private volatile @Nullable String error;
  private volatile @Nullable String switchoverError;
  private volatile @Nullable Listing listing;

  /**
   * The last switchover that has failed. It is not tried again while its abort waits to be
   * committed.
   */
  private @Nullable UUID failedSwitchover;

  LinkDriver(Site site, Remote remote, long term) {
    this.site = site;
    this.remote = remote;
    this.term = term;
    channel = new SourceChannel(remote, site);
    contentMonitor = new ContentMonitor(site, remote, followers);
    pointMonitor = new PointMonitor(site, remote, followers, () -> stopped);
  }

  /** Returns true if the link exists and has this driver's term. */
  boolean drives(Optional<StandbyLink> link) {
    return link.filter(found -> found.term() == term).isPresent();
  }

  @Override
  public void tick() {
    if (started.compareAndSet(false, true)) {
      site.executor().execute(this::run);
    }
  }

  @Override
  public void close() {
    stopped = true;
    followers.values().forEach(Follower::stop);
  }

  private void run() {
    try {
      site.executor()
          .execute(() -> contentMonitor.run(() -> Optional.ofNullable(listing), () -> stopped));
      site.executor().execute(pointMonitor::run);
      for (var link = ownLink(); link.isPresent(); link = ownLink()) {
        step(link.get());
        awaitChange(link.get());
      }
    } finally {
      close();
    }
  }

  private Optional<StandbyLink> ownLink() {
    return site.link()
        .filter(link -> link.term() == term && !stopped && !Thread.currentThread().isInterrupted());
  }

  private void awaitChange(StandbyLink link) {
    var interval = link.isSwitching() ? FENCED_LIST_INTERVAL : LIST_INTERVAL;
    site.awaitLink(now -> !now.equals(Optional.of(link)), interval);
  }

  private void step(StandbyLink link) {
    try {
      updateFollowers();
      if (link.takeover() != null) {
        takeOver(link, link.takeover());
      } else {
        mirror(link);
      }
      error = null;
    } catch (RuntimeException e) {
      if (ownLink().equals(Optional.of(link))) {
        if (error == null) {
          LOG.warn(
              "Cannot follow remote {} now, and will retry: {}",
              link.remote(),
              StandbyErrors.describe(e),
              e instanceof RejectedException ? null : e);
        }
        error = StandbyErrors.describe(e);
      }
    }
  }

  private void takeOver(StandbyLink link, UUID id) {
    if (!id.equals(failedSwitchover)) {
      try {
        pointMonitor.catchUp();
        Difference.checkSwitchover(pointMonitor.differences());
        new Takeover(site, remote, channel, link, id, Map.copyOf(followers), () -> stopped).run();
        LOG.info("This cluster has taken over from remote {}, and accepts writes", link.remote());
        return;
      } catch (RuntimeException e) {
        if (stopped) {
          // The next Raft leader runs the switchover again.
          return;
        }
        failedSwitchover = id;
        switchoverError = StandbyErrors.describe(e);
        LOG.warn("Aborting the switchover with remote {}: {}", link.remote(), switchoverError);
      }
    }
    site.commit(link, StandbyKey.LINK.set(link.withTakeover(null)));
  }

  private void mirror(StandbyLink link) {
    var before = site.state();
    // After an error, ask for a full listing: the remote may have been rolled back meanwhile, and
    // have reached the same catalog index by other changes.
    var known = error == null ? listing : null;
    var listed = remote.call(new SourceRequest.ListCollections(known == null ? -1 : known.index()));
    var current = known != null && known.index() == listed.index() ? known : listed;
    listing = current;
    var roles = new RoleAssigner(site, remote, link, current);
    if (link.fence() != null) {
      roles.endFence(link.fence());
      return;
    }
    var followed = FollowedNames.of(site.state(), link).resolve(current);
    if (!followed.link().equals(link)) {
      site.commitAll(link, followed.store());
      return;
    }
    roles.stopOrphans();
    diverged.entrySet().removeIf(one -> !isCurrent(one.getKey(), one.getValue()));
    var sources = current.byName();
    sources.keySet().removeIf(name -> !link.covers(name));
    obstacles.keySet().retainAll(sources.keySet());
    var earlier = known == null ? Map.<String, Listing.Item>of() : known.byName();
    for (var source : sources.values()) {
      if (ownLink().equals(Optional.of(link))) {
        assign(roles, source, earlier.get(source.name()), before)
            .ifPresentOrElse(
                obstacle -> obstacles.put(source.name(), obstacle),
                () -> obstacles.remove(source.name()));
      }
    }
    updateFollowers();
    roles.mirrorAliases();
  }

  private Optional<Obstacle> assign(
      RoleAssigner roles,
      Listing.Item source,
      Listing.@Nullable Item earlier,
      CatalogState before) {
    Optional<Obstacle> obstacle = Optional.empty();
    try {
      // Have the source retain its operations before a follower takes its first cursor. If the API
      // key may not set that, the collection is followed anyway, and the status shows the error.
      if (!source.retains() && isNewOrFollowed(source)) {
        obstacle = requestRetention(source);
      }
      if (!roles.assign(source)) {
        return Optional.of(new Obstacle(true, "This cluster has another collection of this name"));
      }
      site.state().resolve(source.name()).ifPresent(this::follow);
      site.state().resolve(source.name()).ifPresent(entry -> findUnsent(entry, source));
      // Copy the keys' numbers of replicas only if two listings agree. Just after the source's
      // replication factor is lowered, one listing can show extra replicas for every key.
      if (earlier != null && Objects.equals(earlier.keys(), source.keys())) {
        roles.mirrorReplicas(source, before);
      }
      return obstacle;
    } catch (RejectedException e) {
      return Optional.of(new Obstacle(false, StandbyErrors.describe(e)));
    }
  }

  private boolean isNewOrFollowed(Listing.Item source) {
    var entry = site.state().collections().get(source.name());
    return entry == null
        || site.role(entry.uuid()).filter(role -> role.source().equals(source.id())).isPresent();
  }

  private Optional<Obstacle> requestRetention(Listing.Item source) {
    try {
      remote.call(new SourceRequest.Retain(source.id()));
      return Optional.empty();
    } catch (RejectedException e) {
      return Optional.of(
          new Obstacle(
              false,
              "The source lacks sampo_changes, which cannot be set from here. "
                  + StandbyErrors.describe(e)));
    }
  }

  private boolean isCurrent(UUID collection, Divergence divergence) {
    return site.role(collection).equals(Optional.of(divergence.role()));
  }

  private void findUnsent(CollectionEntry entry, Listing.Item source) {
    var role = site.role(entry.uuid()).orElse(null);
    if (role == null
        || role.state() != StandbyRole.State.DIVERGED
        || diverged.containsKey(entry.uuid())) {
      return;
    }
    new ReplicaVersions(site).awaitQuiet(entry.uuid());
    var unsent =
        new StandbyStatus.Unsent(
            new ExportCursors(site)
                .find(entry.uuid(), remote, source)
                .map(cursor -> ChangeStream.cursorOf(entry.name(), cursor))
                .orElse(null));
    var definition = remote.call(new SourceRequest.Describe(source.id()));
    diverged.put(
        entry.uuid(),
        new Divergence(role, unsent, DefinitionComparison.compare(entry, definition)));
  }

  private void updateFollowers() {
    var state = site.state();
    followers.forEach((id, follower) -> {
      if (StandbyRules.writerTerm(state, id) != follower.term()) {
        follower.stop();
        followers.remove(id);
      }
    });
    state.collections().values().forEach(this::follow);
    channel.setFollowers(followers.size());
  }

  private void follow(CollectionEntry entry) {
    if (followers.containsKey(entry.uuid())) {
      return;
    }
    var state = site.state();
    var link = StandbyKey.LINK.get(state).filter(found -> found.term() == term).orElse(null);
    var role = StandbyRules.role(state, entry.uuid()).orElse(null);
    if (link != null && role != null && role.state() == StandbyRole.State.FOLLOWING) {
      var checkpoint =
          StandbyKey.checkpoint(entry.uuid())
              .get(state)
              .orElseGet(() -> Checkpoint.initial(site.clock().millis()));
      var follower =
          new Follower(
              site, channel, entry, role.source(), StandbyRules.term(link, role), checkpoint);
      followers.put(entry.uuid(), follower);
      channel.setFollowers(followers.size());
      site.executor().execute(follower);
    }
  }

  /** Returns the part of the link's status that is not in the catalog. */
  StatusReporter.Observed observed() {
    var known = listing;
    var unsent = new HashMap<UUID, StandbyStatus.Unsent>();
    var differences = new ArrayList<>(contentMonitor.differences());
    var counted =
        differences.stream()
            .filter(one -> one.kind() == Difference.Kind.POINTS)
            .map(Difference::name)
            .collect(Collectors.toSet());
    pointMonitor.differences().stream()
        .filter(one -> !counted.contains(one.name()))
        .forEach(differences::add);
    diverged.forEach((collection, divergence) -> {
      if (isCurrent(collection, divergence)) {
        unsent.put(collection, divergence.unsent());
        divergence.definition().ifPresent(differences::add);
      }
    });
    return new StatusReporter.Observed(
        site.self().value(),
        known == null && error == null ? "The remote has not responded yet" : error,
        switchoverError,
        known,
        followers,
        obstacles,
        unsent,
        differences);
  }
}
