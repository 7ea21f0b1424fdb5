package io.sampo.cluster.control.start;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.PeerStanding.Move;
import io.sampo.cluster.control.start.PeerStanding.Phase;
import io.sampo.cluster.control.start.StartEvidence.Answer;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Asks the processes at some URIs for their {@link PeerStanding}, and answers that question for
 * this peer. It works across clusters, and before Raft runs. Thread-safe and non-blocking.
 */
public record PeerSurvey(PeerNetwork network, PeerClient client) {
  /** A peer that takes longer counts as silent. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  static final PeerCall<Question, PeerStanding> CALL =
      PeerCall.json(PeerRpcService.SURVEY, Question.class, PeerStanding.class);

  /** The request, with the value of the sender's {@link MemberId}. */
  record Question(long asker) {}

  /** Returns the id of this process. */
  public UUID run() {
    return network.run();
  }

  /** Answers from the stored metadata, while this peer's start is undecided. */
  public void serveStarting(StoredMembership self, boolean mayResume) {
    var phase = mayResume ? Phase.RESUMING : Phase.OUT;
    serve(asker -> standing(self, asker, phase, false, List.of(), false));
  }

  /** Answers from the running Raft member. */
  public void serveRunning(RaftGroup group, ClusterStateHolder metadata, Lineage lineage) {
    serve(asker -> {
      var view = group.view();
      var self = new StoredMembership(view.self(), lineage, metadata.state(), group.history());
      boolean works = view.condition() instanceof Condition.Working;
      return standing(
          self,
          asker,
          works ? Phase.RUNNING : Phase.OUT,
          works && view.leader().isPresent(),
          view.voters().stream().map(MemberId::value).toList(),
          view.mayVote(asker::equals));
    });
  }

  private void serve(Function<MemberId, PeerStanding> answer) {
    client.serve(
        CALL,
        question -> CompletableFuture.completedStage(answer.apply(new MemberId(question.asker()))));
  }

  /** Until Raft has loaded its log there are no {@code voters}, and all members stand in. */
  private PeerStanding standing(
      StoredMembership self,
      MemberId asker,
      Phase phase,
      boolean hasLeader,
      List<Long> voters,
      boolean askerMayVote) {
    var peers = self.state().peers();
    var listed = peers.of(asker.peer());
    return new PeerStanding(
        run(),
        self.member().value(),
        self.lineage(),
        self.index(),
        phase,
        hasLeader,
        voters.isEmpty() ? members(peers) : voters,
        listed.orElse(null),
        listed.flatMap(peer -> network.liveRunOf(peer.member())).orElse(null),
        peers.wasRemoved(asker) && !askerMayVote,
        listed.isPresent() ? findMoves(peers) : List.of(),
        self.history());
  }

  private List<Move> findMoves(PeerRegistry peers) {
    var moves = new ArrayList<Move>();
    for (var peer : peers.known().values()) {
      network
          .liveRunOf(peer.member())
          .flatMap(_ -> network.addressOf(peer.member()))
          .filter(address -> !address.equals(PeerAddress.of(peer.uri())))
          .ifPresent(address -> moves.add(new Move(peer.member(), address.host(), address.port())));
    }
    return moves;
  }

  private static List<Long> members(PeerRegistry peers) {
    return peers.known().values().stream().map(PeerRegistry.Peer::member).toList();
  }

  /**
   * Returns the evidence with the answers from these URIs. The stage never fails. A member that
   * answers from another address than its registered one is tried there from then on, and so are
   * the members that it hears at a new address.
   *
   * @param isEnough ends the wait for further answers
   */
  public CompletionStage<StartEvidence> ask(
      StartEvidence evidence, Collection<String> uris, Predicate<StartEvidence> isEnough) {
    var answers = new CopyOnWriteArrayList<Answer>();
    var result = new CompletableFuture<StartEvidence>();
    var asked =
        uris.stream()
            .map(uri ->
                ask(evidence.self(), uri)
                    .thenAccept(standing -> {
                      noteAddress(evidence.self(), uri, standing);
                      answers.add(new Answer(uri, standing));
                      var partial = evidence.with(List.copyOf(answers));
                      if (isEnough.test(partial)) {
                        result.complete(partial);
                      }
                    }))
            .toList();
    Futures.all(asked).whenComplete((_, _) -> result.complete(evidence.with(List.copyOf(answers))));
    return result;
  }

  private void noteAddress(StoredMembership self, String uri, PeerStanding standing) {
    boolean isOtherMember =
        standing.cluster().equals(self.cluster()) && standing.member() != self.member().value();
    if (isOtherMember) {
      network.suggestAddress(standing.member(), PeerAddress.of(uri));
      for (var move : standing.moves()) {
        if (!network.isSelf(move.member())) {
          network.suggestAddress(move.member(), new PeerAddress(move.host(), move.port()));
        }
      }
    }
  }

  private CompletionStage<PeerStanding> ask(StoredMembership self, String uri) {
    return client.ask(PeerAddress.of(uri), CALL, new Question(self.member().value()), TIMEOUT);
  }
}
