package io.sampo.cluster.control.membership;

import static io.sampo.cluster.raft.FakeGroup.following;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.ClusterStatus.ConsensusThread;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.membership.MembershipMessages.ReplicaReport;
import io.sampo.cluster.control.membership.MembershipMessages.StatusReport;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVectorSummary;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStats.Optimizations;
import io.sampo.storage.shard.ShardStats.SegmentStats;
import io.sampo.storage.shard.ShardStats.Usage;
import io.sampo.storage.shard.ShardStats.VectorStats;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerStatusServiceTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final MemberId ASKER = member(1);
  private static final MemberId ASKED = member(2);

  private final StatusTestPeer asker = new StatusTestPeer(ASKER, leading(ASKER, ASKED));
  private final StatusTestPeer asked =
      new StatusTestPeer(ASKED, following(ASKED, Optional.of(ASKER), ASKER));

  @AfterEach
  void close() {
    asker.close();
    asked.close();
  }

  private StatusReport ask() {
    asker.knows(ASKED, asked.address());
    return asker.status().ask(ASKED, PATIENCE).toCompletableFuture().join();
  }

  @Test
  void aPeerTellsWhatItsLogIsLike() {
    asked.see(StatusTestPeer.at(asked.view(), 12, 9));

    var told = ask();

    assertThat(told.term()).isOne();
    assertThat(told.commit()).isEqualTo(12);
    assertThat(told.applied()).isEqualTo(9);
    assertThat(told.leader()).isEqualTo(1L);
    assertThat(told.role()).isEqualTo("Follower");
    assertThat(told.voter()).isTrue();
    assertThat(told.version()).isEqualTo(StatusTestPeer.VERSION);
    assertThat(asked.status().raft().pendingOperations()).isEqualTo(3);
  }

  @Test
  void reportsWhetherTheCallerIsInThePeerList() {
    assertThat(ask().knowsAsker()).isFalse();

    asked.knows(ASKER, asker.address());

    assertThat(ask().knowsAsker()).isTrue();
    assertThat(ask().newestLife()).isZero();
  }

  @Test
  void consensusRunsOrHasStoppedOrFailedWithAReason() {
    assertThat(asked.status().thread()).isEqualTo(new ConsensusThread.Working(StatusTestPeer.NOW));

    asked.see(StatusTestPeer.at(asked.view(), 1, 1, new Condition.Failed("disk full", false)));
    assertThat(asked.status().thread())
        .isEqualTo(new ConsensusThread.StoppedWithError("disk full"));
    assertThat(ask().error()).isEqualTo("disk full");

    asked.see(StatusTestPeer.at(asked.view(), 1, 1, new Condition.Stopped()));
    assertThat(asked.status().thread()).isEqualTo(new ConsensusThread.Stopped());
    assertThat(ask().stopped()).isTrue();
  }

  @Test
  void aReplicaTellsWhatItsSegmentsHold() {
    var sealed =
        new SegmentStats(
            0,
            false,
            5,
            2,
            0,
            0,
            Map.of(
                "a", new VectorStats(2, Distance.DOT, 5, 2, 40),
                "b", new VectorStats(3, Distance.DOT, 1, 0, 12)),
            70,
            1000,
            Map.of());
    var appendable =
        new SegmentStats(
            1,
            true,
            3,
            0,
            0,
            0,
            Map.of("a", new VectorStats(2, Distance.DOT, 3, 0, 24)),
            7,
            900,
            Map.of());
    var rewrites = new Optimizations(1, 6, Duration.ZERO, null);
    var stats =
        new ShardStats(
            0, rewrites, List.of(sealed, appendable), new Usage(Map.of(Counter.CPU, 99L)));
    var history = new VersionVectorSummary(3, new UUID(1, 2));
    var info =
        new ShardInfo(
            CollectionInfo.Status.YELLOW, null, 8, 0, 2, Map.of(), 0, 0, 0, IndexCheck.NONE);

    assertThat(
            PeerStatusService.report(
                new ShardId(4), ReplicaState.ACTIVE, Set.of("a", "b", "c"), info, stats, history))
        .isEqualTo(
            new ReplicaReport(
                4,
                "ACTIVE",
                "YELLOW",
                6,
                8 * 2 * Float.BYTES + 3 * Float.BYTES,
                77,
                8,
                9,
                Map.of("a", 8L, "b", 1L, "c", 0L),
                99,
                history));
  }

  @Test
  void fetchesLoadsAgainOnlyAfterActivityOrACatalogChange() {
    var activity = new AtomicLong(5);
    var fetches = new AtomicInteger();
    try (var other = TestPeer.start().as(ASKED.value())) {
      other
          .network()
          .onRequest(
              PeerRpcService.STATUS,
              body -> {
                if (MembershipMessages.STATUS.request().read(body).loadsOnly()) {
                  fetches.incrementAndGet();
                }
                return CompletableFuture.completedStage(
                    MembershipMessages.STATUS
                        .response()
                        .write(
                            new StatusReport(
                                true,
                                0,
                                "",
                                1,
                                0,
                                0,
                                null,
                                null,
                                true,
                                null,
                                false,
                                "",
                                Map.of(),
                                false,
                                activity.get(),
                                null,
                                false)));
              });
      asker.knowsItself();
      asker.knows(ASKED, other.address());
      IntSupplier fetchesAfterTwoCalls =
          () -> {
            fetches.set(0);
            asker.status().replicaLoads(PATIENCE).toCompletableFuture().join();
            asker.status().replicaLoads(PATIENCE).toCompletableFuture().join();
            return fetches.get();
          };

      assertThat(fetchesAfterTwoCalls.getAsInt()).isOne();
      assertThat(fetchesAfterTwoCalls.getAsInt()).as("while idle").isZero();
      activity.set(6L);
      assertThat(fetchesAfterTwoCalls.getAsInt()).as("after activity").isOne();
      asker.executes(new CatalogCommand.SetKey("k", "1"));
      assertThat(fetchesAfterTwoCalls.getAsInt()).as("after a change").isOne();
    }
  }
}
