package io.sampo.cluster.control.metadata;

import static io.sampo.cluster.raft.FakeGroup.failure;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.raft.ConsensusException;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.RaftGroup.Applied;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.cluster.wire.TestPeer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests forwarding Raft proposals to another peer over the network. */
class RaftProposalForwarderTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final byte[] OPERATION = {1, 2, 3};

  private final TestPeer leader = TestPeer.start().as(1);
  private final TestPeer asker = TestPeer.start().as(2).knowing(leader);
  private final FakeGroup group = new FakeGroup(leading(member(1)));

  @AfterEach
  void stop() {
    asker.close();
    leader.close();
  }

  private void serve() {
    RaftProposalForwarder.serve(leader.client(), group);
  }

  private CompletionStage<Applied> ask(Duration limit) {
    return RaftProposalForwarder.ask(asker.client(), member(1), OPERATION, limit);
  }

  private static void assertFails(CompletionStage<Applied> stage, Kind kind) {
    assertThatThrownBy(() -> stage.toCompletableFuture().join())
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            ConsensusException.class, failure -> assertThat(failure.kind()).isEqualTo(kind));
  }

  @Test
  void whatTheLeaderAppliedComesBackWithItsPlaceInTheLog() {
    group.onPropose(operation -> {
      assertThat(operation).isEqualTo(OPERATION);
      return CompletableFuture.completedFuture(
          new Applied(1L << 40, new RaftApplyResult.Fenced(7)));
    });
    serve();

    var applied = ask(PATIENCE).toCompletableFuture().join();

    assertThat(applied).isEqualTo(new Applied(1L << 40, new RaftApplyResult.Fenced(7)));
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void aRejectionIsReturnedWithItsReason(Kind kind) {
    group.onPropose(_ -> failure(kind));
    serve();

    assertFails(ask(PATIENCE), kind);
  }

  @Test
  void aFailureOfAnotherKindLeavesItUnknownWhetherItWasDone() {
    group.onPropose(_ -> CompletableFuture.failedFuture(new IllegalStateException("a bug")));
    serve();

    assertFails(ask(PATIENCE), Kind.UNKNOWN);
  }

  @Test
  void aProposalThatWasNotSentMayBeRepeated() {
    leader.close();

    assertFails(ask(PATIENCE), Kind.NOT_NOW);
  }

  @Test
  void withoutAResponseItIsUnknownWhetherItWasDone() {
    leader.network().onRequest(PeerRpcService.PROPOSE, _ -> new CompletableFuture<>());

    assertFails(ask(Duration.ofMillis(200)), Kind.UNKNOWN);
  }
}
