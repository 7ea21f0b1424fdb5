package io.sampo.shard.replication;

import static io.sampo.shard.replication.ThreeReplicas.OTHER;
import static io.sampo.shard.replication.ThreeReplicas.SELF;
import static io.sampo.shard.replication.ThreeReplicas.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.Scheduler;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ReplicaDeactivatorTest {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final PeerHealth HUNG =
      new PeerHealth(
          PeerHealth.Contact.HEARD,
          PeerHealth.Report.NORMAL.with(PeerHealth.Disk.STALLED),
          Duration.ZERO);

  private final ThreeReplicas committed =
      new ThreeReplicas(ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
  private final ReplicaSetTracker sets = new ReplicaSetTracker(committed, SELF, true);
  private final List<PeerId> claims = new ArrayList<>();
  private PeerHealth health = PeerHealth.HEALTHY;
  private final CompletableFuture<Void> withdrawn = new CompletableFuture<>();
  private final ReplicaClient client =
      (ReplicaClient)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ReplicaClient.class},
              (_, _, _) -> withdrawn);
  private long nanos;

  /** The subject under test; every commit that it requests times out. */
  private final ReplicaDeactivator deactivation =
      new ReplicaDeactivator(
          sets,
          (_, peer, _, _, _) -> {
            claims.add(peer);
            return CompletableFuture.failedFuture(new TimeoutException("not now"));
          },
          client,
          ClusterMembershipView.alone(OTHER, () -> health),
          new TestScheduler(),
          Runnable::run);

  private void claim() {
    assertThat(deactivation.deactivate(SHARD, OTHER, "it missed a write")).isNotNull();
  }

  @Test
  void aClaimThatWasNotAgreedOnIsMadeAgainAfterAPause() {
    claim();
    claim();
    assertThat(claims).containsExactly(OTHER);

    nanos += FIRST_PAUSE.toNanos();
    claim();
    assertThat(claims).containsExactly(OTHER, OTHER);

    nanos += FIRST_PAUSE.toNanos();
    claim();
    assertThat(claims).hasSize(2);
  }

  @Test
  void writesBesideADeadReplicaWaitOnceForTheOtherPeersToApplyItsState() {
    var waits = new ArrayList<Object>();
    var applied = new CompletableFuture<Void>();
    var peers =
        (ClusterMembershipView)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterMembershipView.class},
                (_, _, arguments) -> {
                  waits.add(arguments[0]);
                  return applied;
                });
    var degraded = new ThreeReplicas(ReplicaState.ACTIVE, ReplicaState.DEAD, ReplicaState.ACTIVE);
    var deactivator =
        new ReplicaDeactivator(
            new ReplicaSetTracker(degraded, SELF, true),
            (_, _, _, _, _) -> applied,
            client,
            peers,
            new TestScheduler(),
            Runnable::run);

    var writes = List.of(deactivator.propagated(SHARD), deactivator.propagated(SHARD));
    assertThat(writes).allSatisfy(write -> assertThat(write).isNotDone());
    applied.completeExceptionally(new TimeoutException());

    assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
    assertThat(deactivator.propagated(SHARD)).isCompleted();
    assertThat(waits).containsExactly(Set.of(OTHER));
    assertThat(deactivation.propagated(SHARD)).as("without a Dead replica").isCompleted();
  }

  @Test
  void aReplicaThatWantsToServeCutsALongPauseShort() {
    claim();
    deactivation.hurry(SHARD, OTHER);
    assertThat(claims).as("the first pause is short").hasSize(1);
    nanos += FIRST_PAUSE.toNanos();
    claim();

    deactivation.hurry(SHARD, OTHER);

    assertThat(claims).hasSize(3);
    deactivation.hurry(SHARD, OTHER);
    assertThat(claims).as("and not again and again").hasSize(3);
  }

  @Test
  void aReplicaOnAHungDiskIsClaimedOnlyOnceItServesNoReads() {
    health = HUNG;
    claim();
    assertThat(claims).isEmpty();

    withdrawn.complete(null);

    assertThat(claims).containsExactly(OTHER);
  }

  @Test
  void aHungPeerThatDoesNotRespondIsClaimedAllTheSame() {
    health = HUNG;
    claim();

    withdrawn.completeExceptionally(new TimeoutException());

    assertThat(claims).containsExactly(OTHER);
  }

  @Test
  void nothingIsClaimedOfAReplicaThatIsUsed() {
    deactivation.hurry(SHARD, OTHER);
    assertThat(claims).isEmpty();
  }

  /** Runs tasks in real time, but reads the time from {@code nanos}. */
  private final class TestScheduler implements Scheduler {
    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void execute(Runnable task) {
      SystemScheduler.INSTANCE.execute(task);
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      SystemScheduler.INSTANCE.later(delay, executor, task);
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return SystemScheduler.INSTANCE.within(limit, future);
    }
  }
}
