package io.sampo.cluster.control.coordinator;

import static io.sampo.cluster.raft.FakeGroup.following;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.ClaimLeadership;
import io.sampo.cluster.control.catalog.CatalogCommand.DeclareDead;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.coordinator.Coordinator.Response;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ClaimGuardTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final Response DONE = new Response(new CommandOutcome(true, null), 5);
  private static final UUID COLLECTION = new UUID(1, 2);
  private static final ShardId SHARD = new ShardId(0);
  private static final PeerId OTHER = new PeerId(1);
  private static final PeerId SELF = new PeerId(2);
  private static final List<CatalogCommand> CLAIMS =
      List.of(
          new DeclareDead(COLLECTION, SHARD, OTHER, ACTIVE, SELF),
          new ClaimLeadership(COLLECTION, SHARD, SELF, 0));

  private final TestPeer leader = TestPeer.start().as(1);
  private final TestPeer follower = TestPeer.start().as(2).knowing(leader);
  private final MemberId self = new MemberId(follower.member());
  private final FakeGroup group =
      new FakeGroup(following(self, Optional.of(new MemberId(leader.member()))));
  private final BlockingQueue<CatalogCommand> sent = new LinkedBlockingQueue<>();
  private final ClaimGuard guard = start(follower);

  @AfterEach
  void end() {
    follower.close();
    leader.close();
  }

  @Test
  void aPeerThatReachesTheLeaderMakesItsClaims() throws Exception {
    start(leader);

    for (var claim : CLAIMS) {
      assertThat(ask(claim, LIMIT)).isEqualTo(DONE);
    }
    assertThat(sent).containsExactlyElementsOf(CLAIMS);
  }

  @Test
  void aPeerThatIsCutOffFromTheLeaderMakesNoClaim() {
    leader.close();

    for (var claim : CLAIMS) {
      assertThatThrownBy(() -> ask(claim, LIMIT)).isInstanceOf(ExecutionException.class);
    }
    assertThat(sent).isEmpty();
  }

  @Test
  void aPeerThatIsCutOffSendsOtherCommandsAndReportsItsOwnReplica() throws Exception {
    leader.close();

    assertThat(ask(new CatalogCommand.SetKey("k", "1"), LIMIT)).isEqualTo(DONE);
    assertThat(ask(new DeclareDead(COLLECTION, SHARD, SELF, ACTIVE, SELF), LIMIT)).isEqualTo(DONE);
  }

  @Test
  void aSlowLeaderFailsTheAttemptButLetsTheClaimThrough() throws Exception {
    var bytes = PeerCodec.<byte[]>of(body -> body, body -> body);
    var pong = new CompletableFuture<byte[]>();
    leader.client().serve(PeerCall.of(PeerRpcService.PING, bytes, bytes), _ -> pong);

    assertThatThrownBy(() -> ask(CLAIMS.getFirst(), Duration.ofMillis(1)))
        .hasCauseInstanceOf(TimeoutException.class);
    assertThat(sent).isEmpty();

    pong.complete(new byte[0]);
    assertThat(sent.take()).isEqualTo(CLAIMS.getFirst());
  }

  @Test
  void theLeaderAsksNobody() throws Exception {
    leader.close();
    group.see(() -> leading(self));

    assertThat(ask(CLAIMS.getFirst(), LIMIT)).isEqualTo(DONE);
  }

  private ClaimGuard start(TestPeer peer) {
    return new ClaimGuard(
        (request, _) -> {
          sent.add(request.command());
          return CompletableFuture.completedStage(DONE);
        },
        group,
        peer.client(),
        SystemScheduler.INSTANCE);
  }

  private Response ask(CatalogCommand command, Duration limit) throws Exception {
    var request = new CoordinatorRequest(new UUID(3, 4), command, SELF, Instant.EPOCH, null);
    return guard.ask(request, limit).toCompletableFuture().get();
  }
}
