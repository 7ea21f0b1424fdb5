package io.sampo.shard.residency;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.actor.RecordingEngine;
import io.sampo.shard.actor.ReplicaFixture;
import io.sampo.shard.model.Residency;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ProfileRecorder;
import io.sampo.storage.shard.ShardStats;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ResidencyGateTest {
  private static final ReplicaSummary SUMMARY =
      ReplicaSummary.of(
          ReplicaFixture.ACTIVE,
          Long.MAX_VALUE,
          new RecordingEngine().info(),
          ShardStats.EMPTY,
          new RecordingEngine().schema(),
          1);

  private final AtomicInteger demands = new AtomicInteger();
  private final ResidencyGate gate = new ResidencyGate(null, demands::incrementAndGet);

  @Test
  void aLeaseKeepsTheReplicaOpen() {
    assertThat(gate.acquire()).isCompleted();
    assertThat(gate.close(SUMMARY, () -> true)).isFalse();

    gate.release();
    assertThat(gate.close(SUMMARY, () -> true)).isTrue();
    assertThat(gate.acquireIfOpen()).isEqualTo(SUMMARY);
    assertThat(gate.residency()).isEqualTo(Residency.CLOSED);
    assertThat(demands).hasValue(0);
  }

  @Test
  void aProfiledReadOfAReplicaThatDoesNotOpenIsRejectedAsTimedOut() {
    gate.close(SUMMARY, () -> true);
    var profile = new ProfileRecorder("read", new PeerId(1), ProfileStep.Level.BASIC);
    var deadline = Deadline.in("Count", Duration.ZERO).within(profile.root());

    var read =
        new ResidentEngine(gate, SystemScheduler.INSTANCE)
            .whileOpen(deadline, () -> CompletableFuture.completedFuture(0));

    assertThat(read)
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withCauseInstanceOf(RejectedException.class)
        .withMessageContaining("'Count' timed out");
  }

  @Test
  void leasesShareOneOpening() {
    gate.close(SUMMARY, () -> true);

    var leases = List.of(gate.acquire(), gate.acquire());
    assertThat(leases).noneMatch(CompletableFuture::isDone);
    assertThat(demands).hasValue(1);

    gate.open();
    assertThat(leases).allMatch(CompletableFuture::isDone);
    assertThat(gate.residency()).isEqualTo(new Residency(Residency.Phase.OPEN, 2));
  }

  @Test
  void aDemandEndsWithItsLastLeaseAndCanBeRepeated() {
    gate.close(SUMMARY, () -> true);
    var _ = gate.acquire();
    assertThat(gate.withdraw()).isFalse();

    gate.release();
    assertThat(gate.withdraw()).isTrue();

    assertThat(gate.acquire()).isNotDone();
    assertThat(demands).hasValue(2);
  }

  @Test
  void aReplicaThatCannotOpenFailsWaitingAndLaterLeases() {
    gate.close(SUMMARY, () -> true);
    var waiting = gate.acquire();

    gate.fail(new Rejection.ShardUnavailable("damaged"));

    assertThat(List.of(waiting, gate.acquire()))
        .allMatch(CompletableFuture::isCompletedExceptionally);
  }
}
