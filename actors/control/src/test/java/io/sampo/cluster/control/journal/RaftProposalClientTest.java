package io.sampo.cluster.control.journal;

import static io.sampo.cluster.raft.FakeGroup.failure;
import static io.sampo.cluster.raft.FakeGroup.following;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.journal.RaftProposalClient.Logged;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.ConsensusException;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup.Applied;
import io.sampo.cluster.raft.RaftMetrics;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.runtime.SystemScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RaftProposalClientTest {
  private static final MemberId SELF = member(1);
  private static final MemberId OTHER = member(2);
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final RaftLogOperation OPERATION = new RaftLogOperation.Lost(7);
  private static final Applied DONE = new Applied(9, new RaftApplyResult.Done());

  private final FakeGroup group = new FakeGroup(leading(SELF, OTHER));
  private final List<MemberId> linked = new CopyOnWriteArrayList<>();
  private final List<Duration> limits = new CopyOnWriteArrayList<>();
  private CompletionStage<Applied> linkResponse = failure(Kind.UNKNOWN);

  private final TestInstruments instruments = new TestInstruments();

  private final RaftProposalClient client =
      new RaftProposalClient(
          group,
          (leader, operation, limit) -> {
            assertThat(RaftLogEntryCodec.readOperation(operation)).isEqualTo(OPERATION);
            limits.add(limit);
            linked.add(leader);
            return linkResponse;
          },
          SystemScheduler.INSTANCE,
          new RaftMetrics(instruments));

  private Logged submit(Duration limit) {
    return client.submit(OPERATION, limit).toCompletableFuture().join();
  }

  private void assertKind(Duration limit, Kind kind) {
    assertThatThrownBy(() -> submit(limit))
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            ConsensusException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  @Test
  void theLeaderProposesItself() {
    group.onPropose(_ -> CompletableFuture.completedFuture(DONE));
    assertThat(submit(LIMIT)).isEqualTo(new Logged(9, new RaftApplyResult.Done()));
    assertThat(linked).isEmpty();
  }

  @Test
  void othersHaveTheLeaderPropose() {
    group.see(() -> following(SELF, Optional.of(OTHER), OTHER));
    linkResponse = CompletableFuture.completedFuture(DONE);
    assertThat(submit(LIMIT).index()).isEqualTo(9);
    assertThat(linked).containsExactly(OTHER);
  }

  @Test
  void aSlowLeaderGetsTheWholeTimeUntilItIsReplaced() {
    group.see(() -> following(SELF, Optional.of(OTHER), OTHER));
    linkResponse = new CompletableFuture<>();
    var result = client.submit(OPERATION, Duration.ofHours(1));
    assertThat(limits).singleElement().matches(limit -> limit.toMinutes() > 50);

    group.onPropose(_ -> CompletableFuture.completedFuture(DONE));
    group.see(() -> leading(SELF, OTHER));

    assertThat(result).succeedsWithin(Duration.ofMinutes(1));
    assertThat(linked).containsExactly(OTHER);
  }

  @Test
  void whatDidNotHappenOrMayHaveHappenedIsTriedAgain() {
    var kinds = new CopyOnWriteArrayList<>(List.of(Kind.NOT_LEADER, Kind.NOT_NOW, Kind.UNKNOWN));
    group.onPropose(_ ->
        kinds.isEmpty() ? CompletableFuture.completedFuture(DONE) : failure(kinds.removeFirst()));
    assertThat(submit(LIMIT).index()).isEqualTo(9);
  }

  @Test
  void onlyWhatIsCommittedIsRecordedAndOnceHoweverOftenItIsTried() {
    var kinds = new CopyOnWriteArrayList<>(List.of(Kind.NOT_NOW, Kind.REFUSED, Kind.NOT_NOW));
    group.onPropose(_ ->
        kinds.isEmpty() ? CompletableFuture.completedFuture(DONE) : failure(kinds.removeFirst()));
    assertKind(LIMIT, Kind.REFUSED);
    assertThat(instruments.times("sampo_raft_commit_seconds")).isZero();
    submit(LIMIT);
    assertThat(instruments.times("sampo_raft_commit_seconds")).isEqualTo(1);
    assertThat(instruments.longest("sampo_raft_commit_seconds"))
        .as("the pause between the attempts belongs to it")
        .isGreaterThan(Duration.ofMillis(45));
  }

  @Test
  void whatIsRejectedIsNotTriedAgain() {
    var calls = new CopyOnWriteArrayList<String>();
    group.onPropose(_ -> {
      calls.add("once");
      return failure(Kind.REFUSED);
    });
    assertKind(LIMIT, Kind.REFUSED);
    assertThat(calls).hasSize(1);
  }

  @Test
  void withoutALeaderItFailsInTime() {
    group.see(() -> following(SELF, Optional.empty(), OTHER));
    assertKind(Duration.ofMillis(120), Kind.NOT_LEADER);
  }

  @Test
  void aStaleLeaderDoesNotCallItselfOverTheNetwork() {
    group.see(() -> following(SELF, Optional.of(SELF), OTHER));
    assertKind(Duration.ofMillis(120), Kind.NOT_LEADER);
    assertThat(linked).isEmpty();
  }

  @Test
  void aLeaderThatIsFoundMeanwhileIsAsked() {
    var looks = new CopyOnWriteArrayList<>(List.of(1, 2, 3));
    group
        .see(() -> {
          if (looks.isEmpty()) {
            return leading(SELF, OTHER);
          }
          looks.removeFirst();
          return following(SELF, Optional.empty(), OTHER);
        })
        .onPropose(_ -> CompletableFuture.completedFuture(DONE));
    assertThat(submit(LIMIT).index()).isEqualTo(9);
  }
}
