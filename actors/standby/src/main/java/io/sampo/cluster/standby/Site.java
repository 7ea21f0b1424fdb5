package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.collection.CatalogBackedCollectionsApi;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.write.StampedWriter;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.CommitVerifier;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The services of this peer that a standby or a source needs. Methods block.
 *
 * @param raftLeader returns the Raft leader, which is the peer that runs the followers
 * @param executor starts a cheap thread for each task
 */
public record Site(
    PeerId self,
    Catalog catalog,
    MetadataCommandClient metadata,
    ClusterMembershipView membership,
    Supplier<Optional<PeerId>> raftLeader,
    RoutingTable routes,
    CatalogBackedCollectionsApi collections,
    StampedWriter writer,
    OperationFeed feed,
    CommitVerifier commitVerifier,
    PeerClient peerClient,
    InstantSource clock,
    Scheduler scheduler,
    Supplier<UUID> ids,
    Executor executor) {
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(4);

  CatalogState state() {
    return catalog.state();
  }

  Optional<StandbyLink> link() {
    return StandbyKey.LINK.get(state());
  }

  Optional<StandbyRole> role(UUID collection) {
    return StandbyRules.role(state(), collection);
  }

  CollectionEntry entry(UUID collection) {
    return state()
        .collection(collection)
        .orElseThrow(() -> RejectedException.notFound("The collection was deleted"));
  }

  SiteComparison compare(StandbyLink link, Listing listing) {
    return new SiteComparison(state(), link, listing, membership.known().size());
  }

  LinkStatus report(StatusReporter.Observed observed) {
    return new StatusReporter(state(), observed, membership.known().size(), clock.millis())
        .report();
  }

  /**
   * Returns a random positive number as a link's new term. Terms are only compared for equality.
   */
  long newTerm() {
    return (ids.get().getLeastSignificantBits() >>> 1) | 1;
  }

  /**
   * Returns a role with the present catalog index, which fences the collection's earlier followers.
   */
  StandbyRole newRole(StandbyLink link, UUID source, StandbyRole.State state) {
    return new StandbyRole(link.id(), source, state, state().index());
  }

  /**
   * Rejects a change of roles while hung disks keep this cluster from committing it. Its commit
   * would time out, and then take effect whenever the disks return.
   */
  void checkDisks() {
    var hung = membership.voters().stream().filter(membership::hasHungDisk).findFirst();
    if (hung.isPresent() && !membership.hasHealthyMajority()) {
      throw RejectedException.badRequest(
          "The disk of peer %s hangs, so its cluster cannot change its role".formatted(hung.get()));
    }
  }

  /** Commits the commands as one change, unless the link differs from {@code expected}. */
  void commit(@Nullable StandbyLink expected, CatalogCommand... commands) {
    await(
        metadata.execute(
            new CatalogCommand.ChangeStandby(expected, null, 0, List.of(commands)), null));
  }

  /** Commits the commands in as few changes as their size allows. */
  void commitAll(@Nullable StandbyLink expected, List<CatalogCommand> commands) {
    CommandSizes.split(commands)
        .forEach(part -> commit(expected, part.toArray(CatalogCommand[]::new)));
  }

  /** Wraps a follower's commands, so that the coordinator rejects them once its term has ended. */
  CatalogCommand inTerm(UUID collection, long term, List<CatalogCommand> commands) {
    return new CatalogCommand.ChangeStandby(link().orElse(null), collection, term, commands);
  }

  /** Commits a follower's commands, in as few changes as their size allows. */
  void commitInTerm(UUID collection, long term, List<CatalogCommand> commands) {
    for (var part : CommandSizes.split(commands)) {
      await(metadata.execute(inTerm(collection, term, part), null));
    }
  }

  /** Waits until the link, or its absence, meets a condition. Returns false after the limit. */
  boolean awaitLink(Predicate<Optional<StandbyLink>> condition, Duration limit) {
    var reached = catalog.await(state -> condition.test(StandbyKey.LINK.get(state)), limit);
    return await(reached.handle((_, failure) -> failure == null));
  }

  /** Waits, for a limited time, until the live peers have this peer's metadata. */
  void awaitPropagation() {
    await(membership.awaitCatalog(state().index(), PROPAGATION_TIMEOUT).exceptionally(_ -> null));
  }

  /** Sleeps, and fails if the thread is interrupted. */
  void pause(Duration time) {
    scheduler.waitFor(time);
    if (Thread.currentThread().isInterrupted()) {
      throw RejectedException.shardUnavailable("this peer is stopping");
    }
  }

  /** Joins a stage, and fails only with a {@link RejectedException}. */
  <T> T await(CompletionStage<T> stage) {
    try {
      return Futures.join(stage);
    } catch (CompletionException e) {
      var cause = Futures.cause(e);
      throw cause instanceof RejectedException rejected
          ? rejected
          : RejectedException.shardUnavailable(cause.toString());
    }
  }

  Duration elapsedSince(long startNanos) {
    return Duration.ofNanos(scheduler.nanoTime() - startNanos);
  }

  /** Returns a time for measuring durations, which no step of the clock affects. */
  long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime());
  }
}
