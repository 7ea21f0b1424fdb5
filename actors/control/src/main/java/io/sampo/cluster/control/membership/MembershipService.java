package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.membership.MembershipMessages.JoinReply;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.LeaderPollTimer;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles join requests and, on the leader, reconciles Raft membership with the peer registry.
 * Reconciliation runs on one thread, and every wait has a timeout.
 */
public final class MembershipService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipService.class);
  private static final Duration PERIOD = Duration.ofMillis(200);

  /**
   * The interval between membership reconciliations while peers are joining. Each peer needs two
   * steps: it is added as a learner and then promoted to voter.
   */
  private static final Duration BUSY_PERIOD = Duration.ofMillis(50);

  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

  private final Dependencies dependencies;
  private final Executor joins;

  /**
   * The join requests in progress. A retried request reuses the pending result instead of being
   * queued again, which would delay other joining peers.
   */
  private final Map<JoinRequest, CompletableFuture<JoinReply>> pendingJoins =
      new ConcurrentHashMap<>();

  private final Thread thread;
  private volatile boolean closed;

  /**
   * The collaborators of the membership service.
   *
   * @param cluster the cluster id
   * @param alive tests whether a peer is reachable
   * @param replace requests replacements for the replicas of a lost peer
   * @param storeVersions persists the peers' protocol versions, which the planner needs after a
   *     restart
   */
  public record Dependencies(
      RaftGroup group,
      RaftProposalClient log,
      MetadataCommandClient commands,
      ClusterStateHolder metadata,
      PeerClient client,
      UUID cluster,
      MembershipChangePlanner planner,
      Predicate<PeerId> alive,
      Function<PeerId, CompletionStage<Boolean>> replace,
      Runnable storeVersions) {}

  /**
   * Starts the join handler and the membership thread.
   *
   * @param joins runs join requests, which block for seconds, one at a time
   */
  public static MembershipService start(Dependencies dependencies, Executor joins) {
    return new MembershipService(dependencies, joins);
  }

  private MembershipService(Dependencies dependencies, Executor joins) {
    this.dependencies = dependencies;
    this.joins = joins;
    dependencies.client().serve(MembershipMessages.JOIN, this::onJoin);
    this.thread = Thread.ofPlatform().daemon().name("sampo-membership").start(this::run);
  }

  private void run() {
    var timer = LeaderPollTimer.following(dependencies.group());
    while (!closed) {
      try {
        boolean busy = false;
        try {
          busy = step();
        } catch (RuntimeException e) {
          LOG.warn("Failed to reconcile Raft membership; retrying", e);
        }
        timer.await(busy ? BUSY_PERIOD : PERIOD, busy);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Attempts the next membership change, and returns true if more work may follow soon. */
  private boolean step() throws InterruptedException {
    dependencies.storeVersions().run();
    var view = dependencies.group().view();
    var state = dependencies.metadata().state();
    var departed = dependencies.planner().departed(view, state.peers());
    if (departed.isPresent()) {
      deregister(departed.get());
      return true;
    }
    var change = dependencies.planner().next(view, state.peers(), state.catalog());
    if (change.isPresent()) {
      try {
        await(dependencies.group().change(change.get()), STEP_TIMEOUT);
        LOG.info("Raft membership change committed: {}", describe(change.get()));
      } catch (ExecutionException | TimeoutException e) {
        LOG.debug("Cannot {} yet: {}", describe(change.get()), e.toString());
      }
    }
    return change.isPresent() || dependencies.planner().awaitsLearner(view);
  }

  private void deregister(MemberId member) throws InterruptedException {
    var operation = RaftLogEntryCodec.write(new RaftLogOperation.Deregister(member.value()));
    try {
      await(dependencies.group().propose(operation), STEP_TIMEOUT);
      LOG.info("Peer {} has left the cluster", member);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("Cannot deregister peer {} yet: {}", member, e.toString());
    }
  }

  private static String describe(MembershipChange change) {
    return switch (change) {
      case MembershipChange.AddLearner(var member) -> "add peer " + member + " as a learner";
      case MembershipChange.Promote(var member) -> "promote peer " + member + " to voter";
      case MembershipChange.Demote(var member) -> "demote peer " + member + " to learner";
      case MembershipChange.Remove(var member) -> "remove peer " + member;
    };
  }

  /** Handles a join request on the leader, or forwards it there. */
  private CompletionStage<JoinReply> onJoin(JoinRequest request) {
    var view = dependencies.group().view();
    if (view.leads()) {
      var reply =
          pendingJoins.computeIfAbsent(
              request, _ -> CompletableFuture.supplyAsync(() -> join(request), joins));
      return reply.whenComplete((_, _) -> pendingJoins.remove(request, reply));
    }
    return view.leader()
        .filter(leader -> !leader.equals(view.self()))
        .flatMap(leader -> findLeaderUri(leader, request))
        .map(uri ->
            dependencies
                .client()
                .ask(PeerAddress.of(uri), MembershipMessages.JOIN, request, JOIN_TIMEOUT))
        .orElseGet(
            () -> CompletableFuture.failedFuture(new IllegalStateException("no leader is known")));
  }

  /** A peer that has moved can win an election before its new address is committed. */
  private Optional<String> findLeaderUri(MemberId leader, JoinRequest request) {
    return Objects.equals(request.member(), leader.value())
        ? Optional.of(request.uri())
        : dependencies.metadata().state().peers().uriOf(leader);
  }

  private JoinReply join(JoinRequest request) {
    try {
      return admit(request);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("the cluster did not agree in time: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("this peer is stopping", e);
    }
  }

  private JoinReply admit(JoinRequest request)
      throws InterruptedException, ExecutionException, TimeoutException {
    var peer = new PeerId(request.peer());
    var peers = dependencies.metadata().state().peers();
    if (peers.uriOf(dependencies.group().view().self()).isEmpty()) {
      // The joining peer needs this leader's address, which is not in the peer registry yet.
      throw new IllegalStateException("this peer is still joining the cluster");
    }
    if (request.protocol() < dependencies.metadata().state().journal().protocol()) {
      return JoinReply.reject(
          "peer %s runs an earlier release of Sampo, which cannot read this cluster's metadata; upgrade it before it joins"
              .formatted(peer));
    }
    var holder = peers.at(request.uri()).filter(other -> !other.equals(peer));
    if (holder.isPresent()) {
      var before = holder.get();
      var catalog = dependencies.metadata().catalog().state();
      if (!MembershipChangePlanner.isExpendable(catalog, before, dependencies.alive())) {
        return JoinReply.reject(
            ("peer URI %s/ already used by peer %s which still has shards, remove its shards first"
                    + " or use a different URI")
                .formatted(request.uri(), before));
      }
      boolean holds = MembershipChangePlanner.holds(catalog, before);
      if (holds && dependencies.alive().test(before)) {
        throw new IllegalStateException(
            "peer %s is still heard at %s".formatted(before, request.uri()));
      }
      if (holds) {
        await(dependencies.replace().apply(before), STEP_TIMEOUT);
      }
      LOG.info("Peer {} replaces peer {}, which had the same address", peer, before);
      await(
          dependencies
              .commands()
              .execute(new CatalogCommand.RemovePeer(before, holds), STEP_TIMEOUT),
          STEP_TIMEOUT);
    }
    var member = memberFor(request, peer, peers);
    if (member == null) {
      return JoinReply.reject("peer " + peer + " was removed from this cluster");
    }
    if (peers.of(peer).isEmpty()
        && BalancerState.of(dependencies.metadata().catalog().state().keys())
            .draining()
            .contains(peer)) {
      // Clear the drain flag left from the peer's removal, so the peer is not drained again.
      await(
          dependencies.commands().execute(BalancerState.drain(peer, false), STEP_TIMEOUT),
          STEP_TIMEOUT);
    }
    await(
        dependencies
            .log()
            .submit(
                new RaftLogOperation.Announce(
                    new PeerRegistry.Peer(
                        member.value(), request.uri(), request.version(), request.token())),
                STEP_TIMEOUT),
        STEP_TIMEOUT);
    LOG.info("Registered peer {} at {} as Raft member {}", peer, request.uri(), member);
    return new JoinReply(
        null,
        member.value(),
        dependencies.group().view().self().value(),
        dependencies.cluster(),
        dependencies.metadata().state().peers(),
        MembershipChangePlanner.holds(dependencies.metadata().catalog().state(), peer));
  }

  /**
   * Returns the Raft member id for a joining peer. This is the peer's existing id, the id assigned
   * in an earlier attempt of the same request, or a new id. Returns null if the member named in the
   * request has been removed.
   */
  private static @Nullable MemberId memberFor(
      JoinRequest request, PeerId peer, PeerRegistry peers) {
    var known = peers.of(peer);
    if (request.member() != null) {
      return known.map(PeerRegistry.Peer::member).filter(request.member()::equals).isPresent()
          ? new MemberId(request.member())
          : null;
    }
    return known
        .filter(before -> before.token().equals(request.token()))
        .map(PeerRegistry.Peer::memberId)
        .orElseGet(() -> MemberId.of(peer, peers.nextIncarnation(peer)));
  }

  private static <T> T await(CompletionStage<T> stage, Duration limit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
