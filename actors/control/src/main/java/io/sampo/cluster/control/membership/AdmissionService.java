package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.membership.MembershipMessages.JoinReply;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves join requests. A follower forwards them to the Raft leader, which commits the decision of
 * {@link AdmissionRules}. Each step can be repeated, so the applicant retries after any failure.
 */
public final class AdmissionService {
  private static final Logger LOG = LoggerFactory.getLogger(AdmissionService.class);
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(10);

  /** An applicant repeats its request within seconds, in which far fewer peers ask. */
  private static final int MAX_PUT_OFF = 256;

  /** Tells the operator what to do about a cluster without a leader. */
  public static final String NO_LEADER_ADVICE =
      "Start a majority of its peers. If they are lost for good, start a survivor with --reinit"
          + " and without --bootstrap";

  private final Dependencies dependencies;
  private final Executor joins;

  /**
   * The join requests in progress. A retried request reuses the pending result instead of being
   * queued again, which would delay other joining peers.
   */
  private final Map<JoinRequest, CompletableFuture<JoinReply>> pending = new ConcurrentHashMap<>();

  /** The tokens of the latest requests that must be repeated. Confined to the executor of joins. */
  private final SequencedSet<UUID> putOff = new LinkedHashSet<>();

  /**
   * The collaborators of the admission service.
   *
   * @param alive tests whether a peer is reachable
   * @param liveRun returns the id of the process that runs as a member, this one included
   */
  public record Dependencies(
      RaftGroup group,
      RaftProposalClient log,
      MetadataCommandClient commands,
      ClusterStateHolder metadata,
      PeerClient client,
      Lineage lineage,
      Predicate<PeerId> alive,
      Function<MemberId, Optional<UUID>> liveRun) {}

  /**
   * Starts serving.
   *
   * @param joins runs join requests, which block for seconds, one at a time
   */
  public static void start(Dependencies dependencies, Executor joins) {
    var service = new AdmissionService(dependencies, joins);
    dependencies.client().serve(MembershipMessages.JOIN, service::onJoin);
  }

  private AdmissionService(Dependencies dependencies, Executor joins) {
    this.dependencies = dependencies;
    this.joins = joins;
  }

  private CompletionStage<JoinReply> onJoin(JoinRequest request) {
    var view = dependencies.group().view();
    if (view.leads()) {
      var reply =
          pending.computeIfAbsent(
              request, _ -> CompletableFuture.supplyAsync(() -> join(request), joins));
      return reply.whenComplete((_, _) -> pending.remove(request, reply));
    }
    return view.leader()
        .filter(leader -> !leader.equals(view.self()))
        .map(leader ->
            dependencies
                .client()
                .askMember(leader.value(), MembershipMessages.JOIN, request, FORWARD_TIMEOUT))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new IllegalStateException("no leader is known. " + NO_LEADER_ADVICE)));
  }

  private JoinReply join(JoinRequest request) {
    var state = dependencies.metadata().state();
    if (state.peers().uriOf(dependencies.group().view().self()).isEmpty()) {
      // The joining peer needs this leader's address, which is not in the peer registry yet.
      throw new IllegalStateException("this peer is still joining the cluster");
    }
    var view =
        new AdmissionRules.LeaderView(
            dependencies.lineage().cluster(),
            dependencies.alive(),
            dependencies.liveRun(),
            putOff::remove);
    return switch (AdmissionRules.decide(request, state, view)) {
      case JoinDecision.Refuse(var reason) -> JoinReply.reject(reason);
      case JoinDecision.Retry(var reason) -> {
        if (putOff.add(request.token()) && putOff.size() > MAX_PUT_OFF) {
          putOff.removeFirst();
        }
        throw new IllegalStateException(reason);
      }
      case JoinDecision.Admit admit -> commit(admit);
    };
  }

  private JoinReply commit(JoinDecision.Admit admit) {
    var member = admit.peer().memberId();
    if (!admit.evicted().isEmpty() || !admit.commands().isEmpty()) {
      // Without a majority, these entries would be committed when the displaced peer returns.
      await(dependencies.group().confirmLeadership(STEP_TIMEOUT));
    }
    admit.commands().forEach(this::execute);
    admit.evicted().forEach(lost -> evict(lost, admit.peer()));
    var announce = new RaftLogOperation.Announce(admit.peer());
    var logged = await(dependencies.log().submit(announce, STEP_TIMEOUT));
    if (!(logged.response() instanceof RaftApplyResult.Done)) {
      throw new IllegalStateException("peer " + member + " was removed or replaced meanwhile");
    }
    LOG.info(
        "Registered peer {} at {} as Raft member {}", member.peer(), admit.peer().uri(), member);
    return new JoinReply(
        null,
        member.value(),
        dependencies.group().view().self().value(),
        dependencies.lineage().cluster(),
        dependencies.metadata().state().peers(),
        admit.keepsReplicas(),
        dependencies.lineage().ancestors(),
        admit.lost(),
        admit.altered());
  }

  /** Replaces the peer that had the applicant's URI. */
  private void evict(PeerId lost, PeerRegistry.Peer applicant) {
    LOG.info(
        "Peer {} replaces peer {}, which had the same address", applicant.memberId().peer(), lost);
    execute(new CatalogCommand.ReplacePeer(lost, applicant.asSuccessor()));
  }

  private void execute(CatalogCommand command) {
    await(dependencies.commands().execute(command, STEP_TIMEOUT));
  }

  private static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("the cluster did not agree in time: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("this peer is stopping", e);
    }
  }
}
