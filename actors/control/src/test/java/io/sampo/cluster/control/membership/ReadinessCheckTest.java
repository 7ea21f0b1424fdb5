package io.sampo.cluster.control.membership;

import static io.sampo.cluster.raft.FakeGroup.following;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.job.ClockedScheduler;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the readiness check of peer 5 as it starts in a cluster with peers 1 and 2. */
class ReadinessCheckTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Long enough for several readiness polls. */
  private static final Duration WHILE = Duration.ofMillis(350);

  private static final MemberId SELF = member(5);

  private final StatusTestPeer leader =
      new StatusTestPeer(member(1), leading(member(1), member(2), SELF));
  private final StatusTestPeer follower =
      new StatusTestPeer(member(2), following(member(2), Optional.of(member(1)), member(1), SELF));
  private final StatusTestPeer self =
      new StatusTestPeer(SELF, following(SELF, Optional.of(member(1)), member(1), member(2)));

  @AfterEach
  void close() {
    leader.close();
    follower.close();
    self.close();
  }

  private static boolean within(ReadinessCheck readiness, Duration limit) {
    return readiness.within(limit).toCompletableFuture().join();
  }

  private void knowsAll() {
    self.knowsItself();
    self.knows(member(1), leader.address());
    self.knows(member(2), follower.address());
  }

  @Test
  void aSolePeerIsReadyOnceItIsInItsOwnPeerList() {
    var readiness = ReadinessCheck.start(self.readiness(false));
    assertThat(within(readiness, WHILE)).isFalse();

    self.knowsItself();

    assertThat(within(readiness, PATIENCE)).isTrue();
  }

  @Test
  void oneThatJoinedMustComeToKnowTheOthers() {
    self.knowsItself();
    var readiness = ReadinessCheck.start(self.readiness(true));
    assertThat(within(readiness, WHILE)).isFalse();

    self.knows(member(1), leader.address());

    assertThat(within(readiness, PATIENCE)).isTrue();
  }

  @Test
  void itHasToApplyWhatTheOthersHaveCommitted() {
    knowsAll();
    leader.see(StatusTestPeer.at(leader.view(), 40, 40));
    follower.see(StatusTestPeer.at(follower.view(), 40, 40));
    self.see(StatusTestPeer.at(self.view(), 40, 39));
    var readiness = ReadinessCheck.start(self.readiness(false));
    assertThat(within(readiness, WHILE)).isFalse();

    self.see(StatusTestPeer.at(self.view(), 40, 40));

    assertThat(within(readiness, PATIENCE)).isTrue();
  }

  @Test
  void everyRunningPeerMustReachIt() {
    knowsAll();
    follower.knows(SELF, self.address());
    self.peers.silence(member(2).peer());
    var readiness = ReadinessCheck.start(self.readiness(false));
    assertThat(within(readiness, WHILE)).isFalse();

    self.peers.hear(member(2).peer());

    assertThat(within(readiness, PATIENCE)).isTrue();
  }

  @Test
  void anUnreachablePeerDelaysReadinessOnlyWhileItSendsHeartbeats() {
    knowsAll();
    leader.close();
    follower.close();
    self.peers.silence(member(1).peer());
    var readiness = ReadinessCheck.start(self.readiness(false));
    assertThat(within(readiness, WHILE)).isFalse();

    self.peers.silence(member(2).peer());

    assertThat(within(readiness, PATIENCE)).isTrue();
  }

  @Test
  void aSolePeerIsUnreadyWhileItsConsensusDoesNotWork() {
    self.knowsItself();
    var readiness = ReadinessCheck.start(self.readiness(false));
    assertThat(within(readiness, PATIENCE)).isTrue();

    self.see(
        StatusTestPeer.at(self.view(), 1, 1, new Condition.Failed("cannot apply entry 2", false)));
    assertThat(within(readiness, PATIENCE)).isFalse();

    // consensus is retrying the entry
    self.see(StatusTestPeer.at(self.view(), 2, 1, new Condition.Working()));
    assertThat(within(readiness, PATIENCE)).isFalse();

    self.see(StatusTestPeer.at(self.view(), 2, 2, new Condition.Working()));
    assertThat(within(readiness, PATIENCE)).isTrue();

    self.see(StatusTestPeer.at(self.view(), 2, 2, new Condition.Stopped()));
    assertThat(within(readiness, PATIENCE)).isFalse();
  }

  @Test
  void aPeerIsUnreadyWhileItsDiskHangs() {
    knowsAll();
    var readiness = ReadinessCheck.start(self.readiness(false));
    assertThat(within(readiness, PATIENCE)).isTrue();

    self.peers.hear(SELF.peer(), PeerHealth.Report.NORMAL.with(PeerHealth.Disk.STALLED));
    assertThat(within(readiness, PATIENCE)).isFalse();

    self.peers.hear(SELF.peer());
    assertThat(within(readiness, PATIENCE)).isTrue();
  }

  @Test
  void anUnreachablePeerThatIsBehindDoesNotDelayReadiness() {
    knowsAll();
    follower.close();
    self.peers.hear(member(2).peer(), PeerHealth.Report.NORMAL.with(PeerHealth.Metadata.BEHIND));

    assertThat(within(ReadinessCheck.start(self.readiness(false)), PATIENCE)).isTrue();
  }

  @Test
  void aPeerThatRejectsThisOneDoesNotCountAsDown() {
    knowsAll();
    follower.close();
    self.peers.silence(member(2).peer());
    self.rejecting.add(member(2).peer());
    var readiness = ReadinessCheck.start(self.readiness(false));
    assertThat(within(readiness, WHILE)).isFalse();

    self.rejecting.clear();

    assertThat(within(readiness, PATIENCE)).isTrue();
  }

  @Test
  void aReplicaThatIsToServeReadsMustBeOpen() {
    self.knowsItself();
    self.executes(MetadataFixtures.collection("c", null));

    assertThat(within(ReadinessCheck.start(self.readiness(false)), WHILE)).isFalse();
  }

  /** Starts with a Dead replica whose source is peer 2. Each reading of the clock takes 3 s. */
  private ReadinessCheck startWithDeadReplica() {
    knowsAll();
    var shard = new ShardId(0);
    var create = MetadataFixtures.collection("c", null);
    self.executes(
        new CatalogCommand.CreateCollection(
            "c",
            create.uuid(),
            create.config(),
            Map.of(shard, List.of(member(2).peer(), SELF.peer())),
            ReplicaState.ACTIVE));
    self.executes(
        new CatalogCommand.SetReplicaStates(
            create.uuid(), List.of(shard), SELF.peer(), ReplicaState.ACTIVE, ReplicaState.DEAD));
    var nanos = new AtomicLong();
    var readiness =
        ReadinessCheck.start(
            self.readiness(false, new ClockedScheduler(() -> nanos.addAndGet(3_000_000_000L))));
    assertThat(within(readiness, WHILE)).as("while it can recover").isFalse();
    return readiness;
  }

  @Test
  void aRecoveryWithoutARunningSourceIsNotAwaited() {
    var readiness = startWithDeadReplica();
    leader.knows(SELF, self.address());
    assertThat(leader.status().hasStarted(SELF.peer(), PATIENCE).toCompletableFuture().join())
        .isFalse();

    follower.close();
    self.peers.silence(member(2).peer());

    assertThat(within(readiness, PATIENCE)).isTrue();
    assertThat(leader.status().hasStarted(SELF.peer(), PATIENCE).toCompletableFuture().join())
        .isTrue();
  }

  @Test
  void aRecoveryWithoutAMajorityIsNotAwaited() {
    var readiness = startWithDeadReplica();

    self.peers.loseMajority();

    assertThat(within(readiness, PATIENCE)).isTrue();
  }

  @Test
  void aReshardingReplicaMustBeOpen() {
    self.knowsItself();
    self.executes(MetadataFixtures.collection("c", null));
    var catalog = self.readiness(false).metadata().catalog();
    var entry = catalog.state().resolve("c").orElseThrow();
    var shard = entry.shardIds().getFirst();
    var from = entry.stateAt(SELF.peer(), shard).orElseThrow();
    self.executes(
        new CatalogCommand.SetReplicaStates(
            entry.uuid(), List.of(shard), SELF.peer(), from, ReplicaState.RESHARDING));

    assertThat(catalog.state().resolve("c").orElseThrow().stateAt(SELF.peer(), shard))
        .contains(ReplicaState.RESHARDING);
    assertThat(within(ReadinessCheck.start(self.readiness(false)), WHILE)).isFalse();
  }
}
