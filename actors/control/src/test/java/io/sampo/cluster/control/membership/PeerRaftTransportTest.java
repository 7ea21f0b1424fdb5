package io.sampo.cluster.control.membership;

import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.RaftSendFailureStats;
import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MemoryStore;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation.Announce;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.PeerHealth;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerRaftTransportTest {
  private static final Duration SILENCE = Duration.ofMillis(1500);
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);
  private static final MemberId OTHER = member(2);

  private final TestPeer here = TestPeer.start().as(1);
  private final TestPeer there = TestPeer.start().as(OTHER.value());
  private final AtomicLong nanos = new AtomicLong();
  private final PeerLivenessTracker liveness = new PeerLivenessTracker(SILENCE);
  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final BlockingQueue<byte[]> arrived = new LinkedBlockingQueue<>();
  private final PeerRaftTransport transport =
      new PeerRaftTransport(
          here.network(), metadata, liveness, InstantSource.fixed(NOW), nanos::get);

  PeerRaftTransportTest() {
    here.network().follow(metadata.addresses());
    there.network().onMessage(PeerRpcService.RAFT, arrived::add);
    new MetadataStateMachine(new MemoryStore(), metadata)
        .apply(
            1,
            RaftLogEntryCodec.write(
                new Announce(
                    new PeerRegistry.Peer(OTHER.value(), there.uri(), "1.19.0", new UUID(1, 1)))));
  }

  @AfterEach
  void close() {
    here.close();
    there.close();
  }

  private void hear() {
    liveness.recordHeartbeat(
        new Heartbeat(OTHER, 0, 0, true, 0, Optional.empty(), PeerHealth.Report.NORMAL),
        nanos.get(),
        0);
  }

  @Test
  void aMessageGoesToTheAddressInThePeerList() throws InterruptedException {
    transport.send(OTHER, new byte[] {1, 2, 3});

    assertThat(arrived.poll(30, TimeUnit.SECONDS)).containsExactly(1, 2, 3);
  }

  @Test
  void aMessageToAnUnlistedMemberIsDropped() throws InterruptedException {
    transport.send(member(3), new byte[] {3});
    transport.send(MemberId.of(OTHER.peer(), 1), new byte[] {1});
    transport.send(OTHER, new byte[] {2});

    assertThat(arrived.poll(30, TimeUnit.SECONDS)).containsExactly(2);
    assertThat(transport.failures()).isEmpty();
  }

  @Test
  void aMemberThatThePeerListLacksIsReachedAtItsOwnAddress() throws InterruptedException {
    try (var leader = TestPeer.start().as(member(3).value())) {
      leader.network().onMessage(PeerRpcService.RAFT, arrived::add);
      here.network().onMessage(PeerRpcService.RAFT, message -> transport.send(member(3), message));

      leader.knowing(here).network().tell(here.member(), PeerRpcService.RAFT, new byte[] {3});

      assertThat(arrived.poll(30, TimeUnit.SECONDS)).containsExactly(3);
    }
  }

  @Test
  void theFailuresNameWhoAnswersInAMembersPlace() {
    there.close();
    try (var _ = TestPeer.start(there.address().port()).as(7)) {
      var request =
          here.network()
              .ask(OTHER.value(), PeerRpcService.STATUS, new byte[0], Duration.ofMinutes(1));
      assertThat(request).failsWithin(Duration.ofMinutes(1));

      assertThat(transport.failures())
          .hasEntrySatisfying(
              there.uri(),
              failure -> assertThat(failure.latestError()).startsWith("peer 7 answers at"));
    }
  }

  @Test
  void messagesToAMemberThatWasHeardAndIsSilentCountAsFailedUntilItIsHeardAgain() {
    hear();
    transport.send(OTHER, new byte[1]);
    assertThat(transport.failures()).isEmpty();

    nanos.addAndGet(SILENCE.toNanos());
    transport.send(OTHER, new byte[1]);
    transport.send(OTHER, new byte[1]);

    assertThat(transport.isReachable(OTHER)).isFalse();
    assertThat(transport.failures())
        .containsExactly(
            Map.entry(there.uri(), new RaftSendFailureStats(2, "no heartbeat for 1500 ms", NOW)));

    hear();
    transport.send(OTHER, new byte[1]);
    assertThat(transport.isReachable(OTHER)).isTrue();
    assertThat(transport.failures()).isEmpty();
  }
}
