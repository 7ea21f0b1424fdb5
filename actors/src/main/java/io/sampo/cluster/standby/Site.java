package io.sampo.cluster.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.PeerBroadcastClient;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.data.collection.CatalogBackedCollectionsApi;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.write.StampedWriter;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.runtime.Futures;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.CommitVerifier;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This peer's services, as a standby and a source use them. Methods block.
 *
 * @param raftLeader the peer that runs the followers
 * @param threads starts a cheap thread for each task
 */
public record Site(
    PeerId self,
    Catalog catalog,
    MetadataCommandClient metadata,
    ClusterMembershipView peers,
    Supplier<Optional<PeerId>> raftLeader,
    RoutingTable routes,
    CatalogBackedCollectionsApi collections,
    StampedWriter stamped,
    OperationFeed feed,
    CommitVerifier replicas,
    PeerBroadcastClient queries,
    InstantSource clock,
    LongSupplier nanoTime,
    Supplier<UUID> ids,
    Executor threads) {
  /** What fits an entry of the Raft log, beside the other fields of a command. */
  private static final int MAX_PACKED_BYTES = RaftGroup.MAX_OPERATION_BYTES * 3 / 4;

  /** Leaves room for the link in a command. */
  private static final int MAX_CURSOR_CHARS = 512 << 10;

  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(4);

  CatalogState state() {
    return catalog.state();
  }

  Optional<StandbyLink> link() {
    return StandbyKey.LINK.get(state());
  }

  CollectionEntry entry(UUID collection) {
    return state()
        .collection(collection)
        .orElseThrow(
            () -> new RejectedException(new Rejection.NotFound("The collection was deleted")));
  }

  SiteComparison compare(StandbyLink link, Listing listing) {
    return new SiteComparison(state(), link, listing, peers.known().size());
  }

  /** Returns a positive number for a link's term. */
  long newTerm() {
    return (ids.get().getLeastSignificantBits() >>> 1) | 1;
  }

  /** Returns a role that no earlier follower of the collection has had. */
  StandbyRole newRole(StandbyLink link, UUID source, StandbyRole.State state) {
    return new StandbyRole(link.id(), source, state, state().index());
  }

  /** Commits the commands as one change, unless the link differs from {@code expected}. */
  void commit(@Nullable StandbyLink expected, CatalogCommand... commands) {
    await(
        metadata.execute(
            new CatalogCommand.ChangeStandby(expected, null, 0, List.of(commands)), null));
  }

  /** Commits the commands in as few changes as their size allows. */
  void commitAll(@Nullable StandbyLink expected, List<CatalogCommand> commands) {
    split(commands).forEach(part -> commit(expected, part.toArray(CatalogCommand[]::new)));
  }

  /** Splits commands into parts that fit a change, even if they cannot be compressed. */
  static List<List<CatalogCommand>> split(List<CatalogCommand> commands) {
    var parts = new ArrayList<List<CatalogCommand>>();
    long bytes = 0;
    for (var command : commands) {
      int size = CatalogCodec.write(command, CatalogCommand.class).length;
      if (parts.isEmpty() || bytes + size > MAX_PACKED_BYTES) {
        parts.add(new ArrayList<>());
        bytes = 0;
      }
      parts.getLast().add(command);
      bytes += size;
    }
    return parts;
  }

  /**
   * Returns a cursor if it is small enough to commit. It grows with the shards and their writers,
   * and a follower that starts without one compares all points.
   */
  static @Nullable String storable(@Nullable String cursor) {
    return cursor == null
            || cursor.length() <= MAX_PACKED_BYTES
            || (cursor.length() <= MAX_CURSOR_CHARS
                && RaftLogEntryCodec.packedBytes(cursor.getBytes(UTF_8)) <= MAX_PACKED_BYTES)
        ? cursor
        : null;
  }

  /** Wraps a follower's command, so that it is rejected once the follower is deposed. */
  CatalogCommand inTerm(UUID collection, long term, List<CatalogCommand> commands) {
    return new CatalogCommand.ChangeStandby(link().orElse(null), collection, term, commands);
  }

  /** Waits, for a limited time, until the live peers have this peer's metadata. */
  void awaitPropagation() {
    await(peers.awaitCatalog(state().index(), PROPAGATION_TIMEOUT).exceptionally(_ -> null));
  }

  Duration elapsedSince(long startNanos) {
    return Duration.ofNanos(nanoTime.getAsLong() - startNanos);
  }

  static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw unavailable("this peer is stopping");
    }
  }

  static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      var cause = Futures.cause(e);
      throw cause instanceof RejectedException rejected ? rejected : unavailable(cause.toString());
    }
  }

  static RejectedException unavailable(String why) {
    return new RejectedException(new Rejection.ShardUnavailable(why));
  }

  static RejectedException rejected(String why) {
    return new RejectedException(new Rejection.BadRequest(why));
  }

  /** Returns an error's text for operators, without the prefix of its kind. */
  static String describe(RuntimeException failure) {
    if (!(failure instanceof RejectedException rejected)) {
      return failure.toString();
    }
    if (rejected.rejection() instanceof Rejection.ShardUnavailable(var what)) {
      return what;
    }
    return rejected.rejection() instanceof Rejection.BadRequest(var what)
        ? what
        : rejected.rejection().text();
  }
}
